"""Queries for payment requests: invoice use, reversals, amounts still payable and conflicts of interest."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import BigInteger, ColumnElement, Select, exists, func, select, text, type_coerce

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.mistaken_payments import not_owed
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest, Reversal
from micro_projects.execution.on_screen.procurement.models import BidderTie, Procurement
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import queries
from micro_projects.execution.project.machine import KEPT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.execution.project.rules import compute_advance_limit
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


class InvoiceUse(NamedTuple):
    code: str
    title: str
    number: int


def invoice_use(issuer: str, number: str) -> InvoiceUse | None:
    """Return where an invoice is used in any project, or None; returned and reversed requests do not count."""
    query = (
        select(SubjectRow.code, Project.title, PaymentRequest.number)
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            PaymentRequest.invoice_issuer == issuer,
            PaymentRequest.invoice_number == number,
            PaymentRequest.state.not_in(VOID_PAYMENTS),
            PaymentRequest.used_before.is_(False),
        )
    )
    row = db.session.execute(query.limit(1)).first()
    return InvoiceUse(*row) if row else None


def numbered_like(issuer: str, number: str) -> Sequence[str]:
    """Return an issuer's invoice numbers in use that contain `number`, ignoring dashes."""
    query = select(PaymentRequest.invoice_number).where(
        PaymentRequest.invoice_issuer == issuer,
        func.replace(PaymentRequest.invoice_number, "-", "").contains(
            number.replace("-", ""), autoescape=True
        ),
        # Written exactly like the partial index's condition, so that the index is used.
        text("state NOT IN ('returned', 'reversed') AND NOT used_before"),
    )
    return db.session.scalars(query).all()


def retention_invoice_numbers(contract_id: int) -> Sequence[str]:
    """Return the invoice numbers of a contract's payments from which retention was withheld, in order."""
    query = select(PaymentRequest.invoice_number).where(
        PaymentRequest.contract_id == contract_id,
        PaymentRequest.state == "released",
        PaymentRequest.withheld > ZERO,
    )
    return db.session.scalars(query.order_by(PaymentRequest.number)).all()


def retention_balance(contract_id: int) -> Money:
    """Return the retention withheld under a contract and not yet paid out."""
    paid_out = func.sum(PaymentRequest.amount).filter(PaymentRequest.kind.in_(KEPT))
    query = select(func.sum(PaymentRequest.withheld), paid_out).where(
        PaymentRequest.contract_id == contract_id, PaymentRequest.state == "released"
    )
    withheld, paid = db.session.execute(query).one()
    return max((withheld or ZERO) - (paid or ZERO), ZERO)


def reversed_before(request: PaymentRequest) -> Sequence[int]:
    """Return the ids of reversed requests for the same contract, kind and milestone as `request`."""
    query = select(PaymentRequest.id).where(
        PaymentRequest.contract_id == request.contract_id,
        PaymentRequest.kind == request.kind,
        PaymentRequest.milestone_id.is_not_distinct_from(request.milestone_id),
        PaymentRequest.state == "reversed",
    )
    return db.session.scalars(query).all()


def reversal(request_id: int) -> Reversal | None:
    return db.session.scalar(*_select_reversal(request_id))


@built_once
def _select_reversal(request_id: int) -> Select[Reversal]:
    query = select(Reversal).where(Reversal.request_id == request_id)
    return query.order_by(Reversal.id.desc()).limit(1)


def advance_reversing(contract_id: int) -> bool:
    query = select(Reversal.id).join(PaymentRequest, PaymentRequest.id == Reversal.request_id)
    query = query.where(
        PaymentRequest.contract_id == contract_id,
        PaymentRequest.kind == "advance",
        Reversal.decided_at.is_(None),
    )
    return db.session.scalar(query.limit(1)) is not None


def paid_between(project_id: int, start: datetime, end: datetime) -> Money:
    """Return a project's unreversed advance and milestone payments released in a period, before retention."""
    query = select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.project_id == project_id,
        PaymentRequest.state == "released",
        PaymentRequest.kind.not_in(KEPT),
        PaymentRequest.released_at >= start,
        PaymentRequest.released_at < end,
    )
    return db.session.scalar(query) or ZERO


def payables(contract_id: int) -> Sequence[tuple[Milestone, Money]]:
    """Return a contract's verified milestones, each with the amount that may still be requested."""
    varied: dict[int | None, int] = {}
    for variation in queries.effective_variations(contract_id):
        varied[variation.milestone_id] = varied.get(variation.milestone_id, 0) + variation.amount.fen
    query = (
        select(PaymentRequest.milestone_id, func.sum(PaymentRequest.amount))
        .where(
            PaymentRequest.contract_id == contract_id, PaymentRequest.state.not_in(VOID_PAYMENTS) | not_owed()
        )
        .group_by(PaymentRequest.milestone_id)
    )
    requested = {row[0]: row[1].fen for row in db.session.execute(query)}
    return [
        (
            milestone,
            Money(milestone.amount.fen + varied.get(milestone.id, 0) - requested.get(milestone.id, 0)),
        )
        for milestone in queries.milestones(contract_id)
        if milestone.state == "verified"
    ]


def advance_owed(project_id: int, contract_id: int | None = None) -> AdvanceOwed | None:
    """Return a replaced contractor's outstanding advance, for `contract_id` or else the oldest; None if none."""
    query = select(AdvanceOwed).where(AdvanceOwed.project_id == project_id, AdvanceOwed.returned_at.is_(None))
    if contract_id is not None:
        query = query.where(AdvanceOwed.contract_id == contract_id)
    return db.session.scalar(query.order_by(AdvanceOwed.contract_id).limit(1))


def tied_to_payee(request_id: int) -> set[int]:
    """Return who has a conflict with the payee; empty unless that is a replaced contractor."""
    return set(db.session.scalars(*_select_tied_to_payee(request_id)))


@built_once
def _select_tied_to_payee(request_id: int) -> Select[Any]:
    return select_tied_to_payee(request_id)


def select_tied_to_payee(request_id: Any) -> Select[Any]:
    """Select who has a conflict with the payee, if it was replaced; `request_id` may be a column."""
    return _select_payee_conflicts(BidderTie.person_id).where(PaymentRequest.id == request_id)


def load_payee_ties(project_ids: Sequence[int]) -> dict[int, set[int]]:
    """Return `tied_to_payee` for all of these projects' payment requests, by request id."""
    tied: dict[int, set[int]] = defaultdict(set)
    query = _select_payee_conflicts(PaymentRequest.id).add_columns(BidderTie.person_id)
    for request_id, person_id in db.session.execute(query.where(PaymentRequest.project_id.in_(project_ids))):
        tied[request_id].add(person_id)
    return tied


def _select_payee_conflicts(column: Any) -> Select[Any]:
    return (
        select(column)
        .select_from(PaymentRequest)
        .join(Contract, Contract.id == PaymentRequest.contract_id)
        .join(Procurement, Procurement.project_id == Contract.project_id)
        .join(BidderTie, BidderTie.procurement_id == Procurement.id)
        .where(PaymentRequest.mending_id.is_(None), Contract.ended_at.is_not(None))
        .where(BidderTie.contractor_id == Contract.contractor_id, BidderTie.person_id.is_not(None))
    )


def ends_early() -> ColumnElement[bool]:
    """Return the SQL condition that a `Contract` was ended, or its project stopped or voted to be terminated."""
    stopped = exists().where(
        Project.id == Contract.project_id, Project.stopped_at.is_not(None) | (Project.state == "terminated")
    )
    carried = exists().where(
        Termination.project_id == Contract.project_id,
        Termination.carried.is_(True),
        Termination.contract_id.is_(None),
    )
    return Contract.ended_at.is_not(None) | stopped.correlate(Contract) | carried.correlate(Contract)


def load_advance_limit(contract: Contract) -> Money:
    """Return how much of a contract's advance may be claimed and paid in all."""
    is_ending = bool(contract.advance and db.session.scalar(*_select_ends_early(contract.id)))
    done = queries.progress(contract.id) if is_ending else 0
    return compute_advance_limit(contract.advance, done, ends_early=is_ending)


@built_once
def _select_ends_early(contract_id: int) -> Select[int]:
    return select(Contract.id).where(Contract.id == contract_id, ends_early())


def unearned_fen() -> ColumnElement[int]:
    """Give the paid advance less what verified work has earned, in SQL; it may be negative."""
    request = get_alias(PaymentRequest, "advanced")
    paid = select(func.coalesce(func.sum(type_coerce(request.amount, BigInteger)), 0)).where(
        request.contract_id == Contract.id, request.kind == "advance", request.state == "released"
    )
    done_percent = select(func.coalesce(func.sum(Milestone.weight), 0)).where(
        Milestone.contract_id == Contract.id, Milestone.state == "verified"
    )
    earned = (
        type_coerce(Contract.advance, BigInteger) * done_percent.correlate(Contract).scalar_subquery() // 100
    )
    return paid.correlate(Contract).scalar_subquery() - earned
