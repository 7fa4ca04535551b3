"""Project tasks (`ProjectTask` rows): opening and completing them, and moving their deadlines."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime, timedelta
from typing import cast

from sqlalchemy import Table, case, func, select, update
from sqlalchemy.orm import attributes
from sqlalchemy.sql.dml import ReturningUpdate

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.office_queries import list_administrators
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.conflict_queries import whole_finance_tied
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.payments.queries import reversal
from micro_projects.execution.project import queries, rules
from micro_projects.execution.project.impossible_tasks import OF_SUPPLIERS, end_impossible_tasks
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.notifications import ALL_APART, url
from micro_projects.execution.project.recusal import find_barred
from micro_projects.execution.project.rules import ASKS
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

LIMITS = {
    "vary_council": "vary_days",
    "vary_officer": "vary_days",
    "terminate_council": "vary_days",
    "terminate_officer": "vary_days",
    "rectify": "rectify_days",
    "settle": "settle_days",
    "reclaim": "pay_days",
}
"""The cycle rule that gives each task's default deadline in working days."""
OF_FIRMS = (*ASKS, "reclaim")
"""Tasks about money owed to or by a contractor, which stay open after the project ends."""
OF_RUNNING = ("award", "vary_council", "vary_officer")
"""Tasks that an objection or motion can open but that are impossible in a terminated project."""
WORK = ("deliver", "request_acceptance")
"""Contractor tasks whose deadlines come from the contract."""
PAYING = ("verify_payment", "release_payment")
OF_PAYMENTS = (*PAYING, "confirm_reversal")
"""Tasks also closed to administrators and to anyone with a conflict with a replaced or repairing payee."""
OF_OFFICES = ("contract", "verify", "vary_officer", "replace_finance", "accept", *OF_PAYMENTS)


def end_of(day: date) -> datetime:
    """Return the local midnight at the end of `day`."""
    return midnight(day, ZONE, 1)


def get_report_deadline(project: Project, day: date, what: str) -> datetime:
    """Return when work that is due on `day` must be reported.

    A service runs until its last day, so it can only be reported and checked afterwards.
    """
    if project.paperwork != "service" or project.cycle_id is None:
        return end_of(day)
    ruleset = cycle_queries.by_id(project.cycle_id).pack
    check_days = 0 if what == "deliver" else ruleset.inspect_days + ruleset.verify_days
    return place_queries.due_after(midnight(day, ZONE), ruleset.answer_days + check_days)


def open_task(
    project: Project,
    what: str,
    holder: str,
    now: datetime,
    *,
    due: datetime | None = None,
    ref_id: int = 0,
    title: str = "",
) -> None:
    """Open the project task `what` for the role `holder`, due at `due` or else after the cycle rules' default for
    that task, if there is one.

    `ref_id` is the milestone, payment or other record concerned. If every holder of the role is recused, the
    administrators are asked to appoint another.
    """
    if due is None and what in LIMITS and project.cycle_id is not None:
        due = place_queries.due_after(now, getattr(cycle_queries.by_id(project.cycle_id).pack, LIMITS[what]))
    db.session.add(
        ProjectTask(
            project_id=project.id,
            what=what,
            ref_id=ref_id,
            title=title,
            holder=holder,
            since=now,
            due_at=due,
            met_at=None,
            overdue_at=None,
        )
    )
    db.session.flush()
    if project.purchase or what in OF_SUPPLIERS:
        end_impossible_tasks(project, now)
    request_substitute(project, what, holder, now, ref_id)


def request_substitute(project: Project, what: str, holder: str, now: datetime, ref_id: int) -> None:
    """Ask administrators for another appointee if every holder of the task's role is recused.

    The role's holders and the officers are notified too, since the task is on no one's task list.
    """
    if what == "reclaim":  # The contractor repays, but the task stays open until finance records it.
        contract = db.session.get(Contract, ref_id) if ref_id else queries.newest_contract(project.id)
        if contract and whole_finance_tied(project.path, contract.contractor_id, now):
            _notify_all_recused(project, "finance", now)
    if what not in OF_OFFICES:
        return
    roles = (holder, "officer") if what == "confirm_reversal" else (holder,)
    holder_ids = {role_holder.person_id for role_holder in people_queries.holders(project.path, now, roles)}
    free = holder_ids.difference(
        find_barred(project, what, holder_ids, now, *_load_checked(project, what, ref_id))
    )
    if free and what in OF_PAYMENTS:
        free -= list_administrators(now)
    if holder_ids and not free:
        _notify_all_recused(project, holder, now)


def _notify_all_recused(project: Project, holder: str, now: datetime) -> None:
    recipients = people_queries.holders(project.path, now, (holder, "officer", "admin"))
    message = build_message(ALL_APART, title=project.title, holder=build_message(rules.HOLDERS[holder]))
    inbox.send_notification(
        {recipient.person_id for recipient in recipients}, message, url(project), now, at_once=True
    )


def _load_checked(project: Project, what: str, ref_id: int) -> tuple[object, ...]:
    """Return the records whose work a task checks."""
    if what in OF_PAYMENTS:
        return db.session.get_one(PaymentRequest, ref_id), None if what in PAYING else reversal(ref_id)
    if what == "verify":
        return (db.session.get_one(Milestone, ref_id),)
    load = {
        "accept": queries.acceptance,
        "vary_officer": queries.open_variation,
        "replace_finance": queries.termination,
    }
    return (load[what](project.id),) if what in load else ()


def is_open(project: Project, what: str, ref_id: int = 0) -> bool:
    query = select(ProjectTask.id).where(
        ProjectTask.project_id == project.id,
        ProjectTask.what == what,
        ProjectTask.ref_id == ref_id,
        ProjectTask.met_at.is_(None),
    )
    return db.session.scalar(query) is not None


def get_deadlines(projects: Collection[Project], what: str) -> dict[int, datetime | None]:
    query = select(ProjectTask.project_id, ProjectTask.due_at).where(
        ProjectTask.project_id.in_([project.id for project in projects]),
        ProjectTask.what == what,
        ProjectTask.met_at.is_(None),
    )
    return {row[0]: row[1] for row in db.session.execute(query)} if projects else {}


def complete_task(project: Project, what: str, now: datetime, ref_id: int = 0) -> None:
    session = db.session()
    for key in session.scalars(*_build_completion_update(project.id, what, ref_id, now)).all():
        if (loaded := session.identity_map.get(session.identity_key(ProjectTask, key))) is not None:
            attributes.set_committed_value(loaded, "met_at", now)


@built_once
def _build_completion_update(project: int, step: str, ref: int, now: datetime) -> ReturningUpdate[int]:
    table = cast(Table, ProjectTask.__table__)
    conditions = (
        table.c.project_id == project,
        table.c.what == step,
        table.c.ref_id == ref,
        table.c.met_at.is_(None),
    )
    return update(table).where(*conditions).values(met_at=now).returning(table.c.id)


def reopen_task(project: Project, what: str, met_at: datetime | None, ref_id: int = 0) -> None:
    """Reopen the task that was completed at `met_at`, with its original deadline."""
    conditions = (
        ProjectTask.project_id == project.id,
        ProjectTask.what == what,
        ProjectTask.ref_id == ref_id,
        ProjectTask.met_at == met_at,
    )
    db.session.execute(update(ProjectTask).where(*conditions).values(met_at=None))


def complete_all_tasks(project: Project, now: datetime) -> None:
    """Close all of a project's open tasks except contractor claims, repayments, repairs and replies to residents."""
    exempt_tasks = (*OF_FIRMS, "mend", "answer_impression")
    conditions = (
        ProjectTask.project_id == project.id,
        ProjectTask.met_at.is_(None),
        ProjectTask.what.not_in(exempt_tasks),
    )
    db.session.execute(update(ProjectTask).where(*conditions).values(met_at=now))


def hand_to(project: Project, what: str, holder: str) -> None:
    """Reassign the project's open task `what` to another role, with the same deadline."""
    conditions = (
        ProjectTask.project_id == project.id,
        ProjectTask.what == what,
        ProjectTask.met_at.is_(None),
    )
    db.session.execute(update(ProjectTask).where(*conditions).values(holder=holder))


def extend_deadline(task: ProjectTask, due: datetime) -> None:
    """Give a task a new deadline. If it was published as overdue, the one that it missed stays visible."""
    if task.overdue_at is not None:
        task.missed_at = task.missed_at or task.due_at
    task.due_at = due
    task.overdue_at = None
    task.held_at = None


def pause(project: Project) -> None:
    missed = case((ProjectTask.overdue_at.is_not(None), ProjectTask.due_at))
    db.session.execute(
        update(ProjectTask)
        .where(ProjectTask.project_id == project.id, ProjectTask.met_at.is_(None), ProjectTask.what.in_(WORK))
        .values(due_at=None, missed_at=func.coalesce(ProjectTask.missed_at, missed))
    )


def postpone(project: Project, days: int, now: datetime, milestone_id: int | None = None) -> None:
    """Move the contract's end, its milestones and their tasks by `days`.

    `days` may be negative. All unverified milestones move, or only `milestone_id` if it is given.
    """
    contract = queries.contract(project.id)
    if contract is None:
        return
    shift = timedelta(days=days)
    moved = [
        milestone_row
        for milestone_row in queries.milestones(contract.id)
        if milestone_row.state not in ("verified", "dropped") and milestone_id in (None, milestone_row.id)
    ]
    if days:
        contract.planned_on = contract.planned_on or contract.ends_on
        contract.ends_on = max(contract.ends_on + shift, contract.starts_on + timedelta(days=1))
        for milestone in moved:
            milestone.planned_on = milestone.planned_on or milestone.due_on
            milestone.due_on += shift
    deadlines = {
        milestone_row.id: get_report_deadline(project, milestone_row.due_on, "deliver")
        for milestone_row in moved
    }
    deadlines[0] = get_report_deadline(project, contract.ends_on, "request_acceptance")
    query = select(ProjectTask).where(
        ProjectTask.project_id == project.id, ProjectTask.met_at.is_(None), ProjectTask.what.in_(WORK)
    )
    for task in db.session.scalars(query):
        if task.ref_id in deadlines and project.state != "suspended":
            extend_deadline(task, max(deadlines[task.ref_id], now))
    db.session.flush()
