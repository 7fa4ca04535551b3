"""What an act reads is the latest there is, whatever its session still remembers."""

from __future__ import annotations

import pytest
from flask import Flask

from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.web.acting import act


@pytest.mark.founded
@pytest.mark.each_database
def test_an_act_reads_again_what_the_act_before_it_left(inside: Flask) -> None:
    with act():
        person = db.session.get_one(Person, 1)
        person.public_name = "先写的"
    with inside.app_context(), act():
        db.session.get_one(Person, 1).public_name = "后写的"
    with act():
        assert person.public_name == "后写的"
