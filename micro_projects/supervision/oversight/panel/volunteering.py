"""Joining and leaving a panel, which is possible at any time. Callers check permission."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.supervision.oversight import rules as oversight_rules
from micro_projects.supervision.oversight.panel import messages, queries
from micro_projects.supervision.oversight.panel.models import PanelVolunteer, SupervisorPanel


def join_panel(by: Actor, panel: SupervisorPanel, project: Project, now: datetime) -> None:
    """Volunteer for the panel of the project's batch. Conflicts of interest are checked at each assignment."""
    require(not by.is_bound_by(oversight_rules.NOT_FREE), oversight_rules.HANDLES_IT)
    require(queries.list_unfinished_projects(panel), messages.BATCH_OVER)
    if volunteer := db.session.get(PanelVolunteer, (panel.cycle_id, by.id)):
        require(volunteer.withdrawn_at, messages.ALREADY_JOINED)
        volunteer.withdrawn_at = None
    else:
        rank = len(queries.list_applications(panel)) + 1
        db.session.add(PanelVolunteer(panel_id=panel.cycle_id, person_id=by.id, rank=rank, at=now))
    audit_trail.write_audit_entry(by, "supervision.consent", project.ref, now)
    panel.review_at = now


def leave_panel(by: Actor, panel: SupervisorPanel, project: Project, now: datetime) -> None:
    """Take no further projects of the batch. The actor keeps those that they supervise until they resign."""
    volunteer = require_found(db.session.get(PanelVolunteer, (panel.cycle_id, by.id)), messages.NOT_JOINED)
    require(volunteer.withdrawn_at is None, messages.NOT_JOINED)
    volunteer.withdrawn_at = now
    audit_trail.write_audit_entry(by, "supervision.withdraw", project.ref, now)
    panel.review_at = now
