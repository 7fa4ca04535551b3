"""Equal Shares counterfactuals that take the greedy completion and Add1 into account.

`mes` and `mes+greedy`: the answers are exact and tight for every choice of voters. A project that is not bought
goes to the completion, which decides like a greedy count with the leftover budget. Both stages favour a low cost
and many votes, so the better of their two answers is the answer.

`mes_add1`, with or without completion: buying a project changes the per-voter budget at which Add1 stops, and more
money may buy less, so there may be no single threshold. A candidate from the run at the final per-voter budget is
checked by full recounts: the project is funded at the value and not one step short (for voters, one fewer of the
richest in that run). If the candidate fails, recounts continue until such a pair is found. `Explanation.searched`
marks these answers.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from functools import cached_property
from math import ceil

from micro_projects.voting.counting.budget_state import BudgetState, Terms, spend
from micro_projects.voting.counting.equal_shares.engine import SharesBackend
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.equal_shares.trace import Completion, Purchase, Trace
from micro_projects.voting.counting.explanations.add1_recount import (
    Add1Recounter,
    replace_project,
    to_purchase,
)
from micro_projects.voting.counting.explanations.counterfactuals import WhatIf
from micro_projects.voting.counting.explanations.counterfactuals_money import Supporters, VoterBalances
from micro_projects.voting.counting.explanations.counterfactuals_shares import SharesWhatIf
from micro_projects.voting.counting.explanations.supporter_index import SupporterIndex
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rule_types import ScoredRound
from micro_projects.voting.counting.rules import Count
from micro_projects.voting.counting.ties import Ties

SUGGESTIONS = 8
"""Guided guesses made before falling back to bisection."""


@dataclass(frozen=True, slots=True)
class Run:
    """An Equal Shares run without one project, at a fixed per-voter budget."""

    money: VoterBalances
    purchases: SharesWhatIf
    rest: WhatIf | None
    """The run's greedy completion, which includes the project if it was never bought; None without completion."""


@dataclass(frozen=True, slots=True)
class Recount:
    """The result of a counterfactual recount: whether the project is funded, and the final per-voter budget.

    `over`: by how much the next Add1 step, in which it is bought, exceeds the budget; 0 if that step does not buy
    it.
    """

    funded: bool
    start: Fraction
    over: Number


class SharesRecounter:
    """Counterfactual runs and recounts of one Equal Shares count."""

    def __init__(
        self,
        counted: Count,
        trace: Trace,
        who: Supporters,
        money: VoterBalances,
        between: Callable[[], object] = lambda: None,
    ) -> None:
        """Prepare what-if recounts of the Equal Shares result `counted`, whose purchases are recorded in `trace`.

        `who` gives each project's supporters and `money` their balances; `between` is called between recounts.
        """
        self.counted = counted
        self.trace = trace
        self.who = who
        self.money = money
        self.standing = counted.standing
        self.rising = trace.step is not None
        self.completed = trace.completion is not None
        self._bought = {purchase.project for purchase in trace.purchases}
        self._backing = SupporterIndex(self.standing, who)
        self._levels = Add1Recounter(self._backing, who, counted.winners, trace.raises)
        self._between = between

    def without(self, project: Project, start: Fraction | None = None) -> Run:
        """Run without `project` at the final budget or `start`, reusing the original if it was not bought."""
        voter_budget = self.trace.start if start is None else start
        if voter_budget == self.trace.start and project.id not in self._bought:
            return self._as_it_was
        scored = replace_project(self._backing.standing, project, replace(project, withdrawn=True))
        shares = self._backing.shares(scored)
        unit = shares.electorate.unit
        rank = Method(scored, shares, self.rising, self.completed).ranks()
        shares_run = shares.run(voter_budget / unit, rank)
        assert shares_run is not None
        purchases = tuple(
            to_purchase(scored.data.projects[bought.project], bought, unit) for bought in shares_run.bought
        )
        balances = VoterBalances(self.who, voter_budget, purchases)
        what_if = SharesWhatIf(self.standing, balances, purchases)
        return Run(balances, what_if, self._completed(scored, purchases) if self.completed else None)

    @cached_property
    def _as_it_was(self) -> Run:
        """Return the original count as a run that can answer what-if questions."""
        trace = self.trace
        completion = None if trace.completion is None else self._what_if(trace.completion)
        return Run(self.money, SharesWhatIf(self.standing, self.money, trace.purchases), completion)

    def _what_if(self, completion: Completion) -> WhatIf:
        return WhatIf(self.standing, completion.terms, completion.contest, completion.purses, choosing=True)

    def _completed(self, scored: ScoredRound, purchases: tuple[Purchase, ...]) -> WhatIf:
        """Run the greedy completion that follows these purchases and return it for counterfactual queries."""
        bought = {purchase.project for purchase in purchases}
        terms = Terms(False, scored.rule.groups())
        budget = scored.data.budget
        remaining = budget - sum(purchase.cost for purchase in purchases)
        taken_groups = {group: name for name in bought for group in terms.groups.get(name, ())}
        budget_state = BudgetState(
            max(0, remaining), scored.rule.overshoot * budget if remaining >= 0 else 0, taken=taken_groups
        )
        candidates = tuple(project for project in scored.ranked() if project.id not in bought)
        _, budget_states = spend(budget_state, terms, candidates)
        return self._what_if(Completion(candidates, tuple(budget_states), terms))

    # Recounts

    def at_cost(self, project: Project, cost: Number) -> Recount:
        repriced = replace(project, cost=cost)
        scored = replace_project(self._backing.standing, project, repriced)
        return self._again(scored, self._backing.shares(scored), repriced)

    def with_voters(self, project: Project, run: Run, moment: int, voters: int) -> Recount:
        """Recount with `voters` extra supporters of `project`.

        The extra supporters give one point each, and are the richest others before purchase `moment`.
        """
        non_supporters = run.money.who.free(project.id)
        by_balance = run.purchases.falling[moment]
        rows, times = run.money.richest(moment, by_balance[non_supporters[by_balance]], voters)
        original = self._backing.standing
        scored = replace(
            original,
            votes={**original.votes, project.id: original.votes[project.id] + voters},
            scores={**original.scores, project.id: original.scores[project.id] + voters},
        )
        return self._again(scored, self._backing.also_chosen(project.id, rows, times), project, voters)

    def _again(
        self, scored: ScoredRound, shares: SharesBackend, project: Project, extra_voters: int = 0
    ) -> Recount:
        """Recount, and report whether `project` is funded, at which per-voter budget and any excess."""
        self._between()
        ties = scored.ties
        if ties.rule == "lot" and project.id not in ties.lot:  # It loses any draw that was not held.
            drawn = sorted(ties.lot, key=lambda name: ties.lot[name])
            names = sorted(
                other.id
                for other in scored.data.projects
                if other.id not in ties.lot and other.id != project.id
            )
            order = [*drawn, *names, project.id]
            scored = replace(scored, ties=Ties("lot", {name: rank for rank, name in enumerate(order)}))
        method = Method(scored, shares, self.rising, self.completed)
        if not self.rising:
            return Recount(project.id in method.outcome(method.ranks()).winners, self.trace.start, 0)
        result = self._levels.count(method, project, extra_voters)
        (first, step) = method.starts()
        start = (first + result.raises * step) * shares.electorate.unit
        return Recount(
            method.funds(project, result.bought), start, _compute_overspend(scored, result.beyond, project)
        )


def _compute_overspend(
    scored: ScoredRound, overspending_purchases: Sequence[int] | None, project: Project
) -> Number:
    """Return the excess over budget plus allowance, or 0 if `project` is not among the purchases."""
    if overspending_purchases is None or scored.places[project.id] not in overspending_purchases:
        return 0
    budget = scored.data.budget
    spent = sum(scored.data.projects[index].cost for index in overspending_purchases)
    excess = spent - budget - scored.rule.overshoot * budget
    return excess if excess > 0 else 0


def counterfactuals(
    asked: SharesRecounter, project: Project, funded: bool
) -> tuple[int | None, Number | None]:
    """Return (fewest extra supporters, highest cost) with which `project` would be funded under Equal Shares.

    The first is None if it is already funded; either is None if no value would do.
    """
    run = asked.without(project)
    highest = _find_highest_cost(run, project)
    if asked.rising:
        highest = _search_highest_cost(asked, project, highest, funded)
    if funded:
        if (highest or 0) < _get_surely_funded_cost(asked.counted, project):
            raise RuntimeError(f"{project.id}: funded at a cost at which it would not have been")
        return None, highest
    if asked.rising:
        return _search_fewest_supporters(asked, project, run), highest
    return _find_fewest_supporters(run, project), highest


def _get_surely_funded_cost(result: Count, project: Project) -> Number:
    """Return a cost at which a funded project is certainly funded.

    Use one step less if a draw is pending, as a counterfactual loses any draw that was not held.
    """
    ties = result.standing.ties
    undrawn = ties.rule == "lot" and project.id not in ties.lot
    provisional = undrawn and (result.needs_lot or not ties.reported)
    return project.cost - result.data.step if provisional else project.cost


def _find_highest_cost(run: Run, project: Project) -> Number | None:
    """Return the highest cost at which the project is bought, or funded by the completion, in this run; else None."""
    purchase_cost = run.purchases.highest_cost(project)
    if run.rest is None:
        return purchase_cost
    return max(purchase_cost or 0, run.rest.highest_cost(project, run.rest.without(project)) or 0) or None


def _find_fewest_supporters(run: Run, project: Project) -> int | None:
    """Return the fewest extra supporters with which the project is bought, or funded by the completion; else None."""
    by_purchase = run.purchases.more(project)
    by_completion = None if run.rest is None else run.rest.more(project, run.rest.without(project))
    return min(
        (
            voters
            for voters in (by_purchase.voters if by_purchase else None, by_completion)
            if voters is not None
        ),
        default=None,
    )


def _search_highest_cost(
    recounter: SharesRecounter, project: Project, guess: Number | None, funded: bool
) -> Number | None:
    """Recount to find a cost that Add1 funds while one unit more is not; None if none is found."""
    step = recounter.counted.data.step
    budget = recounter.counted.data.budget
    own_cost = int(project.cost / step)
    # More than the budget can ever pay.
    upper_limit = int((budget + recounter.counted.rule.overshoot * budget) / step) + 1
    low, high = (own_cost, upper_limit) if funded else (0, min(own_cost, upper_limit))

    def recount_at_cost(steps: int) -> tuple[bool, Recount]:
        """Recount with the project costing `steps` cost steps; return whether it is funded, and the recount."""
        recount = recounter.at_cost(project, steps * step)
        return recount.funded, recount

    def suggest_cost(steps: int, again: Recount) -> int:
        """Return the next cost to try in the search, in cost units, based on the last recount."""
        # Lower the cost by the excess, so that the same outcome is affordable.
        if not again.funded and again.over:
            return steps - ceil(again.over / step)
        return int((_find_highest_cost(recounter.without(project, again.start), project) or 0) / step)

    return _find_boundary(recount_at_cost, suggest_cost, int((guess or 0) / step), low, high) * step or None


def _search_fewest_supporters(recounter: SharesRecounter, project: Project, run: Run) -> int | None:
    """Recount to find a number with which Add1 funds it and one fewer does not; None if not found."""
    by_purchase = run.purchases.more(project)
    estimate = _find_fewest_supporters(run, project)
    moment = by_purchase.moment if by_purchase and by_purchase.voters == estimate else len(run.money.has) - 1
    available_voters = int(recounter.who.weights[recounter.who.free(project.id)].sum())

    def is_unfunded(voters: int) -> bool:
        return not recounter.with_voters(project, run, moment, voters).funded

    low = 0
    high = available_voters + 1
    guess = estimate or available_voters
    stride = guess // 3 + 1  # Buying it ends Add1 sooner, so it typically needs about a third more.
    while low < guess < high:
        if is_unfunded(guess):
            low = guess
            guess = guess + stride
            stride = stride * 2
        else:
            high = guess
            guess = guess - 1 if guess == estimate else low
    needed = _bisect_boundary(is_unfunded, low, high) + 1
    return needed if needed <= available_voters else None


def _find_boundary(
    predicate: Callable[[int], tuple[bool, Recount]],
    suggest: Callable[[int, Recount], int],
    guess: int,
    low: int,
    high: int,
) -> int:
    """Return an n for which `predicate(n)` is true and `predicate(n + 1)` false, given that it is true at `low` and
    false at `high`.

    Starts at `guess` and follows `suggest` after each recount, then falls back to bisection.
    """
    for _ in range(SUGGESTIONS):
        if high - low <= 1 or not low <= guess < high:
            break
        if guess > low:
            is_true, recount = predicate(guess)
            if not is_true:
                high = guess
                guess = suggest(guess, recount)
                continue
            low = guess
        if low + 1 == high:
            break
        is_true, recount = predicate(low + 1)
        if not is_true:
            return low
        guess = suggest(low + 1, recount)
        low = low + 1
    return _bisect_boundary(lambda middle: predicate(middle)[0], low, high)


def _bisect_boundary(predicate: Callable[[int], bool], low: int, high: int) -> int:
    """Find n with `predicate` true at n and false at n + 1, given true at `low` and false at `high`."""
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if predicate(middle) else (low, middle)
    return low
