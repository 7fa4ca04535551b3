"""Writing the journal, making subjects, and the one way a state changes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from functools import cache
from itertools import groupby
from typing import Any, cast

from sqlalchemy import Table, Update, bindparam, update
from sqlalchemy.orm import attributes

from micro_projects.community.journal.belonging import belongs
from micro_projects.community.journal.models import HasState, JournalEntry, SubjectRow
from micro_projects.db import bulk
from micro_projects.db.bulk import insert_few
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE, Machine
from micro_projects.kernel.subject import Subject

FEW = 5
"""Rows of the journal that wait for the session's next flush; more are written at once."""


def write_audit_entry(
    by: Actor, act: str, ref: Subject | None, at: datetime, *, on_behalf_of: int | None = None, **facts: Any
) -> None:
    """One journal row. `facts` hold codes, ids, numbers; never a name, a text, or a ballot's choice."""
    db.session.add(JournalEntry(**_row(by, act, ref, at, on_behalf_of, facts)))


def write_each(
    by: Actor, act: str, about: Sequence[tuple[Subject | None, int | None]], at: datetime, /, **facts: Any
) -> None:
    """`write` for each subject, on behalf of the person beside it; more than a few without an object for each."""
    rows = [_row(by, act, ref, at, person, facts) for ref, person in about]
    if len(rows) <= FEW:
        db.session.add_all(JournalEntry(**row) for row in rows)
        return
    db.session.flush()  # what was written before stands before
    stored = {"at": bulk.encode_instant(at)}
    bulk.insert_rows(JournalEntry, " ".join(rows[0]), [tuple((row | stored).values()) for row in rows])


def write_at_once(acts: Iterable[tuple[Actor, str, Subject]], at: datetime) -> None:
    """A row for each, by one plain statement: for short acts that thousands do in the same hour."""
    rows = [_row(by, act, ref, at, None, {}) for by, act, ref in acts]
    insert_few(db.session.connection(), JournalEntry.__table__, rows)


def _row(
    by: Actor, act: str, ref: Subject | None, at: datetime, on_behalf_of: int | None, facts: dict[str, Any]
) -> dict[str, Any]:
    where = belongs(ref, facts)
    return {
        "at": at,
        "person_id": by.person_id,
        "on_behalf_of": on_behalf_of,
        "act": act,
        "subject_kind": ref.kind if ref else None,
        "subject_id": ref.id if ref else None,
        "about_id": where.subject_id,
        "place_id": where.place_id,
        "facts": canonical.dump(facts).decode(),
    }


def new_subject(kind: str, code: str, place_id: int, path: str, cycle_id: int | None = None) -> SubjectRow:
    """The row whose key a new proposal, project, session … shares."""
    row = SubjectRow(kind=kind, code=code, place_id=place_id, path=path, cycle_id=cycle_id)
    db.session.add(row)
    db.session.flush()
    return row


@cache
def _swap(model: Any) -> Update:
    table: Table = model.__table__
    from_source = update(table).where(
        table.c.id.in_(bindparam("the_rows")), table.c.state == bindparam("from_state")
    )
    return from_source.values(state=bindparam("to_state"), state_since=bindparam("since"))


def _flush_more_than_journal() -> None:
    """No guard reads the journal: the rows of many steps in a row go together."""
    session = db.session()
    if session.dirty or session.deleted or any(type(one) is not JournalEntry for one in session.new):
        session.flush()


def apply_transition(
    row: HasState,
    machine: Machine,
    act: str,
    *,
    by: Actor,
    at: datetime,
    on_behalf_of: int | None = None,
    **facts: Any,
) -> None:
    """Take step `act` of `machine` on `row` by compare-and-swap, and journal it as ``<kind>.<act>``.

    Refused (`WRONG_STATE`) when the table has no such step, or somebody else just took one.
    """
    move_all([row], machine, act, by=by, at=at, on_behalf_of=on_behalf_of, **facts)


def move_each(rows: Iterable[HasState], machine: Machine, act: str, *, by: Actor, at: datetime) -> None:
    """`move` for rows of one table, in their order: those that follow each other in one state by one statement."""
    for alike in [list(same) for _, same in groupby(rows, lambda one: one.state)]:
        move_all(alike, machine, act, by=by, at=at)


def move_all(
    rows: Sequence[HasState],
    machine: Machine,
    act: str,
    *,
    by: Actor,
    at: datetime,
    on_behalf_of: int | None = None,
    **facts: Any,
) -> None:
    """`move` for rows of one table that are in one state, by one statement."""
    if not rows:
        return
    with db.session.no_autoflush:  # what was set for the step is not written before it is allowed
        source = rows[0].state
    target = machine.target(source, act)
    _flush_more_than_journal()
    keys = [cast(Any, row).id for row in rows]
    step = {"the_rows": keys, "from_state": source, "to_state": target, "since": at}
    changed = db.session.connection().execute(_swap(cast(Any, type(rows[0]))), step)
    require(changed.rowcount == len(rows), WRONG_STATE, state=source, act=act)
    for row in rows:
        attributes.set_committed_value(row, "state", target)
        attributes.set_committed_value(row, "state_since", at)
    said: dict[str, Any] = {"from": source, "to": target, **facts}
    about = [(Subject(machine.kind, key), on_behalf_of) for key in keys]
    write_each(by, f"{machine.kind}.{act}", about, at, **said)
