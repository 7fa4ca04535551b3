"""The optional task of taking attendance at an activity that residents signed up for."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Executable, exists, select

from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.execution.activities import rules
from micro_projects.execution.activities.models import Activity, Participant
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project.machine import STATES
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

_WORKER = frozenset({"worker"})

label_task("activity.take_attendance", NC_("task", "登记活动签到"), Button.RECORD)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return a task for the workers, the provider and the host. No project waits for it, so boards omit it."""
    if scope.viewer is None:
        return []
    query = _select_uncounted(scope.place_ids, scope.now - rules.RATING_PERIOD, scope.now + rules.DOORS_OPEN)
    steps = []
    for activity, provider_id in db.session.execute(*query).all():
        if not activity.takes_attendance(scope.now):
            continue
        project = activity.project
        page = Link("projects.project", {"code": project.code})
        stage = STATES[project.state]
        others = {provider_id, project.author_id if activity.author_hosts else None} & {scope.viewer.id}
        steps.append(
            NextStep(
                "activity.take_attendance",
                OpenRecord(
                    kind="project",
                    code=project.code,
                    title=project.title,
                    stage=stage,
                    place_id=project.place_id,
                    page=page,
                    cycle_id=project.subject.cycle_id,
                ),
                N_("登记第%(number)d场活动的签到情况"),
                Link("projects.take_attendance", {"code": project.code, "number": activity.number}),
                facts={"number": activity.number},
                roles=_WORKER,
                people=scope.find_people(_WORKER, project.place_id) | scope.filter_available(others),
                optional=True,
            )
        )
    return steps


@built_once
def _select_uncounted(place_ids: Sequence[int], since: datetime, until: datetime) -> Executable:
    provider_id = (
        select(Contractor.person_id)
        .join(Contract, Contract.contractor_id == Contractor.id)
        .where(Contract.project_id == Activity.project_id, Contract.ended_at.is_(None))
    )
    return (
        select(Activity, provider_id.scalar_subquery())
        .where(Activity.place_id.in_(place_ids), Activity.ends_at > since, Activity.starts_at <= until)
        .where(Activity.attendance.is_(None), exists().where(Participant.activity_id == Activity.id))
        .order_by(Activity.starts_at)
    )
