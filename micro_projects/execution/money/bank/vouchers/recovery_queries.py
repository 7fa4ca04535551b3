"""Accounting vouchers for money recovered on findings."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from sqlalchemy import func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.vouchers.rules import PostedPayment
from micro_projects.execution.money.budget_codes import queries as budget_code_queries
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Recovery
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.web.formatting import ZONE


def list_recovery_vouchers(path: str, since: datetime, until: datetime) -> list[PostedPayment]:
    """Return an area's recoveries and their reversals in [`since`, `until`), classified like the last payment."""
    reversal = aliased(Posting)
    last_payment = select(func.coalesce(func.max(PaymentRequest.id), 0)).where(
        PaymentRequest.contract_id == Contract.id, PaymentRequest.released_at <= Posting.at
    )
    rows = db.session.execute(
        select(Recovery.amount, Posting.at, Posting.cycle_id, reversal.at.label("reversed_at"))
        .add_columns(SubjectRow.code, Project.title, Contractor.name, Contractor.credit_code)
        .add_columns(last_payment.label("payment_id"))
        .join_from(Recovery, Posting)
        .join(SubjectRow, SubjectRow.id == Recovery.finding_id)
        .join(Project, Project.id == Posting.subject_id)
        .join(Contract, Contract.id == Recovery.contract_id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .outerjoin(reversal, (reversal.act == "strike") & (reversal.voucher_id == Posting.id))
        .where(SubjectRow.path.startswith(path, autoescape=True))
        .where(Posting.at < until, or_(Posting.at >= since, reversal.at >= since))
        .order_by(Posting.id)
    ).all()
    if not rows:
        return []
    codes = budget_code_queries.of_payments([row.payment_id for row in rows], {row.cycle_id for row in rows})
    vouchers = []
    for row in rows:
        voucher = PostedPayment(
            code=row.code,
            url=(row.code, 0),
            on=row.at.astimezone(ZONE).date(),
            text=f"追回{row.name}：{row.title}",  # zh only
            firm=row.name,
            firm_code=row.credit_code,
            invoice="",
            paid=-row.amount,
            kept=ZERO,
            from_kept=False,
            codes=(codes.get(row.payment_id) or codes.get(None, {})).get(row.cycle_id),
            cycle_id=row.cycle_id,
            is_payment=False,
        )
        if row.at >= since:
            vouchers.append(voucher)
        if row.reversed_at and row.reversed_at < until:
            text = f"冲销误记的{voucher.text}"  # zh only
            vouchers.append(
                replace(voucher, on=row.reversed_at.astimezone(ZONE).date(), text=text, paid=row.amount)
            )
    return vouchers
