"""Starting and ending a supervisor's term, whether they were drawn for the project or come from a panel."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.models import RoleHolding
from micro_projects.execution.project import deadline_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.supervision.oversight import notifications, queries
from micro_projects.supervision.oversight.machine import SEAT
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.supervisors.supervision_actions import (
    build_message_params,
    find_recused_members,
    related,
)
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message


def find_barred_people(project: Project, now: datetime) -> set[int]:
    """A conflict of interest, a recusal, an author's household or their role bars a person from supervising."""
    return related(project) | find_recused_members(project) | queries.list_barred_by_role(project.path, now)


def seat_supervisor(
    by: Actor, project: Project, seat: Supervisor, now: datetime, text: str = notifications.SEATED
) -> None:
    """Make a reserve a serving supervisor: grant the role and notify them with the message `text`."""
    holding = add_role_holding(by, project.place_id, seat.person_id, "supervisor", _today(now), None, now)
    db.session.flush()
    seat.holding_id = holding.id
    apply_transition(seat, SEAT, "take_seat", by=by, at=now, project=project.id)
    if queries.serving(project.id) == {seat.person_id}:  # they are not late for the time before
        for task in project_queries.list_open_tasks(project.id):
            if task.holder == "supervisor":
                deadline_actions.restart_deadline(by, project, task, now)
    guide = f"/projects/{project.code}/supervise/guide"
    send_notification(
        [seat.person_id],
        build_message(text, **build_message_params(project)),
        guide,
        now,
        at_once=True,
    )


def end_seat(by: Actor, seat: Supervisor, reason: str, now: datetime) -> None:
    """End a serving or reserve seat for `reason`, and end the supervisor role if it was granted."""
    seat.left_for = reason
    act = "excuse" if seat.state == "reserve" else "leave"
    apply_transition(seat, SEAT, act, by=by, at=now, project=seat.project_id, reason=reason)
    if seat.holding_id is not None:
        holding = db.session.get_one(RoleHolding, seat.holding_id)
        holding.until_on = min(holding.until_on or date.max, max(_today(now), holding.from_on))
        audit_trail.write_audit_entry(
            by, "people.end_role", None, now, person=seat.person_id, role="supervisor", place=holding.place_id
        )


def _today(now: datetime) -> date:
    return now.astimezone(ZONE).date()
