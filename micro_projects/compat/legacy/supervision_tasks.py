"""The task lists of supervision as released, built from its next steps."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import (
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.compat.legacy.task_items import build_task_lister, list_task_items
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.portal.task_queries import list_own_steps
from micro_projects.supervision.oversight.models import Finding, Supervision
from micro_projects.supervision.oversight.task_queries import ProjectSupervision
from micro_projects.web import context

list_oversight_tasks = build_task_lister("oversight")
list_evaluation_tasks = build_task_lister("evaluations")
list_library_tasks = build_task_lister("library")


class OpenEvaluation(NamedTuple):
    """An open evaluation; `silent` is the number of invitees yet to answer."""

    code: str
    project: str
    closes_at: datetime
    silent: int


LOOK = N_("审计工作台：优先查看疑点")


def list_chores(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the auditor's former standing task to look at the red flags."""
    return [TaskItem(LOOK, "audits.desk", {})] if "auditor" in actor.roles else []


def list_audit_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's audit tasks."""
    return list_chores(actor, now) + list_task_items(actor, now, "audits")


def list_draws_to_prepare(actor: Actor, now: datetime) -> Sequence[ProjectSupervision]:
    """Return the projects for which the actor must prepare a draw or find volunteers."""
    steps = list_own_steps(actor, now, ["oversight"])
    names = ("supervision.prepare_lot", "supervision.recruit")
    titles = {step.record.code: step.record.title for step in steps if step.name in names}
    query = select(SubjectRow.code, Supervision).join(Supervision, Supervision.project_id == SubjectRow.id)
    rows = db.session.execute(query.where(SubjectRow.code.in_(titles)).order_by(Supervision.lot_due_at))
    return [ProjectSupervision(code, titles[code], call, False) for code, call in rows]


def list_finding_tasks(actor: Actor, now: datetime) -> list[tuple[Finding, bool]]:
    """Return the findings that the actor must answer or review (True), then overdue ones to chase (False)."""
    is_own = {
        step.record.code: not step.optional
        for step in list_own_steps(actor, now, ["oversight"])
        if actor.id in step.people
    }
    query = select(Finding).join(SubjectRow, SubjectRow.id == Finding.id).where(SubjectRow.code.in_(is_own))
    rows = [(finding, is_own[finding.code]) for finding in db.session.scalars(query.order_by(Finding.due_at))]
    return sorted(rows, key=lambda row: not row[1])


def findings(actor: Actor, now: datetime | None = None) -> Sequence[Finding]:
    """Return the findings awaiting the actor's answer or review, earliest due first."""
    return [finding for finding, is_own in list_finding_tasks(actor, now or context.now()) if is_own]
