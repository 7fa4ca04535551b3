"""The money that findings involve and that has not come back, whether or not they are closed."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import ColumnElement, ScalarSelect, SQLColumnExpression, func, select, type_coerce

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.hookspecs import Unrecovered
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest, Recovery
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.oversight.findings.models import Finding
lazy from micro_projects.execution.facts.recovery_queries import select_for_finding

_STANDS = (Finding.state != "closed") | (Finding.answers > 0)


def _select_rest() -> ColumnElement[Money]:
    recovered = select_for_finding(Finding.id)
    return type_coerce(Finding.amount - recovered, Finding.amount.type)


def select_unrecovered_sum(project_id: SQLColumnExpression[int]) -> ScalarSelect[Money]:
    """Select a project's total; NULL if no finding names an amount."""
    return select(func.sum(_select_rest())).where(Finding.about_id == project_id, _STANDS).scalar_subquery()


def list_unrecovered(credit_codes: Collection[str]) -> list[Unrecovered]:
    """Return these payees' findings.

    A finding concerns its payment's payee, else whoever began to repay, else that day's contractor.
    """
    payee = select(PAYEE_CODE).where(
        PaymentRequest.project_id == Finding.about_id, PaymentRequest.number == Finding.payment
    )
    signers = select(Contractor.credit_code).join(Contract, Contract.contractor_id == Contractor.id)
    signers = signers.order_by(Contract.id.desc()).limit(1)
    repayer = signers.where(Recovery.contract_id == Contract.id, Recovery.finding_id == Finding.id)
    signer = signers.where(Contract.project_id == Finding.about_id, Contract.at <= Finding.raised_at)
    credit_code = func.coalesce(*(choice.scalar_subquery() for choice in (payee, repayer, signer)))
    query = (
        select(credit_code, SubjectRow.code, _select_rest())
        .join_from(Finding, SubjectRow, SubjectRow.id == Finding.id)
        .where(Finding.amount > ZERO, _STANDS, credit_code.in_(credit_codes))
    )
    return sorted(Unrecovered(*row) for row in db.session.execute(query) if row[2])
