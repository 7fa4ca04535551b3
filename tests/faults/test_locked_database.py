"""While writes fail, each waits once, pages stay readable and `doctor` says why."""

import sqlite3
from contextlib import closing, contextmanager

import pytest
from sqlalchemy.exc import OperationalError

from builders.joining import apply, confirm, import_list, paste
from builders.sole_community import run_wizard
from micro_projects.community.people import pending_files
from micro_projects.community.people.requests import join_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.db import sqlite
from micro_projects.extensions import db
from micro_projects.ops import doctor
from micro_projects.web.transactions import begin_write


@contextmanager
def locked_by_another_program(app):
    with app.app_context():
        database = db.engine.url.database
    with closing(sqlite3.connect(database, isolation_level=None)) as other:
        other.execute("BEGIN IMMEDIATE")
        yield


def test_a_write_gives_up_behind_a_stuck_writer_and_leaves_the_queue_free(inside):
    with sqlite.queue(db.engine.url.database), pytest.raises(OperationalError), begin_write(seconds=0.05):
        pass
    with begin_write(seconds=10) as at:
        assert at


def test_doctor_names_a_lock_that_another_program_holds(inside, monkeypatch):
    def list_lock_findings():
        return [finding.check for finding in doctor.examine(inside) if "database is locked" in finding.what]

    monkeypatch.setattr(doctor, "WRITE_SECONDS", 0.05)
    with locked_by_another_program(inside):
        assert list_lock_findings() == ["database"]
    assert list_lock_findings() == []


@pytest.fixture
def staff(app):
    admin = run_wizard(app)
    import_list(admin, [("刘芳", "6栋302")])
    return admin


def test_a_confirmed_applicant_reads_pages_and_is_signed_in_later(app, staff):
    phone, line = apply(app, "刘芳", "6栋302")
    confirm(staff, [line])
    with locked_by_another_program(app):
        assert "柳荫社区" in phone.get("/").text
    assert "刘芳已获确认" in phone.get("/join/status").text


@pytest.mark.logs_errors
def test_nobody_is_confirmed_if_the_chat_cannot_be_kept(app, staff):
    page = paste(staff, [apply(app, "刘芳", "6栋302")[1]])
    with app.app_context():
        folder = pending_files._get_pending_folder()
    folder.rename(folder.with_name("away"))
    folder.touch()
    with pytest.raises(OSError):
        staff.submit(page, "/confirm")
    with app.app_context():
        assert len(join_queries.list_waiting(place_queries.place("SQ-LY").id)) == 1
