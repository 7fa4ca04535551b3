"""What waits for a confirmation is gone after an hour, whether or not anybody brings something else."""

from __future__ import annotations

import os
import time

import pytest

from micro_projects.community.people import pending_files
from micro_projects.community.people.roll import carrying

pytestmark = pytest.mark.founded


def test_a_file_that_nobody_confirmed_is_gone_after_an_hour(inside, founded) -> None:
    folder = inside.extensions["settings"].common / "pending"
    old, fresh = (pending_files.keep("姓名", "roll") for _ in range(2))
    for token, minutes in ((old, 61), (fresh, 59)):
        then = time.time() - minutes * 60
        os.utime(folder / token, (then, then))
    carrying.carry_on(inside)
    assert [path.name for path in folder.iterdir()] == [fresh]
