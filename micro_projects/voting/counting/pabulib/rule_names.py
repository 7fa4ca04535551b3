"""Choose the rule name for an exported ``.pb`` file, such that Pabulib's checker finds the same winners.

The checker recounts with its own arithmetic: floats under the greedy rules, and amounts rounded down to integers
under Equal Shares and in its unused-budget test. If that gives other winners, or it does not support the rule, the
file names ``greedy-custom`` or ``unknown`` and its comment describes the actual rule.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction
from math import floor

from micro_projects.voting.counting.round_data import Project, RoundData
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import Count, count
from micro_projects.voting.counting.ties import Ties

NAMES: Mapping[str, str] = {
    "greedy": "greedy",
    "greedy_no_skip": "greedy-no-skip",
    "greedy_threshold": "greedy-threshold",
    "mes": "equalshares",
    "mes_add1": "equalshares/add1",
}
MARK_COST = 999_999_999
MOST_RAISES = 2_000
"""The most Add1 steps the checker is expected to run; it tries them one by one."""


@dataclass(frozen=True, slots=True)
class ExportedFigures:
    """A round's figures as written to the file, in currency units.

    `order`: project ids. `costs`: with the marker cost for projects that can never be funded. `beyond`: the real
    cost of projects that exceed the budget. `ballots`: the number of vote rows. `scored`: whether there is a score
    column. `whole`: whether all scores are integers. `over`: projects funded from the overshoot allowance (marked
    2).
    """

    order: Sequence[str]
    costs: Mapping[str, Fraction]
    beyond: Mapping[str, Fraction]
    budget: Fraction
    ballots: int
    scored: bool
    whole: bool
    over: frozenset[str]


def choose_rule_name(counted: Count, shown: ExportedFigures) -> str:
    """Use the standard name if Pabulib's checker would agree, and otherwise a custom one."""
    rule = counted.rule
    name = NAMES.get(rule.name, "unknown")
    if not name.startswith("greedy"):
        checker_agrees = not rule.exclusive and not rule.overshoot and _is_same_shares_result(counted, shown)
        return name if checker_agrees else "unknown"
    if rule.name != "greedy_no_skip" and rule.exclusive and not shown.over and shown.whole:
        return "greedy-exclusive"
    is_standard = not rule.exclusive and not shown.over and shown.whole
    return name if is_standard and _is_same_greedy_result(counted, shown) else "greedy-custom"


def _is_same_greedy_result(result: Count, exported: ExportedFigures) -> bool:
    """Imitate Pabulib's checker, with its float greedy count and its unused-budget test."""
    min_score = result.allocation.threshold
    no_skip = result.rule.name == "greedy_no_skip"
    remaining = float(exported.budget)
    checker_winners = set()
    for key in exported.order:
        cost = float(exported.costs[key])
        if (min_score is not None and result.scores[key] < min_score) or (no_skip and cost == MARK_COST):
            continue
        if remaining >= cost:
            checker_winners.add(key)
            remaining -= cost
        elif no_skip:
            break
    winners = set(result.winners)
    if (
        checker_winners != winners
        or no_skip
        or floor(exported.budget) >= sum(map(floor, exported.costs.values()))
    ):
        return checker_winners == winners
    unused = floor(exported.budget) - sum(floor(exported.costs[key]) for key in winners)
    unfunded = [
        key
        for key in exported.order
        if key not in winners and (not min_score or result.scores[key] > min_score)
    ]
    return all(floor(exported.costs[key]) > unused for key in unfunded)


def _is_same_shares_result(result: Count, exported: ExportedFigures) -> bool:
    """Return whether Pabulib's checker would find the same Equal Shares winners.

    The checker uses integer amounts, breaks ties by lower cost and then votes, and fails on any remaining tie. It
    recounts only approval ballots and accepts any result for other forms. Its Add1 first shares the budget exactly,
    then raises from the share rounded down; it never ends if every supported project is bought, and takes years if
    only a project with the marker cost is left.
    """
    data = result.data
    if data.form != "approval":
        return True
    if not exported.ballots:
        return not result.winners
    projects = tuple(Project(key, floor(exported.costs[key])) for key in exported.order)
    ballots = tuple((ballot, times) for ballot, times in data.ballots if ballot.projects)
    if any(len(set(ballot.projects)) < len(ballot.projects) for ballot, _ in ballots):
        return False
    checker_data = RoundData(projects, ballots, floor(exported.budget))
    tie_sizes = Counter(
        (project.cost, result.votes[project.id]) for project in projects if result.votes[project.id]
    )
    if max(tie_sizes.values(), default=0) > 1:
        return False
    checker_count = count(checker_data, Rule(result.rule.name), Ties("cost"))
    trace = checker_count.allocation.trace
    if trace is not None and result.rule.name == "mes_add1":
        if trace.dearer is None or trace.raises > MOST_RAISES:
            return False
        if not trace.raises:
            checker_count = count(checker_data, Rule("mes"), Ties("cost"))
    return set(checker_count.winners) == set(result.winners)
