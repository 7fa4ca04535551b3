"""Compare what each counting rule would fund from the same ballots, with exact voter-satisfaction figures.

`compare(data, rules, ties)` counts once per rule and returns an `Outcome` for each. It cannot say how people would
have voted under another rule or ballot form.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction

from micro_projects.voting.counting.budget_state import AllocationStep
from micro_projects.voting.counting.budget_state import Outcome as Why
from micro_projects.voting.counting.round_data import Ballot, Number, RoundData
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import RULES, Count, count
from micro_projects.voting.counting.ties import Ties


@dataclass(frozen=True, slots=True)
class CategoryTotal:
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
    spread: Mapping[str, CategoryTotal]
    like: int

    @property
    def winners(self) -> frozenset[str]:
        return frozenset(self.counted.winners)

    @property
    def spent(self) -> Number:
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
    """Return `base`, then every other rule, with `greedy_threshold` once for each of `thresholds`."""
    rules = [base]
    for name in RULES:
        min_scores: Sequence[Number | None] = thresholds if name == "greedy_threshold" else (None,)
        for score in min_scores:
            is_listed = any(rule.name == name and score in (None, rule.min_score) for rule in rules)
            rules += [] if is_listed else [replace(base, name=name, min_score=score)]
    return rules


def compare(
    data: RoundData, rules: Sequence[Rule], ties: Ties, parts: Mapping[str, str] | None = None
) -> list[Outcome]:
    """Count the ballots under each rule and return, per rule, the count and its voter-satisfaction figures. Ties
    are broken but not reported.

    `parts` maps each project to its area of the community.
    """
    ties = replace(ties, reported=False)
    costs = {project.id: project.cost for project in data.projects if not project.withdrawn}
    support = _list_supported_projects(data, costs)
    outcomes: list[Outcome] = []
    first_with_winners: dict[frozenset[str], int] = {}
    for index, rule in enumerate(rules):
        counted = count(data, rule, ties)
        winners = frozenset(counted.winners)
        served, realised = _compute_satisfaction(support, winners, costs)
        spread = _total_by_category(parts or {}, winners, costs)
        outcomes.append(
            Outcome(rule, counted, served, realised, spread, first_with_winners.setdefault(winners, index))
        )
    return outcomes


def _list_supported_projects(
    data: RoundData, costs: Mapping[str, Number]
) -> list[tuple[frozenset[str], Number, int]]:
    """Return (supported projects, their total cost, number of voters) for each distinct ballot."""
    support = []
    for ballot, times in data.ballots:
        supported = _get_supported_projects(data, ballot) & costs.keys()
        support.append((frozenset(supported), sum(costs[project] for project in supported), times))
    return support


def _get_supported_projects(data: RoundData, ballot: Ballot) -> set[str]:
    """Return the projects a ballot supports: all it names or, on a points ballot, those given more than 0."""
    if data.form != "points":
        return set(ballot.projects)
    return {project for project, points in zip(ballot.projects, ballot.points, strict=True) if points > 0}


def _compute_satisfaction(
    support: Sequence[tuple[frozenset[str], Number, int]],
    winners: frozenset[str],
    costs: Mapping[str, Number],
) -> tuple[int, int | None]:
    """Return the number of voters with a funded choice, and the mean funded share of the cost of a voter's choices
    in basis points (None if no choice costs anything).

    `support` holds (supported projects, their total cost, number of voters) per distinct ballot.
    """
    served = voters = 0
    realised: dict[Number, Number] = {}
    for supported, total_cost, times in support:
        funded = supported & winners
        served += times if funded else 0
        if total_cost:
            voters += times
            realised[total_cost] = realised.get(total_cost, 0) + times * sum(
                costs[project] for project in funded
            )
    if not voters:
        return served, None
    numerator, denominator = _sum_fractions(
        [_to_ratio(funded_cost, total_cost) for total_cost, funded_cost in realised.items() if funded_cost]
    )
    return served, 10_000 * numerator // (denominator * voters)


def _to_ratio(funded_cost: Number, total_cost: Number) -> tuple[int, int]:
    share = Fraction(funded_cost) / total_cost
    return share.numerator, share.denominator


def _sum_fractions(shares: list[tuple[int, int]]) -> tuple[int, int]:
    """Sum (numerator, denominator) fractions exactly, pairwise and without reducing, which is the slow part."""
    while len(shares) > 1:
        pairs = [shares[index : index + 2] for index in range(0, len(shares), 2)]
        shares = [_add_fractions(*pair) if len(pair) == 2 else pair[0] for pair in pairs]
    return shares[0] if shares else (0, 1)


def _add_fractions(first: tuple[int, int], second: tuple[int, int]) -> tuple[int, int]:
    if first[1] == second[1]:
        return first[0] + second[0], first[1]
    return first[0] * second[1] + second[0] * first[1], first[1] * second[1]


def _total_by_category(
    categories: Mapping[str, str], winners: frozenset[str], costs: Mapping[str, Number]
) -> dict[str, CategoryTotal]:
    """Return the number and total cost of funded projects per category; `categories` maps project to category."""
    totals = {}
    for category in sorted(set(categories.values())):
        funded = [project for project in winners if categories.get(project) == category]
        totals[category] = CategoryTotal(len(funded), sum(costs[project] for project in funded))
    return totals


def find_always_funded(outcomes: Sequence[Outcome]) -> frozenset[str]:
    return frozenset.intersection(*(outcome.winners for outcome in outcomes))


def list_sometimes_funded(outcomes: Sequence[Outcome]) -> list[str]:
    """Return the projects funded under some rules but not all, in the first outcome's order."""
    contested = frozenset.union(*(outcome.winners for outcome in outcomes)) - find_always_funded(outcomes)
    return [project for project in outcomes[0].counted.order if project in contested]


def difference(base: Outcome, other: Outcome) -> Difference:
    """Return the projects `other` gains and loses against `base`, with the reason for the highest-scoring loss."""
    scores = other.counted.scores
    gained = tuple(project for project in other.counted.order if project in other.winners - base.winners)
    lost = tuple(project for project in base.counted.order if project in base.winners - other.winners)
    if not lost:
        return Difference(gained, lost)
    top_loss = max(lost, key=lambda project: (scores[project], -lost.index(project)))
    turn = next(turn for turn in other.counted.allocation.turns if turn.project == top_loss)
    trace = other.counted.allocation.trace
    data = other.counted.data
    supporters = (
        times for ballot, times in data.ballots if top_loss in _get_supported_projects(data, ballot)
    )
    supporter_budget = None if trace is None else trace.start * sum(supporters)
    threshold = other.counted.allocation.threshold
    return Difference(gained, lost, top_loss, turn.outcome, turn, threshold, supporter_budget)
