"""Keep open ballot boxes out of backups, and bring them through a restore from the database that it replaces.

Two nights' copies of a box would show how that day's voters voted. A closed box no longer changes, and is backed up.
"""

from __future__ import annotations

import json
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import click
import sqlalchemy as sa
from sqlalchemy.engine import URL, Connection, Engine
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.pool import NullPool

from micro_projects.db.engine import create_engine
from micro_projects.db.triggers import TRIGGERS
from micro_projects.deliberation.ballot_box.models import BoxPart
from micro_projects.extensions import db
from micro_projects.ops.sqlite_to_postgresql import advance_sequence
from micro_projects.voting.backup_recovery import has_lost_ballots
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.web.transactions import begin_write

BOX = BoxPart.__tablename__
CLOSED_BOXES = "database.boxes"
"""The file beside a PostgreSQL dump, which can only leave out the whole table."""
_WITH_THE_BOX = (
    *("code_run", "voting_code", "booth_shift", "booth_checkin"),
    *("paper_run", "paper_serial", "paper_issue", "paper_stub"),
    *("roll_mark", "missing_ballot", BOX),
)
"""The marks, and the codes and sheets that account for them, parents first."""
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
    with begin_write(), _without_triggers(db.session.connection()):
        closed = set(db.session.scalars(_CLOSED))
        for box, part, sealed in json.loads((folder / CLOSED_BOXES).read_text(encoding="utf-8")):
            if box in closed:
                db.session.execute(
                    sa.insert(BoxPart).values(subject_id=box, part=part, sealed=bytes.fromhex(sealed))
                )


def keep_live() -> set[int]:
    """Copy each running vote from the database that was set aside, and return the ids of the rounds that were kept."""
    rounds = {round_.id: round_.code for round_ in queries.in_states("frozen", "open") if round_.public_key}
    kept = set()
    for round_id, code in rounds.items():
        for url in _list_old_databases(db.engine.url):
            old = create_engine(url, poolclass=NullPool)
            with suppress(SQLAlchemyError, sqlite3.Error, OSError, LookupError):
                with old.connect() as source, begin_write():
                    _copy_vote(source, round_id)
                kept.add(round_id)
                click.echo(f"{code}: its ballots were kept from {url.database}")
                break
        else:
            if has_lost_ballots(queries.by_id(round_id)):
                click.echo(
                    f"{code}: backups hold no open ballot box, and none could be read from the old database, so the "
                    "vote must be repeated. If that database survives, see docs/admin/backup-and-restore.md "
                    "before starting the server",
                    err=True,
                )
    return kept


def _list_old_databases(url: URL) -> list[URL]:
    """Return where the manual has the operator put the database that a restore replaces."""
    if url.get_backend_name() != "sqlite":
        return [url.set(database=f"{url.database}{suffix}") for suffix in ("-old", "_old")]
    file = Path(str(url.database)).resolve()
    old = file.parent.parent / "old" / file.name
    return [url.set(database=str(old))] if old.is_file() else []


def _copy_vote(source: Connection, round_id: int) -> None:
    """Replace a round's box and marks with the source's. Raises LookupError unless those are whole, and no older."""
    round_, target = queries.by_id(round_id), db.session.connection()
    is_uncounted = Round.state.in_(rules.RUNNING) & Round.ballots.is_(None)
    key = source.scalar(sa.select(Round.public_key).where(Round.id == round_id, is_uncounted))
    if key != round_.public_key:
        raise LookupError
    voted = sum(queries.turnout(round_id).values())
    tables = [db.metadata.tables[name] for name in _WITH_THE_BOX]
    with _without_triggers(target):
        for table in reversed(tables):
            target.execute(sa.delete(table).where(_match_round(table, round_id)))
        for table in tables:
            query = sa.select(table).where(_match_round(table, round_id)).order_by(*table.primary_key)
            for rows in source.execute(query).mappings().partitions(1000):
                target.execute(sa.insert(table), [dict(row) for row in rows])
            if target.dialect.name == "postgresql":
                advance_sequence(target, table)
    if has_lost_ballots(round_) or sum(queries.turnout(round_id).values()) < voted:
        raise LookupError


def _match_round(table: sa.Table, round_id: int) -> sa.ColumnElement[bool]:
    return table.c["subject_id" if table.name == BOX else "round_id"] == round_id


@contextmanager
def _without_triggers(connection: Connection) -> Iterator[None]:
    """Lift the triggers that only let these rows grow one step at a time. A failure rolls this back too."""
    triggers = [trigger for trigger in TRIGGERS.values() if trigger.table in _WITH_THE_BOX]
    is_sqlite = connection.dialect.name == "sqlite"
    for trigger in triggers:
        connection.exec_driver_sql(
            f"DROP TRIGGER {trigger.name}" if is_sqlite else f"DROP FUNCTION {trigger.name}() CASCADE"
        )
    yield
    for trigger in triggers:
        for statement in trigger.sqlite if is_sqlite else trigger.postgresql:
            connection.exec_driver_sql(statement)
