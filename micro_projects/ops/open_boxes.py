"""Keep open ballot boxes out of backups.

Two nights' copies of a box would show how that day's voters voted. A closed box no longer changes, and is backed up.
"""

from __future__ import annotations

import json
import sqlite3
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import sqlalchemy as sa
from sqlalchemy.engine import Connection, Engine

from micro_projects.db.triggers import TRIGGERS
from micro_projects.deliberation.ballot_box.models import BoxPart
from micro_projects.extensions import db
from micro_projects.voting.rounds.models import Round
from micro_projects.web.transactions import begin_write

BOX = BoxPart.__tablename__
CLOSED_BOXES = "database.boxes"
"""The file beside a PostgreSQL dump, which can only leave out the whole table."""
_CLOSED = sa.select(Round.id).where(Round.state != "open")


def strip_copy(copy: sqlite3.Connection) -> None:
    """Overwrite the open boxes in a fresh copy of a SQLite database."""
    guard = TRIGGERS["ballot_box_opened"]
    with suppress(sqlite3.DatabaseError):  # a damaged copy, which the backup's check reports
        copy.executescript(
            f"PRAGMA journal_mode=OFF; PRAGMA secure_delete=ON; DROP TRIGGER {guard.name};"  # noqa: S608 # nosec B608 - ours
            "DELETE FROM ballot_box WHERE subject_id NOT IN (SELECT id FROM round WHERE state <> 'open');"
            f"{guard.sqlite[0]};"
        )


def save_closed(engine: Engine, folder: Path) -> None:
    """Write the closed boxes beside a dump. Call it after the dump, so that it has every box closed by then."""
    query = sa.select(BoxPart.subject_id, BoxPart.part, BoxPart.sealed).where(BoxPart.subject_id.in_(_CLOSED))
    with engine.connect() as connection:
        rows = connection.execute(query).all() if sa.inspect(connection).has_table(BOX) else []
    if rows:
        (folder / CLOSED_BOXES).write_text(
            json.dumps([[box, part, sealed.hex()] for box, part, sealed in rows]), encoding="utf-8"
        )


def load_closed(folder: Path) -> None:
    if not (folder / CLOSED_BOXES).exists():
        return
    with begin_write(), without_triggers(db.session.connection(), [BOX]):
        closed = set(db.session.scalars(_CLOSED))
        for box, part, sealed in json.loads((folder / CLOSED_BOXES).read_text(encoding="utf-8")):
            if box in closed:
                db.session.execute(
                    sa.insert(BoxPart).values(subject_id=box, part=part, sealed=bytes.fromhex(sealed))
                )


@contextmanager
def without_triggers(connection: Connection, tables: Collection[str]) -> Iterator[None]:
    """Lift the triggers that only let these tables' rows grow one step at a time. A failure rolls this back too."""
    triggers = [trigger for trigger in TRIGGERS.values() if trigger.table in tables]
    is_sqlite = connection.dialect.name == "sqlite"
    for trigger in triggers:
        connection.exec_driver_sql(
            f"DROP TRIGGER {trigger.name}" if is_sqlite else f"DROP FUNCTION {trigger.name}() CASCADE"
        )
    yield
    for trigger in triggers:
        for statement in trigger.sqlite if is_sqlite else trigger.postgresql:
            connection.exec_driver_sql(statement)
