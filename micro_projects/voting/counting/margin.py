"""Prove how many false ballots cannot have changed the winners, under any counting rule. Pure.

A false ballot is any counted ballot that should be taken out. The proofs are conservative: the true margin may be
larger, and a winner that is not proven safe may still be safe.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Collection
from dataclasses import dataclass

from micro_projects.voting.counting.equal_shares.bounds import list_possible_purchases
from micro_projects.voting.counting.explanations.could_change import GREEDY, THRESHOLD
from micro_projects.voting.counting.explanations.score_bounds import (
    BallotLimits,
    MinScoreFunction,
    ScoreBounds,
)
from micro_projects.voting.counting.round_data import Project, RoundData
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.same_winners import proven_same
from micro_projects.voting.counting.ties import Ties


@dataclass(frozen=True, slots=True)
class Contest:
    """A counted round. `missing` ballots are already known to be absent, and `surplus` ones to be too many.

    `least` maps a ballot count to the score threshold. `between` is called before each proof.
    """

    data: RoundData
    rule: Rule
    ties: Ties
    limits: BallotLimits
    winners: frozenset[str]
    least: MinScoreFunction
    missing: int = 0
    surplus: int = 0
    between: Callable[[], None] = lambda: None

    def prove_margin(self) -> int:
        """Return a number such that fewer false ballots cannot change the winners; 0 if the known ones may suffice."""
        unchanged = self.winners, self.winners
        return bisect_left(range(self.data.cast), True, key=lambda false: self._bound(false) != unchanged)

    def list_safe_winners(self, false: int) -> list[str]:
        """Return the winners that stay funded whichever ballots, up to `false`, are taken out."""
        return sorted(self._bound(false)[0])

    def _bound(self, false: int) -> tuple[Collection[str], Collection[str]]:
        """Return the projects that are certainly funded, and those that may be."""
        self.between()
        data = self.data
        rule = self.rule
        surplus = self.surplus + false
        if not (surplus or self.missing):
            return self.winners, self.winners
        unknown: tuple[set[str], set[str]] = set(), {project.id for project in data.projects} | {""}
        if surplus >= data.cast:
            return unknown
        least = self.least if rule.name in THRESHOLD else lambda cast: None
        bounds = ScoreBounds(data, self.ties, self.limits, least, self.missing, surplus)
        if rule.name in GREEDY:
            if proven_same(bounds, rule, self.winners, rule.name == "greedy_no_skip"):
                return self.winners, self.winners
            return _bound_greedy_pass(bounds, rule, frozenset())
        outcomes = [
            _bound_greedy_pass(bounds, rule, bought) if rule.name.endswith("+greedy") else (bought, bought)
            for bought in list_possible_purchases(data, rule, self.missing, surplus)
        ]
        if not outcomes:
            return unknown
        certain, possible = zip(*outcomes, strict=True)
        return frozenset.intersection(*certain), frozenset.union(*possible)


def _bound_greedy_pass(
    bounds: ScoreBounds, rule: Rule, bought: frozenset[str]
) -> tuple[frozenset[str], frozenset[str]]:
    """Return what is certainly, and what possibly, funded once a greedy pass has followed the `bought` projects.

    A project wins if it fits after all that may be funded before it, and loses if it does not fit after the certain
    winners that must precede it. Each finding can settle further projects.
    """
    projects = bounds.data.projects
    groups = rule.groups()
    budget = bounds.data.budget - sum(project.cost for project in projects if project.id in bought)
    allowance = rule.overshoot * bounds.data.budget
    taken = {group for code in bought for group in groups.get(code, ())}
    statuses = {
        project: status
        for project in projects
        if not (project.withdrawn or project.id in bought or taken.intersection(groups.get(project.id, ())))
        and (status := bounds.status(project)) != "out"
    }
    ahead = {
        (one, other) for one in statuses for other in statuses if one != other and bounds.ahead(one, other)
    }

    def fits(project: Project, earlier: list[Project], *, may_overshoot: bool = False) -> bool:
        used = {group for other in earlier for group in groups.get(other.id, ())}
        spent = sum(other.cost for other in (project, *earlier))
        return used.isdisjoint(groups.get(project.id, ())) and spent <= budget + allowance * may_overshoot

    certain: set[Project] = set()
    possible = set(statuses)
    while True:
        before = len(certain), len(possible)
        for project in statuses:
            # Without skipping, a loser that comes first ends the count.
            rivals = statuses if rule.name == "greedy_no_skip" else possible
            earlier = [other for other in rivals if other != project and (project, other) not in ahead]
            if statuses[project] == "in" and fits(project, earlier):
                certain.add(project)
            elif not fits(
                project, [other for other in certain if (other, project) in ahead], may_overshoot=True
            ):
                possible.discard(project)
        if before == (len(certain), len(possible)):
            return bought | {project.id for project in certain}, bought | {project.id for project in possible}
