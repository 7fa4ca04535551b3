"""The step of checking a closed vote or, without that rule, the auditor's chance to sample its voters."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from micro_projects.community.next_steps.assignment import assign_step, involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import independence
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.samples import check_queries, queries
from micro_projects.voting.step_queries import OpenRound, list_resident_votes

label_task("sample.check", NC_("task", "核查投票人"), Button.CHECK)
label_task("sample.draw", NC_("task", "抽查投票人"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the vote checks to make, and the votes that no auditor has sampled."""
    if not involves_viewer(scope, "affairs", "auditor"):
        return []
    rows = list_resident_votes(scope, "closed", "entering", "reconciled", "counted")
    return [step for row in rows for step in _iter_steps(scope, row)]


def _iter_steps(scope: Scope, row: OpenRound) -> Iterator[NextStep]:
    check = check_queries.find_check(row.round)
    if check and check.sample.reported_at is None:
        checkers = check_queries.find_checkers(row.round, check, scope.now)
        step = assign_step(
            scope,
            row.record,
            checkers.roles,
            "sample.check",
            N_("向抽中的投票人核实是否本人投票"),
            row.link_to("voting.check_vote"),
            excluding=checkers.admitters | checkers.doubted,
            due=check.due_at,
        )
        yield replace(step, optional=not (step.people or check.is_awaited(scope.now)))
    if check or scope.viewer is None or not independence.audits(scope.viewer, row.round.path):
        return
    if not any(totals.sample.reported_at for totals in queries.samples(row.round.id)):
        what = N_("抽查部分投票人，核实是否本人投票")
        page = row.link_to("voting.samples")
        yield assign_step(scope, row.record, {"auditor"}, "sample.draw", what, page, optional=True)
