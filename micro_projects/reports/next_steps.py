"""The officers' task of chasing late projects."""

from __future__ import annotations

from micro_projects.community.next_steps.display import format_roles
from micro_projects.community.next_steps.rules import NEVER, is_late
from micro_projects.community.next_steps.scope import Scope
from micro_projects.execution.next_steps.steps import list_steps as list_project_steps
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

CHASE = N_("督办逾期项目%(code)s：等待%(who)s办理")
_OFFICERS = frozenset({"officer", "district"})

label_task("project.chase", NC_("task", "督办逾期项目"), Button.VIEW, N_("等待%(who)s办理"))


def list_steps(scope: Scope) -> list[NextStep]:
    """Return, for an officer's task list, one step per project in which somebody else is late."""
    viewer = scope.viewer
    if viewer is None or not viewer.roles & _OFFICERS:
        return []
    late = [
        step
        for step in scope.load_once(list_project_steps)
        if is_late(step, scope.now, ZONE)
        and viewer.id not in step.people
        and viewer.holds(_OFFICERS, scope.paths[step.record.place_id])
    ]
    oldest = {
        step.record.code: step for step in sorted(late, key=lambda step: step.due or NEVER, reverse=True)
    }
    return [
        NextStep(
            "project.chase",
            step.record,
            CHASE,
            facts={"code": code, "who": format_roles(step.roles)},
            roles=_OFFICERS,
            people=scope.filter_available([viewer.id]),
            due=step.due,
            optional=True,
        )
        for code, step in oldest.items()
    ]
