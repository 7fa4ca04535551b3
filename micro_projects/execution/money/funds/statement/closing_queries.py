"""Queries for closed periods, statement totals and pending carry-overs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, func, literal, select, text

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.db.types import to_money
from micro_projects.disclosure.log.models import Log
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.statement.calculation import FlowTotal
from micro_projects.execution.money.funds.statement.closing_models import Closing
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


class ClosedPeriod(NamedTuple):
    closing: Closing
    log: str


def closings(cycle_id: int) -> Sequence[ClosedPeriod]:
    return [ClosedPeriod(*row) for row in db.session.execute(*_select_closings(cycle_id))]


@built_once
def _select_closings(cycle_id: int) -> Select[Closing, str]:
    query = select(Closing, Log.code).join(Log, Log.id == Closing.log_id).where(Closing.cycle_id == cycle_id)
    return query.order_by(Closing.ends_at.desc(), Closing.kind.desc())


def find_month(log_id: int, index: int) -> Closing | None:
    """Return the month whose statement is this log entry."""
    return db.session.scalar(select(Closing).filter_by(kind="month", log_id=log_id, index=index))


def flow_totals(cycle_id: int) -> list[FlowTotal]:
    """Return a cycle's postings summed by subject, transaction kind and accounts."""
    return flow_totals_split_at(cycle_id, None)[0]


def flow_totals_split_at(cycle_id: int, until: datetime | None) -> tuple[list[FlowTotal], list[FlowTotal]]:
    """Return a cycle's summed postings as two lists: up to and including `until`, and after it."""
    return split_flow_totals([cycle_id], until)


def split_flow_totals(
    cycle_ids: Sequence[int], until: datetime | None
) -> tuple[list[FlowTotal], list[FlowTotal]]:
    """Return the same for several batches together."""
    before: list[FlowTotal] = []
    after: list[FlowTotal] = []
    rows = db.session.execute(*_select_flow_totals(cycle_ids, until, whole=until is None))
    for is_later, kind, code, act, source, destination, fen in rows:
        total = FlowTotal(f"{kind}:{code}", act, source, destination, to_money(fen).fen)
        (after if is_later else before).append(total)
    return before, after


@built_once
def _select_flow_totals(
    cycle_ids: Sequence[int], until: datetime | None, *, whole: bool
) -> Select[*tuple[Any, ...]]:
    """Build the query summing batches' ledger postings.

    Rows are (whether after `until`, subject kind, subject code, transaction kind, source account, destination
    account, sum). The first column is always false if `whole` is true.
    """
    debit = get_alias(LedgerAccount, "debit")
    credit = get_alias(LedgerAccount, "credit")
    later = literal(False) if whole else Posting.at > until
    return (
        select(
            later,
            SubjectRow.kind,
            SubjectRow.code,
            Posting.act,
            credit.kind,
            debit.kind,
            func.sum(Posting.amount),
        )
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(SubjectRow, SubjectRow.id == Posting.subject_id)
        .where(Posting.cycle_id.in_(cycle_ids))
        .group_by(text("1"), SubjectRow.kind, SubjectRow.code, Posting.act, credit.kind, debit.kind)
    )


def first_posting(cycle_id: int) -> datetime | None:
    return db.session.scalar(select(func.min(Posting.at)).where(Posting.cycle_id == cycle_id))


def project_ids(cycle_id: int) -> dict[str, int]:
    return {row[0]: row[1] for row in db.session.execute(*_select_project_ids(cycle_id))}


@built_once
def _select_project_ids(cycle_id: int) -> Select[str, int]:
    query = select(SubjectRow.code, SubjectRow.id).where(
        SubjectRow.cycle_id == cycle_id, SubjectRow.kind == "project"
    )
    return query.order_by(SubjectRow.code)


class CarryOver(NamedTuple):
    """Money carried over by an ended cycle that no later cycle has received yet."""

    cycle_id: int
    code: str
    amount: Money


def pending_carry_overs(place_id: int, before: int) -> Sequence[CarryOver]:
    """Return a community's pending carry-overs from cycles earlier than the year `before`."""
    brought = get_alias(Posting, "brought")
    taken = select(brought.id).where(brought.act == "bring", brought.voucher_id == LedgerAccount.cycle_id)
    query = (
        select(LedgerAccount.cycle_id, SubjectRow.code, LedgerAccount.balance)
        .join(Cycle, Cycle.id == LedgerAccount.cycle_id)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .where(
            SubjectRow.place_id == place_id,
            Cycle.year < before,
            LedgerAccount.kind == "carried",
            LedgerAccount.balance > inline_literal(0),
            ~taken.exists(),
        )
        .order_by(Cycle.ordinal)
    )
    return [CarryOver(*row) for row in db.session.execute(query)]


def ended_open() -> Sequence[Cycle]:
    """Return the ended cycles whose year has not been closed."""
    closed = select(Closing.cycle_id).where(Closing.kind == inline_literal("year"))
    query = select(Cycle).where(Cycle.state == "ended", Cycle.id.not_in(closed))
    return db.session.scalars(query.order_by(Cycle.year, Cycle.id)).all()


def running_after(place_id: int, year: int) -> Cycle | None:
    """Return the community's earliest open cycle after `year`, or None."""
    query = (
        select(Cycle)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .where(SubjectRow.place_id == place_id, Cycle.year > year, Cycle.state == "open")
    )
    return db.session.scalar(query.order_by(Cycle.ordinal).limit(1))
