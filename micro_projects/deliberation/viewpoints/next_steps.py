"""The step of answering a viewpoint survey, which closes by itself."""

from __future__ import annotations

from micro_projects.community.next_steps.assignment import (
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.deliberation.viewpoints import queries
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

ANSWER = N_("请表态")

label_task("conversation.answer", NC_("task", "参加观点征集"), Button.JOIN, detail="")


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the open surveys that the viewer has not answered."""
    entry_ids = [roll.entry_id for roll in scope.viewer.rolls] if scope.viewer else []
    steps = []
    for survey, took_part in queries.waiting_for(entry_ids, scope.now) if entry_ids else ():
        if not took_part and survey.place_id in scope.paths:
            page = Link("viewpoints.answering", {"code": survey.code})
            record = OpenRecord(
                kind="conversation",
                code=survey.code,
                title=survey.question,
                stage=N_("观点征集"),
                place_id=survey.place_id,
                page=page,
            )
            steps.append(
                offer_to_viewer(
                    scope, record, "resident", "conversation.answer", ANSWER, due=survey.closes_at
                )
            )
    return steps
