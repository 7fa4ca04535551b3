"""The step that frees a project whose proposal is hidden."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.execution.next_steps.people import PeopleFinder
from micro_projects.execution.next_steps.queries import OpenProject
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
lazy from micro_projects.execution.project.correctable import Description

label_task("project.describe", NC_("task", "补充项目说明"), Button.WRITE)


def list_description_steps(finder: PeopleFinder, project: OpenProject) -> Iterator[NextStep]:
    """Yield the writing of a missing description. Once written, its confirmation is the next step."""
    if project.row.undescribed and not project.row.correction_open:
        yield NextStep(
            "project.describe",
            project.record,
            N_("提案已隐藏，请补充可公开的项目说明"),
            project.build_link("notices.correct_record", kind=Description.kind, number=1),
            roles=Description.roles,
            people=finder.find_holders(project, Description.roles),
        )
