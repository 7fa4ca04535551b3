"""Scheduled jobs for projects, such as monthly progress and overdue notices. None accepts work or pays."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from micro_projects.community.audit_trail.queries import newest_act
from micro_projects.community.audit_trail.time_placeholders import NOW, TODAY, any_of
from micro_projects.disclosure.log.queries import last_entry_position
from micro_projects.execution import job_queries
from micro_projects.execution.activities.jobs import RATING_JOB
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement import sealing as procurement_sealing
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.papers import notices as paper_notices
from micro_projects.execution.papers.jobs import OUTCOMES_JOB
from micro_projects.execution.project import deadline_actions, overdue_actions, queries
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.rules import REPORTED
from micro_projects.execution.project.warranty import actions
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel import atomic_file
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job
from micro_projects.web.formatting import ZONE


def progress(now: datetime) -> Iterator[Due]:
    """Yield a due item for each past month for which a contracted project lacks its progress notice (E2)."""
    for project_id, start, end in job_queries.to_report(now):
        yield Due(f"{project_id}:{start:%Y-%m}", end)


def disclose_progress(due: Due, now: datetime) -> None:
    project_id, _, month = due.key.partition(":")
    start = midnight(date.fromisoformat(f"{month}-01"), ZONE)
    project = queries.by_id(int(project_id))
    disclose = paper_notices.disclose_progress if project.on_paper else milestone_actions.disclose_progress
    disclose(CLOCK_ACTOR, project, start, due.due_at, now)


def overdue(now: datetime) -> Iterator[Due]:
    for wait_id, due_at in job_queries.overdue(now):
        yield Due(f"{wait_id}:{due_at:%Y-%m-%dT%H:%M}", due_at)


def disclose_overdue(due: Due, now: datetime) -> None:
    wait = db.session.get_one(ProjectTask, int(due.key.partition(":")[0]))
    overdue_actions.disclose_overdue(CLOCK_ACTOR, queries.by_id(wait.project_id), wait, now)


def list_restarts(now: datetime) -> Iterator[Due]:
    """Yield a due item for each held task that somebody can do again."""
    for task in deadline_actions.list_restartable(now):
        yield Due(f"{task.id}:{task.held_at:%Y-%m-%dT%H:%M}", now)


def restart_deadline(due: Due, now: datetime) -> None:
    """Give the task identified by `due` a deadline again, if it is still open and has none."""
    task = db.session.get_one(ProjectTask, int(due.key.partition(":")[0]))
    if task.met_at is None and task.due_at is None:
        deadline_actions.restart_deadline(CLOCK_ACTOR, queries.by_id(task.project_id), task, now)


def retention(now: datetime) -> Iterator[Due]:
    """Yield a due item for each project whose warranty has ended with retention still held."""
    for project_id, until in db.session.execute(job_queries.select_retention(now.astimezone(ZONE).date())):
        yield Due(str(project_id), midnight(until, ZONE))


def tell_retention(due: Due, now: datetime) -> None:
    """Notify the contractors of the project identified by `due` that they may request their retention."""
    actions.notify_retention_due(CLOCK_ACTOR, queries.by_id(int(due.key)), now)


def find_unclaimed_repairs(now: datetime) -> Iterator[Due]:
    """Yield a due item for each repair order whose payment was not requested in time."""
    for repair_id, at in db.session.execute(job_queries.select_unasked_mendings(now)):
        yield Due(str(repair_id), at + warranty_queries.ASKED_WITHIN)


def lapse_repair_order(due: Due, now: datetime) -> None:
    repair = db.session.get_one(RepairOrder, int(due.key))
    actions.lapse_repair_order(CLOCK_ACTOR, queries.by_id(repair.project_id), repair, now)


def suspended_awards(now: datetime) -> Iterator[Due]:
    since = {row[0]: row[1] for row in db.session.execute(job_queries.select_suspended_awards(now))}
    for award_id, at in since.items():
        yield Due(str(award_id), at)


def drop_award(due: Due, now: datetime) -> None:
    project = queries.by_id(db.session.get_one(Award, int(due.key)).project_id)
    award_actions.drop_if_suspended(CLOCK_ACTOR, project, now)


def keys_left(now: datetime) -> Iterator[Due]:
    """Yield the leftover private keys of invitations to quote.

    Quotation keys are left over after a termination, a rollback or a crash during the opening.
    """
    if procurement_sealing.pairs().empty():
        return
    for file in procurement_sealing.pairs().left_behind(procurement_queries.running_keys()):
        yield Due(file.name, now)


def destroy_key(due: Due, now: datetime) -> None:
    """Shred a leftover quotation key.

    Recheck under the write lock, because a new invitation's key exists before its row.
    """
    for file in procurement_sealing.pairs().left_behind(procurement_queries.running_keys()):
        if file.name == due.key:
            atomic_file.shred(file)


JOBS = (
    RATING_JOB,
    OUTCOMES_JOB,
    Job("procurement.key", keys_left, destroy_key),
    Job(
        "project.drop_award",
        suspended_awards,
        drop_award,
        among=any_of(job_queries.select_suspended_awards(NOW)),
    ),
    Job(
        "project.restart",
        list_restarts,
        restart_deadline,
        among=deadline_actions.is_held(),
        turns_on=newest_act,
    ),
    Job("project.overdue", overdue, disclose_overdue, among=ProjectTask.met_at.is_(None)),
    Job(
        "project.retention",
        retention,
        tell_retention,
        among=any_of(job_queries.select_retention(TODAY)),
    ),
    Job(
        "project.mending",
        find_unclaimed_repairs,
        lapse_repair_order,
        among=any_of(job_queries.select_unasked_mendings(NOW)),
    ),
    Job(
        "project.progress",
        progress,
        disclose_progress,
        among=Project.state.in_(REPORTED),
        turns_on=last_entry_position,
    ),
)
