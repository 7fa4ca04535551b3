"""Commands for confirming the supervisors' guide and for final reports."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.supervision.oversight import notifications, queries, rules
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.supervisors.supervision_actions import build_message_params
from micro_projects.supervision.oversight.visits import report_queries
from micro_projects.supervision.oversight.visits.report_models import SupervisorReport
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

REPORTED = N_("项目%(code)s“%(title)s”的一位居民监督员写了监督小结，任期内到现场查看%(visits)d次。")


def confirm_read(by: Actor, project: Project, now: datetime) -> None:
    """Record that a supervisor has read the guide. It is displayed but is not a precondition for anything."""
    permit(by, "supervision.read_guide", project.place_id, project.path)
    seat = queries.seat_of(project.id, by.id)
    if seat.read_at is None:
        seat.read_at = now
        audit_trail.write_audit_entry(by, "supervision.read_guide", project.ref, now)


def report(by: Actor, project: Project, looked: str, good: str, wrong: str, now: datetime) -> None:
    """Publish a supervisor's one final report, after acceptance or the end of their term."""
    permit(by, "supervision.report", project.place_id, project.path)
    seat = report_queries.seat(project.id, by.id)
    require(seat.state == "ended" or project.state in rules.REPORTING, rules.REPORT_EARLY)
    require(db.session.get(SupervisorReport, seat.id) is None, rules.REPORTED_ALREADY)
    sections = {"looked": looked.strip(), "good": good.strip(), "wrong": wrong.strip()}
    require(all(sections.values()), rules.SAYS_NOTHING)
    db.session.add(SupervisorReport(supervisor_id=seat.id, at=now, **sections))
    db.session.flush()
    audit_trail.write_audit_entry(by, "supervision.report", project.ref, now)
    visits = report_queries.visits_by(project.id, by.id)
    disclose_about(
        project,
        "supervision.report",
        build_message(REPORTED, **build_message_params(project), visits=visits),
        at=now,
        facts={"visits": visits},
        # Each text is a separate part so that names in it can be redacted.
        attachments={name: ("text/plain", text.encode()) for name, text in sections.items()},
    )


def ask_report(by: Actor, seat: Supervisor, now: datetime) -> None:
    """Notify a supervisor that their final report is due, or send the single reminder if they were already asked."""
    project = db.session.get_one(Project, seat.project_id)
    permit(by, "supervision.ask_report", project.place_id, project.path)
    text = notifications.REPORT_DUE if seat.asked_at is None else notifications.REPORT_AGAIN
    if seat.asked_at is None:
        seat.asked_at = now
    else:
        seat.reminded_at = now
    audit_trail.write_audit_entry(by, "supervision.ask_report", project.ref, now, seat=seat.id)
    if seat.reminded_at and seat.has_left_early:
        return
    send_notification(
        [seat.person_id],
        build_message(text, **build_message_params(project)),
        f"/projects/{project.code}/supervise/report",
        now,
        at_once=True,
    )
