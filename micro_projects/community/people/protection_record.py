"""The latest state of every protective row, kept beside the keys so that no restore can undo it.

A package's `protections.py` declares such rows. Every commit that changes one also writes it to a small SQLite file,
whose entries are numbered. A backup notes the last number, and a restore applies the entries that follow it.
"""

from __future__ import annotations

import json
import logging
import secrets
import sqlite3
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from flask import current_app
from sqlalchemy import ColumnElement, event, inspect, select
from sqlalchemy.exc import DatabaseError
from sqlalchemy.orm import ORMExecuteState, Session, SessionTransaction

from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused

log = logging.getLogger(__name__)
FILE = "protections.sqlite3"
_BATCH_SIZE = 200
# Keys of `Session.info`.
_CHANGED, _NEW_PEOPLE, _OPEN_FILE, _PAUSED = "protected rows", "new people", "open record", "unrecorded"
_DECODERS: dict[str, Callable[[str], Any]] = {
    "bytes": bytes.fromhex,
    "date": date.fromisoformat,
    "datetime": datetime.fromisoformat,
}
State = dict[str, Any]


def copy_state(row: Any, state: State, now: datetime) -> None:
    """Give a row these values, unless the backup lacks it."""
    if row is not None:
        for name, value in state.items():
            setattr(row, name, value)
        db.session.add(row)


@dataclass(frozen=True, eq=False)
class Protection:
    """Rows whose changes a restore must keep."""

    name: str
    """Stored in the file, so it never changes."""
    key: Sequence[Any]
    """The columns that identify a row, beginning with its person's id."""
    columns: Sequence[Any]
    """What is kept. The label of an expression names the attribute whose change counts, if any."""
    apply: Callable[[Any, State, datetime], None] = copy_state
    """Gets the restored row or None, the key and columns, and the time."""
    is_new_kept: Callable[[Any], bool] = lambda row: False
    """Whether a new row counts. Otherwise only changes and deletions do."""

    @property
    def model(self) -> Any:
        return self.key[0].class_


class Entry(NamedTuple):
    """One row's latest state; None if it was deleted. A token names the person, because a restore reuses ids."""

    name: str
    person_token: str
    key: list[Any]
    state: State | None


_BY_MODEL: dict[type, list[Protection]] = {}


def protect(*protections: Protection) -> None:
    for protection in protections:
        _BY_MODEL.setdefault(protection.model, []).append(protection)


def note_change(row: Any) -> None:
    """Have a row recorded that was changed without the ORM, as by a state transition."""
    for protection in _BY_MODEL[type(row)]:
        _note_row(db.session(), protection, row)


def note_changes(model: type, condition: ColumnElement[bool]) -> None:
    """Like `note_change`, for the rows that meet a condition."""
    for protection in _BY_MODEL[model]:
        _note_keys(db.session(), protection, db.session.execute(select(*protection.key).where(condition)))


@contextmanager
def pause_recording() -> Iterator[None]:
    """Record nothing in the block: a restore, perhaps only a trial, must not overwrite what really happened."""
    db.session.info[_PAUSED] = True
    try:
        yield
    finally:
        db.session.info.pop(_PAUSED, None)


def read_position() -> int:
    """Return the number of the latest entry. All entries up to it are in the database."""
    with closing(_open_file()) as file:
        return int(file.execute("SELECT max(number) FROM entry").fetchone()[0])


def read_entries(position: int) -> tuple[list[Entry], bool]:
    """Return the entries after a backup's `position`, and whether they are all that happened since.

    Numbering starts at random, so the position of another server's backup lies outside it.
    """
    with closing(_open_file()) as file:
        first, last = file.execute("SELECT min(number), max(number) FROM entry").fetchone()
        query = "SELECT name, person, key, state FROM entry WHERE number > ? ORDER BY number"
        rows = file.execute(query, (max(position, first),)).fetchall()
    entries = [Entry(name, person, _decode(key), _decode(state)) for name, person, key, state in rows]
    return entries, first <= position <= last


def reapply(entries: Iterable[Entry], now: datetime) -> list[str]:
    """Apply entries to a restored database, skipping people whom it lacks. Returns what the database refused."""
    by_name = {protection.name: protection for group in _BY_MODEL.values() for protection in group}
    failures = []
    for entry in entries:
        if person := db.session.scalar(select(Person).filter_by(token=entry.person_token)):
            try:
                with db.session.begin_nested():
                    _apply(by_name[entry.name], [person.id, *entry.key], entry.state, now)
            except (Refused, DatabaseError) as error:
                failures.append(f"{entry.name} of {person.public_name}: {getattr(error, 'orig', error)}")
    return failures


def _apply(protection: Protection, key: list[Any], state: State | None, now: datetime) -> None:
    identity = {column.key: value for column, value in zip(protection.key, key, strict=True)}
    row = db.session.scalar(select(protection.model).filter_by(**identity).limit(1))
    if state is not None:
        protection.apply(row, identity | state, now)
    elif row is not None:
        db.session.delete(row)


def _note_keys(session: Session, protection: Protection, keys: Iterable[Sequence[Any]]) -> None:
    new_people = session.info.get(_NEW_PEOPLE, ())  # no backup has them yet
    for key in keys:
        if key[0] is not None and key[0] not in new_people:
            session.info.setdefault(_CHANGED, {}).setdefault(protection, {})[tuple(key)] = None


def _note_row(session: Session, protection: Protection, row: Any) -> None:
    _note_keys(session, protection, [[getattr(row, column.key) for column in protection.key]])


@event.listens_for(db.session, "after_flush")
def _note_flushed_rows(session: Session, _context: object) -> None:
    new_rows = session.new
    session.info.setdefault(_NEW_PEOPLE, set()).update(row.id for row in new_rows if isinstance(row, Person))
    for rows, counts in (
        (new_rows, lambda protection, row: protection.is_new_kept(row)),
        (session.dirty, _has_changed),
        (session.deleted, lambda protection, row: True),
    ):
        for row in rows:
            for protection in _BY_MODEL.get(type(row), ()):
                if counts(protection, row):
                    _note_row(session, protection, row)


def _has_changed(protection: Protection, row: Any) -> bool:
    names = {column.key for column in protection.columns}
    return any(field.history.has_changes() for field in inspect(row).attrs if field.key in names)


@event.listens_for(db.session, "do_orm_execute")
def _note_statement(execution: ORMExecuteState) -> None:
    """Note the rows that an UPDATE or DELETE is about to change, unless it has the option `unrecorded`."""
    if execution.execution_options.get("unrecorded"):
        return
    if (execution.is_update or execution.is_delete) and execution.bind_mapper:
        statement: Any = execution.statement
        for protection in _BY_MODEL.get(execution.bind_mapper.class_, ()):
            query = select(*protection.key)
            if statement.whereclause is not None:
                query = query.where(statement.whereclause)
            _note_keys(execution.session, protection, execution.session.execute(query, execution.parameters))


@event.listens_for(db.session, "before_commit")
def _write_entries(session: Session) -> None:
    """Write the changed rows under the write lock, which orders them. A failure here must not stop a protection."""
    if session.in_nested_transaction() or _PAUSED in session.info:
        return
    session.flush()
    rows = [
        (protection.name, token, _encode(key), _encode(state))
        for protection, keys in session.info.pop(_CHANGED, {}).items()
        for token, key, state in _read_states(session, protection, list(keys))
    ]
    if rows:
        with _log_failure():
            file = session.info[_OPEN_FILE] = _open_file()
            file.executemany("REPLACE INTO entry (name, person, key, state) VALUES (?, ?, ?, ?)", rows)


@event.listens_for(db.session, "after_commit")
def _commit_entries(session: Session) -> None:
    if file := session.info.get(_OPEN_FILE):
        with _log_failure():
            file.commit()


@event.listens_for(db.session, "after_transaction_end")
def _forget_transaction(session: Session, transaction: SessionTransaction) -> None:
    if transaction.parent is None:
        session.info.pop(_CHANGED, None)
        session.info.pop(_NEW_PEOPLE, None)
        if file := session.info.pop(_OPEN_FILE, None):
            file.close()


@contextmanager
def _log_failure() -> Iterator[None]:
    try:
        yield
    except OSError, sqlite3.Error:
        log.exception("could not write keys/%s: back up now, as an older backup would undo this change", FILE)


def _read_states(
    session: Session, protection: Protection, keys: list[tuple[Any, ...]]
) -> Iterator[tuple[str, tuple[Any, ...], State | None]]:
    """Yield each key's person token, remaining values and present state, with one query per batch."""
    names = [column.key for column in protection.columns]
    size = len(protection.key)
    for start in range(0, len(keys), _BATCH_SIZE):
        batch = keys[start : start + _BATCH_SIZE]
        matches = protection.key[0] == Person.id
        for index, column in enumerate(protection.key[1:], 1):
            matches &= column.in_({key[index] for key in batch})
        query = select(Person.id, Person.token, *protection.key, *protection.columns).select_from(Person)
        query = query.outerjoin(protection.model, matches).where(Person.id.in_({key[0] for key in batch}))
        rows = session.execute(query).all()
        tokens = {row[0]: row[1] for row in rows}
        states = {row[2 : 2 + size]: dict(zip(names, row[2 + size :], strict=True)) for row in rows}
        yield from ((tokens[key[0]], key[1:], states.get(key)) for key in batch if key[0] in tokens)


def _open_file() -> sqlite3.Connection:
    path = current_app.extensions["settings"].keys / FILE
    if not path.exists():
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        path.touch(mode=0o600)
    file = sqlite3.connect(path)
    file.executescript(
        "PRAGMA secure_delete=ON; CREATE TABLE IF NOT EXISTS entry "
        "(number INTEGER PRIMARY KEY AUTOINCREMENT, name, person, key, state, UNIQUE (name, person, key))"
    )
    if not file.execute("SELECT 1 FROM entry LIMIT 1").fetchall():
        with file:
            file.execute(
                "INSERT OR IGNORE INTO entry VALUES (?, '', '', '', '')", (1 + secrets.randbits(60),)
            )
    return file


def _encode(value: object) -> str:
    def tag(item: bytes | date) -> dict[str, str]:
        return {
            "type": type(item).__name__,
            "text": item.hex() if isinstance(item, bytes) else item.isoformat(),
        }

    return json.dumps(value, default=tag)


def _decode(text: str) -> Any:
    return json.loads(
        text, object_hook=lambda item: _DECODERS[item["type"]](item["text"]) if "type" in item else item
    )
