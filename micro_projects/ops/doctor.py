"""``micro-projects doctor``: check the settings, schema, backups, disks, clock and data invariants.

Each package lists its checks in ``integrity.CHECKS``: functions without arguments that yield findings. They never
repair anything, because corrections must be made publicly.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path

from flask import Flask
from sqlalchemy.exc import DatabaseError, OperationalError

from micro_projects import registry
from micro_projects.community.files import integrity as file_integrity
from micro_projects.db import sqlite
from micro_projects.db.transactions import begin_snapshot, write_transaction
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.refusal import Refused
from micro_projects.monitoring import health
from micro_projects.ops import going_live, migrations, rehearsal, schema
from micro_projects.ops.damage import find_damage
from micro_projects.ops.stuck_records import check_stuck_records
from micro_projects.settings import Settings, misspelt
from micro_projects.web import sole_community
from micro_projects.web.errors import is_unavailable
from micro_projects.web.i18n.locale import in_english
from micro_projects.web.transactions import measure_clock_jump

MOST_DRIFT = 60
WRITE_SECONDS = 10


def examine(app: Flask, *, files: bool = False) -> list[Finding]:
    """Return the findings of all checks; with `files`, also verify every stored file's hash."""
    findings = [Finding("damage", what) for what in find_damage(db.engine)]
    try:
        findings += _check_installation(app)
    except DatabaseError:
        if findings:
            return findings
        raise
    if any(finding.check == "schema" for finding in findings):
        return findings
    sole_community.load()
    checks = [check for module in registry.modules("integrity") for check in module.CHECKS]
    checks.append(check_stuck_records)
    if files:
        checks.append(file_integrity.check_file_hashes)
    for check in checks:
        try:
            begin_snapshot()
            findings += check()
        except Exception as error:
            if is_unavailable(error):
                raise
            message = " ".join(f"{type(error).__name__} {error}".split())
            findings.append(
                Finding("unchecked", f"{check.__module__}.{check.__name__} could not finish: {message}")
            )
        db.session.rollback()
    return findings


def _check_installation(app: Flask) -> Iterator[Finding]:
    settings = app.extensions["settings"]
    yield from (Finding("settings", message) for message in misspelt(os.environ))
    for fault in schema.faults(db.engine):
        yield Finding("database", fault)
    if settings.production and db.engine.dialect.name == "postgresql":
        yield from _check_durability()
    yield from _try_writing()
    if not schema.is_newest(db.engine):
        yield Finding("schema", "the database is not at the newest migration; run micro-projects init")
        return
    with db.engine.connect() as connection:
        for difference in migrations.differences(connection):
            yield Finding("schema", f"the database differs from the models: {difference}")
        if connection.dialect.name == "sqlite":
            yield from (
                Finding("references", fault) for fault in sqlite.list_foreign_key_violations(connection)
            )
    yield from _check_server(settings)
    yield from going_live.check_security_log(settings)
    if conflict := rehearsal.find_conflict(settings, db.engine):
        yield Finding("clock", conflict)
    if (
        settings.production
        and abs((app.extensions["clock"].now() - datetime.now(UTC)).total_seconds()) > MOST_DRIFT
    ):
        yield Finding("clock", "the application's clock differs from the system clock")
    if (jump := measure_clock_jump(app)) is not None:
        yield Finding("clock", f"the system clock jumped by {jump}, so the site is read-only")
    for key in sorted(settings.keys.glob("**/*")):
        if not os.access(key, os.R_OK, effective_ids=True):
            yield Finding("keys", f"this account may not read {key}; was a command run with sudo?")
        if key.is_file() and key.stat().st_mode & 0o077:
            yield Finding("keys", f"others may read {Path(key).name}; it should be 0600")


def _try_writing() -> Iterator[Finding]:
    """Yield a finding if no write can begin. Other checks name an unwritable folder and a move to PostgreSQL."""
    try:
        with suppress(OSError, Refused), write_transaction(db.session(), seconds=WRITE_SECONDS):
            pass
    except OperationalError as error:
        cause = " ".join(str(error.orig).split())
        yield Finding(
            "database",
            f"no write could begin within {WRITE_SECONDS} seconds ({cause}); "
            "end any other program that holds a transaction on the database",
        )


def _check_server(settings: Settings) -> Iterator[Finding]:
    """Yield a finding for each unwritable data location, and for each failed check of the server's health."""
    for location in health.list_data_locations(settings):
        if not os.access(location, os.W_OK, effective_ids=True):
            yield Finding("disk", f"this account may not write to {location}")
    for reading in health.check_health(settings):
        if reading.failed:
            yield Finding(reading.check, in_english(reading.what, health.ENGLISH) % reading.facts)


def _check_durability() -> Iterator[Finding]:
    from micro_projects.db import postgresql

    with db.engine.connect() as connection:
        if postgresql.loses_data(connection):
            yield Finding(
                "database", "fsync or full_page_writes is off: a power cut may destroy the database"
            )
