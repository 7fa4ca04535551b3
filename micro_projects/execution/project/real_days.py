"""The real day of a delivery or rectification that was entered later. It counts, and its inspector confirms it."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.execution.on_screen.acceptance.models import CheckItem
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.project import parties
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.task_actions import end_of
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.formatting import ZONE

_WRONG_DAY = Refusal("wrong_real_day", N_("实际完成日期有误。"), N_("日期须在%(first)s至%(last)s之间。"), 422)


def validate_day(day: date | None, first: date, entered_at: datetime) -> datetime | None:
    """Return the end of the real `day`, or None if it is the day of entry. Raises `Refused` if it is impossible."""
    last = entered_at.astimezone(ZONE).date()
    if day is None or day == last:
        return None
    require(first <= day < last, _WRONG_DAY, first=first, last=last)
    return end_of(day) - timedelta(seconds=1)


def _find_task(project: Project, what: str, ref_id: int = 0) -> ProjectTask | None:
    query = select(ProjectTask).filter_by(project_id=project.id, what=what, ref_id=ref_id)
    return db.session.scalar(query.order_by(ProjectTask.id.desc()).limit(1))


def store_day(project: Project, record: Milestone | CheckItem, done_at: datetime | None) -> None:
    """Store the real day on a record and on its task, which the penalty and the track record count."""
    record.done_at = done_at
    if task := _find_task(project, "deliver" if isinstance(record, Milestone) else "rectify", record.id):
        task.done_at = done_at
    if isinstance(record, Milestone) and (request := _find_task(project, "request_acceptance")):
        is_same_submission = request.met_at and request.met_at == record.delivered_at
        request.done_at = done_at if is_same_submission else request.done_at


def confirm_day(
    by: Actor, project: Project, record: Milestone | CheckItem, day: date | None, now: datetime
) -> None:
    """Confirm an earlier day as a supervisor, or replace it with a later one.

    Call this together with the inspection, which refuses whoever entered the work.
    """
    if project.purchase or record.done_at is None or record.state not in ("delivered", "answered"):
        return
    parties.require_supervisor(by, project)
    claimed = record.done_at.astimezone(ZONE).date()
    day = day or claimed
    store_day(project, record, validate_day(day, claimed, record.state_since) or record.state_since)
    audit_trail.write_audit_entry(
        by, "project.confirm_day", project.ref, now, claimed=claimed.isoformat(), day=day.isoformat()
    )


def build_day_facts(done_at: datetime | None, entered_at: datetime | None) -> dict[str, str]:
    """Return both days for the public log; nothing if the work was entered on its day."""
    if done_at is None or entered_at is None:
        return {}
    days = {"done_on": done_at, "entered_on": entered_at}
    return {key: at.astimezone(ZONE).date().isoformat() for key, at in days.items()}
