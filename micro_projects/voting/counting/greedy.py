"""The greedy rules: take projects by descending score and fund each that fits the remaining budget.

``greedy`` skips a project that does not fit, ``greedy_no_skip`` stops at it, and ``greedy_threshold`` considers
only projects that reach a minimum score. The rules follow pabulib.org; tie-breaking and the overshoot allowance are
those frozen in the round.
"""

from __future__ import annotations

from itertools import groupby

from micro_projects.voting.counting.budget_state import AllocationStep, BudgetState, Terms, spend
from micro_projects.voting.counting.greedy_ties import ties_that_mattered
from micro_projects.voting.counting.rule_types import Allocation, ScoredRound


def allocate(standing: ScoredRound, *, no_skip: bool, threshold: bool) -> Allocation:
    """Allocate the budget greedily, and report the ties that mattered.

    `no_skip` stops at the first project that does not fit; `threshold` applies `min_score`.
    """
    min_score = standing.rule.min_score if threshold else None
    ranked = standing.ranked()
    candidates = [
        project for project in ranked if min_score is None or standing.scores[project.id] >= min_score
    ]
    below_threshold = ranked[len(candidates) :]  # Ranked by score, so these are the tail.
    terms = Terms(no_skip, standing.rule.groups())
    budget = standing.data.budget
    budget_state = BudgetState(budget, standing.rule.overshoot * budget)
    steps, budget_states = spend(budget_state, terms, candidates)
    remaining = budget_states[-1].remaining
    ineligible = [AllocationStep(project.id, "below_threshold", remaining) for project in below_threshold]
    ineligible += [
        AllocationStep(project.id, "withdrawn", remaining)
        for project in standing.data.projects
        if project.withdrawn
    ]
    funded = {step.project for step in steps if step.funded}
    ties = []
    position = 0
    for _, same_score in groupby(candidates, key=lambda project: standing.scores[project.id]):
        group = list(same_score)
        ties += ties_that_mattered(standing, budget_states[position], terms, group)
        position += len(group)
    return Allocation(
        winners=tuple(step.project for step in steps if step.funded),
        spent=sum(project.cost for project in candidates if project.id in funded),
        turns=(*steps, *ineligible),
        ties=tuple(ties),
        threshold=min_score,
        terms=terms,
        contest=tuple(candidates),
        purses=tuple(budget_states),
    )
