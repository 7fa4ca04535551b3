"""The step of recording a batch's prior review."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace

from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.cycles.next_steps import load_batches
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.prior_review import queries, rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.step_queries import (
    list_in_batches,
    load_interested_ids,
)

RECORD = N_("登记%(body)s的前置审议")

label_task("cycle.prior_review", NC_("task", "登记前置审议"), Button.RECORD)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the recording of each review that is due, by those who are impartial on some of its proposals."""
    pending: dict[int, list[Proposal]] = defaultdict(list)
    for row, batch in (
        list_in_batches(scope, *rules.SCREENED) if involves_viewer(scope, *rules.RECORDERS) else ()
    ):
        if queries.is_pending(row.proposal):
            pending[batch.cycle.id].append(row.proposal)
    steps = []
    for cycle, wait in queries.find_waits(list(pending), scope.now).items():
        batch = scope.load_once(load_batches)[cycle.id]
        proposals = pending[cycle.id]
        interested_ids = scope.load_once(load_interested_ids)
        barred_ids = set.intersection(
            *(set() if proposal.by_committee else interested_ids[proposal.id] for proposal in proposals)
        )
        has_recorder = scope.find_people(rules.RECORDERS, cycle.place_id, excluding=barred_ids)
        roles = (
            frozenset(rules.RECORDERS)
            if has_recorder and scope.now < wait.until
            else get_roles("proposal.prior_review")
        )
        record = replace(batch.record, concerns=tuple(proposal.code for proposal in proposals))
        page = Link("bulk.edit_table", {"code": cycle.code, "step": "review"})
        steps.append(
            assign_step(
                scope,
                record,
                roles,
                name="cycle.prior_review",
                what=RECORD,
                page=page,
                excluding=barred_ids,
                due=wait.until,
                facts={"body": batch.ruleset.prior_review_body},
            )
        )
    return steps
