"""Keep looking for supervisors for a project that has no panel (X2)."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import (
    Select,
    func,
    select,
)

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.models import Supervision
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.supervision.oversight.task_queries import has_late_inspection
from micro_projects.web.access import permit

_UNSETTLED = sorted(PROJECT.states.difference(FINISHED))
_CHANGES = (
    "supervision.consent",
    "supervision.withdraw",
    "supervisor.take_seat",
    "supervisor.leave",
    "project.settle",
    "project.terminate",
    "project.overdue",
    "people.give_role",
    "people.end_role",
)
"""The audited actions that usually change who is free. The hourly check finds the rest."""


def find_latest_change(now: datetime) -> int | None:
    """Return the id of the last hour's newest audit entry that may affect a vacancy."""
    return db.session.scalar(
        select(func.max(AuditEntry.id)).where(
            AuditEntry.at > now - timedelta(hours=1), AuditEntry.act.in_(_CHANGES)
        )
    )


def select_unfilled(now: Any) -> Select[Supervision]:
    """Select the closed calls of unsettled projects that lack an active supervisor."""
    call = Supervision
    query = select(call).join(Project, Project.id == call.project_id).where(Project.state.in_(_UNSETTLED))
    is_unfilled = call.lot_due_at.is_not(None) | call.vacant_since.is_not(None) | has_late_inspection()
    # With IS NULL, SQLite would start from the index on panel_id and read every past call.
    has_no_panel = func.coalesce(call.panel_id, 0) == 0
    return query.where(has_no_panel, call.consent_until <= now, is_unfilled)


def find_change(call: Supervision, now: datetime) -> str:
    """Return what a call needs now: to `close`, `seat` a reserve, `reopen`, `draw`, or nothing."""
    project = project_queries.by_id(call.project_id)
    if project.state in FINISHED or not all(draw.drawn_at for draw in queries.lots(project.id)):
        return ""
    if not seat_actions.count_wanted(project, now):
        return "close" if call.lot_due_at or call.vacant_since else ""
    if seat_actions.find_ready_reserves(project, now):
        return "seat"
    if seat_actions.nobody_stands(project, call.load, now):
        return "reopen" if call.lot_due_at or not call.vacant_since else ""
    return "" if call.lot_due_at else "draw"


def review_call(by: Actor, call: Supervision, now: datetime) -> None:
    """Apply `find_change`. Staff have a deadline only while there is somebody to draw."""
    project = project_queries.by_id(call.project_id)
    change = find_change(call, now)
    permit(by, "supervision.review_call", project.place_id, project.path)
    if not change:
        return
    audit_trail.write_audit_entry(by, "supervision.review_call", project.ref, now, change=change)
    if change == "seat":
        seat_actions.seat_reserves(by, project, now)
        return
    call.lot_due_at = place_queries.due_after(now, rules.LOT_DAYS) if change == "draw" else None
    call.overdue_at = None
    if change == "close":
        call.vacant_since = None
    elif change == "reopen":
        seat_actions.reopen_call(project, now)
