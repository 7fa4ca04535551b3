"""Queries for money recovered on findings."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Row,
    Select,
    SQLColumnExpression,
    func,
    literal_column,
    select,
    type_coerce,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.advance_actions import unearned
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Recovery
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def select_recovered() -> Select[Money]:
    """Select the total of the recoveries that were not reversed; NULL if there are none."""
    return select(func.sum(Recovery.amount)).join_from(Recovery, Posting).where(is_not_reversed())


def select_for_finding(finding_id: SQLColumnExpression[int]) -> ColumnElement[Money]:
    """Select the money recovered on a finding, on screen and by refund papers."""
    booked = select_recovered().where(Recovery.finding_id == finding_id)
    refunded = select(func.sum(Paper.amount)).where(Paper.finding_id == finding_id, STANDS)
    on_screen, on_paper = (
        func.coalesce(query.scalar_subquery(), literal_column("0")) for query in (booked, refunded)
    )
    return type_coerce(on_screen + on_paper, Paper.amount.type)


def sum_for_finding(finding_id: int) -> Money:
    return sum_by_finding([finding_id]).get(finding_id, ZERO)


def sum_by_finding(finding_ids: Sequence[int]) -> dict[int, Money]:
    """Return the money recovered on those of the findings that have any."""
    query = select_recovered().add_columns(Recovery.finding_id).where(Recovery.finding_id.in_(finding_ids))
    refunds = select(Paper.amount, Paper.finding_id).where(Paper.finding_id.in_(finding_ids), STANDS)
    sums: dict[int, Money] = {}
    recovered: CompoundSelect[Money, int] = union_all(query.group_by(Recovery.finding_id), refunds)
    for amount, finding_id in db.session.execute(recovered):
        sums[finding_id] = sums.get(finding_id, ZERO) + amount
    return sums


def sum_for_contract(contract_id: int) -> Money:
    return db.session.scalar(select_recovered().where(Recovery.contract_id == contract_id)) or ZERO


def is_recorded(contract_id: int, amount: Money, reference: str) -> bool:
    query = select_recovered().where(
        Recovery.contract_id == contract_id, Recovery.amount == amount, Recovery.reference == reference
    )
    return bool(db.session.scalar(query))


def compute_recoverable(contract: Contract) -> Money:
    """Leave out the unearned advance: it is owed if the contract ends early, and must not count twice."""
    released = select(PaymentRequest).where(
        PaymentRequest.contract_id == contract.id,
        PaymentRequest.state == "released",
        PaymentRequest.mending_id.is_(None),
    )
    paid = Money.sum(request.amount - request.withheld for request in db.session.scalars(released))
    if contract.id == project_queries.contracts(contract.project_id)[0].id:
        before_import = (
            select(Posting.amount)
            .join(LedgerAccount, LedgerAccount.id == Posting.debit_id)
            .where(
                Posting.subject_id == contract.project_id,
                Posting.act == "opening",
                LedgerAccount.kind == "paid",
            )
        )
        paid += Money.sum(db.session.scalars(before_import))
    return max(paid - unearned(contract) - sum_for_contract(contract.id), ZERO)


def list_recoveries(finding_id: int) -> Sequence[Row[Money, Posting, bool]]:
    """Return (amount, first posting, whether it stands) for a finding's recoveries, oldest first."""
    query = select(Recovery.amount, Posting, is_not_reversed().label("stands")).join_from(Recovery, Posting)
    return db.session.execute(query.where(Recovery.finding_id == finding_id).order_by(Posting.id)).all()


def list_payers(project_id: int) -> Sequence[str]:
    query = select(Contractor.name).join(Contract, Contract.contractor_id == Contractor.id)
    return db.session.scalars(query.where(Contract.project_id == project_id).order_by(Contract.id)).all()


def find_finding_code(posting_id: int) -> str | None:
    query = select(SubjectRow.code).join(Recovery, Recovery.finding_id == SubjectRow.id)
    return db.session.scalar(query.where(Recovery.posting_id == posting_id))
