"""Chores of the register of contractors, which belong to no project."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import (
    select,
)

from micro_projects.db.expressions import in_or_below
from micro_projects.execution.contractors.conflict_queries import found_tied
from micro_projects.execution.contractors.models import Contractor, RepresentativeChange
from micro_projects.execution.project import award_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import MOST, TaskItem

REGISTER = N_("登记单位信息，以便参与报价")
CONFIRM_CHANGE = N_("%(project)s：核实并确认更换经办人")

label_task(REGISTER, NC_("task", "登记单位信息"), Button.RECORD)
label_task(CONFIRM_CHANGE, NC_("task", "确认更换经办人"), Button.CHECK)


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the tasks to register one's company and to confirm another's new representative."""
    items = []
    if "contractor" in actor.roles and award_queries.contractor_of(actor.id) is None:
        items.append(TaskItem(REGISTER, "projects.register_contractor", {}))
    if paths := actor.paths("finance"):
        change = RepresentativeChange
        query = (
            select(Contractor.credit_code, Contractor.name)
            .join(change, change.contractor_id == Contractor.id)
            .where(change.confirmed.is_(None), change.proposed_by != actor.id, change.new_id != actor.id)
            .where(~found_tied(actor.id), in_or_below(change.path, paths))
            .order_by(change.id)
        )
        items += [
            TaskItem(CONFIRM_CHANGE, "projects.speaker", {"credit_code": code}, None, {"project": name})
            for code, name in db.session.execute(query.limit(MOST))
        ]
    return items
