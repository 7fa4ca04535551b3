"""The next steps of the project pool: waiting for a batch, or opening one."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import (
    assign_step,
    build_community_record,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.cycles.next_steps import RULES_WAIT, load_batches
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.pool import queries
from micro_projects.proposals.step_queries import (
    load_proposals,
)

OPEN_BATCH = N_("开启下一批（项目库中有%(count)d件提案待办理）")

label_task("cycle.open_batch", NC_("task", "开启下一批"), Button.PREPARE)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return each pooled proposal's wait, and the opening of a batch where none is coming."""
    pooled: dict[int, list[OpenRecord]] = defaultdict(list)
    for row in scope.load_once(load_proposals) if involves_viewer(scope) else ():
        if row.proposal.state == "pooled":
            pooled[row.record.place_id].append(row.record)
    if not pooled:
        return []
    coming = {
        batch.record.place_id: batch.starts["proposing"]
        for batch in scope.load_once(load_batches).values()
        if scope.now < batch.cut_off or batch.cycle.state != "open"
    }
    delayed_ids = {
        batch.record.place_id
        for batch in scope.load_once(load_batches).values()
        if batch.awaits_rules and batch.starts["proposing"] <= scope.now < batch.cut_off
    }
    steps = [
        NextStep("proposal.wait", record, RULES_WAIT)
        if place_id in delayed_ids
        else NextStep("proposal.wait", record, N_("待下一批开始征集"), not_before=coming.get(place_id))
        for place_id, records in pooled.items()
        for record in records
    ]
    for place_id, (year, number) in queries.predict_next_batches(
        list(pooled.keys() - coming.keys()), scope.now
    ).items():
        record = build_community_record(scope, place_id, _("项目库"), N_("在项目库"))
        record = replace(record, concerns=tuple(proposal.code for proposal in pooled[place_id]))
        if number == 1:
            name = "cycle.plan"
            page = Link("cycles.plan", {"place": record.code})
        else:
            name = "cycle.open_batch"
            page = Link("cycles.next_batch", {"place": record.code, "year": year})
        steps.append(
            assign_step(
                scope,
                record,
                {"moderator"},
                name,
                what=OPEN_BATCH,
                page=page,
                facts={"count": len(record.concerns)},
            )
        )
    return steps
