"""The promise and the leads, as shown to those who accept, verify or pay."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence

from flask import render_template
from flask_babel import gettext as _
from markupsafe import Markup
from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.invoices.queries import find_paying_bodies
from micro_projects.execution.invoices.rules import check_buyer
from micro_projects.execution.project import parties
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import redacted_text
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.supervision.audits.flags.earlier_queries import load_history
from micro_projects.supervision.audits.flags.earlier_rules import (
    Undone,
)
from micro_projects.supervision.audits.flags.peers.catalogue import RULES as PEER_RULES
from micro_projects.supervision.audits.flags.peers.catalogue import find_leads as find_peer_leads
from micro_projects.supervision.audits.flags.peers.queries import load_nearby_records
from micro_projects.supervision.audits.flags.spending.catalogue import RULES, find_leads
from micro_projects.supervision.audits.flags.spending.queries import HAS_RECORD, load_spending
from micro_projects.supervision.audits.flags.spending.rows import Expense, Spending

REVIEWERS = frozenset({"worker", "officer", "district", "finance", "affairs", "auditor"})
MATCHES = ("reused_photo", "related", "repeated")
"""The peer comparisons that concern single projects. Patterns about people are for auditors alone."""


def render_review(codes: Collection[str], actor: Actor, only_flagged: bool) -> Markup:
    """Render the projects that the actor checks, each with its promise and its leads."""
    rows = _list_reviewed(codes, actor)
    if not rows:
        return Markup()
    projects = [project for project, _version in rows]
    history = load_history()
    spending = load_spending(sorted({project.path for project in projects}), history)
    claims = {claim.code: claim for claim in spending.claims}
    leads = _collect_leads(projects, spending, history)
    versions = [version for _project, version in rows if version]
    texts = {
        version.proposal_id: redacted_text.redact_text(version.words, redacted)
        for version, redacted in zip(versions, redacted_text.list_redacted_strings(versions), strict=True)
    }
    reviews = [
        {
            "project": project,
            "text": apply_description(project, texts[version.proposal_id]) if version else None,
            "claim": claims[project.code],
            "spent": Money(claims[project.code].spent),
            "leads": leads[project.code],
            "has_wrong_buyer": not only_flagged and _has_wrong_buyer(project, claims[project.code].expenses),
        }
        for project, version in rows
        if leads[project.code] or not only_flagged
    ]
    page = render_template("supervision/audits/flags/_review.html", reviews=reviews, named=only_flagged)
    return Markup(page)  # nosec B704 - the template escapes its values


def _has_wrong_buyer(project: Project, expenses: Sequence[Expense]) -> bool:
    """Return whether an invoice is made out to somebody other than the paying body."""
    buyers = {expense.buyer for expense in expenses if expense.buyer}
    bodies = find_paying_bodies(project.path) if buyers else []
    return not all(check_buyer(buyer, bodies).met for buyer in buyers)


def _list_reviewed(codes: Collection[str], actor: Actor) -> list[tuple[Project, ProposalVersion | None]]:
    """Return the projects with their approved texts. A payee sees nothing, and so cannot try out the rules."""
    if not codes or actor.roles.isdisjoint({*REVIEWERS, "supervisor"}):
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
        .where(SubjectRow.kind == "project", SubjectRow.code.in_(codes), HAS_RECORD, ~is_payee)
        .order_by(Project.id)
    )
    return [
        (project, version)
        for project, version in db.session.execute(query).all()
        if actor.holds(REVIEWERS, project.path) or actor.id in parties.supervisors(project)
    ]


def _collect_leads(
    projects: Sequence[Project], spending: Spending, history: Sequence[Undone]
) -> dict[str, list[tuple[str, str, bool]]]:
    """Return (flag's name, sentence, whether it rests on a corrected value) by project code."""
    leads: dict[str, list[tuple[str, str, bool]]] = {project.code: [] for project in projects}
    found = find_leads(spending)
    for check in RULES:
        for lead in found[check.code]:
            if lead.observation.code in leads:
                leads[lead.observation.code].append((_(check.name), lead.sentence, lead.is_corrected))
    matches = find_peer_leads(load_nearby_records(projects, history), only=MATCHES)
    for check in PEER_RULES:
        matched: dict[tuple[str, bool], set[str]] = defaultdict(set)
        for match in matches.get(check.code, ()):
            for code in leads.keys() & set(match.subjects):
                matched[code, match.is_corrected].update(match.subjects)
        for (code, is_corrected), subjects in matched.items():
            others = _("、").join(sorted(subjects - {code})[:5])
            reference = " " + _("另见%(codes)s。", codes=others) if others else ""
            leads[code].append((_(check.name), _(check.why) + reference, is_corrected))
    return leads
