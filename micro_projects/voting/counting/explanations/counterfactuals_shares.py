"""Counterfactuals for one Equal Shares run: the extra supporters, or the highest cost, at which a project is
bought.

Until a project is bought, the run equals the run without it, so that one run answers everything. At each *moment*
(before a purchase) the project needs a lower ρ than that purchase, with ties broken by the tie-breaking rule; after
the last purchase its supporters need only its cost. With F(y) = Σ min(balance, y) over its supporters, its ρ is at
most the purchase's exactly when F(ρ·cost) ≥ cost. F is concave, so a lower cost or more supporters never hurt. The
best extra supporters are the richest at that moment, and the answer is the best over all moments.

Answers are exact and tight: bought at the value and not one step short, whichever voters are chosen, all else
unchanged. The purchase of another project in its exclusive group ends its moments.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from fractions import Fraction
from functools import cached_property
from typing import Any

import numpy as np
from numpy.typing import NDArray

from micro_projects.voting.counting.equal_shares.trace import Purchase
from micro_projects.voting.counting.explanations.counterfactuals_money import NEAR, Rows, VoterBalances
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rule_types import ScoredRound


@dataclass(frozen=True, slots=True)
class ExtraSupporters:
    """The number of extra supporters needed, taking those with the highest balances before purchase `moment`."""

    voters: int
    moment: int


class SharesWhatIf:
    """Counterfactual queries on an Equal Shares run that lacks the project in question."""

    def __init__(self, standing: ScoredRound, money: VoterBalances, purchases: tuple[Purchase, ...]) -> None:
        self._standing = standing
        self._money = money
        self._purchases = purchases
        self._step = standing.data.step
        self._groups = standing.rule.groups()
        self._projects = {project.id: project for project in standing.data.projects}
        self._rhos = np.array([float(purchase.rho) for purchase in purchases])

    # Highest cost

    def highest_cost(self, project: Project) -> Number | None:
        """Return the highest cost that would be bought, as a multiple of the data's unit, or None."""
        rows = self._money.who.of[project.id]
        weights = self._money.who.weights[rows]
        if not len(rows):
            return None
        max_costs = self._most_costs(project, rows, weights)
        best = 0
        for t in np.argsort(-max_costs).tolist():
            if int(max_costs[t] / float(self._step)) + 2 <= best:
                break

            def is_bought_at(steps: int, t: int = t) -> bool:
                """Return whether the project would be bought at purchase `t` if it cost `steps` cost steps."""
                cost = steps * self._step
                total, full = self._money.pool(t, rows, weights, self._most_paid(t, cost))
                return self._wins(t, project, cost, 0, total, full)

            best = _find_last_true(is_bought_at, best, int(max_costs[t] / float(self._step)) + 2)
        return best * self._step if best else None

    def _most_costs(self, project: Project, rows: Rows, weights: Rows) -> NDArray[Any]:
        """Return, for each Equal Shares purchase step, a float upper bound on the highest cost at which these
        supporters could buy the project instead; 0 if there is none.

        What they can pay is piecewise linear with a corner at each balance: find the last corner that still covers
        the cost, then follow that segment until it does not.
        """
        step_count = self._moments(project)
        balances = self._money.has[:step_count, rows]
        order = np.argsort(balances, axis=1)
        balances = np.take_along_axis(balances, order, axis=1)
        counts = weights[order]
        paid = np.cumsum(balances * counts, axis=1)
        richer_voters = counts.sum(axis=1, keepdims=True) - np.cumsum(counts, axis=1)
        max_costs = paid[
            :, -1
            # Supporters pay at most their total balance; after the last purchase that is the only limit.
        ].copy()
        rounds = min(step_count, len(self._rhos))
        rho = self._rhos[:rounds, None]
        with np.errstate(divide="ignore", invalid="ignore"):
            at_corner = paid[:rounds] + richer_voters[:rounds] * balances[:rounds] - balances[:rounds] / rho
            reached = at_corner >= -self._near(paid[:rounds])
            ends = paid[:rounds] / (1 - richer_voters[:rounds] * rho)
        corner = balances.shape[1] - 1 - np.argmax(reached[:, ::-1], axis=1)
        line = np.arange(rounds)
        costs = ends[line, corner]
        costs = np.where(
            (costs < 0) | ~np.isfinite(costs) | (costs > max_costs[:rounds]), max_costs[:rounds], costs
        )
        max_costs[:rounds] = np.where(reached.any(axis=1) & (self._rhos[:rounds] > 0), costs, 0.0)
        result: NDArray[Any] = max_costs * (1 + NEAR)
        return result

    def most_cost(self, project: Project) -> NDArray[Any]:
        """Return, for each moment (purchase step), an upper bound on the cost at which the project could be bought."""
        rows = self._money.who.of[project.id]
        return self._most_costs(project, rows, self._money.who.weights[rows]) if len(rows) else np.zeros(1)

    # Fewest extra supporters

    def more(self, project: Project) -> ExtraSupporters | None:
        """Return the fewest extra supporters with which Equal Shares would have bought the project, and the
        purchase step at which it would.

        They come from voters who did not name it. None if even all of them would not do.
        """
        voter_balances = self._money
        cost = project.cost
        rows = voter_balances.who.of[project.id]
        weights = voter_balances.who.weights[rows]
        non_supporters = voter_balances.who.free(project.id)
        available_voters = int(voter_balances.who.weights[non_supporters].sum())
        lower_bounds = self._fewest(project, rows, weights, non_supporters)
        best = available_voters + 1
        moment = -1
        for t in np.argsort(lower_bounds, kind="stable").tolist():
            if lower_bounds[t] >= best:
                break
            richest = self.falling[t][non_supporters[self.falling[t]]]
            max_payment = self._most_paid(t, cost)
            own_total, own_full = voter_balances.pool(t, rows, weights, max_payment)

            def is_unbought(
                voters: int, t: int = t, richest: Rows = richest, max_payment: Fraction | None = max_payment
            ) -> bool:
                """Return whether it still loses purchase `t` with this many of the richest other voters added."""
                added_rows, times = voter_balances.richest(t, richest, voters)
                total, full = voter_balances.pool(t, added_rows, times, max_payment)
                return not self._wins(t, project, cost, voters, own_total + total, own_full or full)  # noqa: B023

            needed = _find_first_false(is_unbought, max(1, int(lower_bounds[t])), best)
            if needed < best:
                best = needed
                moment = t
        return ExtraSupporters(best, moment) if best <= available_voters else None

    def least_more(self, project: Project) -> NDArray[Any]:
        """Return, for each moment (purchase step), a lower bound on the extra supporters needed to buy the project."""
        supporters = self._money.who
        rows = supporters.of[project.id]
        return self._fewest(project, rows, supporters.weights[rows], supporters.free(project.id))

    def _fewest(
        self, project: Project, rows: Rows, weights: Rows, non_supporters: NDArray[np.bool_]
    ) -> NDArray[Any]:
        """Return a lower bound per step on the extra supporters needed; inf if there are too few others."""
        voter_balances = self._money
        step_count = self._moments(project)
        cost = float(project.cost)
        max_payment = np.full((step_count, 1), np.inf)
        max_payment[: len(self._rhos), 0] = self._rhos[:step_count] * cost
        payable = np.minimum(voter_balances.has[:step_count, rows], max_payment)
        shortfall: NDArray[np.float64] = cost - payable @ weights
        shortfall -= NEAR * (cost + float(voter_balances.start))
        if not non_supporters.any():
            return np.where(shortfall <= 0, 0, np.inf)
        order, balances = self._falling
        payments = np.minimum(balances[:step_count], max_payment)
        times = voter_balances.who.weights[order[:step_count]] * non_supporters[order[:step_count]]
        raised = np.cumsum(payments * times, axis=1)
        voters = np.cumsum(times, axis=1)
        index = (raised < shortfall[:, None]).sum(axis=1)
        moments = np.arange(step_count)
        clamped_index = np.minimum(index, len(non_supporters) - 1)
        previous_index = np.maximum(index - 1, 0)
        raised_before, voters_before = (
            np.where(index > 0, cumulative[moments, previous_index], 0) for cumulative in (raised, voters)
        )
        with np.errstate(divide="ignore", invalid="ignore"):
            further_voters = np.ceil((shortfall - raised_before) / payments[moments, clamped_index] - NEAR)
        lower_bounds: NDArray[np.float64] = np.where(
            index < len(non_supporters), voters_before + np.maximum(further_voters, 0), np.inf
        )
        return np.where(shortfall <= 0, 0, lower_bounds)

    @property
    def falling(self) -> Rows:
        """For each Equal Shares purchase step, the indexes of the distinct ballots sorted by descending balance."""
        return self._falling[0]

    @cached_property
    def _falling(self) -> tuple[Rows, NDArray[np.float64]]:
        """Return the voter rows sorted by descending balance before each purchase, and the sorted balances."""
        order = np.argsort(-self._money.has, axis=1, kind="stable")
        return order, np.take_along_axis(self._money.has, order, axis=1)

    # Shared helpers

    def _moments(self, project: Project) -> int:
        """Return the number of Equal Shares steps at which the project could be bought.

        There is one before each purchase and one after the last, ending when another project of its exclusive group
        is bought.
        """
        own_groups = set(self._groups.get(project.id, ()))
        for t, purchase in enumerate(self._purchases):
            if own_groups.intersection(self._groups.get(purchase.project, ())):
                return t + 1
        return len(self._purchases) + 1

    def _most_paid(self, t: int, cost: Number) -> Fraction | None:
        """Return what a supporter would pay.

        Price `cost` at the rate of purchase `t`; return None (no limit) after the last purchase.
        """
        return self._purchases[t].rho * cost if t < len(self._purchases) else None

    def _wins(
        self, t: int, project: Project, cost: Number, extra_votes: int, total: Fraction, full: bool
    ) -> bool:
        """Return whether Equal Shares would buy the project instead of purchase `t`, given `cost` and `extra_votes`
        extra votes.

        `total` is what its supporters can pay at that purchase's price per unit of cost; `full` is whether any of
        them pays that price in full.
        """
        if total != cost or t == len(self._purchases):
            return total >= cost
        if not full:  # No supporter reaches that price and their balances suffice, so its ρ is lower.
            return True
        return self._comes_first(project, cost, extra_votes, self._projects[self._purchases[t].project])

    def _comes_first(self, project: Project, cost: Number, extra_votes: int, rival: Project) -> bool:
        """Return whether tie-breaking puts `project`, at `cost` and with `extra_votes`, before `rival`."""
        scored = self._standing
        ties = self._standing.ties
        votes = scored.votes[project.id] + extra_votes
        own_key = ties.key(project, cost, votes, scored.places[project.id], supposed=True)
        rival_key = ties.key(rival, rival.cost, scored.votes[rival.id], scored.places[rival.id])
        return own_key < rival_key

    def _near(self, amount: NDArray[Any]) -> NDArray[Any]:
        """Return the floating-point tolerance for comparing these amounts."""
        result: NDArray[Any] = NEAR * (amount + float(self._money.start))
        return result


def _find_last_true(predicate: Callable[[int], bool], known_true: int, upper_guess: int) -> int:
    """Return the largest integer above `known_true` that satisfies the monotone `predicate`, or `known_true` if
    there is none.

    `upper_guess` is an estimated upper bound from which the search starts.
    """
    if not predicate(known_true + 1):
        return known_true
    low = known_true + 1
    high = max(upper_guess, known_true + 2)
    stride = 1
    while predicate(high):
        low = high
        high = high * 2
    while high - stride > low and not predicate(high - stride):
        stride *= 2
    low = max(low, high - stride)
    high = high - stride // 2
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if predicate(middle) else (low, middle)
    return low


def _find_first_false(predicate: Callable[[int], bool], low: int, end: int) -> int:
    """Search a monotone `predicate` from `low`, and return `end` if it is never false below that."""
    if low >= end or not predicate(low):
        return min(low, end)
    stride = 1
    while low + stride < end and predicate(low + stride):
        low = low + stride
        stride = stride * 2
    high = min(low + stride, end)
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if predicate(middle) else (low, middle)
    return high
