"""Scheduled jobs that publish overdue draws and findings, end supervisors' terms and request their reports."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from micro_projects.community.audit_trail.models import IsSubject
from micro_projects.community.audit_trail.queries import newest_act
from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.findings import escalation_actions
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.models import Finding, Supervision, Supervisor
from micro_projects.supervision.oversight.panel import actions as panel_actions
from micro_projects.supervision.oversight.panel import queries as panel_queries
from micro_projects.supervision.oversight.panel.models import SupervisorPanel
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.supervisors import (
    seat_actions,
    supervision_actions,
    vacancy_actions,
)
from micro_projects.supervision.oversight.visits import report_actions, report_queries


def late_lots(now: datetime) -> Iterator[Due]:
    for call in queries.overdue_lots(now):
        assert call.lot_due_at is not None
        yield Due(f"{call.project_id}:{call.lot_due_at.isoformat()}", call.lot_due_at)


def disclose_late_lot(due: Due, now: datetime) -> None:
    call = db.session.get_one(Supervision, int(due.key.split(":")[0]))
    project = project_queries.by_id(call.project_id)
    require_due(project.state not in FINISHED)
    if call.lot_due_at is not None and call.lot_due_at <= now and call.overdue_at is None:
        if call.panel is None and vacancy_actions.find_change(call, now):
            vacancy_actions.review_call(CLOCK_ACTOR, call, now)
        elif _is_stuck(project, "supervision.prepare_lot", now):
            call.lot_due_at = place_queries.due_after(now, rules.LOT_DAYS)
        else:
            supervision_actions.disclose_overdue(CLOCK_ACTOR, call, now)


def _is_stuck(record: IsSubject, name: str, now: datetime) -> bool:
    """Return whether nobody can take the record's step, so that nobody is late with it."""
    steps = list_record_steps(record.code, record.place_id, record.path, now, ["oversight"])
    return any(step.name == name and step.is_stuck(now) for step in steps)


def list_call_reviews(now: datetime) -> Iterator[Due]:
    for call in db.session.scalars(vacancy_actions.select_unfilled(now)).all():
        if vacancy_actions.find_change(call, now):
            yield Due(f"{call.project_id}:{newest_act(now)}", now)


def review_call(due: Due, now: datetime) -> None:
    vacancy_actions.review_call(
        CLOCK_ACTOR, db.session.get_one(Supervision, int(due.key.partition(":")[0])), now
    )


def late_findings(now: datetime) -> Iterator[Due]:
    for finding in finding_queries.overdue(now):
        assert finding.late_from is not None
        yield Due(f"{finding.id}:{finding.late_from.isoformat()}:{finding.state}", finding.late_from)


def disclose_late_finding(due: Due, now: datetime) -> None:
    finding = db.session.get_one(Finding, int(due.key.split(":")[0]))
    if not finding.is_late(now) or finding.overdue_at:
        return
    if not _is_stuck(finding, "finding.answer", now):
        finding_actions.disclose_overdue(CLOCK_ACTOR, finding, now)
        return
    later = place_queries.due_after(now, rules.ANSWER_DAYS[finding.severity])
    if finding.outside_id:  # its deadline is not ours to move
        finding.grace_until = later
    else:
        finding.due_at = later


def list_escalations(now: datetime) -> Iterator[Due]:
    for finding in db.session.scalars(finding_queries.select_to_escalate(now)).all():
        at = finding.escalate_at or finding.overdue_at
        assert at is not None
        yield Due(f"{finding.id}:{at.isoformat()}", at)


def escalate_finding(due: Due, now: datetime) -> None:
    query = finding_queries.select_to_escalate(now).where(Finding.id == int(due.key.split(":")[0]))
    if finding := db.session.scalar(query):
        escalation_actions.escalate_finding(CLOCK_ACTOR, finding, now)


def list_due_discharges(now: datetime) -> Iterator[Due]:
    """Yield a due job for each supervisor whose project is final or who can no longer serve."""
    for seat, since in queries.to_discharge(now):
        yield Due(str(seat.id), since)


def discharge(due: Due, now: datetime) -> None:
    """End the due supervisor's term, seating a replacement unless the project is final."""
    seat = db.session.get_one(Supervisor, int(due.key))
    if seat.state != "serving":
        return
    if project_queries.by_id(seat.project_id).state in PROJECT.finals:
        seat_actions.discharge(CLOCK_ACTOR, seat, now)
    else:
        require_due(queries.cannot_serve(seat, now))
        seat_actions.replace_ineligible(CLOCK_ACTOR, seat, now)


def reports(now: datetime) -> Iterator[Due]:
    for seat, since in report_queries.to_ask():
        if since < now - timedelta(days=rules.REPORT_WITHIN):
            continue
        yield Due(f"{seat.id}:ask", since)
    for seat in report_queries.to_remind(now):
        assert seat.asked_at is not None
        yield Due(f"{seat.id}:remind", seat.asked_at + timedelta(days=rules.REPORT_DAYS))


def ask_report(due: Due, now: datetime) -> None:
    number, _, again = due.key.partition(":")
    seat = db.session.get_one(Supervisor, int(number))
    if (seat.reminded_at if again == "remind" else seat.asked_at) is None:
        report_actions.ask_report(CLOCK_ACTOR, seat, now)


def list_panel_reviews(now: datetime) -> Iterator[Due]:
    for panel in panel_queries.list_due_reviews(now):
        assert panel.review_at is not None
        yield Due(f"{panel.cycle_id}:{panel.reviews}", panel.review_at)


def review_panel(due: Due, now: datetime) -> None:
    panel = db.session.get_one(SupervisorPanel, int(due.key.partition(":")[0]))
    require_due(panel.review_at is not None and panel.review_at <= now)
    panel_actions.review_panel(CLOCK_ACTOR, panel, now)


JOBS = (
    Job(
        "oversight.call",
        list_call_reviews,
        review_call,
        among=any_of(vacancy_actions.select_unfilled(NOW)),
        turns_on=vacancy_actions.find_latest_change,
    ),
    Job("oversight.panel", list_panel_reviews, review_panel, among=SupervisorPanel.review_at <= NOW),
    Job(
        "oversight.lot_overdue",
        late_lots,
        disclose_late_lot,
        among=(Supervision.lot_due_at <= NOW) & Supervision.overdue_at.is_(None),
    ),
    Job(
        "oversight.finding_overdue",
        late_findings,
        disclose_late_finding,
        among=any_of(finding_queries.select_overdue(NOW)),
    ),
    Job(
        "oversight.finding_escalation",
        list_escalations,
        escalate_finding,
        among=any_of(finding_queries.select_to_escalate(NOW)),
    ),
    Job(
        "oversight.discharge",
        list_due_discharges,
        discharge,
        among=Supervisor.state == "serving",
        turns_on=newest_act,
    ),
    Job(
        "oversight.report",
        reports,
        ask_report,
        among=report_queries.may_owe(NOW),
        turns_on=report_queries.owing_lately,
    ),
)
