"""Decide whether missing or surplus ballots could change the winners: no, yes (with an example), or unknown. Pure.

`missing` ballots were cast but not counted; each may be any valid ballot, or none. `surplus` counted ballots should
not be there; they may be any of them, or none. An *assignment* fixes both. It changes the result if its recount has
other winners or needs a random draw.

Three sound steps are tried: for greedy rules, bounds on how far scores can move (`same_winners`); for any rule,
every assignment if there are few; otherwise a search among assignments that target one project each. An undecided
case is treated as able to change the result.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import combinations, combinations_with_replacement, islice, permutations, product
from math import comb, perm
from typing import Any

from micro_projects.voting.counting.explanations.score_bounds import (
    BallotLimits,
    MinScoreFunction,
    ScoreBounds,
    score_ballot,
)
from micro_projects.voting.counting.round_data import Ballot, Project, RoundData
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import Count, count
from micro_projects.voting.counting.same_winners import list_possible_winners, proven_same
from micro_projects.voting.counting.ties import Ties

GREEDY = ("greedy", "greedy_no_skip", "greedy_threshold")
THRESHOLD = ("greedy_no_skip", "greedy_threshold")
MOST_ASSIGNMENTS = 25_000
"""Up to this many assignments are tried exhaustively; beyond it, only targeted ones."""
MOST_RECOUNTS = 3_000
"""Maximum number of targeted recounts."""
MOST_BALLOTS = 2_000_000
"""Maximum number of distinct ballots processed over all recounts."""


@dataclass(frozen=True, slots=True)
class Assignment:
    """One hypothesis and its recount; if `undecided`, a draw is needed and `winners` is one outcome."""

    added: tuple[Ballot, ...]
    removed: tuple[Ballot, ...]
    winners: tuple[str, ...] = ()
    undecided: bool = False


@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether the winners `could` change.

    `exact` is False if a change is only not ruled out; an exact `could` always has a `witness`.
    """

    could: bool
    exact: bool = True
    witness: Assignment | None = None


def could_change(
    data: RoundData,
    rule: Rule,
    ties: Ties,
    allowed: BallotLimits,
    *,
    missing: int,
    surplus: int,
    least: MinScoreFunction | None = None,
    between: Callable[[], None] = lambda: None,
) -> Verdict:
    """Decide whether adding up to `missing` ballots and removing up to `surplus` could change the winners.

    `least` maps a ballot count to the score threshold; by default the rule's own threshold applies. `between` is
    called before each of the possibly thousands of recounts.
    """
    if missing == surplus == 0:
        return Verdict(False)
    surplus = min(surplus, data.cast)
    recounts = _Recounts(data, rule, ties, least or (lambda cast: rule.min_score), between)
    if recounts.base.needs_lot:
        return Verdict(True, exact=False)
    threshold = recounts.least if rule.name in THRESHOLD else (lambda cast: None)
    bounds = ScoreBounds(data, ties, allowed, threshold, missing, surplus)
    winners = frozenset(recounts.base.winners)
    if rule.name in GREEDY and proven_same(bounds, rule, winners, rule.name == "greedy_no_skip"):
        return Verdict(False)
    max_recounts = max(3, MOST_BALLOTS // max(1, len(data.ballots)))
    if _count_assignments(bounds) <= min(MOST_ASSIGNMENTS, max_recounts):
        return _find_changing_assignment(recounts, _iter_all_assignments(bounds)) or Verdict(False)
    likely = islice(_iter_likely_assignments(bounds, rule, winners), min(MOST_RECOUNTS, max_recounts))
    return _find_changing_assignment(recounts, likely) or Verdict(True, exact=False)


def _find_changing_assignment(recounts: _Recounts, assignments: Iterable[Assignment]) -> Verdict | None:
    """Recount under each hypothesis.

    Return a verdict for the first hypothesis that changes the winners or needs a draw, or None.
    """
    for assignment in assignments:
        result = recounts.of(assignment)
        if result.needs_lot or set(result.winners) != set(recounts.base.winners):
            undecided = bool(result.needs_lot)
            return Verdict(True, witness=replace(assignment, winners=result.winners, undecided=undecided))
    return None


class _Recounts:
    """The base count of the data, and recounts under assignments."""

    def __init__(
        self, data: RoundData, rule: Rule, ties: Ties, least: MinScoreFunction, between: Callable[[], None]
    ) -> None:
        """`least` maps a ballot count to the score threshold; `between` is called between recounts."""
        self.data = data
        self.rule = rule
        self.ties = ties
        self.least = least
        self.between = between
        self.base = self._counted(data)

    def of(self, assignment: Assignment) -> Count:
        """Recount the round with the hypothetical missing ballots added and surplus ballots removed."""
        self.between()
        ballots = Counter(dict(self.data.ballots))
        ballots.subtract(assignment.removed)
        ballots.update(assignment.added)
        return self._counted(
            replace(self.data, ballots=tuple((ballot, times) for ballot, times in ballots.items() if times))
        )

    def _counted(self, data: RoundData) -> Count:
        """Count hypothetical round data under the same rule, adjusting the minimum score to its turnout."""
        return count(data, replace(self.rule, min_score=self.least(data.cast)), self.ties)


# Exhaustive search


def _count_assignments(bounds: ScoreBounds) -> int:
    """Return an upper bound on the number of possible assignments of missing and surplus ballots."""
    added = sum(_count_multisets(_count_possible_ballots(bounds), size) for size in range(bounds.missing + 1))
    removed = sum(_count_multisets(len(bounds.data.ballots), size) for size in range(bounds.surplus + 1))
    return added * removed


def _count_multisets(kinds: int, size: int) -> int:
    return comb(kinds + size - 1, size) if kinds else int(size == 0)


def _count_possible_ballots(bounds: ScoreBounds) -> int:
    """Return an upper bound on the number of different valid ballots."""
    project_count = len(bounds.choosable)
    allowed = bounds.allowed
    if bounds.data.form == "points":
        return comb(project_count + allowed.points, allowed.points) - 1
    if bounds.data.form == "ranked":
        return sum(perm(project_count, size) for size in range(1, min(allowed.most, project_count) + 1))
    return sum(comb(project_count, size) for size in range(1, _get_max_choices(bounds) + 1))


def _get_max_choices(bounds: ScoreBounds) -> int:
    """Return the largest number of projects that one ballot may name."""
    project_count = len(bounds.choosable)
    return project_count if bounds.allowed.budgeted else min(bounds.allowed.most, project_count)


def _iter_all_assignments(bounds: ScoreBounds) -> Iterator[Assignment]:
    possible_ballots = list(_iter_possible_ballots(bounds))
    ballot_counts = dict(bounds.data.ballots)
    for added_count, removed_count in product(range(bounds.missing + 1), range(bounds.surplus + 1)):
        for removed in combinations_with_replacement(ballot_counts, removed_count):
            if all(times <= ballot_counts[ballot] for ballot, times in Counter(removed).items()):
                for added in combinations_with_replacement(possible_ballots, added_count):
                    yield Assignment(added, removed)


def _iter_possible_ballots(bounds: ScoreBounds) -> Iterator[Ballot]:
    codes = [project.id for project in bounds.choosable]
    if bounds.data.form == "points":
        yield from _iter_points_ballots(codes, bounds.allowed.points)
        return
    costs = {project.id: project.cost for project in bounds.choosable}
    arrange = permutations if bounds.data.form == "ranked" else combinations
    for size in range(1, _get_max_choices(bounds) + 1):
        for choices in arrange(codes, size):
            if not bounds.allowed.budgeted or sum(costs[code] for code in choices) <= bounds.data.budget:
                yield Ballot(tuple(choices))


def _iter_points_ballots(codes: list[str], points: int) -> Iterator[Ballot]:
    """Yield every non-empty points ballot that distributes at most `points` among the projects."""

    def iter_distributions(codes: list[str], remaining: int) -> Iterator[tuple[tuple[str, int], ...]]:
        """Yield every way to give at most `remaining` points to `codes`, as (code, points) pairs without zeros."""
        if not codes:
            yield ()
            return
        for amount in range(remaining + 1):
            for rest in iter_distributions(codes[1:], remaining - amount):
                yield ((codes[0], amount), *rest) if amount else rest

    for distribution in iter_distributions(codes, points):
        if distribution:
            yield Ballot(tuple(code for code, _ in distribution), tuple(amount for _, amount in distribution))


# Targeted search


def _iter_likely_assignments(
    bounds: ScoreBounds, rule: Rule, winners: frozenset[str]
) -> Iterator[Assignment]:
    """Yield those that most help each unfunded project, then those that most hurt each winner."""
    targets = list_possible_winners(bounds, rule, winners)
    if rule.name not in GREEDY:
        targets = [candidate for candidate in bounds.choosable if candidate.id not in winners]
    targets.sort(key=lambda candidate: (-bounds.scores[candidate.id], candidate.id))
    rivals = sorted(winners, key=lambda code: (bounds.scores[code], code))
    for project in targets:
        for added in _iter_missing_ballot_sets(
            (_build_single_choice_ballot(bounds, project),), bounds.missing
        ):
            yield Assignment(added, _pick_surplus_ballots(bounds, rivals, project.id))
            for rival in rivals if bounds.surplus else ():
                yield Assignment(added, _pick_surplus_ballots(bounds, [rival], project.id))
    for rival in rivals:
        removed = _pick_surplus_ballots(bounds, [rival], "")
        others = [candidate for candidate in bounds.choosable if candidate.id != rival]
        for other in others:
            for added in _iter_missing_ballot_sets(
                (_build_single_choice_ballot(bounds, other),), bounds.missing
            ):
                yield Assignment(added, removed)
        for added in _iter_missing_ballot_sets(
            tuple(_build_single_choice_ballot(bounds, other) for other in others), bounds.missing
        ):
            yield Assignment(added, removed)


def _iter_missing_ballot_sets(ballots: tuple[Ballot, ...], missing: int) -> Iterator[tuple[Ballot, ...]]:
    """Yield sets that cycle through `ballots`, of size `missing`, then half that, then one."""
    for size in sorted({missing, -(-missing // 2), min(1, missing)}, reverse=True):
        if ballots or not size:
            yield tuple(ballots[index % len(ballots)] for index in range(size))


def _build_single_choice_ballot(bounds: ScoreBounds, project: Project) -> Ballot:
    points = (bounds.allowed.points,) if bounds.data.form == "points" else ()
    return Ballot((project.id,), points)


def _pick_surplus_ballots(bounds: ScoreBounds, rivals: list[str], target: str) -> tuple[Ballot, ...]:
    """Pick as surplus the counted ballots that most favour the projects `rivals` and least favour `target`."""
    if not bounds.surplus:
        return ()

    def rank_ballot(ballot: Ballot) -> tuple[Any, ...]:
        """Return a sort key that puts first the ballots that most favour `against` over `for_`."""
        scores = score_ballot(bounds.data, ballot)
        advantage = sum(scores.get(code, 0) for code in rivals) - len(rivals) * scores.get(target, 0)
        return -advantage, ballot.projects, ballot.points

    removed: list[Ballot] = []
    for ballot, times in sorted(bounds.data.ballots, key=lambda pair: rank_ballot(pair[0])):
        removed += [ballot] * min(times, bounds.surplus - len(removed))
        if len(removed) == bounds.surplus:
            break
    return tuple(removed)
