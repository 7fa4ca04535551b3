"""The step of explaining a difference between ballots and the roll."""

from __future__ import annotations

from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.step_queries import load_rounds
lazy from micro_projects.voting.reconciliation import queries

label_task("round.explain", NC_("task", "说明票数差异"), Button.WRITE, detail="")


def list_steps(scope: Scope) -> list[NextStep]:
    if not involves_viewer(scope, "worker"):
        return []
    rows = [
        row for row in scope.load_once(load_rounds) if row.has_difference and row.round.state == "entering"
    ]
    deadlines = queries.to_explain() if rows else {}
    return [
        assign_step(
            scope,
            row.record,
            get_roles("round.explain"),
            name="round.explain",
            what=N_("书面说明票数差异"),
            page=row.link_to("voting.reconciliation"),
            due=deadlines[row.round],
        )
        for row in rows
        if row.round in deadlines
    ]
