"""Queries for freezes of funds."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.freezes.rules import IN_FORCE, NO_FREEZE, WAITING
from micro_projects.execution.money.funds.rules import paper_number
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


class FreezeRow(NamedTuple):
    freeze: MoneyFreeze
    kind: str
    code: str


def of_cycle(cycle_id: int) -> Sequence[FreezeRow]:
    """Return the freezes that were not declined, newest first, each with what it covers."""
    return [FreezeRow(*row) for row in db.session.execute(*_select_cycle_freezes(cycle_id))]


@built_once
def _select_cycle_freezes(cycle_id: int) -> Select[MoneyFreeze, str, str]:
    return (
        select(MoneyFreeze, SubjectRow.kind, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == MoneyFreeze.owner_id)
        .where(MoneyFreeze.cycle_id == cycle_id, MoneyFreeze.state != "declined")
        .order_by(MoneyFreeze.number.desc())
    )


def by_number(cycle_id: int, number: int) -> FreezeRow:
    query = (
        select(MoneyFreeze, SubjectRow.kind, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == MoneyFreeze.owner_id)
        .where(MoneyFreeze.cycle_id == cycle_id, MoneyFreeze.number == number)
    )
    row = db.session.execute(query).first()
    return FreezeRow(*require_found(row, NO_FREEZE))


def in_force(*owner_ids: Any) -> ColumnElement[bool]:
    """Return a SQL condition that the funds of any of these cycles or projects are frozen."""
    query = select(MoneyFreeze.id).where(MoneyFreeze.owner_id.in_(owner_ids), MoneyFreeze.state.in_(IN_FORCE))
    return query.exists()


def was_in_force(at: Any, *owner_ids: Any) -> ColumnElement[bool]:
    """Return a SQL condition that these owners' funds were under a freeze at `at` that has since been lifted."""
    query = select(MoneyFreeze.id).where(MoneyFreeze.owner_id.in_(owner_ids), MoneyFreeze.state == "thawed")
    return query.where(MoneyFreeze.confirmed_at < at, MoneyFreeze.state_since >= at).exists()


def list_in_force(*owner_ids: int) -> Sequence[MoneyFreeze]:
    return db.session.scalars(*_select_freezes_in_force(owner_ids)).all()


@built_once
def _select_freezes_in_force(owner_ids: Sequence[int]) -> Select[MoneyFreeze]:
    query = select(MoneyFreeze).where(MoneyFreeze.owner_id.in_(owner_ids), MoneyFreeze.state.in_(IN_FORCE))
    return query.order_by(MoneyFreeze.id)


def is_known(owner_id: int, document: str) -> bool:
    """Return whether `owner_id` has a pending or active freeze with this document number."""
    query = select(MoneyFreeze.document).where(
        MoneyFreeze.owner_id == owner_id, MoneyFreeze.state.in_((*IN_FORCE, "asked"))
    )
    return paper_number(document) in map(paper_number, db.session.scalars(query).all())


def next_number(cycle_id: int) -> int:
    query = select(func.max(MoneyFreeze.number)).where(MoneyFreeze.cycle_id == cycle_id)
    return (db.session.scalar(query) or 0) + 1


class PendingFreeze(NamedTuple):
    freeze: MoneyFreeze
    code: str
    path: str
    year: int


def waiting() -> Sequence[PendingFreeze]:
    return [PendingFreeze(*row) for row in db.session.execute(*_select_pending_freezes())]


@built_once
def _select_pending_freezes() -> Executable:
    query = (
        select(MoneyFreeze, SubjectRow.code, SubjectRow.path, Cycle.year)
        .join(SubjectRow, SubjectRow.id == MoneyFreeze.cycle_id)
        .join(Cycle, Cycle.id == MoneyFreeze.cycle_id)
        .where(MoneyFreeze.state.in_(WAITING))
    )
    return query.order_by(MoneyFreeze.id)
