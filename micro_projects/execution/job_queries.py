"""Queries that find the project work due for scheduled jobs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import Select, Text, cast, exists, func, or_, select

from micro_projects.community.audit_trail.models import DueWork, SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Day, Moment
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.contractors.models import Suspension
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.money.funds.months import months_over
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.queries import OPEN_VARIATIONS
from micro_projects.execution.project.rules import BEING_ACCEPTED, REPORTED
from micro_projects.execution.project.task_actions import OF_RUNNING
from micro_projects.execution.project.warranty.queries import ASKED_WITHIN
from micro_projects.extensions import db


def to_report(now: datetime) -> Sequence[tuple[int, datetime, datetime]]:
    """Return (project id, month start, month end) for each past month that lacks its progress notice (E2)."""
    done = set(db.session.scalars(select(DueWork.key).where(DueWork.job == "project.progress")))
    on_screen = (
        select(Project.id, Contract.at)
        .join(Contract, Contract.project_id == Project.id)
        .where(Project.state.in_(REPORTED), Contract.ended_at.is_(None), ~Project.on_paper)
    )
    # No notice is made up for the months before anything was typed.
    on_paper = (
        select(Project.id, func.min(Paper.confirmed_at))
        .join(Paper, Paper.project_id == Project.id)
        .where(Project.state.in_(REPORTED), Project.on_paper)
        .group_by(Project.id)
    )
    return [
        (project_id, start, end)
        for project_id, signed in sorted(db.session.execute(on_screen.union_all(on_paper)))
        for start, end in months_over(signed, now)
        if f"{project_id}:{start:%Y-%m}" not in done
    ]


def select_retention(today: Day) -> Select[*tuple[Any, ...]]:
    """Select projects whose warranty has ended with retention still held and contractors not yet notified."""
    was_notified = exists().where(DueWork.job == "project.retention", DueWork.key == cast(Project.id, Text))
    is_retention_account = (LedgerAccount.owner_id == Project.id) & (LedgerAccount.kind == "retention")
    query = select(Project.id, Project.retention_until).join(LedgerAccount, is_retention_account)
    warranty_ended = (Project.retention_until <= today) & Project.state.not_in(BEING_ACCEPTED)
    return query.where(LedgerAccount.balance > inline_literal(0), warranty_ended, ~was_notified)


def select_unasked_mendings(now: Moment) -> Select[*tuple[Any, ...]]:
    """Select (id, order time) of repair orders whose task is open after the claim period has ended."""
    query = select(RepairOrder.id, RepairOrder.at).join(
        ProjectTask, (ProjectTask.what == "mend") & (ProjectTask.ref_id == RepairOrder.id)
    )
    return query.where(ProjectTask.met_at.is_(None), RepairOrder.at <= now - ASKED_WITHIN)


def select_suspended_awards(now: Moment) -> Select[*tuple[Any, ...]]:
    """Select awards that await a contract while their contractor is suspended."""
    to_sign = (
        (ProjectTask.project_id == Award.project_id)
        & (ProjectTask.what == "contract")
        & ProjectTask.met_at.is_(None)
    )
    query = select(Award.id, Suspension.begins_at).join(ProjectTask, to_sign)
    query = query.join(Suspension, Suspension.contractor_id == Award.contractor_id)
    return query.where(Award.cancelled_at.is_(None), Suspension.state == "imposed", Suspension.ends_at > now)


def select_left_running() -> Select[int]:
    """Select the ids of terminated projects that still have an open variation, pause or delivery task."""
    has_open_work = or_(
        exists().where(Variation.project_id == Project.id, Variation.state.in_(OPEN_VARIATIONS)),
        exists().where(Pause.project_id == Project.id, Pause.resumed_at.is_(None)),
        exists().where(
            ProjectTask.project_id == Project.id,
            ProjectTask.met_at.is_(None),
            ProjectTask.what.in_(OF_RUNNING),
        ),
    )
    return select(Project.id).where(Project.state == "terminated", has_open_work)


def overdue(now: datetime) -> Sequence[tuple[int, datetime]]:
    """Return (task id, deadline) for open project tasks that are overdue but not yet published as such."""
    query = select(ProjectTask.id, ProjectTask.due_at).where(
        ProjectTask.met_at.is_(None), ProjectTask.overdue_at.is_(None), ProjectTask.due_at <= now
    )
    rows = db.session.execute(query.order_by(ProjectTask.due_at, ProjectTask.id))
    return [(row[0], row[1]) for row in rows if row[1] is not None]


def waiting_in(cycle_id: int, steps: Sequence[str]) -> Sequence[Project]:
    """Return a cycle's projects that have an open task for one of `steps`."""
    waits = exists().where(
        ProjectTask.project_id == Project.id, ProjectTask.what.in_(steps), ProjectTask.met_at.is_(None)
    )
    query = select(Project).join(SubjectRow, SubjectRow.id == Project.id)
    return db.session.scalars(query.where(SubjectRow.cycle_id == cycle_id, waits).order_by(Project.id)).all()


def objections_to(project_id: int, kind: str) -> Sequence[Objection]:
    """Return all objections, open or decided, to a project's notices of the given kind."""
    query = (
        select(Objection)
        .join(Notice, Notice.id == Objection.notice_id)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(NoticeSubject.subject_id == project_id, Notice.kind == kind)
    )
    return db.session.scalars(query).all()
