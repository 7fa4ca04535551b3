"""Commands to pause and resume work (X5). Resuming extends unfinished deadlines by the days paused."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.execution.activities.project_changes import (
    cancel_coming_activities,
    restore_paused_activities,
)
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.project import parties, queries, refusals, step_days, task_actions
from micro_projects.execution.project.disclosure_actions import disclose, to_date_argument
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SUSPENDED = N_("项目%(code)s“%(title)s”暂停实施，预计%(until)s恢复。理由：%(reason)s")
RESUMED = N_(
    "项目%(code)s“%(title)s”恢复实施，停了%(days)d天，没做完的各项期限顺延同样的天数。说明：%(reason)s"
)


def suspend(
    by: Actor, project: Project, reason: str, until: date, now: datetime, day: date | None = None
) -> Pause:
    """Publish the reason and expected end. The contractor's tasks are on hold until work resumes."""
    permit_step(by, "project.suspend", project)
    parties.require_no_conflict_of_interest(by, project)  # A pause extends the contractor's deadlines.
    require(reason.strip(), refusals.REASON_NEEDED)
    today = now.astimezone(ZONE).date()
    day = step_days.check_earlier_day(day, now, *_list_working_days(project))
    require(until > (day or today), refusals.RESUMES_TOO_SOON)
    pause = Pause(
        project_id=project.id,
        reason=reason,
        by_id=by.id,
        at=now,
        paused_on=day,
        until_on=until,
        resumed_at=None,
        resumed_by=None,
        resumed_reason=None,
        days=None,
    )
    db.session.add(pause)
    apply_transition(project, MACHINE, "suspend", by=by, at=now)
    task_actions.pause(project)
    task_actions.open_task(project, "resume", "officer", now, due=task_actions.end_of(max(until, today)))
    message = build_message(
        SUSPENDED, code=project.code, title=project.title, reason=reason, until=to_date_argument(until)
    )
    facts = {"reason": reason, "resume_on": until.isoformat(), **step_days.to_facts(day)}
    disclose(project, "suspend", message, now, facts)
    cancel_coming_activities(project, "paused", now)
    return pause


def _list_working_days(project: Project) -> list[date | datetime | None]:
    """Return the days on which work is known to have been running. A pause cannot reach back past them."""
    contract = parties.contract_in_force(project)
    deliveries = [milestone.completed_at for milestone in queries.milestones(contract.id)]
    resumptions = [pause.resumed_on or pause.resumed_at for pause in queries.pauses(project.id)]
    return [contract.signed_on, *deliveries, *resumptions]


def end_with_contract(by: Actor, project: Project, reason: str, now: datetime) -> None:
    """Close any open pause when the contractor is replaced; the next contract has its own dates."""
    close(project, by.id, reason, now)


def close(project: Project, person_id: int, reason: str, at: datetime) -> None:
    """Close the project's open pause, if any, without resuming work or extending deadlines."""
    pause = queries.pause(project.id)
    if pause is not None:
        pause.resumed_at = at
        pause.resumed_by = person_id
        pause.resumed_reason = reason
        pause.days = 0
        db.session.flush()


def resume(by: Actor, project: Project, reason: str, now: datetime, day: date | None = None) -> None:
    """Resume paused work as the officer and extend unfinished deadlines by the number of days paused."""
    permit_step(by, "project.resume", project)
    require(reason.strip(), refusals.REASON_NEEDED)
    pause = require_found(queries.pause(project.id), refusals.NOT_RUNNING)
    day = step_days.check_earlier_day(day, now, pause.began_at)
    resumed_on = day or now.astimezone(ZONE).date()
    days = (resumed_on - pause.began_at.astimezone(ZONE).date()).days
    pause.resumed_on = resumed_on
    pause.resumed_at = now
    pause.resumed_by = by.id
    pause.resumed_reason = reason
    pause.days = days
    apply_transition(project, MACHINE, "resume", by=by, at=now)
    task_actions.complete_task(project, "resume", now)
    task_actions.postpone(project, days, now)
    message = build_message(RESUMED, code=project.code, title=project.title, reason=reason, days=days)
    disclose(project, "resume", message, now, {"days": days, "reason": reason, **step_days.to_facts(day)})
    restore_paused_activities(project, now)
