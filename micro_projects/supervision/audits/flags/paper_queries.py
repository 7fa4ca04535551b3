"""What the flags read of projects on paper, in two queries."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.matching import fold_name
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper, PaperLine
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.contracts.rows import Deal, Offer
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.spending.rows import Claim, Expense
from micro_projects.supervision.audits.flags.spending.text_rules import normalize_name
from micro_projects.web.formatting import ZONE


@dataclass(slots=True)
class PaperWork:
    """A project's standing papers as they happened, each row with the project's own columns."""

    papers: Sequence[Any]
    lines: dict[int, list[Any]] = field(default_factory=dict)

    @property
    def project(self) -> Any:
        return self.papers[0]

    def list_papers(self, *kinds: str) -> list[Any]:
        return [paper for paper in self.papers if paper.kind in kinds]

    @property
    def orders(self) -> list[Any]:
        """Its contracts or, without any, its payments to suppliers."""
        return self.list_papers("contract") or self.list_papers("payment")

    @property
    def order(self) -> Any:
        """The largest of them, which names the supplier; None if there is none."""
        return max(self.orders, key=lambda paper: paper.amount, default=None)

    @property
    def supplier_key(self) -> int | str:
        """The registered supplier's id, or else its name in one spelling."""
        return self.order.contractor_id or fold_name(self.order.party)

    @property
    def amount(self) -> Money:
        """What was agreed with that supplier, or paid to it."""
        own = (row for row in self.orders if fold_name(row.party) == fold_name(self.order.party))
        return Money.sum(paper.amount + paper.withheld for paper in own)

    @property
    def changes(self) -> list[int]:
        return [paper.amount.fen for paper in self.list_papers("change")]

    @property
    def rivals(self) -> list[Offer]:
        """The losing quotations of its last comparison."""
        return [
            Offer(line.name, line.amount.fen)
            for paper in self.list_papers("comparison")[-1:]
            for line in self.lines.get(paper.id, ())
            if fold_name(line.name) != fold_name(paper.party)
        ]

    @property
    def ruleset(self) -> Ruleset:
        return Ruleset.thawed(self.project.pack_json.encode())

    @property
    def approved_on(self) -> date:
        day: date = self.project.born_at.astimezone(ZONE).date()
        return day

    def build_deal(self) -> Deal | None:
        """Return its award. Too few quotations are a mark, so `needed` stays at one."""
        award = next(reversed(self.list_papers("comparison") or self.list_papers("contract")), None)
        if award is None or not award.amount:
            return None
        return Deal(
            *self._identify(),
            approved=award.approved.fen,
            firm=award.party,
            price=award.amount.fen,
            limit=self.ruleset.quotations_from,
            reason=award.text,
            rivals=self.rivals,
            awarded_on=award.day,
        )

    def build_claim(self) -> Claim:
        """Return its receipts, but not the invoices under a contract."""
        kinds = ("reimbursement",) if self.list_papers("contract") else ("reimbursement", "payment")
        expenses = [
            Expense(
                paper.code,
                line.name,
                normalize_name(line.name),
                paper.text,
                line.invoice_number,
                line.day or paper.day,
                line.amount.fen,
                line.share.fen if line.share else 0,
            )
            for paper in self.list_papers(*kinds)
            for line in self.lines.get(paper.id, ())
        ]
        ruleset = self.ruleset
        return Claim(
            *self._identify(),
            path=self.project.path,
            approved=self.project.approved.fen,
            approved_on=self.approved_on,
            spent=sum(expense.charged for expense in expenses),
            limit=ruleset.simplified_limit,
            cap=ruleset.caps[self.project.project_kind],
            negative_list=ruleset.negative_list,
            expenses=expenses,
        )

    def _identify(self) -> tuple[str, str, str]:
        return self.project.code, self.project.title, self.project.project_kind


def load_paper_works(*conditions: ColumnElement[bool]) -> dict[str, PaperWork]:
    """Return the projects on paper whose subject meets the conditions, by code."""
    query = (
        select(Paper.id, Paper.project_id, Paper.kind, Paper.number, Paper.day, Paper.amount, Paper.withheld)
        .add_columns(Paper.party, Paper.contractor_id, Paper.text, Paper.is_passed, Cycle.pack_json)
        .add_columns(SubjectRow.code, SubjectRow.path, Project.title, Project.approved, Project.born_at)
        .add_columns(Project.kind.label("project_kind"))
        .join_from(Paper, Project, Project.id == Paper.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(STANDS, *conditions)
    )
    papers = db.session.execute(query.order_by(Paper.day, Paper.id)).all()
    if not papers:
        return {}
    wanted = PaperLine.paper_id.in_(query.with_only_columns(Paper.id))
    rows = db.session.execute(select(*PaperLine.__table__.columns).where(wanted).order_by(PaperLine.id))
    lines = group_by(rows, lambda line: line.paper_id)
    return {code: PaperWork(own, lines) for code, own in group_by(papers, lambda row: row.code).items()}
