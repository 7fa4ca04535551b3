"""The steps of the vote check: asking the drawn voters, and following up their denials."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from micro_projects.community.next_steps.assignment import involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.step_queries import list_in_batches
from micro_projects.voting.rounds import queries
from micro_projects.voting.samples import check_queries, rules
from micro_projects.voting.samples.disowned import map_follow_ups
from micro_projects.voting.step_queries import OpenRound, list_resident_votes, load_rounds

label_task("sample.check", NC_("task", "核查投票人"), Button.CHECK)
label_task("sample.review", NC_("task", "复核未获确认的选票"), Button.CHECK)
label_task("sample.follow_up", NC_("task", "跟进被否认的选票"), Button.CHECK)
_STEPS = (
    ("sample.check", N_("向抽中的投票人核实是否本人投票"), "council_member", False),
    ("sample.review", N_("向否认投过票或未能联系上的居民再次核实"), "district", True),
)


def list_steps(scope: Scope) -> list[NextStep]:
    if not involves_viewer(scope, *rules.CHECKER_ROLES):
        return []
    calls = [step for row in list_resident_votes(scope, "counted") for step in _iter_steps(scope, row)]
    return [*calls, *_iter_follow_ups(scope)]


def _iter_follow_ups(scope: Scope) -> Iterator[NextStep]:
    """Yield a step for the reviewers, who alone know the names, in each batch that waits for a repeated vote."""
    running_ids = {row.round.cycle_id for row in scope.load_once(load_rounds) if row.round.state != "void"}
    waiting = {
        (batch.cycle.id, row.proposal.simplified): batch.record
        for row, batch in list_in_batches(scope, "on_ballot")
        if batch.cycle.id not in running_ids
    }
    for procedure, record in waiting.items():
        for round_ in queries.list_by_procedure(*procedure)[-1:]:
            if reviewer_ids := {call.reviewer_id for call in map_follow_ups(round_)}:
                yield NextStep(
                    "sample.follow_up",
                    record,
                    N_("重新投票前，请否认投过票的居民找回账号，并核对查无此人的名册记录"),
                    Link("voting.check_vote", {"code": round_.code}),
                    roles=frozenset({"district"}),
                    people=scope.find_people(rules.CHECKER_ROLES, record.place_id) & reviewer_ids,
                    optional=True,
                )


def _iter_steps(scope: Scope, row: OpenRound) -> Iterator[NextStep]:
    check = check_queries.find_check(row.round)
    if check is None:
        return
    takers = check_queries.find_takers(row.round, check, scope.now)
    for name, what, role, is_answered in _STEPS:
        if calls := [call for call in takers if bool(call.answer) == is_answered]:
            people = frozenset().union(*(takers[call] for call in calls))
            due = check_queries.compute_due_time(
                check, min(calls, key=partial(check_queries.get_waiting_time, check))
            )
            page = row.link_to("voting.check_vote")
            yield NextStep(
                name,
                row.record,
                what,
                page,
                roles=frozenset({role}),
                people=people,
                due=due,
                not_before=None if people else due,
            )
