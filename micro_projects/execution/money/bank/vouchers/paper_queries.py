"""Accounting vouchers for the papers that moved money in a period."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import starts_with
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts.rules import LABELS, SPENDING
from micro_projects.execution.money.bank.vouchers.rules import PostedPayment
from micro_projects.execution.money.budget_codes import queries as budget_code_queries
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


def list_paper_vouchers(path: str, since: datetime, until: datetime) -> list[PostedPayment]:
    """Return them under their real days. A withdrawal is a red entry, as the first voucher may be in the books."""
    rows = db.session.execute(
        select(Paper, SubjectRow.code, SubjectRow.cycle_id, Project.title, Contractor.credit_code)
        .join(Project, Project.id == Paper.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(Contractor, Contractor.id == Paper.contractor_id)
        .where(Paper.confirmed_at.is_not(None), Paper.kind.in_((*SPENDING, "release", "refund")))
        .where(Paper.day >= since.astimezone(ZONE).date(), Paper.day < until.astimezone(ZONE).date())
        .where(starts_with(SubjectRow.path, path))
        .order_by(Paper.project_id, Paper.number)
    ).all()
    codes = budget_code_queries.of_payments([], {row.cycle_id for row in rows}) if rows else {}
    vouchers = []
    for paper, code, cycle_id, title, credit_code in rows:
        assert paper.day and paper.number and cycle_id
        sign = (-1 if paper.withdraws_id else 1) * (-1 if paper.kind == "refund" else 1)
        prefix = "撤回" if paper.withdraws_id else ""  # zh only
        vouchers.append(
            PostedPayment(
                code=f"{code}/{paper.number}",
                url=(code, paper.number),
                on=paper.day,
                text=f"{prefix}{LABELS[paper.kind]}：{paper.party}，{title}",  # zh only
                firm=paper.party,
                firm_code=credit_code or "",
                invoice="",
                paid=paper.amount * sign,
                kept=(-paper.amount if paper.kind == "release" else paper.withheld) * sign,
                from_kept=paper.kind == "release",
                codes=codes.get(None, {}).get(cycle_id),
                cycle_id=cycle_id,
                is_payment=sign > 0,
                is_paper=True,
            )
        )
    return vouchers
