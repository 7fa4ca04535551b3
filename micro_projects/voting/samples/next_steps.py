"""The steps of the vote check: asking the drawn voters, and following up their denials."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.community.next_steps.assignment import involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.samples import check_queries, rules
from micro_projects.voting.step_queries import OpenRound, list_resident_votes

label_task("sample.check", NC_("task", "核查投票人"), Button.CHECK)
label_task("sample.review", NC_("task", "复核被否认的选票"), Button.CHECK)
_STEPS = (
    ("sample.check", N_("向抽中的投票人核实是否本人投票"), "council_member", False),
    ("sample.review", N_("向否认投过票的居民再次核实"), "district", True),
)


def list_steps(scope: Scope) -> list[NextStep]:
    if not involves_viewer(scope, *rules.CHECKER_ROLES):
        return []
    return [step for row in list_resident_votes(scope, "counted") for step in _iter_steps(scope, row)]


def _iter_steps(scope: Scope, row: OpenRound) -> Iterator[NextStep]:
    check = check_queries.find_check(row.round)
    if check is None:
        return
    takers = check_queries.find_takers(row.round, check, scope.now)
    for name, what, role, is_answered in _STEPS:
        if calls := [call for call in takers if bool(call.answer) == is_answered]:
            people = frozenset().union(*(takers[call] for call in calls))
            due = check_queries.compute_due_time(
                check, min(calls, key=lambda call: call.answered_at or check.at)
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
