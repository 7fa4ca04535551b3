"""Prove that missing or surplus ballots cannot change the winners of a greedy rule. Pure.

`ScoreBounds` says which projects certainly stay ahead of which. Every ranking consistent with that is considered,
whether or not real ballots could produce it, so True is a proof and False means only "not proven".

A ranking with other winners has a first project whose result differs. Up to there, the funded projects are the
original winners ranked before it, so the remaining budget is known. With skipping and no overshoot allowance, a
winner always fits at that point, and a loser does not if the winners certainly ahead of it leave too little.
Otherwise every such intermediate state is searched.
"""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.voting.counting.budget_state import BudgetState, Terms
from micro_projects.voting.counting.explanations.score_bounds import ScoreBounds, Status
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rule_types import Rule

MOST_MOMENTS = 20_000
"""The maximum number of intermediate states searched before the proof is abandoned."""


def proven_same(reach: ScoreBounds, rule: Rule, winners: frozenset[str], no_skip: bool) -> bool:
    """Return True if the greedy rule provably funds exactly `winners`, whatever the missing or surplus ballots say."""
    statuses = {project.id: reach.status(project) for project in reach.data.projects if not project.withdrawn}
    candidates = [project for project in reach.data.projects if statuses.get(project.id, "out") != "out"]
    if any(statuses[winner] != "in" for winner in winners):
        return False
    terms = Terms(no_skip, rule.groups())
    if not no_skip and not rule.overshoot:
        funded = [project for project in candidates if project.id in winners]
        return not any(
            _may_be_funded(reach, terms, funded, project)
            for project in candidates
            if project.id not in winners
        )
    return _RankingSearch(reach, rule, terms, candidates, statuses, winners).all_same()


def _may_be_funded(bounds: ScoreBounds, terms: Terms, funded: list[Project], project: Project) -> bool:
    """Return whether a project might still be funded.

    The winners certainly ranked ahead must leave enough budget, and none be in its group.
    """
    remaining: Number = bounds.data.budget
    for winner in funded:
        if bounds.ahead(winner, project):
            remaining -= winner.cost
            if set(terms.groups.get(winner.id, ())) & set(terms.groups.get(project.id, ())):
                return False
    return project.cost <= remaining


def list_possible_winners(reach: ScoreBounds, rule: Rule, winners: frozenset[str]) -> list[Project]:
    """Return the unfunded projects that missing or surplus ballots might get funded: those not proven to stay
    unfunded.

    Under no-skip or with an overshoot allowance, that is every unfunded project that may reach the minimum score.
    """
    terms = Terms(False, rule.groups())
    funded = [project for project in reach.data.projects if project.id in winners]
    others = [
        project for project in reach.choosable if project.id not in winners and reach.status(project) != "out"
    ]
    if rule.name == "greedy_no_skip" or rule.overshoot:
        return others
    return [project for project in others if _may_be_funded(reach, terms, funded, project)]


class _RankingSearch:
    """A search over the intermediate states of a greedy pass, for all rankings consistent with `ScoreBounds`."""

    def __init__(
        self,
        reach: ScoreBounds,
        rule: Rule,
        terms: Terms,
        contest: list[Project],
        at: Mapping[str, Status],
        winners: frozenset[str],
    ) -> None:
        """Prepare a search for a project ranking, possible with missing or surplus ballots, that changes the
        `winners`.

        `reach` bounds the scores, `contest` lists the competing projects and `terms` holds the funding constraints.
        `at` says whether each project meets the score threshold: "in", "out" or "either".
        """
        self.terms = terms
        self.contest = contest
        self.at = at
        self.winners = winners
        budget = reach.data.budget
        self.start = BudgetState(budget, rule.overshoot * budget)
        self.before = [
            sum(
                1 << other_index
                for other_index, other in enumerate(contest)
                if other_index != index and reach.ahead(other, project)
            )
            for index, project in enumerate(contest)
        ]

    def all_same(self) -> bool:
        """Return True if all possible rankings agree on the winners; False if not, or too many to search."""
        winner_mask = sum(
            1 << index for index, project in enumerate(self.contest) if project.id in self.winners
        )
        seen = {self._key(0, self.start)}
        stack = [(0, self.start)]
        while stack:
            done_mask, budget_state = stack.pop()
            if budget_state.stopped_by:
                if winner_mask & ~done_mask:
                    return False
                continue
            for index, project in enumerate(self.contest):
                bit = 1 << index
                if done_mask & bit or self.before[index] & ~done_mask:
                    continue
                step = budget_state.look(self.terms, project.id, project.cost)
                if step.funded != (project.id in self.winners):
                    return False
                next_states = [budget_state.after(self.terms, step, project.cost)]
                if self.at[project.id] == "either":
                    next_states.append(budget_state)
                for next_state in next_states:
                    key = self._key(done_mask | bit, next_state)
                    if key not in seen:
                        seen.add(key)
                        stack.append((done_mask | bit, next_state))
            if len(seen) > MOST_MOMENTS:
                return False
        return True

    @staticmethod
    def _key(done_mask: int, budget_state: BudgetState) -> tuple[object, ...]:
        """Return a hashable key for the search state: projects processed and the state of the budget."""
        return (
            done_mask,
            budget_state.remaining,
            budget_state.allowance,
            budget_state.stopped_by,
            frozenset(budget_state.taken.items()),
        )
