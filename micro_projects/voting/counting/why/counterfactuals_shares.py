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
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.standing import ScoredRound
from micro_projects.voting.counting.why.counterfactuals_money import NEAR, Money, Rows


@dataclass(frozen=True, slots=True)
class More:
    """The number of extra supporters needed, taking those with the highest balances before purchase `moment`."""

    voters: int
    moment: int


class SharesWhatIf:
    """Counterfactual queries on an Equal Shares run that lacks the project in question."""

    def __init__(self, standing: ScoredRound, money: Money, purchases: tuple[Purchase, ...]) -> None:
        """Prepare what-if queries on an Equal Shares run, given its `purchases` and the voters' balances (`money`)."""
        self._standing, self._money, self._purchases = standing, money, purchases
        self._step = standing.data.step
        self._groups = standing.rule.groups()
        self._projects = {project.id: project for project in standing.data.projects}
        self._rhos = np.array([float(purchase.rho) for purchase in purchases])

    # Highest cost

    def highest_cost(self, project: Project) -> Number | None:
        """Return the highest cost, as a multiple of the data's unit, at which the project would have been bought,
        or None.
        """
        rows = self._money.who.of[project.id]
        weights = self._money.who.weights[rows]
        if not len(rows):
            return None
        tops = self._most_costs(project, rows, weights)
        best = 0
        for t in np.argsort(-tops).tolist():
            if int(tops[t] / float(self._step)) + 2 <= best:
                break

            def buys(steps: int, t: int = t) -> bool:
                """Return whether the project would be bought at purchase `t` if it cost `steps` cost steps."""
                cost = steps * self._step
                total, full = self._money.pool(t, rows, weights, self._most_paid(t, cost))
                return self._wins(t, project, cost, 0, total, full)

            best = _last(buys, best, int(tops[t] / float(self._step)) + 2)
        return best * self._step if best else None

    def _most_costs(self, project: Project, rows: Rows, weights: Rows) -> NDArray[Any]:
        """Return, for each Equal Shares purchase step, a float upper bound on the highest cost at which these
        supporters could buy the project instead; 0 if there is none.

        What they can pay is piecewise linear with a corner at each balance: find the last corner that still covers
        the cost, then follow that segment until it does not.
        """
        last = self._moments(project)
        has = self._money.has[:last, rows]
        order = np.argsort(has, axis=1)
        has, many = np.take_along_axis(has, order, axis=1), weights[order]
        paid = np.cumsum(has * many, axis=1)
        rest = many.sum(axis=1, keepdims=True) - np.cumsum(many, axis=1)
        tops = paid[
            :, -1
            # Supporters pay at most their total balance; after the last purchase that is the only limit.
        ].copy()
        rounds = min(last, len(self._rhos))
        rho = self._rhos[:rounds, None]
        with np.errstate(divide="ignore", invalid="ignore"):
            at_corner = paid[:rounds] + rest[:rounds] * has[:rounds] - has[:rounds] / rho
            reached = at_corner >= -self._near(paid[:rounds])
            ends = paid[:rounds] / (1 - rest[:rounds] * rho)
        corner = has.shape[1] - 1 - np.argmax(reached[:, ::-1], axis=1)
        line = np.arange(rounds)
        found = ends[line, corner]
        found = np.where((found < 0) | ~np.isfinite(found) | (found > tops[:rounds]), tops[:rounds], found)
        tops[:rounds] = np.where(reached.any(axis=1) & (self._rhos[:rounds] > 0), found, 0.0)
        result: NDArray[Any] = tops * (1 + NEAR)
        return result

    def most_cost(self, project: Project) -> NDArray[Any]:
        """Return, for each moment (purchase step), an upper bound on the cost at which the project could be bought."""
        rows = self._money.who.of[project.id]
        return self._most_costs(project, rows, self._money.who.weights[rows]) if len(rows) else np.zeros(1)

    # Fewest extra supporters

    def more(self, project: Project) -> More | None:
        """Return the fewest extra supporters with which Equal Shares would have bought the project, and the
        purchase step at which it would.

        They come from voters who did not name it. None if even all of them would not do.
        """
        money, cost = self._money, project.cost
        rows = money.who.of[project.id]
        weights, free = money.who.weights[rows], money.who.free(project.id)
        everybody = int(money.who.weights[free].sum())
        least = self._fewest(project, rows, weights, free)
        best, moment = everybody + 1, -1
        for t in np.argsort(least, kind="stable").tolist():
            if least[t] >= best:
                break
            richest = self.falling[t][free[self.falling[t]]]
            most = self._most_paid(t, cost)
            own, own_full = money.pool(t, rows, weights, most)

            def fails(voters: int, t: int = t, richest: Rows = richest, most: Fraction | None = most) -> bool:
                """Return whether the project still loses purchase `t` with this many of the richest other voters
                added.
                """
                taken, times = money.richest(t, richest, voters)
                total, full = money.pool(t, taken, times, most)
                return not self._wins(t, project, cost, voters, own + total, own_full or full)  # noqa: B023

            fewer = _first(fails, max(1, int(least[t])), best)
            if fewer < best:
                best, moment = fewer, t
        return More(best, moment) if best <= everybody else None

    def least_more(self, project: Project) -> NDArray[Any]:
        """Return, for each moment (purchase step), a lower bound on the extra supporters needed to buy the project."""
        who = self._money.who
        rows = who.of[project.id]
        return self._fewest(project, rows, who.weights[rows], who.free(project.id))

    def _fewest(self, project: Project, rows: Rows, weights: Rows, free: NDArray[np.bool_]) -> NDArray[Any]:
        """Return, for each Equal Shares purchase step, a lower bound on the extra supporters the project needs from
        the `free` ballots (those not naming it); inf if there are too few.
        """
        money, last, cost = self._money, self._moments(project), float(project.cost)
        most = np.full((last, 1), np.inf)
        most[: len(self._rhos), 0] = self._rhos[:last] * cost
        lacking = cost - np.minimum(money.has[:last, rows], most) @ weights
        lacking -= NEAR * (cost + float(money.start))
        if not free.any():
            return np.where(lacking <= 0, 0, np.inf)
        order, has = self._falling
        gives, times = np.minimum(has[:last], most), money.who.weights[order[:last]] * free[order[:last]]
        reach, voters = np.cumsum(gives * times, axis=1), np.cumsum(times, axis=1)
        at, moments = (reach < lacking[:, None]).sum(axis=1), np.arange(last)
        there, before = np.minimum(at, len(free) - 1), np.maximum(at - 1, 0)
        given, richer = (np.where(at > 0, one[moments, before], 0) for one in (reach, voters))
        with np.errstate(divide="ignore", invalid="ignore"):
            rest = np.ceil((lacking - given) / gives[moments, there] - NEAR)
        least = np.where(at < len(free), richer + np.maximum(rest, 0), np.inf)
        return np.where(lacking <= 0, 0, least)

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
        mine = set(self._groups.get(project.id, ()))
        for t, purchase in enumerate(self._purchases):
            if mine.intersection(self._groups.get(purchase.project, ())):
                return t + 1
        return len(self._purchases) + 1

    def _most_paid(self, t: int, cost: Number) -> Fraction | None:
        """Return what a supporter would pay for a project of `cost` at the price per unit of cost of Equal Shares
        purchase `t`; None (no limit) after the last purchase.
        """
        return self._purchases[t].rho * cost if t < len(self._purchases) else None

    def _wins(self, t: int, project: Project, cost: Number, more: int, total: Fraction, full: bool) -> bool:
        """Return whether Equal Shares would buy the project instead of purchase `t`, given `cost` and `more` extra
        votes.

        `total` is what its supporters can pay at that purchase's price per unit of cost; `full` is whether any of
        them pays that price in full.
        """
        if total != cost or t == len(self._purchases):
            return total >= cost
        if not full:  # No supporter reaches that price and their balances suffice, so its ρ is lower.
            return True
        return self._comes_first(project, cost, more, self._projects[self._purchases[t].project])

    def _comes_first(self, project: Project, cost: Number, more: int, rival: Project) -> bool:
        """Return whether the tie-breaking rule puts `project`, at `cost` and with `more` extra votes, before
        `rival`.
        """
        standing, ties = self._standing, self._standing.ties
        votes = standing.votes[project.id] + more
        mine = ties.key(project, cost, votes, standing.places[project.id], supposed=True)
        theirs = ties.key(rival, rival.cost, standing.votes[rival.id], standing.places[rival.id])
        return mine < theirs

    def _near(self, amount: NDArray[Any]) -> NDArray[Any]:
        """Return the floating-point tolerance for comparing these amounts."""
        result: NDArray[Any] = NEAR * (amount + float(self._money.start))
        return result


def _last(holds: Callable[[int], bool], known: int, unlikely: int) -> int:
    """Return the largest integer above `known` that satisfies the monotone `holds`, or `known` if there is none.

    `unlikely` is an estimated upper bound from which the search starts.
    """
    if not holds(known + 1):
        return known
    low, high, back = known + 1, max(unlikely, known + 2), 1
    while holds(high):
        low, high = high, high * 2
    while high - back > low and not holds(high - back):
        back *= 2
    low, high = max(low, high - back), high - back // 2
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if holds(middle) else (low, middle)
    return low


def _first(fails: Callable[[int], bool], low: int, end: int) -> int:
    """Return the smallest integer from `low` for which the monotone `fails` is false, or `end` if there is none
    below it.
    """
    if low >= end or not fails(low):
        return min(low, end)
    on = 1
    while low + on < end and fails(low + on):
        low, on = low + on, on * 2
    high = min(low + on, end)
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if fails(middle) else (low, middle)
    return high
