"""Find the ties that mattered in a greedy pass: those where another order of equal scores funds other projects.

It is enough to move each project to the front and to the back of its tied group. If some order funds a project that
the used order does not, that project fits when it comes first, since budget and free groups only shrink. If some
order funds fewer, the blocking project blocks again, or is itself funded, when a funded one is moved behind it. The
tests compare this with all permutations.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import groupby, islice

from micro_projects.voting.counting.budget_state import BudgetState, Terms, spend
from micro_projects.voting.counting.round_data import Project
from micro_projects.voting.counting.rule_types import ScoredRound
from micro_projects.voting.counting.ties import Tie, TieRule

AlternativeOrder = tuple[list[Project], list[Project]]


def ties_that_mattered(
    standing: ScoredRound, purse: BudgetState, terms: Terms, group: list[Project]
) -> list[Tie]:
    """Return reports of the ties in `group` that affected the winners.

    `group` holds projects of equal score in the order used; `purse` is the budget state before them. In a round,
    cost decides first and the random draw only among equal costs, so one group can yield several reports, the one
    on cost last.
    """
    if len(group) < 2:
        return []
    rule = standing.ties.rule
    funded = _list_funded(purse, terms, group)
    alternatives = _iter_alternative_orders(purse, terms, group, funded)
    if rule != "lot":
        return [
            _build_tie(standing, rule, group, funded, alternative) for alternative in islice(alternatives, 1)
        ]
    ties = _find_ties_for_draw(standing, purse, terms, group)
    costs = Counter(project.cost for project in funded)
    first = None
    for alternative in alternatives:
        first = first or alternative
        if (
            Counter(project.cost for project in alternative[1]) != costs
        ):  # More than a swap of projects with equal cost.
            return [*ties, _build_tie(standing, "cost", group, funded, alternative)]
    return [_build_tie(standing, "cost", group, funded, first)] if first and not ties else ties


def _find_ties_for_draw(
    scored: ScoredRound, budget_state: BudgetState, terms: Terms, group: list[Project]
) -> list[Tie]:
    """Return the ties among projects of equal cost in `group` that matter; the public random draw decides these."""
    ties = []
    for _, cost_group in groupby(group, key=lambda project: project.cost):
        same_cost = list(cost_group)
        funded = _list_funded(budget_state, terms, same_cost)
        alternatives = _iter_alternative_orders(budget_state, terms, same_cost, funded)
        ties += [
            _build_tie(scored, "lot", same_cost, funded, alternative)
            for alternative in islice(alternatives, 1)
        ]
        budget_state = spend(budget_state, terms, same_cost)[1][-1]
    return ties


def _iter_alternative_orders(
    budget_state: BudgetState, terms: Terms, group: list[Project], funded: list[Project]
) -> Iterator[AlternativeOrder]:
    """Move each tied project to the front or back; yield (order, funded) if it differs from `funded`."""
    all_fit = budget_state.remaining >= sum(project.cost for project in funded)
    if all_fit and len(funded) == len(group):
        return  # The budget covers them all, in any order.
    for index, project in enumerate(group):
        rest = group[:index] + group[index + 1 :]
        for order in ([project, *rest], [*rest, project]):
            other_funded = _list_funded(budget_state, terms, order)
            if set(other_funded) != set(funded):
                yield order, other_funded


def _list_funded(budget_state: BudgetState, terms: Terms, order: list[Project]) -> list[Project]:
    steps, _ = spend(budget_state, terms, order)
    return [project for project, step in zip(order, steps, strict=True) if step.funded]


def _build_tie(
    scored: ScoredRound,
    rule: TieRule,
    group: list[Project],
    funded: list[Project],
    alternative: AlternativeOrder,
) -> Tie:
    """Describe a tie that mattered: the order used and an alternative, with the projects each funds."""
    draw_ranks = scored.ties.lot
    return Tie(
        score=scored.scores[group[0].id],
        decided_by=rule,
        order=tuple(project.id for project in group),
        funded=tuple(project.id for project in funded),
        other_order=tuple(project.id for project in alternative[0]),
        other_funded=tuple(project.id for project in alternative[1]),
        undrawn=rule == "lot" and any(project.id not in draw_ranks for project in group),
    )
