"""Unconfirmed import files are deleted after an hour."""

from __future__ import annotations

import os
import time
from dataclasses import replace

import pytest

from micro_projects.community.people import pending_files, queries
from micro_projects.community.people.roll import batched_import, import_worker
from micro_projects.extensions import db
from micro_projects.kernel import shared_folder
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def test_a_file_that_nobody_confirmed_is_gone_after_an_hour(inside, founded) -> None:
    folder = inside.extensions["settings"].common / "pending"
    old, fresh = (pending_files.keep("姓名", "roll") for _ in range(2))
    for token, minutes in ((old, 61), (fresh, 59)):
        then = time.time() - minutes * 60
        os.utime(folder / token, (then, then))
    import_worker.run_pending_imports(inside)
    assert [path.name for path in folder.iterdir()] == [fresh]


def test_confirmed_import_keeps_file_until_finished(inside, founded, clock) -> None:
    token = pending_files.keep(
        "姓名,证件号码,户号\n何在册,NEW0000001,9-901".encode().decode("latin-1"), "roll:FT-LH"
    )
    with begin_write() as at:
        code = batched_import.begin(
            founded.actor("worker1", at), founded.place(), at, file=token, worker="killed"
        ).code
    path, then = inside.extensions["settings"].common / "pending" / token, time.time() - 61 * 60
    os.utime(path, (then, then))
    assert import_worker.run_pending_imports(inside) == 0
    clock.forward(batched_import.ALONE * 2)
    assert import_worker.run_pending_imports(inside) == 1
    db.session.rollback()
    assert batched_import.find_import(founded.community, code).why == ""
    assert queries.person_with("national_id", "NEW0000001")
    assert not path.exists()


def test_unavailable_shared_folder_is_not_reported_as_failed_import(inside, founded, tmp_path) -> None:
    away = inside.extensions["settings"] = replace(
        inside.extensions["settings"], shared=str(tmp_path / "away")
    )
    shared_folder.note_seen(away.shared, away.home)
    assert import_worker.run_pending_imports(inside) == 0
