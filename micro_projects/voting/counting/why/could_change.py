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

from micro_projects.voting.counting.round_data import Ballot, Project, RoundData
from micro_projects.voting.counting.rules import Count, count
from micro_projects.voting.counting.same_winners import proven_same, unsettled
from micro_projects.voting.counting.standing import Rule
from micro_projects.voting.counting.ties import Ties
from micro_projects.voting.counting.why.score_reach import Allowed, Least, Reach, worth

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
    """One hypothesis: the missing ballots `added`, the surplus ones `removed`, and the recount's `winners`.

    `undecided`: the recount needs a random draw, so `winners` is one possible outcome.
    """

    added: tuple[Ballot, ...]
    removed: tuple[Ballot, ...]
    winners: tuple[str, ...] = ()
    undecided: bool = False


@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether the winners `could` change. `exact` is False if a change merely could not be ruled out.

    `witness` is an assignment that changes them; always present if `could` and `exact`.
    """

    could: bool
    exact: bool = True
    witness: Assignment | None = None


def could_change(
    data: RoundData,
    rule: Rule,
    ties: Ties,
    allowed: Allowed,
    *,
    missing: int,
    surplus: int,
    least: Least | None = None,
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
    reach = Reach(data, ties, allowed, threshold, missing, surplus)
    winners = frozenset(recounts.base.winners)
    if rule.name in GREEDY and proven_same(reach, rule, winners, rule.name == "greedy_no_skip"):
        return Verdict(False)
    most = max(3, MOST_BALLOTS // max(1, len(data.ballots)))
    if _assignments(reach) <= min(MOST_ASSIGNMENTS, most):
        return _first(recounts, _every(reach)) or Verdict(False)
    aimed = islice(_aimed(reach, rule, winners), min(MOST_RECOUNTS, most))
    return _first(recounts, aimed) or Verdict(True, exact=False)


def _first(recounts: _Recounts, tried: Iterable[Assignment]) -> Verdict | None:
    """Recount under each hypothesis about missing and surplus ballots.

    Return a "could change" verdict with the first that changes the winners or needs a random draw, or None.
    """
    for assignment in tried:
        counted = recounts.of(assignment)
        if counted.needs_lot or set(counted.winners) != set(recounts.base.winners):
            undecided = bool(counted.needs_lot)
            return Verdict(True, witness=replace(assignment, winners=counted.winners, undecided=undecided))
    return None


class _Recounts:
    """The base count of the data, and recounts under assignments."""

    def __init__(
        self, data: RoundData, rule: Rule, ties: Ties, least: Least, between: Callable[[], None]
    ) -> None:
        """Count a voting round as the baseline for recounts with ballots added or removed.

        `least` maps a ballot count to the score threshold; `between` is called between recounts.
        """
        self.data, self.rule, self.ties, self.least, self.between = data, rule, ties, least, between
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


def _assignments(reach: Reach) -> int:
    """Return an upper bound on the number of possible assignments of missing and surplus ballots."""
    added = sum(_multisets(_sayings(reach), n) for n in range(reach.missing + 1))
    removed = sum(_multisets(len(reach.data.ballots), n) for n in range(reach.surplus + 1))
    return added * removed


def _multisets(kinds: int, size: int) -> int:
    """Return the number of multisets of `size` items drawn from `kinds` kinds."""
    return comb(kinds + size - 1, size) if kinds else int(size == 0)


def _sayings(reach: Reach) -> int:
    """Return an upper bound on the number of different valid ballots."""
    named, allowed = len(reach.choosable), reach.allowed
    if reach.data.form == "points":
        return comb(named + allowed.points, allowed.points) - 1
    if reach.data.form == "ranked":
        return sum(perm(named, n) for n in range(1, min(allowed.most, named) + 1))
    return sum(comb(named, n) for n in range(1, _most_named(reach) + 1))


def _most_named(reach: Reach) -> int:
    """Return the largest number of projects that one ballot may name."""
    named = len(reach.choosable)
    return named if reach.allowed.budgeted else min(reach.allowed.most, named)


def _every(reach: Reach) -> Iterator[Assignment]:
    """Yield every possible assignment of missing and surplus ballots."""
    sayings = list(_every_saying(reach))
    counted = dict(reach.data.ballots)
    for more, fewer in product(range(reach.missing + 1), range(reach.surplus + 1)):
        for removed in combinations_with_replacement(counted, fewer):
            if all(times <= counted[ballot] for ballot, times in Counter(removed).items()):
                for added in combinations_with_replacement(sayings, more):
                    yield Assignment(added, removed)


def _every_saying(reach: Reach) -> Iterator[Ballot]:
    """Yield every valid non-empty ballot that could be cast in the round."""
    codes = [project.id for project in reach.choosable]
    if reach.data.form == "points":
        yield from _every_points(codes, reach.allowed.points)
        return
    costs = {project.id: project.cost for project in reach.choosable}
    chosen = permutations if reach.data.form == "ranked" else combinations
    for n in range(1, _most_named(reach) + 1):
        for named in chosen(codes, n):
            if not reach.allowed.budgeted or sum(costs[code] for code in named) <= reach.data.budget:
                yield Ballot(tuple(named))


def _every_points(codes: list[str], points: int) -> Iterator[Ballot]:
    """Yield every non-empty points ballot that distributes at most `points` among the projects."""

    def shares(codes: list[str], left: int) -> Iterator[tuple[tuple[str, int], ...]]:
        """Yield every way to give at most `left` points to `codes`, as (code, points) pairs without zeros."""
        if not codes:
            yield ()
            return
        for given in range(left + 1):
            for rest in shares(codes[1:], left - given):
                yield ((codes[0], given), *rest) if given else rest

    for share in shares(codes, points):
        if share:
            yield Ballot(tuple(code for code, _ in share), tuple(given for _, given in share))


# Targeted search


def _aimed(reach: Reach, rule: Rule, winners: frozenset[str]) -> Iterator[Assignment]:
    """Yield hypotheses about missing and surplus ballots that are likely to change the winners: those that most
    help each unfunded project, then those that most hurt each winner.
    """
    aims = unsettled(reach, rule, winners)
    if rule.name not in GREEDY:
        aims = [p for p in reach.choosable if p.id not in winners]
    aims.sort(key=lambda p: (-reach.scores[p.id], p.id))
    rivals = sorted(winners, key=lambda code: (reach.scores[code], code))
    for project in aims:
        for added in _some((_only(reach, project),), reach.missing):
            yield Assignment(added, _surplus(reach, rivals, project.id))
            for rival in rivals if reach.surplus else ():
                yield Assignment(added, _surplus(reach, [rival], project.id))
    for rival in rivals:
        gone = _surplus(reach, [rival], "")
        others = [p for p in reach.choosable if p.id != rival]
        for other in others:
            for added in _some((_only(reach, other),), reach.missing):
                yield Assignment(added, gone)
        for added in _some(tuple(_only(reach, other) for other in others), reach.missing):
            yield Assignment(added, gone)


def _some(ballots: tuple[Ballot, ...], missing: int) -> Iterator[tuple[Ballot, ...]]:
    """Yield hypothetical sets of missing ballots that cycle through `ballots`, of size `missing`, then half that,
    then one.
    """
    for size in sorted({missing, -(-missing // 2), min(1, missing)}, reverse=True):
        if ballots or not size:
            yield tuple(ballots[n % len(ballots)] for n in range(size))


def _only(reach: Reach, project: Project) -> Ballot:
    """Return a ballot that gives all its support to one project."""
    points = (reach.allowed.points,) if reach.data.form == "points" else ()
    return Ballot((project.id,), points)


def _surplus(reach: Reach, against: list[str], for_: str) -> tuple[Ballot, ...]:
    """Pick as surplus the counted ballots that most favour the projects `against` and least favour `for_`."""
    if not reach.surplus:
        return ()

    def weight(ballot: Ballot) -> tuple[Any, ...]:
        """Return a sort key that puts first the ballots that most favour `against` over `for_`."""
        one = worth(reach.data, ballot)
        does = sum(one.get(code, 0) for code in against) - len(against) * one.get(for_, 0)
        return -does, ballot.projects, ballot.points

    removed: list[Ballot] = []
    for ballot, times in sorted(reach.data.ballots, key=lambda pair: weight(pair[0])):
        removed += [ballot] * min(times, reach.surplus - len(removed))
        if len(removed) == reach.surplus:
            break
    return tuple(removed)
