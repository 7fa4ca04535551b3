"""The recoveries that finance books on screen. Their sums are in `facts.recovery_queries`."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from sqlalchemy import (
    Row,
    Select,
    func,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.advance_actions import unearned
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Recovery
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def select_recovered() -> Select[Money]:
    """Select the total of the recoveries that were not reversed; NULL if there are none."""
    return select(func.sum(Recovery.amount)).join_from(Recovery, Posting).where(is_not_reversed())


def sum_for_contract(contract_id: int) -> Money:
    return db.session.scalar(select_recovered().where(Recovery.contract_id == contract_id)) or ZERO


def is_recorded(contract_id: int, amount: Money, reference: str) -> bool:
    query = select_recovered().where(
        Recovery.contract_id == contract_id, Recovery.amount == amount, Recovery.reference == reference
    )
    return bool(db.session.scalar(query))


def compute_recoverable(contract: Contract) -> Money:
    """Return how much more can be recovered under a contract.

    Leave out the unearned advance: it is owed if the contract ends early, and must not count twice.
    """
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


def list_recoveries(finding_id: int) -> Sequence[Row[Money, Posting, bool, date | None]]:
    """Return (amount, first posting, whether it stands, earlier real day) for a finding's recoveries, oldest first."""
    query = select(
        Recovery.amount, Posting, is_not_reversed().label("stands"), Recovery.received_on
    ).join_from(Recovery, Posting)
    return db.session.execute(query.where(Recovery.finding_id == finding_id).order_by(Posting.id)).all()


def list_payers(project_id: int) -> Sequence[str]:
    query = select(Contractor.name).join(Contract, Contract.contractor_id == Contractor.id)
    return db.session.scalars(query.where(Contract.project_id == project_id).order_by(Contract.id)).all()


def find_finding_code(posting_id: int) -> str | None:
    query = select(SubjectRow.code).join(Recovery, Recovery.finding_id == SubjectRow.id)
    return db.session.scalar(query.where(Recovery.posting_id == posting_id))
