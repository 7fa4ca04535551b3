"""The officer's task to look at a community's published numbers."""

from __future__ import annotations

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.execution.papers.private_numbers.queries import list_undecided
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("project.review_numbers", NC_("task", "隐藏私人号码"), Button.CHECK, detail="")


def list_review_steps(scope: Scope) -> list[NextStep]:
    roles = get_roles("redaction.request")
    if scope.code or not scope.is_for(roles):
        return []
    return [
        NextStep(
            "project.review_numbers",
            OpenRecord(
                kind="redaction",
                code=place.code,
                title=place.name,
                stage=N_("已公开的单据或台账中可能有私人号码"),
                place_id=place.id,
                page=Link("projects.review_numbers", {"place": place.code}),
                confidential=True,
            ),
            N_("查看并隐藏已公开的私人号码"),
            roles=roles,
            people=scope.find_people(roles, place.id),
        )
        for place in list_undecided(scope.place_ids)
    ]
