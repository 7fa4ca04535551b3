"""Conflict-of-interest checks: whether a bank line or posting involves given contractors."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import exists, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import starts_with
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.accounts.queries import select_engaged_contractors
from micro_projects.execution.money.bank.models import BankLine, PayeeAccount
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts.models import Repayment
from micro_projects.execution.on_screen.payments.models import (
    PAYEE_CODE,
    AdvanceOwed,
    PaymentRequest,
    Recovery,
)
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.extensions import db


def is_named(firms: Collection[int], line: BankLine, path: str) -> bool:
    """Return whether a line refers to one of `firms` by name, account or payment."""
    engagements = select_engaged_contractors(starts_with(SubjectRow.path, path))
    local_ids = select(engagements.c.contractor_id).where(engagements.c.contractor_id.in_(firms))
    query = select(Contractor.name, PayeeAccount.number_index).where(Contractor.id.in_(local_ids))
    rows = db.session.execute(query.outerjoin(PayeeAccount, PayeeAccount.contractor_id == Contractor.id))
    indexes = {index for name, number in rows for index in (encryption.name_index(name), number) if index}
    return bool(indexes & {line.name_index, line.number_index}) or _cites_payment_to(firms, line)


def _cites_payment_to(contractor_ids: Collection[int], line: BankLine) -> bool:
    """Return whether a line cites a payment to one of the contractors.

    A line that returns a payment counts as citing it.
    """
    codes = line.codes.split()
    projects = select(SubjectRow.id).where(
        SubjectRow.kind == "project", SubjectRow.code.in_([code.rpartition("-")[0] for code in codes])
    )
    query = (
        select(PaymentRequest.id, SubjectRow.code, PaymentRequest.number)
        .join(SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .join(Contractor, Contractor.credit_code == PAYEE_CODE)
        .where(Contractor.id.in_(contractor_ids))
        .where(or_(PaymentRequest.project_id.in_(projects), PaymentRequest.id == (line.returned_id or 0)))
    )
    rows = db.session.execute(query)
    return any(
        payment_id == line.returned_id or payment_code(code, number) in codes
        for payment_id, code, number in rows
    )


def paid_back(firms: Collection[int], posting_ids: Collection[int | None]) -> bool:
    """Return whether any of the postings records money repaid by one of the contractors `firms`."""
    recovered = exists().where(Recovery.posting_id == Posting.id, Recovery.contract_id == Contract.id)
    repaid = exists().where(Repayment.posting_id == Posting.id, Repayment.contract_id == Contract.id)
    replaced = exists().where(AdvanceOwed.contract_id == Contract.id, AdvanceOwed.returned_at == Posting.at)
    terminated = exists().where(
        Termination.project_id == Contract.project_id, Termination.reclaimed_at == Posting.at
    )
    query = (
        select(Posting.id)
        .join(Contract, Contract.project_id == Posting.subject_id)
        .where(Posting.id.in_(posting_ids), Posting.act == "reclaim", Contract.contractor_id.in_(firms))
        .where(Posting.voucher_id.is_(None))  # a contributor's share is paid to the contributor
        .where(recovered | repaid | replaced | (Contract.ended_at.is_(None) & terminated))
    )
    return db.session.scalar(query.limit(1)) is not None
