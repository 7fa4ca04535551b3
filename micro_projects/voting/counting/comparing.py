"""Compare what each counting rule would fund from the same ballots, with exact voter-satisfaction figures.

`compare(data, rules, ties)` counts once per rule and returns an `Outcome` for each. It cannot say how people would
have voted under another rule or ballot form.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction

from micro_projects.voting.counting.purse import AllocationStep
from micro_projects.voting.counting.purse import Outcome as Why
from micro_projects.voting.counting.round_data import Ballot, Number, RoundData
from micro_projects.voting.counting.rules import RULES, Count, count
from micro_projects.voting.counting.standing import Rule
from micro_projects.voting.counting.ties import Ties


@dataclass(frozen=True, slots=True)
class Spread:
    """The number and total cost of the funded projects in one part of the community."""

    projects: int
    money: Number


@dataclass(frozen=True, slots=True)
class Outcome:
    """One rule's count and its effect on voters.

    `served`: voters with at least one chosen project funded.
    `realised`: the funded share of the cost of a voter's chosen projects, averaged over voters whose choices cost
    anything, in basis points rounded down; None if there are no such voters.
    `spread`: part of the community → what it gets, including parts that get nothing.
    `like`: index of the first rule with the same winners (its own index if it is the first).
    """

    rule: Rule
    counted: Count
    served: int
    realised: int | None
    spread: Mapping[str, Spread]
    like: int

    @property
    def winners(self) -> frozenset[str]:
        """The ids of the funded projects."""
        return frozenset(self.counted.winners)

    @property
    def spent(self) -> Number:
        """The total cost of the funded projects."""
        return self.counted.spent

    @property
    def left(self) -> Number:
        """The unspent budget; 0 if the overshoot allowance was used."""
        return max(0, self.counted.data.budget - self.counted.spent)


@dataclass(frozen=True, slots=True)
class Difference:
    """How one outcome differs from a base outcome: projects gained (`more`) and lost (`fewer`).

    `foremost` is the lost project with the highest score. `turn` says what happened to it, `needed` is the score
    threshold, and `behind` is its supporters' combined starting budget (Equal Shares only).
    """

    more: tuple[str, ...]
    fewer: tuple[str, ...]
    foremost: str = ""
    why: Why | None = None
    turn: AllocationStep | None = None
    needed: Number | None = None
    behind: Number | None = None


def variants(base: Rule, thresholds: Sequence[Number]) -> list[Rule]:
    """Return the counting rules to compare: `base`, then every other rule; ``greedy_threshold`` appears once for
    each of `thresholds`.
    """
    found = [base]
    for name in RULES:
        least: Sequence[Number | None] = thresholds if name == "greedy_threshold" else (None,)
        for score in least:
            known = any(one.name == name and score in (None, one.min_score) for one in found)
            found += [] if known else [replace(base, name=name, min_score=score)]
    return found


def compare(
    data: RoundData, rules: Sequence[Rule], ties: Ties, parts: Mapping[str, str] | None = None
) -> list[Outcome]:
    """Count the ballots under each rule and return, per rule, the count and its voter-satisfaction figures. Ties
    are broken but not reported.

    `parts` maps each project to its area of the community.
    """
    ties = replace(ties, reported=False)
    costs = {project.id: project.cost for project in data.projects if not project.withdrawn}
    asked = _asked(data, costs)
    found: list[Outcome] = []
    first: dict[frozenset[str], int] = {}
    for at, rule in enumerate(rules):
        counted = count(data, rule, ties)
        winners = frozenset(counted.winners)
        served, realised = _brought(asked, winners, costs)
        spread = _spread(parts or {}, winners, costs)
        found.append(Outcome(rule, counted, served, realised, spread, first.setdefault(winners, at)))
    return found


def _asked(data: RoundData, costs: Mapping[str, Number]) -> list[tuple[frozenset[str], Number, int]]:
    """Return (supported projects, their total cost, number of voters) for each distinct ballot."""
    found = []
    for ballot, times in data.ballots:
        named = _wanted(data, ballot) & costs.keys()
        found.append((frozenset(named), sum(costs[project] for project in named), times))
    return found


def _wanted(data: RoundData, ballot: Ballot) -> set[str]:
    """Return the projects a ballot supports: all it names or, on a points ballot, those given more than 0."""
    if data.form != "points":
        return set(ballot.projects)
    return {p for p, points in zip(ballot.projects, ballot.points, strict=True) if points > 0}


def _brought(
    asked: Sequence[tuple[frozenset[str], Number, int]], winners: frozenset[str], costs: Mapping[str, Number]
) -> tuple[int, int | None]:
    """Return the number of voters with a funded choice, and the mean funded share of the cost of a voter's choices
    in basis points (None if no choice costs anything).

    `asked` holds (supported projects, their total cost, number of voters) per distinct ballot.
    """
    served = voters = 0
    realised: dict[Number, Number] = {}
    for named, whole, times in asked:
        got = named & winners
        served += times if got else 0
        if whole:
            voters += times
            realised[whole] = realised.get(whole, 0) + times * sum(costs[project] for project in got)
    if not voters:
        return served, None
    above, below = _sum([_plain(got, whole) for whole, got in realised.items() if got])
    return served, 10_000 * above // (below * voters)


def _plain(got: Number, whole: Number) -> tuple[int, int]:
    """Return got/whole as (numerator, denominator)."""
    share = Fraction(got) / whole
    return share.numerator, share.denominator


def _sum(shares: list[tuple[int, int]]) -> tuple[int, int]:
    """Sum (numerator, denominator) fractions exactly, pairwise and without reducing, which is the slow part."""
    while len(shares) > 1:
        pairs = [shares[at : at + 2] for at in range(0, len(shares), 2)]
        shares = [_two(*pair) if len(pair) == 2 else pair[0] for pair in pairs]
    return shares[0] if shares else (0, 1)


def _two(one: tuple[int, int], other: tuple[int, int]) -> tuple[int, int]:
    """Add two (numerator, denominator) fractions without reducing the result."""
    if one[1] == other[1]:
        return one[0] + other[0], one[1]
    return one[0] * other[1] + other[0] * one[1], one[1] * other[1]


def _spread(
    parts: Mapping[str, str], winners: frozenset[str], costs: Mapping[str, Number]
) -> dict[str, Spread]:
    """Return the number and total cost of funded projects per category; `parts` maps project to category."""
    found = {}
    for part in sorted(set(parts.values())):
        here = [project for project in winners if parts.get(project) == part]
        found[part] = Spread(len(here), sum(costs[project] for project in here))
    return found


def always(outcomes: Sequence[Outcome]) -> frozenset[str]:
    """Return the projects funded under every rule."""
    return frozenset.intersection(*(one.winners for one in outcomes))


def sometimes(outcomes: Sequence[Outcome]) -> list[str]:
    """Return the projects funded under some rules but not all, in the first outcome's order."""
    some = frozenset.union(*(one.winners for one in outcomes)) - always(outcomes)
    return [project for project in outcomes[0].counted.order if project in some]


def difference(base: Outcome, other: Outcome) -> Difference:
    """Return the projects `other` gains and loses against `base`, with the reason for the highest-scoring loss."""
    scores = other.counted.scores
    more = tuple(project for project in other.counted.order if project in other.winners - base.winners)
    fewer = tuple(project for project in base.counted.order if project in base.winners - other.winners)
    if not fewer:
        return Difference(more, fewer)
    foremost = max(fewer, key=lambda project: (scores[project], -fewer.index(project)))
    turn = next(turn for turn in other.counted.allocation.turns if turn.project == foremost)
    trace, data = other.counted.allocation.trace, other.counted.data
    supporters = (times for ballot, times in data.ballots if foremost in _wanted(data, ballot))
    behind = None if trace is None else trace.start * sum(supporters)
    needed = other.counted.allocation.threshold
    return Difference(more, fewer, foremost, turn.outcome, turn, needed, behind)
