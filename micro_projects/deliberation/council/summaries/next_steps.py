"""The next steps of open discussions: what each proposal waits for, and who writes the summary."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.cycles.next_steps import OpenBatch
from micro_projects.deliberation.council.summaries import queries, rules
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.step_queries import (
    list_in_batches,
)

WRITE = N_("撰写商议小结")
FOLLOW = N_("小额提案正在公开讨论，如有需要可要求开会商议")
NO_WRITER = N_("无人可撰写小结，请要求开会商议")
_WAITS = {
    "ready": N_("等待商议小结"),
    **{status: rules.STATUSES[status] for status in ("running", "question", "merge", "missed")},
}
"""In the other statuses, a step of screening or deliberation comes first."""

label_task("cycle.request_session", NC_("task", "要求开会商议"), Button.REQUEST)
label_task("cycle.summarise", NC_("task", "撰写商议小结"), Button.WRITE)
label_task("cycle.follow_discussion", NC_("task", "关注公开讨论"), Button.VIEW)


def list_steps(scope: Scope) -> list[NextStep]:
    if not involves_viewer(scope, "council_member"):
        return []
    discussed = {
        row.proposal.id: (row.record, batch)
        for row, batch in list_in_batches(scope, "screened_in", "deliberating", "deferred")
        if row.proposal.simplified and not (row.has_missed_vote or row.lacks_money)
    }
    batches = {
        batch.cycle.id: batch
        for record, batch in discussed.values()
        if scope.code in ("", record.code, batch.record.code)
    }
    steps = []
    by_batch: dict[int, list[queries.OpenProposal]] = defaultdict(list)
    for row in queries.list_proposals_of_batches([batch.cycle for batch in batches.values()], scope.now):
        if row.proposal.id not in discussed:
            continue
        record, batch = discussed[row.proposal.id]
        if row.status in _WAITS:
            steps.append(NextStep("proposal.wait", record, _WAITS[row.status], not_before=row.ends_at))
        if row.status != "missed":
            by_batch[batch.cycle.id].append(row)
    due = [
        (batches[cycle_id].cycle, _find_council(scope, batches[cycle_id].record.place_id), rows)
        for cycle_id, rows in by_batch.items()
        if queries.find_summary_deadline(rows)
    ]
    writers = queries.load_writers_by_batch(due, scope.now)
    for cycle_id, rows in by_batch.items():
        steps += _iter_summary_steps(scope, batches[cycle_id], rows, writers.get(cycle_id))
    return steps


def _find_council(scope: Scope, place_id: int) -> queries.Council:
    return queries.Council(
        scope.find_holders("moderator", place_id), scope.find_holders("council_member", place_id)
    )


def _iter_summary_steps(
    scope: Scope, batch: OpenBatch, rows: Sequence[queries.OpenProposal], writers: queries.Writers | None
) -> Iterator[NextStep]:
    """Yield the summary or, if everybody is recused from it, the request for a session."""
    page = Link("council.show_summary", batch.cycle.url_args)
    roles = get_roles("deliberation.summarise")
    busy_ids: frozenset[int] = frozenset()
    if writers:
        due = queries.find_summary_deadline(rows)
        record = replace(
            batch.record, concerns=tuple(row.proposal.code for row in rows if row.status == "ready")
        )
        council_ids = writers.council.moderator_ids | writers.council.member_ids
        barred_ids = {person_id for person_id in council_ids if not writers.select_for(person_id, rows)}
        if barred_ids == council_ids and writers.members_stand_in:
            step = assign_step(
                scope, record, {"moderator"}, name="cycle.request_session", what=NO_WRITER, page=page, due=due
            )
        else:
            step = assign_step(
                scope,
                record,
                roles if writers.members_stand_in else {"moderator"},
                name="cycle.summarise",
                what=WRITE,
                page=page,
                excluding=barred_ids,
                due=due,
            )
        busy_ids = step.people
        yield step
    yield assign_step(
        scope,
        batch.record,
        roles,
        name="cycle.follow_discussion",
        what=FOLLOW,
        page=page,
        excluding=busy_ids,
        optional=True,
    )
