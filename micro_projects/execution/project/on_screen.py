"""The steps that papers replace can be taken only while a project runs on screen."""

from __future__ import annotations

from micro_projects.execution.on_screen.purchases.rules import NOT_FOR_PURCHASE
from micro_projects.execution.papers.refusals import ON_PAPER
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.step_rules import ON_SCREEN
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def permit_step(by: Actor, act: str, project: Project) -> None:
    """Check a permission in the project's area, and that the project still has this step."""
    permit(by, act, project.place_id, project.path)
    require_step_exists(act, project)


def require_step_exists(act: str, project: Project) -> None:
    if act.removeprefix("project.") in ON_SCREEN:
        require(not project.on_paper, ON_PAPER)
        # The bank may still return what was released.
        require(not project.purchase or act == "project.propose_reversal", NOT_FOR_PURCHASE)
