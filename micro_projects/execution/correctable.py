"""What can be corrected in a project: its texts, its contract and its delivery; and its notices."""

from __future__ import annotations

from typing import Any

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.correctable import list_shared_records
from micro_projects.proposals.proposal.models import Proposal
lazy from micro_projects.execution.on_screen.acceptance.actions import build_delivery_figures
lazy from micro_projects.execution.on_screen.acceptance.correctable import list_fault_records
lazy from micro_projects.execution.on_screen.contracts.correctable import list_contract_records
lazy from micro_projects.execution.on_screen.milestones.correctable import list_delivery_records
lazy from micro_projects.execution.project.correctable import list_description_records
lazy from micro_projects.execution.project.updates.monthly_notice import rebuild_updates


def list_project_records(subject: SubjectRow) -> list[Correctable]:
    project = db.session.get_one(Project, subject.id)
    proposal = db.session.get(Proposal, project.proposal_id or 0)
    proposals = [proposal] if proposal and proposal.is_public else []
    papers = [] if project.purchase else list_contract_records(project)
    title, *notes = list_shared_records([project, *proposals], "projects.project")
    deliveries = [*list_delivery_records(project), *list_fault_records(subject)]
    return [title, *list_description_records(project), *papers, *deliveries, *notes]


def rebuild_project_notice(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Build again the title and updates in a project's notice, and the figures in its latest acceptance notice."""
    entry = log_queries.entry_of(notice)
    project = db.session.get(Project, entry.subject_id) if entry.subject_kind == "project" else None
    if project is None or not project.subject.is_corrected:
        return
    _rename(arguments, project)
    if "updates" in facts and correction_queries.list_published(project.code, "update"):
        rebuild_updates(project, facts, arguments)
    newest = log_queries.newest(project.id, "E3")
    contract = project_queries.newest_contract(project.id)
    if newest and newest[0] is notice and contract and "days_late" in facts:
        figures = build_delivery_figures(contract, notice.posted_at)
        arguments["total"] = figures["total"]
        # Earlier releases counted delay differently, so only a corrected contract changes their figure.
        if correction_queries.list_published(project.code, "contract"):
            facts["days_late"] = figures["days_late"]


def _rename(arguments: dict[str, Any], project: Project) -> None:
    """Put the project's title into a summary's arguments, also those of the sentences within it."""
    if arguments.get("code") == project.code:
        arguments["title"] = project.title
    for value in arguments.values():
        for sentence in value.get("said", ()) if isinstance(value, dict) else ():
            _rename(sentence["facts"], project)
