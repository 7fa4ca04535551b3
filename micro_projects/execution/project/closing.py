"""X10 as the project sees it: residents are being asked, then their answer closes it. `evaluations` asks and counts."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.journal.actions import apply_transition
from micro_projects.execution.project import waiting
from micro_projects.execution.project.disclosing import take
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor

ASKED_OF = ("settled", "closed", "closed_with_reservations")
"""States in which residents are asked: the first time, and after a year."""
SETTLED = (*ASKED_OF, "evaluating")
"""States of a project whose final account is closed."""


def begin_evaluation(project: Project, number: int, by: Actor, now: datetime) -> None:
    """Residents are asked for the `number`-th time; the first one is a step of the project."""
    if project.state == "settled":
        take(project, "begin_evaluation", by=by, at=now)
    waiting.open_task(project, "evaluate", "residents", now, ref_id=number)


def evaluated(project: Project, number: int, good: bool, by: Actor, now: datetime) -> None:
    """The answers are counted: the first time they close the project, with reservations unless `good`."""
    waiting.complete_task(project, "evaluate", now, number)
    if project.state == "evaluating":
        apply_transition(project, MACHINE, "close" if good else "close_with_reservations", by=by, at=now)
