"""Write audit entries, create subjects and apply state transitions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from functools import cache
from itertools import groupby
from typing import Any, cast

from sqlalchemy import Table, Update, bindparam, update
from sqlalchemy.orm import attributes

from micro_projects.community.audit_trail.attribution import attribute_entry
from micro_projects.community.audit_trail.models import AuditEntry, HasState, SubjectRow
from micro_projects.db import bulk
from micro_projects.db.bulk import insert_few
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE, Machine
from micro_projects.kernel.subject import Subject

FEW = 5
"""Up to this many audit entries go through the ORM session; more are bulk-inserted."""


def write_audit_entry(
    by: Actor, act: str, ref: Subject | None, at: datetime, *, on_behalf_of: int | None = None, **facts: Any
) -> None:
    """`facts` may hold codes, ids and numbers, but never names, user text or ballot choices."""
    db.session.add(AuditEntry(**_build_entry_values(by, act, ref, at, on_behalf_of, facts)))


def write_each(
    by: Actor, act: str, about: Sequence[tuple[Subject | None, int | None]], at: datetime, /, **facts: Any
) -> None:
    """Add an audit entry for each (subject, person acted for) pair in `about`, in bulk if there are many."""
    rows = [_build_entry_values(by, act, ref, at, person, facts) for ref, person in about]
    if len(rows) <= FEW:
        db.session.add_all(AuditEntry(**row) for row in rows)
        return
    db.session.flush()  # preserve the order of entries
    stored = {"at": bulk.encode_instant(at)}
    bulk.insert_rows(AuditEntry, " ".join(rows[0]), [tuple((row | stored).values()) for row in rows])


def write_at_once(acts: Iterable[tuple[Actor, str, Subject]], at: datetime) -> None:
    """Insert an audit entry for each (actor, action, subject) in one statement; for group commits."""
    rows = [_build_entry_values(by, act, ref, at, on_behalf_of=None, facts={}) for by, act, ref in acts]
    insert_few(db.session.connection(), AuditEntry.__table__, rows)


def _build_entry_values(
    by: Actor, act: str, ref: Subject | None, at: datetime, on_behalf_of: int | None, facts: dict[str, Any]
) -> dict[str, Any]:
    attribution = attribute_entry(ref, facts)
    return {
        "at": at,
        "person_id": by.person_id,
        "on_behalf_of": on_behalf_of,
        "act": act,
        "subject_kind": ref.kind if ref else None,
        "subject_id": ref.id if ref else None,
        "about_id": attribution.subject_id,
        "place_id": attribution.place_id,
        "facts": canonical.dump(facts).decode(),
    }


def new_subject(kind: str, code: str, place_id: int, path: str, cycle_id: int | None = None) -> SubjectRow:
    """Create, flush and return the subject row whose id a new proposal, project or session will share."""
    row = SubjectRow(kind=kind, code=code, place_id=place_id, path=path, cycle_id=cycle_id)
    db.session.add(row)
    db.session.flush()
    return row


@cache
def _build_state_update(model: Any) -> Update:
    """Build the compare-and-swap UPDATE for a model's state."""
    table: Table = model.__table__
    from_source = update(table).where(
        table.c.id.in_(bindparam("the_rows")), table.c.state == bindparam("from_state")
    )
    return from_source.values(state=bindparam("to_state"), state_since=bindparam("since"))


def _flush_unless_only_audit_entries() -> None:
    """Flush pending changes unless they are only audit entries, which no trigger reads and which can be batched."""
    session = db.session()
    if session.dirty or session.deleted or any(type(instance) is not AuditEntry for instance in session.new):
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
    """Apply the transition `act` of `machine` to `row` by compare-and-swap, and audit it as ``<kind>.<act>``.

    Raises `Refused` (409) if the current state has no such transition or changed concurrently.
    """
    transition_all([row], machine, act, by=by, at=at, on_behalf_of=on_behalf_of, **facts)


def transition_each(rows: Iterable[HasState], machine: Machine, act: str, *, by: Actor, at: datetime) -> None:
    """Apply a transition to rows of one table in order, with one UPDATE per run of rows in the same state."""
    for run in [list(group) for _, group in groupby(rows, lambda row: row.state)]:
        transition_all(run, machine, act, by=by, at=at)


def transition_all(
    rows: Sequence[HasState],
    machine: Machine,
    act: str,
    *,
    by: Actor,
    at: datetime,
    on_behalf_of: int | None = None,
    **facts: Any,
) -> None:
    """Apply the state transition `act` to rows of one table that share a state, with one compare-and-swap UPDATE
    and an audit entry each.

    Raises `Refused` (409) if the state has no such transition or changed concurrently.
    """
    if not rows:
        return
    with db.session.no_autoflush:  # do not flush the caller's changes before the transition is validated
        source = rows[0].state
    target = machine.target(source, act)
    _flush_unless_only_audit_entries()
    keys = [cast(Any, row).id for row in rows]
    parameters = {"the_rows": keys, "from_state": source, "to_state": target, "since": at}
    changed = db.session.connection().execute(_build_state_update(cast(Any, type(rows[0]))), parameters)
    require(changed.rowcount == len(rows), WRONG_STATE, state=source, act=act)
    for row in rows:
        attributes.set_committed_value(row, "state", target)
        attributes.set_committed_value(row, "state_since", at)
    audit_facts: dict[str, Any] = {"from": source, "to": target, **facts}
    subjects = [(Subject(machine.kind, key), on_behalf_of) for key in keys]
    write_each(by, f"{machine.kind}.{act}", subjects, at, **audit_facts)
