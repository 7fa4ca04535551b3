"""The greedy rules: take projects by descending score and fund each that fits the remaining budget.

``greedy`` skips a project that does not fit, ``greedy_no_skip`` stops at it, and ``greedy_threshold`` considers
only projects that reach a minimum score. The rules follow pabulib.org; tie-breaking and the overshoot allowance are
those frozen in the round.
"""

from __future__ import annotations

from itertools import groupby

from micro_projects.voting.counting.purse import AllocationStep, BudgetState, Terms, spend
from micro_projects.voting.counting.standing import Allocation, ScoredRound
from micro_projects.voting.counting.tied import ties_that_mattered


def allocate(standing: ScoredRound, *, no_skip: bool, threshold: bool) -> Allocation:
    """Allocate the budget by a greedy rule and report the ties that affected the winners.

    `no_skip`: stop at the first project that does not fit. `threshold`: apply the rule's `min_score`.
    """
    least = standing.rule.min_score if threshold else None
    ranked = standing.ranked()
    contest = [p for p in ranked if least is None or standing.scores[p.id] >= least]
    missed = ranked[len(contest) :]  # Ranked by score, so these are the tail.
    terms = Terms(no_skip, standing.rule.groups())
    budget = standing.data.budget
    purse = BudgetState(budget, standing.rule.overshoot * budget)
    turns, purses = spend(purse, terms, contest)
    left = purses[-1].remaining
    out = [AllocationStep(p.id, "below_threshold", left) for p in missed]
    out += [AllocationStep(p.id, "withdrawn", left) for p in standing.data.projects if p.withdrawn]
    funded = {turn.project for turn in turns if turn.funded}
    ties = []
    at = 0
    for _, equal in groupby(contest, key=lambda p: standing.scores[p.id]):
        group = list(equal)
        ties += ties_that_mattered(standing, purses[at], terms, group)
        at += len(group)
    return Allocation(
        winners=tuple(turn.project for turn in turns if turn.funded),
        spent=sum(p.cost for p in contest if p.id in funded),
        turns=(*turns, *out),
        ties=tuple(ties),
        threshold=least,
        terms=terms,
        contest=tuple(contest),
        purses=tuple(purses),
    )
