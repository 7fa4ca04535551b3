"""Save the draft that a form is printed from, and choose an area's templates."""

from __future__ import annotations

from datetime import datetime
from hashlib import sha256

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.places.models import Place
from micro_projects.execution.papers import actions as paper_actions
from micro_projects.execution.papers import sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing import rules
from micro_projects.execution.papers.printing.models import FormTemplate
from micro_projects.execution.papers.refusals import NOT_APPLYING
from micro_projects.execution.papers.sheet_models import PrintedSheet, ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import permit
lazy from micro_projects.execution.papers import pile_actions, pile_queries
lazy from micro_projects.execution.papers.printing import queries


def save_for_printing(by: Actor, project: Project, paper: Paper, particulars: str, now: datetime) -> None:
    permit(by, "project.enter_papers", project.place_id, project.path)
    paper_actions.save_drafts(by, project, [paper], now)
    sheets.issue_code(paper, particulars)


def save_early_application(by: Actor, proposal: Proposal, particulars: str, now: datetime) -> None:
    """Keep one sheet for all printings, since its only values of its own are never published."""
    permit(by, "project.enter_papers", proposal.place_id, proposal.path)
    require(proposal.state in rules.APPLYING, NOT_APPLYING)
    sheet = queries.find_early_sheet(proposal.id) or PrintedSheet(
        code=sheets.draw_code(), proposal_id=proposal.id, kind="application", version=""
    )
    sheet.particulars = particulars
    db.session.add(sheet)
    write_audit_entry(by, "project.print_application", proposal.ref, now)


def adopt_early_sheet(project: Project, _by: Actor, _now: datetime) -> None:
    """Give an application that was printed before approval its draft, with any pages that have come back."""
    if not (project.proposal_id and (sheet := queries.find_early_sheet(project.proposal_id))):
        return
    is_attached = (ScannedPage.follows_id == sheet.id) & ScannedPage.may_follow_id.is_(None)
    is_its_page = (ScannedPage.sheet_id == sheet.id) | is_attached
    files = [
        row.file for row in pile_queries.list_pages(project.place_id, is_its_page, pile_queries.IS_LOOSE)
    ]
    paper = Paper(project_id=project.id, kind=sheet.kind)
    pile_actions.attach_pages(project, paper, files)
    db.session.add(paper)
    db.session.flush()
    sheet.project_id, sheet.paper_id, sheet.version = project.id, paper.id, sheets.dump_printed_values(paper)


def set_template(by: Actor, place: Place, kind: str, body: bytes | None, now: datetime) -> None:
    """Use a cleaned Word file for an area's form or, given None, no longer use its own."""
    permit(by, "project.set_form_template", place.id, place.path)
    if body:
        db.session.merge(FormTemplate(place_id=place.id, kind=kind, body=body, by_id=by.id, at=now))
    elif own := db.session.get(FormTemplate, (place.id, kind)):
        db.session.delete(own)
    digest = body and sha256(body).hexdigest()
    write_audit_entry(by, "project.set_form_template", None, now, place=place.id, kind=kind, sha256=digest)
