"""Integrity checks of projects on paper against invariants 8 and 9."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.papers.models import Paper, PaperScan, PaperTypist
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.money import ZERO, Money

_LEDGER = "8 ledger"


def check_paper_money() -> Iterator[Finding]:
    """Report balances at odds with the facts, and public money neither approved nor shown overspent."""
    on_paper = select(Project.id).where(Project.on_paper)
    known, overspent = load_facts(on_paper), funds_queries.sum_overspent(on_paper)
    for project in db.session.scalars(select(Project).where(Project.on_paper)).all():
        standing, balances = rules.add_up(known[project.id]), funds_queries.balances(project.id)
        for kind, amount in (("paid", standing.paid), ("retention", standing.retention)):
            if (posted := balances.get(kind, ZERO)) != amount:
                yield Finding(
                    _LEDGER,
                    f"project {project.code}: its account {kind} holds {posted.fen} fen, "
                    f"but its facts add up to {amount.fen}",
                )
        allowed = project.approved + Money.sum(
            -line.amount if line.debit == "variation_reserve" else line.amount
            for line in funds_queries.all_of(project.id)
            if line.act == "supplement" or "variation_reserve" in (line.credit, line.debit)
        )
        if Money.sum(balances.values()) - overspent.get(project.id, ZERO) > allowed or allowed > project.cap:
            yield Finding(
                _LEDGER, f"project {project.code}: its public money exceeds its approval, supplements or cap"
            )


def check_paper_hands() -> Iterator[Finding]:
    """Yield a finding for each paper that counts without a scan, or was confirmed by its typist or payee."""
    typed = exists().where(PaperTypist.paper_id == Paper.id, PaperTypist.person_id == Paper.confirmed_by)
    has_scan = exists().where(PaperScan.paper_id == Paper.id) | Paper.withdraws_id.is_not(None)
    is_alone = typed | (Paper.confirmed_by == Paper.entered_by) | (Paper.confirmed_by == Paper.payee_id)
    query = select(SubjectRow.code, Paper.number).join(SubjectRow, SubjectRow.id == Paper.project_id)
    for code, number in db.session.execute(
        query.where(Paper.confirmed_at.is_not(None), is_alone | ~has_scan)
    ):
        yield Finding(
            "9 three people", f"project {code}: no second person compared paper {number} with its scan"
        )
