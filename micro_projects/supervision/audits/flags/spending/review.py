"""The promise and the leads, as shown to those who accept, verify or pay."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Any

from flask import render_template
from flask_babel import gettext as _
from markupsafe import Markup
from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project import parties
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import redacted_text
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.supervision.audits.flags.scope import within
from micro_projects.web.context import now
lazy from micro_projects.execution.money.invoices.queries import find_paying_bodies
lazy from micro_projects.execution.money.invoices.rules import check_buyer
lazy from micro_projects.supervision.audits.flags import queries as flag_queries
lazy from micro_projects.supervision.audits.flags.catalogue import CHECKS, apply_project_rules
lazy from micro_projects.supervision.audits.flags.contracts.catalogue import find_leads as find_contract_leads
lazy from micro_projects.supervision.audits.flags.contracts.queries import load_dealings
lazy from micro_projects.supervision.audits.flags.contracts.rows import Dealings
lazy from micro_projects.supervision.audits.flags.deviation_rules import group_by
lazy from micro_projects.supervision.audits.flags.earlier_queries import load_history
lazy from micro_projects.supervision.audits.flags.money_queries import load_financial_rows
lazy from micro_projects.supervision.audits.flags.paper_leads import find_repeated_papers
lazy from micro_projects.supervision.audits.flags.paper_queries import load_paper_works
lazy from micro_projects.supervision.audits.flags.peers.catalogue import find_leads as find_peer_leads
lazy from micro_projects.supervision.audits.flags.peers.queries import load_nearby_records
lazy from micro_projects.supervision.audits.flags.row_keys import list_own_codes
lazy from micro_projects.supervision.audits.flags.shown_leads import ShownLead, word_lead
lazy from micro_projects.supervision.audits.flags.spending.catalogue import find_leads
lazy from micro_projects.supervision.audits.flags.spending.queries import load_spending
lazy from micro_projects.supervision.audits.flags.spending.rows import Expense, Spending

REVIEWERS = frozenset({"worker", "officer", "district", "finance", "affairs", "auditor"})
_CONFIRMERS = frozenset({"moderator", "committee"})
"""They check no step on screen, but may confirm papers."""
MATCHES = (
    "reused_photo",
    "related",
    "repeated",
    "photo_origin",
    "linked",
    "cover_bids",
    "variation_pattern",
    "warranty_repair",
)
"""The peer comparisons that one community can raise. Patterns about staff are for auditors alone."""


def render_review(codes: Collection[str], actor: Actor, only_flagged: bool) -> Markup:
    """Render the projects that the actor checks, each with its promise and its leads."""
    rows = _list_reviewed(codes, actor)
    if not rows:
        return Markup()
    projects = [project for project, _version in rows]
    spending, dealings, leads = _collect_leads(projects)
    claims = {claim.code: claim for claim in spending.claims}
    spent = {deal.code: deal.total for deal in dealings.deals} | {
        claim.code: claim.spent for claim in spending.claims
    }
    expenses = group_by(spending.expenses, lambda expense: expense.code)
    exceptions = group_by(dealings.exceptions, lambda record: record.code)
    versions = [version for _project, version in rows if version]
    texts = dict(
        zip([row.proposal_id for row in versions], redacted_text.redact_versions(versions), strict=True)
    )
    reviews = [
        {
            "project": project,
            "text": apply_description(project, texts[version.proposal_id]) if version else None,
            "claim": claims.get(project.code),
            "spent": Money(spent.get(project.code, 0)),
            "exceptions": list(dict.fromkeys(_(record.label) for record in exceptions.get(project.code, ()))),
            "has_unread_buyer": any(not expense.buyer for expense in expenses.get(project.code, ())),
            "is_auditor": actor.holds(frozenset({"auditor"}), project.path),
            "leads": leads[project.code],
            "has_wrong_buyer": not only_flagged and _has_wrong_buyer(project, expenses.get(project.code, ())),
        }
        for project, version in rows
        if leads[project.code] or not only_flagged
    ]
    page = render_template("supervision/audits/flags/_review.html", reviews=reviews, named=only_flagged)
    return Markup(page)  # nosec B704 - the template escapes its values


def list_spending_leads(codes: Collection[str], actor: Actor) -> list[ShownLead]:
    """Return the leads that `render_review` shows the actor."""
    projects = [project for project, _version in _list_reviewed(codes, actor)]
    return [lead for leads in _collect_leads(projects)[2].values() for lead in leads] if projects else []


def _has_wrong_buyer(project: Project, expenses: Sequence[Expense]) -> bool:
    buyers = {expense.buyer for expense in expenses if expense.buyer}
    bodies = find_paying_bodies(project.path) if buyers else []
    return not all(check_buyer(buyer, bodies).met for buyer in buyers)


def _list_reviewed(codes: Collection[str], actor: Actor) -> list[tuple[Project, ProposalVersion | None]]:
    """Return the projects with their approved texts. A payee sees nothing, and so cannot try out the rules."""
    if not codes or actor.roles.isdisjoint({*REVIEWERS, *_CONFIRMERS, "supervisor"}):
        return []
    is_payee = exists().where(
        Contract.project_id == Project.id,
        Contractor.id == Contract.contractor_id,
        Contractor.person_id == actor.id,
    )
    query = (
        select(Project, ProposalVersion)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(SubjectRow.kind == "project", SubjectRow.code.in_(codes), ~is_payee)
        .order_by(Project.id)
    )
    return [
        (project, version)
        for project, version in db.session.execute(query).all()
        if actor.holds(
            REVIEWERS | (_CONFIRMERS if project.on_paper or project.state == "funded" else set()),
            project.path,
        )
        or actor.id in parties.supervisors(project)
    ]


def _collect_leads(projects: Sequence[Project]) -> tuple[Spending, Dealings, dict[str, list[ShownLead]]]:
    """Return the records of the projects' areas, and the leads by project code, most serious first."""
    history = load_history()
    paths = sorted({project.path for project in projects})
    on_paper = load_paper_works(
        within(SubjectRow.path, paths), confirming=[project.id for project in projects]
    )
    spending = load_spending(paths, history, on_paper)
    dealings = load_dealings(paths, spending.claims, history, on_paper)
    rulesets, _windows = flag_queries.cycles(paths)
    _current, with_earlier_costs, signed = flag_queries.load_projects_and_contracts(paths, rulesets, on_paper)
    money = load_financial_rows(paths, now())
    nearby = replace(load_nearby_records(projects, history), bids=money.bids)
    found: dict[str, Sequence[Any]] = {
        **find_leads(spending),
        **find_repeated_papers(projects),
        **find_contract_leads(dealings, history),
        **apply_project_rules(signed, with_earlier_costs, money, history),
        **find_peer_leads(nearby, only=MATCHES),
    }
    # Authors are loaded without names, only to relate their projects.
    found["variation_pattern"] = [
        lead for lead in found["variation_pattern"] if all(party.name for party in lead.parties[:2])
    ]
    by_code = {project.code: project for project in projects}
    leads: dict[str, list[ShownLead]] = {code: [] for code in by_code}
    for check in sorted(CHECKS, key=lambda check: -check.seriousness):
        for row in found.get(check.code, ()):
            for code in leads.keys() & list_own_codes(row):
                leads[code].append(word_lead(check, row, [by_code[code]]))
    return spending, dealings, leads
