"""X5: work stands still with a public reason and an expected end; the days it stood are added to every date."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.journal.actions import apply_transition
from micro_projects.execution.contracts.pause_models import Pause
from micro_projects.execution.project import parties, queries, refusals, waiting
from micro_projects.execution.project.disclosing import disclose, on
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SUSPENDED = N_("项目%(code)s“%(title)s”暂停实施，预计%(until)s恢复。理由：%(reason)s")
RESUMED = N_(
    "项目%(code)s“%(title)s”恢复实施，停了%(days)d天，没做完的各项期限顺延同样的天数。说明：%(reason)s"
)


def suspend(by: Actor, project: Project, reason: str, until: date, now: datetime) -> Pause:
    """The officer stops the work. While it stands still, nothing is asked of the contractor."""
    permit(by, "project.suspend", project.place_id, project.path)
    parties.require_no_conflict_of_interest(by, project)  # the days it stands still are the firm's
    require(reason.strip(), refusals.REASON_NEEDED)
    require(until > now.astimezone(ZONE).date(), refusals.RESUMES_TOO_SOON)
    made = Pause(
        project_id=project.id,
        reason=reason,
        by_id=by.id,
        at=now,
        until_on=until,
        resumed_at=None,
        resumed_by=None,
        resumed_reason=None,
        days=None,
    )
    db.session.add(made)
    apply_transition(project, MACHINE, "suspend", by=by, at=now)
    waiting.pause(project)
    waiting.open_task(project, "resume", "officer", now, due=waiting.end_of(until))
    words = build_message(SUSPENDED, code=project.code, title=project.title, reason=reason, until=on(until))
    disclose(project, "suspend", words, now, {"reason": reason, "resume_on": until.isoformat()})
    return made


def end_with_contract(by: Actor, project: Project, reason: str, now: datetime) -> None:
    """The firm that stood still is replaced: nothing is due later, for the next contract has dates of its own."""
    close(project, by.id, reason, now)


def close(project: Project, person_id: int, reason: str, at: datetime) -> None:
    """A pause ends, if there is one, though the work does not go on."""
    made = queries.pause(project.id)
    if made is not None:
        made.resumed_at, made.resumed_by, made.resumed_reason, made.days = at, person_id, reason, 0
        db.session.flush()


def resume(by: Actor, project: Project, reason: str, now: datetime) -> None:
    """The officer lets the work go on; what is not done yet is due as many days later as it stood still."""
    permit(by, "project.resume", project.place_id, project.path)
    require(reason.strip(), refusals.REASON_NEEDED)
    made = require_found(queries.pause(project.id), refusals.NOT_RUNNING)
    days = (now.astimezone(ZONE).date() - made.at.astimezone(ZONE).date()).days
    made.resumed_at, made.resumed_by, made.resumed_reason, made.days = now, by.id, reason, days
    apply_transition(project, MACHINE, "resume", by=by, at=now)
    waiting.complete_task(project, "resume", now)
    waiting.postpone(project, days, now)
    words = build_message(RESUMED, code=project.code, title=project.title, reason=reason, days=days)
    disclose(project, "resume", words, now, {"days": days, "reason": reason})
