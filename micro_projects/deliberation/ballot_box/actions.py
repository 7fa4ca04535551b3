"""Fill and empty a ballot box, so that no copy of it shows the order in which ballots came (invariant 6).

Each ballot takes a random slot, whose ballot moves to the end (an inside-out Fisher-Yates shuffle). Every order is
then equally likely, at the cost of two slots. Random row ids would not do: files and dumps keep rows as they came.
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping, Sequence
from functools import cache, partial

from sqlalchemy import Update, bindparam, case, delete, insert, select, update

from micro_projects.db import sqlite
from micro_projects.db.transactions import after_commit
from micro_projects.deliberation.ballot_box import queries
from micro_projects.deliberation.ballot_box.models import SLOTS, BoxPart
from micro_projects.extensions import db

WAIT_MS = 250
"""How long a ballot waits for readers, so that SQLite's log can be emptied. After that the scheduler does it."""

_IN_BOX = BoxPart.subject_id == bindparam("box")
_CHOSEN = BoxPart.part.in_(bindparam("parts", expanding=True))
_READ = select(BoxPart.part, BoxPart.sealed).where(_IN_BOX, _CHOSEN)


def put(box_id: int, ballots: Sequence[bytes]) -> None:
    """Add encrypted ballots, all of the box's one length. The caller keeps other writers out of this box."""
    connection = db.session.connection()
    size = len(ballots[0])
    count = queries.count_ballots(box_id)
    moves = [(end, secrets.randbelow(end + 1)) for end in range(count, count + len(ballots))]
    numbers = sorted({slot // SLOTS for move in moves for slot in move})
    if new := [number for number in numbers if number * SLOTS >= count]:
        empty = bytes(SLOTS * size)
        connection.execute(insert(BoxPart), [{"subject_id": box_id, "part": n, "sealed": empty} for n in new])
    stored = connection.execute(_READ, {"box": box_id, "parts": numbers})
    parts = {number: bytearray(sealed) for number, sealed in stored}

    def view(slot: int) -> memoryview:
        number, index = divmod(slot, SLOTS)
        return memoryview(parts[number])[index * size : (index + 1) * size]

    for ballot, (end, slot) in zip(ballots, moves, strict=True):
        view(end)[:] = view(slot)
        view(slot)[:] = ballot
    _write(box_id, parts)


def _write(box_id: int, parts: Mapping[int, bytearray]) -> None:
    """Store changed parts without a trace of which they were."""
    is_sqlite = db.engine.dialect.name == "sqlite"
    values: dict[str, object] = {"box": box_id, "parts": list(parts)}
    for index, (number, sealed) in enumerate(parts.items()):
        values |= {f"part{index}": number, f"sealed{index}": bytes(sealed)}
    db.session.connection().execute(_build_update(len(parts), is_sqlite), values)
    if is_sqlite:  # Its log holds the box as it was before, beside the voters marked since.
        after_commit(partial(sqlite.empty_log_under_lock, db.engine, WAIT_MS))


@cache
def _build_update(parts: int, is_sqlite: bool) -> Update:
    """Build the statement that rewrites some parts.

    PostgreSQL dumps rows in the order of their last update, so there it touches every part. The others' contents are
    stored out of line, and are not copied.
    """
    changes = [
        (BoxPart.part == bindparam(f"part{n}"), bindparam(f"sealed{n}", type_=BoxPart.sealed.type))
        for n in range(parts)
    ]
    statement = update(BoxPart).where(_IN_BOX).values(sealed=case(*changes, else_=BoxPart.sealed))
    return statement.where(_CHOSEN) if is_sqlite else statement


def discard(box_id: int, keep: int = 0) -> None:
    """Delete the box, but for the whole parts among its first `keep` ballots."""
    db.session.flush()
    db.session.execute(delete(BoxPart).where(BoxPart.subject_id == box_id, BoxPart.part >= keep // SLOTS))
