"""Reading what is frozen."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.execution.funds.freezes.models import MoneyFreeze
from micro_projects.execution.funds.freezes.rules import IN_FORCE, NO_FREEZE, WAITING
from micro_projects.execution.funds.rules import paper_number
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


class Frozen(NamedTuple):
    """A freeze with whose money it is: a cycle's or a project's code."""

    freeze: MoneyFreeze
    kind: str
    code: str


def of_cycle(cycle_id: int) -> Sequence[Frozen]:
    """Everything of a cycle that a court or an audit stopped or stops, newest first."""
    return [Frozen(*row) for row in db.session.execute(*_of_cycle(cycle_id))]


@built_once
def _of_cycle(cycle_id: int) -> Select[MoneyFreeze, str, str]:
    return (
        select(MoneyFreeze, SubjectRow.kind, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == MoneyFreeze.owner_id)
        .where(MoneyFreeze.cycle_id == cycle_id, MoneyFreeze.state != "declined")
        .order_by(MoneyFreeze.number.desc())
    )


def one(cycle_id: int, number: int) -> Frozen:
    """One of them; refused (404) when there is none."""
    query = (
        select(MoneyFreeze, SubjectRow.kind, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == MoneyFreeze.owner_id)
        .where(MoneyFreeze.cycle_id == cycle_id, MoneyFreeze.number == number)
    )
    row = db.session.execute(query).first()
    return Frozen(*require_found(row, NO_FREEZE))


def in_force(*owner_ids: Any) -> ColumnElement[bool]:
    """The condition that one of these owners' money is frozen, as part of a larger statement."""
    query = select(MoneyFreeze.id).where(MoneyFreeze.owner_id.in_(owner_ids), MoneyFreeze.state.in_(IN_FORCE))
    return query.exists()


def was_in_force(at: Any, *owner_ids: Any) -> ColumnElement[bool]:
    """The condition that it was frozen at an instant, and thawed since."""
    query = select(MoneyFreeze.id).where(MoneyFreeze.owner_id.in_(owner_ids), MoneyFreeze.state == "thawed")
    return query.where(MoneyFreeze.confirmed_at < at, MoneyFreeze.state_since >= at).exists()


def over(*owner_ids: int) -> Sequence[MoneyFreeze]:
    """What stops the money of any of these owners now."""
    return db.session.scalars(*_over(owner_ids)).all()


@built_once
def _over(owner_ids: Sequence[int]) -> Select[MoneyFreeze]:
    query = select(MoneyFreeze).where(MoneyFreeze.owner_id.in_(owner_ids), MoneyFreeze.state.in_(IN_FORCE))
    return query.order_by(MoneyFreeze.id)


def is_known(owner_id: int, document: str) -> bool:
    """Whether that order was recorded for that money already."""
    query = select(MoneyFreeze.document).where(
        MoneyFreeze.owner_id == owner_id, MoneyFreeze.state.in_((*IN_FORCE, "asked"))
    )
    return paper_number(document) in map(paper_number, db.session.scalars(query).all())


def next_number(cycle_id: int) -> int:
    """The number of a cycle's next one."""
    query = select(func.max(MoneyFreeze.number)).where(MoneyFreeze.cycle_id == cycle_id)
    return (db.session.scalar(query) or 0) + 1


class Waiting(NamedTuple):
    """A freeze or a thaw that waits for the second office."""

    freeze: MoneyFreeze
    code: str
    path: str
    year: int


def waiting() -> Sequence[Waiting]:
    """All that wait, oldest first."""
    return [Waiting(*row) for row in db.session.execute(*_waiting())]


@built_once
def _waiting() -> Executable:
    query = (
        select(MoneyFreeze, SubjectRow.code, SubjectRow.path, Cycle.year)
        .join(SubjectRow, SubjectRow.id == MoneyFreeze.cycle_id)
        .join(Cycle, Cycle.id == MoneyFreeze.cycle_id)
        .where(MoneyFreeze.state.in_(WAITING))
    )
    return query.order_by(MoneyFreeze.id)
