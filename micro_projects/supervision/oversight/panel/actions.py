"""Commands that open, form and review a batch's panel of supervisors (X2)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import batch_notifications, send_notification
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight import rules as oversight_rules
from micro_projects.supervision.oversight.models import Supervision
from micro_projects.supervision.oversight.panel import (
    assignment,
    messages,
    naming_actions,
    queries,
    rules,
)
from micro_projects.supervision.oversight.panel.models import SupervisorPanel
from micro_projects.supervision.oversight.supervisors import supervision_actions
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

REVIEW_INTERVAL = timedelta(days=1)
VACANCY_REVIEW_INTERVAL = timedelta(hours=1)
"""Settlements, roles and the roll all change who is free, so the scheduler looks again instead of tracking each."""


def add_project(project: Project, by: Actor, now: datetime) -> None:
    """Put a funded project under its batch's panel. The first project opens the call for volunteers."""
    panel = db.session.get(SupervisorPanel, project.cycle_id)
    load = get_ruleset(project).supervisor_load
    if panel is None:
        until = add_working_days(now, oversight_rules.CONSENT_DAYS, place_queries.calendar())
        panel = SupervisorPanel(cycle_id=project.cycle_id, call_until=until, seats=rules.MIN_SEATS)
    call = Supervision(
        project_id=project.id, panel=panel, opened_at=now, consent_until=panel.call_until, load=load
    )
    sentence = build_message(messages.CALLED, **supervision_actions.build_message_params(project))
    supervision_actions.publish_call(project, call, sentence, by, now)
    assignments = oversight_rules.SEATS * len(queries.list_unfinished_projects(panel))
    panel.seats = max(panel.seats, rules.count_seats(assignments, load))
    panel.review_at = now


def review_panel(by: Actor, panel: SupervisorPanel, now: datetime) -> None:
    """Form the panel or ask for its draw; once it is formed, replace who cannot serve and fill the vacancies."""
    cycle = cycle_queries.by_id(panel.cycle_id)
    permit(by, "supervision.review_panel", cycle.place_id, cycle.path)
    panel.reviews += 1
    projects = queries.list_unfinished_projects(panel)
    if not projects:
        panel.review_at = None
        return
    naming_actions.extend_namings(by, panel, now)
    if panel.formed_at is None and now < panel.call_until:
        for project in projects:
            shortlist = assignment.find_shortlist(panel, project, now, stand_ins=True)
            assignment.record_vacancy(project, now, has_prospect=shortlist is not None)
        panel.review_at = panel.call_until
        return
    if panel.formed_at is None and not oversight_queries.lots(panel.cycle_id):
        volunteers = queries.list_volunteers(projects[0], now)
        if len(volunteers) > panel.seats:
            _request_draw(cycle.code, projects, now)
        else:
            _form_panel(by, panel, volunteers, None, now)
    if panel.formed_at is not None:
        for project in projects:
            assignment.replace_unavailable(by, panel, project, now)
        assignment.assign_projects(by, panel, projects, now)
    has_vacancy = any(oversight_queries.supervision(project.id).vacant_since for project in projects)
    panel.review_at = now + (VACANCY_REVIEW_INTERVAL if has_vacancy else REVIEW_INTERVAL)


def prepare_draw(
    by: Actor,
    panel: SupervisorPanel,
    project: Project,
    number_source: str,
    number_due_at: datetime,
    now: datetime,
) -> RandomDraw:
    """Freeze and publish the volunteers for the panel's only draw. Raises `Refused` unless they exceed the seats."""
    cycle = cycle_queries.by_id(panel.cycle_id)
    volunteers = queries.list_volunteers(project, now)
    require(now >= panel.call_until, oversight_rules.CALL_RUNNING, until=panel.call_until)
    require(queries.list_unfinished_projects(panel), messages.BATCH_OVER)
    require(panel.formed_at is None and len(volunteers) > panel.seats, messages.NO_DRAW)
    require(not oversight_queries.lots(cycle.id), oversight_rules.LOT_WAITS)
    require(number_due_at > now, oversight_rules.NUMBER_KNOWN)
    codes = {queries.get_member_code(panel, person_id): person_id for person_id in volunteers}
    draw = random_draws.prepare(
        by, oversight_queries.PURPOSE, cycle.subject, [], number_source, number_due_at, now, codes=codes
    )
    _clear_draw_deadlines(panel)
    with batch_notifications():
        for code, person_id in codes.items():
            sentence = build_message(messages.IN_DRAW, code=cycle.code, lot_code=code)
            send_notification([person_id], sentence, f"/lots/{draw.code}", now)
    return draw


def seat_drawn_panel(draw: RandomDraw, order: Sequence[int], by: Actor, now: datetime) -> None:
    """Form a panel in the drawn order and assign its projects."""
    panel = db.session.get_one(SupervisorPanel, draw.subject_id)
    _form_panel(by, panel, order, draw, now)
    assignment.assign_projects(by, panel, queries.list_unfinished_projects(panel), now)
    panel.review_at = now


def _request_draw(batch_code: str, projects: Sequence[Project], now: datetime) -> None:
    """Give the waiting projects one deadline for the draw, and notify staff the first time."""
    calls = [oversight_queries.supervision(project.id) for project in projects]
    due = next((call.lot_due_at for call in calls if call.lot_due_at), None)
    if due is None:
        due = place_queries.due_after(now, oversight_rules.LOT_DAYS)
        assignment.notify_organisers(
            projects[0], build_message(messages.DRAW_NEEDED, code=batch_code, due=due), now
        )
    for call in calls:
        call.lot_due_at = due


def _clear_draw_deadlines(panel: SupervisorPanel) -> None:
    """Take the draw off the staff's task lists."""
    for call in db.session.scalars(select(Supervision).where(Supervision.panel_id == panel.cycle_id)):
        call.lot_due_at = call.overdue_at = None


def _form_panel(
    by: Actor, panel: SupervisorPanel, order: Sequence[int], draw: RandomDraw | None, now: datetime
) -> None:
    """Fix and publish the panel's order, and notify its members and reserves. Anybody not in `order` comes last."""
    cycle = cycle_queries.by_id(panel.cycle_id)
    applications = {volunteer.person_id: volunteer for volunteer in queries.list_applications(panel)}
    for rank, person_id in enumerate(dict.fromkeys([*order, *applications]), 1):
        applications[person_id].rank = rank
    panel.formed_at = now
    _clear_draw_deadlines(panel)
    audit_trail.write_audit_entry(by, "supervision.form_panel", cycle.ref, now, volunteers=len(order))
    facts = {
        "panel_order": [queries.get_member_code(panel, person_id) for person_id in order],
        "places": panel.seats,
        **({"lot": draw.code} if draw else {}),
    }
    text = messages.DRAWN if draw else messages.FORMED
    sentence = build_message(text, code=cycle.code, seats=panel.seats, count=len(order))
    disclose_about(cycle, "supervision.panel", sentence, at=now, facts=facts)
    if projects := queries.list_unfinished_projects(panel):
        volunteers = queries.list_volunteers(projects[0], now)
        url = f"/projects/{projects[0].code}/supervise"
        send_notification(
            volunteers[: panel.seats], build_message(messages.MEMBER, code=cycle.code), url, now
        )
        send_notification(
            volunteers[panel.seats :], build_message(messages.RESERVE, code=cycle.code), url, now
        )
