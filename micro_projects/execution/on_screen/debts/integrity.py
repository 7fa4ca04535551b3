"""Integrity checks of repayments and write-offs (invariants 8 and 9)."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.money.bank.statements.ledger_queries import amount_at_bank
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import queries
from micro_projects.execution.on_screen.debts.models import Repayment, WriteOff
from micro_projects.execution.on_screen.payments.queries import unearned_fen
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.money import ZERO


def check_debts() -> Iterator[Finding]:
    """Yield findings for repayments that differ from the ledger or exceed the debt, and one-person write-offs."""
    codes = select(SubjectRow.code).join(Contract, Contract.project_id == SubjectRow.id)
    repayments = codes.join(Repayment, Repayment.contract_id == Contract.id).join(
        Posting, Posting.id == Repayment.posting_id
    )
    for code in db.session.scalars(
        repayments.where((Posting.act != "reclaim") | (amount_at_bank() != Repayment.amount))
    ):
        yield Finding("8 ledger", f"project {code}: a repayment differs from its postings")
    repaid = queries.select_repaid(Contract.id).scalar_subquery()
    for code in db.session.scalars(codes.where(repaid > ZERO, repaid > unearned_fen())):
        yield Finding("8 ledger", f"project {code}: repayments exceed the unearned advance")
    decided_alone = exists().where(
        WriteOff.contract_id == Contract.id,
        WriteOff.confirmed.is_(True),
        WriteOff.decided_by == WriteOff.proposed_by,
    )
    for code in db.session.scalars(codes.where(decided_alone)):
        yield Finding("9 three people", f"project {code}: a debt was written off without a second person")
