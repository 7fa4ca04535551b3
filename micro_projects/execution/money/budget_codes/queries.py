"""Queries for the budget codes of grants and payments, including inherited ones."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Select,
    SQLColumnExpression,
    and_,
    case,
    exists,
    false,
    func,
    or_,
    select,
    type_coerce,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.money.budget_codes.models import BudgetCode
from micro_projects.execution.money.budget_codes.rules import Codes
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.funds.top_ups.queries import STANDS
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money

_BATCH = get_alias(Cycle, "coded batch")
OF_YEAR = and_(BudgetCode.top_up_id.is_(None), BudgetCode.payment_id.is_(None))


def codes(row: BudgetCode) -> Codes:
    return Codes(row.item, row.functional, row.economic, row.department)


def of_grant(cycle_id: int, top_up_id: int | None = None) -> Codes | None:
    condition = OF_YEAR if top_up_id is None else BudgetCode.top_up_id == top_up_id
    query = select(BudgetCode).where(BudgetCode.cycle_id == cycle_id, condition)
    row = db.session.scalar(query.order_by(BudgetCode.id.desc()).limit(1))
    return codes(row) if row else None


def suggested(cycle: Cycle) -> Codes | None:
    """Return the budget codes to prefill for a cycle's grant, or None.

    Prefer the latest codes in this cycle, then in this community, then in a neighbouring one.
    """
    parent_path = "".join(cycle.path.rstrip("/").rpartition("/")[:2])
    query = (
        select(BudgetCode)
        .join(SubjectRow, SubjectRow.id == BudgetCode.cycle_id)
        .where(BudgetCode.payment_id.is_(None), SubjectRow.path.startswith(parent_path, autoescape=True))
        .order_by(case((BudgetCode.cycle_id == cycle.id, 0), (SubjectRow.path == cycle.path, 1), else_=2))
        .order_by(BudgetCode.id.desc())
    )
    row = db.session.scalar(query.limit(1))
    return codes(row) if row else None


class PaymentCodes(NamedTuple):
    codes: Codes
    source: str
    """`own`, `alike` (from the latest payment for the same kind of project) or `grant`."""


def of_payment(project: Project, request: PaymentRequest) -> PaymentCodes | None:
    """Return the budget codes that apply to a payment and their source, or None.

    Uses the payment's own codes, else (until it is released) those of the latest payment for the same kind of
    project, else the grant's.
    """
    assert project.cycle_id is not None
    row = db.session.execute(
        *_select_payment_codes(
            project.cycle_id, project.kind, request.id, released=request.released_at is not None
        )
    ).first()
    return PaymentCodes(codes(row[0]), ("own", "alike", "grant")[row[1]]) if row else None


@built_once
def _select_payment_codes(
    cycle_id: int, kind: str, request_id: int, *, released: bool
) -> Select[*tuple[Any, ...]]:
    """Build the query for a payment's budget codes: its own, else those of the same project kind, else the grant's.
    Released payments do not inherit from other payments.
    """
    other = get_alias(Project, "other")
    paid = get_alias(PaymentRequest, "paid")
    rank = case((BudgetCode.payment_id == request_id, 0), (BudgetCode.payment_id.is_not(None), 1), else_=2)
    same_kind = false() if released else other.kind == kind
    query = (
        select(BudgetCode, rank)
        .outerjoin(paid, paid.id == BudgetCode.payment_id)
        .outerjoin(other, other.id == paid.project_id)
        .where(
            BudgetCode.cycle_id.in_(select_year_ids(cycle_id)),
            BudgetCode.top_up_id.is_(None),
            or_(BudgetCode.payment_id.is_(None), paid.id == request_id, same_kind),
        )
        .order_by(rank, BudgetCode.id.desc())
    )
    return query.limit(1)


def of_payments(payments: Collection[int], cycles: Collection[int]) -> dict[int | None, dict[int, Codes]]:
    """Return `{payment id: {cycle id: codes}}`, with the codes of the grants under the key None."""
    newest = (
        select(func.max(BudgetCode.id))
        .where(
            BudgetCode.top_up_id.is_(None),
            or_(
                BudgetCode.payment_id.in_(payments),
                and_(BudgetCode.payment_id.is_(None), _has_batch(BudgetCode.cycle_id, _BATCH.id.in_(cycles))),
            ),
        )
        .group_by(BudgetCode.cycle_id, BudgetCode.payment_id)
    )
    codes_by_payment: dict[int | None, dict[int, Codes]] = {}
    query = select(BudgetCode, Cycle.id).join(Cycle, Cycle.id.in_(select_year_ids(BudgetCode.cycle_id)))
    for row, batch_id in db.session.execute(query.where(BudgetCode.id.in_(newest)).order_by(BudgetCode.id)):
        if row.payment_id is None or batch_id == row.cycle_id:  # the grant's codes apply to every batch
            codes_by_payment.setdefault(row.payment_id, {})[batch_id] = codes(row)
    return codes_by_payment


def _has_batch(cycle_id: SQLColumnExpression[int], condition: ColumnElement[bool]) -> ColumnElement[bool]:
    """Return the SQL condition that some batch of the cycle's year meets `condition`, written on `_BATCH`."""
    return exists().where(_BATCH.id.in_(select_year_ids(cycle_id)), condition)


class Grant(NamedTuple):
    """A grant or top-up to a community's budget, with its budget codes."""

    cycle: str
    number: int | None
    """The top-up's number; None for the cycle's original grant."""
    document: str
    amount: Money
    codes: Codes | None


def grants(path: str, cycles: Collection[int]) -> Sequence[Grant]:
    """Return the grants and top-ups, with their codes, of open cycles and those in `cycles`."""
    running = _has_batch(Cycle.id, or_(_BATCH.state == "open", _BATCH.id.in_(cycles)))
    conditions = (SubjectRow.path.startswith(path, autoescape=True), running)
    given = case((Posting.credit_id == LedgerAccount.id, Posting.amount), else_=-Posting.amount)
    not_granted = select(func.coalesce(func.sum(given), 0)).where(
        (Posting.credit_id == LedgerAccount.id) | (Posting.debit_id == LedgerAccount.id),
        Posting.act.in_(("opening", "overspend")),
    )
    balance_of_grants = type_coerce(
        LedgerAccount.balance + not_granted.scalar_subquery(), LedgerAccount.balance.type
    )
    years = (
        select(Cycle.id, SubjectRow.code, balance_of_grants)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .join(LedgerAccount, and_(LedgerAccount.owner_id == Cycle.id, LedgerAccount.kind == "grant"))
        .where(*conditions)
        .order_by(SubjectRow.code)
    )
    top_up_query = (
        select(TopUp)
        .join(Cycle, Cycle.id == TopUp.cycle_id)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .where(*conditions, STANDS)
        .order_by(TopUp.id)
    )
    top_ups_by_cycle: dict[int, list[TopUp]] = {}
    for top_up in db.session.scalars(top_up_query):
        top_ups_by_cycle.setdefault(top_up.cycle_id, []).append(top_up)
    newest = select(func.max(BudgetCode.id)).where(BudgetCode.payment_id.is_(None))
    coded = select(BudgetCode).where(
        BudgetCode.id.in_(newest.group_by(BudgetCode.cycle_id, BudgetCode.top_up_id))
    )
    codes_by_grant = {(row.cycle_id, row.top_up_id): codes(row) for row in db.session.scalars(coded)}
    result = []
    for cycle_id, code, balance in db.session.execute(years):
        cycle_top_ups = top_ups_by_cycle.get(cycle_id, [])
        base_amount = -balance - Money.sum(top_up.amount for top_up in cycle_top_ups)
        if base_amount:  # a later batch has only top-ups
            result.append(Grant(code, None, "", base_amount, codes_by_grant.get((cycle_id, None))))
        result += [
            Grant(
                code, top_up.number, top_up.document, top_up.amount, codes_by_grant.get((cycle_id, top_up.id))
            )
            for top_up in cycle_top_ups
        ]
    return result
