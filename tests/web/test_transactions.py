"""A write transaction reads fresh data and releases its lock on commit."""

from __future__ import annotations

from pathlib import Path

import pytest
from flask import Flask

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import Person
from micro_projects.db import sqlite
from micro_projects.db.transactions import after_commit
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write


@pytest.mark.founded
@pytest.mark.each_database
def test_write_transaction_reloads_rows_changed_by_another_session(inside: Flask) -> None:
    with begin_write():
        person = db.session.get_one(Person, 1)
        person.public_name = "先写的"
    with inside.app_context(), begin_write():
        db.session.get_one(Person, 1).public_name = "后写的"
    with begin_write():
        assert person.public_name == "后写的"


@pytest.mark.founded
def test_sqlite_wal_is_checkpointed_after_large_commit(inside: Flask) -> None:
    if db.engine.dialect.name != "sqlite":
        pytest.skip("a server sees to that itself")
    file = Path(str(db.engine.url.database))
    before, at_commit = file.stat().st_size, []
    with begin_write() as now:
        audit_trail.write_audit_entry(CLOCK_ACTOR, "made.up", None, now, long="x" * 6_000_000)
        after_commit(lambda: at_commit.append(file.stat().st_size))
    assert at_commit == [before]
    assert file.stat().st_size > before + 5_000_000
    with begin_write() as now:
        audit_trail.write_audit_entry(CLOCK_ACTOR, "made.up", None, now)
    assert Path(f"{file}-wal").stat().st_size <= sqlite.WAL_BYTES
