"""Save the draft that a form is printed from, and choose an area's templates."""

from __future__ import annotations

from datetime import datetime
from hashlib import sha256

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.places.models import Place
from micro_projects.execution.papers import actions as paper_actions
from micro_projects.execution.papers import sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.models import FormTemplate
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.access import permit


def save_for_printing(by: Actor, project: Project, paper: Paper, particulars: str, now: datetime) -> None:
    permit(by, "project.enter_papers", project.place_id, project.path)
    paper_actions.save_drafts(by, project, [paper], now)
    sheets.issue_code(paper, particulars)


def set_template(by: Actor, place: Place, kind: str, body: bytes | None, now: datetime) -> None:
    """Use a cleaned Word file for an area's form or, given None, no longer use its own."""
    permit(by, "project.set_form_template", place.id, place.path)
    if body:
        db.session.merge(FormTemplate(place_id=place.id, kind=kind, body=body, by_id=by.id, at=now))
    elif own := db.session.get(FormTemplate, (place.id, kind)):
        db.session.delete(own)
    digest = body and sha256(body).hexdigest()
    write_audit_entry(by, "project.set_form_template", None, now, place=place.id, kind=kind, sha256=digest)
