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

from micro_projects.voting.counting.purse import BudgetState, Terms, spend
from micro_projects.voting.counting.round_data import Project
from micro_projects.voting.counting.standing import ScoredRound
from micro_projects.voting.counting.ties import Tie, TieRule

Try = tuple[list[Project], list[Project]]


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
    used = _funded(purse, terms, group)
    others = _others(purse, terms, group, used)
    if rule != "lot":
        return [_tie(standing, rule, group, used, other) for other in islice(others, 1)]
    found = _lots(standing, purse, terms, group)
    costs = Counter(p.cost for p in used)
    first = None
    for other in others:
        first = first or other
        if Counter(p.cost for p in other[1]) != costs:  # More than a swap of projects with equal cost.
            return [*found, _tie(standing, "cost", group, used, other)]
    return [_tie(standing, "cost", group, used, first)] if first and not found else found


def _lots(standing: ScoredRound, purse: BudgetState, terms: Terms, group: list[Project]) -> list[Tie]:
    """Return the ties among projects of equal cost in `group` that matter; the public random draw decides these."""
    found = []
    for _, equal in groupby(group, key=lambda p: p.cost):
        same = list(equal)
        used = _funded(purse, terms, same)
        others = _others(purse, terms, same, used)
        found += [_tie(standing, "lot", same, used, other) for other in islice(others, 1)]
        purse = spend(purse, terms, same)[1][-1]
    return found


def _others(purse: BudgetState, terms: Terms, group: list[Project], used: list[Project]) -> Iterator[Try]:
    """Yield (order, funded projects) for each move of a tied project to the front or back of `group` that funds a
    different set than `used`.
    """
    fit = purse.remaining >= sum(project.cost for project in used)
    if fit and len(used) == len(group):
        return  # The budget covers them all, in any order.
    for at, project in enumerate(group):
        rest = group[:at] + group[at + 1 :]
        for order in ([project, *rest], [*rest, project]):
            got = _funded(purse, terms, order)
            if set(got) != set(used):
                yield order, got


def _funded(purse: BudgetState, terms: Terms, order: list[Project]) -> list[Project]:
    """Return the projects that a greedy pass funds when it takes them in this order."""
    turns, _ = spend(purse, terms, order)
    return [project for project, turn in zip(order, turns, strict=True) if turn.funded]


def _tie(standing: ScoredRound, rule: TieRule, group: list[Project], used: list[Project], other: Try) -> Tie:
    """Describe a tie that mattered: the order used and an alternative, with the projects each funds."""
    lot = standing.ties.lot
    return Tie(
        score=standing.scores[group[0].id],
        decided_by=rule,
        order=tuple(p.id for p in group),
        funded=tuple(p.id for p in used),
        other_order=tuple(p.id for p in other[0]),
        other_funded=tuple(p.id for p in other[1]),
        undrawn=rule == "lot" and any(p.id not in lot for p in group),
    )
