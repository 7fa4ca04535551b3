"""Project transitions for the residents' evaluation (X10). The survey itself is in `supervision.evaluations`."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.execution.project import task_actions
from micro_projects.execution.project.disclosure_actions import transition_and_disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor

ASKED_OF = ("settled", "closed", "closed_with_reservations")
"""Project states in which an evaluation can start: the first one, or the follow-up after a year."""
SETTLED = (*ASKED_OF, "evaluating")
"""States of a project whose final account is closed."""


def begin_evaluation(project: Project, number: int, by: Actor, now: datetime) -> None:
    """Open the task for survey `number`; the first survey also moves the project to `evaluating`."""
    if project.state == "settled":
        transition_and_disclose(project, "begin_evaluation", by=by, at=now)
    task_actions.open_task(project, "evaluate", "residents", now, ref_id=number)


def finish_evaluation(project: Project, number: int, good: bool, by: Actor, now: datetime) -> None:
    """Complete the task for a residents' evaluation.

    The first evaluation closes the project, with reservations unless `good`.
    """
    task_actions.complete_task(project, "evaluate", now, number)
    if project.state == "evaluating":
        apply_transition(project, MACHINE, "close" if good else "close_with_reservations", by=by, at=now)
