"""What was paid in a stretch of time, as the ledger has it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import case, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.execution.bank.queries import PAID_OUT
from micro_projects.execution.bank.rules import payment_code
from micro_projects.execution.bank.vouchers.rules import Paid
from micro_projects.execution.budget import queries as budget
from micro_projects.execution.funds.models import LedgerAccount, Posting
from micro_projects.execution.project.machine import KEPT
from micro_projects.execution.project.models import Contractor, PaymentRequest, Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.statements import another
from micro_projects.web.show import ZONE


def paid(path: str, since: datetime, until: datetime) -> Sequence[Paid]:
    """Payments and reversals of a place and below it, as they were posted: two statements."""
    debit, credit = another(LedgerAccount, "debit"), another(LedgerAccount, "credit")

    def into(kind: str) -> Any:
        moved = case((debit.kind == kind, Posting.amount), (credit.kind == kind, -Posting.amount), else_=0)
        return func.sum(moved)

    act = (Posting.act, Posting.at, Posting.cycle_id, SubjectRow.code, Project.title)
    firm = (Contractor.name, Contractor.credit_code)
    query = (
        select(PaymentRequest, *act, *firm, into("paid"), into("retention"))
        .join(Posting, Posting.voucher_id == PaymentRequest.id)
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.credit_code == PaymentRequest.invoice_issuer)
        .where(
            Posting.act.in_((*PAID_OUT, "reverse")),
            SubjectRow.path.startswith(path, autoescape=True),
            Posting.at >= since,
            Posting.at < until,
        )
        .group_by(PaymentRequest.id, *act, *firm)
        .order_by(func.min(Posting.id))
    )
    found: list[Any] = list(db.session.execute(query))
    codes = budget.of_payments([row[0].id for row in found], {row[3] for row in found}) if found else {}
    return [_paid(row, codes) for row in found]


def _paid(row: Any, codes: Any) -> Paid:
    request, act, at, cycle_id, project, title, firm, firm_code, out, kept = row
    own = codes.get(request.id) or codes.get(None, {})
    words = "冲回" if act == "reverse" else "付"  # zh only
    return Paid(
        payment_code(project, request.number),
        (project, request.number),
        at.astimezone(ZONE).date(),
        f"{words}{firm}：{title}（第{request.number}号请款）",  # zh only
        firm,
        firm_code,
        request.invoice_number,
        _money(out),
        _money(kept),
        request.kind in KEPT,
        own.get(cycle_id),
        cycle_id,
    )


def _money(value: Any) -> Money:
    return value if isinstance(value, Money) else Money(int(value))
