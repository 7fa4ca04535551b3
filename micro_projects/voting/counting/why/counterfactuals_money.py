"""Every voter's balance before each Equal Shares purchase: floats for searching, exact fractions for deciding.

A balance is the per-voter budget minus every price paid in full, or zero once a price took it all. An exact sum
over many voters therefore needs only how many paid each price. Floats show who is clearly above or below an amount;
close cases are compared exactly.
"""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from typing import Any

import numpy as np
from numpy.typing import NDArray

from micro_projects.voting.counting.equal_shares.electorate import backed
from micro_projects.voting.counting.equal_shares.trace import Purchase
from micro_projects.voting.counting.round_data import Number, RoundData

Rows = NDArray[np.int64]
NEAR = 1e-9
"""Floats closer than this, relative to the per-voter budget, are compared exactly. Their error is below 1e-12."""


class Supporters:
    """The supporters of each project, as indexes (rows) of distinct ballots. `weights`: the voters per row."""

    def __init__(self, data: RoundData) -> None:
        """Index, for each project in a voting round, the distinct ballots that name it and those that support it."""
        self.weights: Rows = np.array([times for _, times in data.ballots], dtype=np.int64)
        named: dict[str, list[int]] = {project.id: [] for project in data.projects}
        supported: dict[str, list[int]] = {project.id: [] for project in data.projects}
        for row, (ballot, _) in enumerate(data.ballots):
            for project in dict.fromkeys(ballot.projects):
                named[project].append(row)
            for project in backed(data, ballot):
                supported[project].append(row)
        self._named = named
        self.of: dict[str, Rows] = {p: np.array(rows, dtype=np.int64) for p, rows in supported.items()}

    def free(self, project: str) -> NDArray[np.bool_]:
        """Return a mask of the ballots that do not name the project, whose voters could have added it."""
        found = np.ones(len(self.weights), dtype=bool)
        found[self._named[project]] = False
        return found


class Money:
    """The balance of each distinct ballot (row) before purchase t; t = number of purchases means after the last."""

    def __init__(self, who: Supporters, start: Fraction, purchases: Sequence[Purchase]) -> None:
        """Compute the balances of the voters `who` before each Equal Shares purchase, from the per-voter budget
        `start`.
        """
        self.who, self.start = who, start
        self.prices = [purchase.price for purchase in purchases]
        self.near = NEAR * max(float(start), 1e-300)
        rows, count = len(who.weights), len(purchases)
        self.paid = np.zeros((rows, count), dtype=np.int64)
        """Whether each row's voters supported, and so paid for, each purchase."""
        self.has = np.empty((count + 1, rows))
        self.gone = np.zeros((count + 1, rows), dtype=bool)
        self.has[0] = float(start)
        for t, purchase in enumerate(purchases):
            self._pay(t, who.of[purchase.project], float(purchase.price))

    def _pay(self, t: int, rows: Rows, price: float) -> None:
        """Store the voters' balances after Equal Shares purchase `t`, charging the ballots `rows` the price;
        near-zero cases are decided exactly.
        """
        self.has[t + 1], self.gone[t + 1] = self.has[t], self.gone[t]
        self.paid[rows, t] = 1
        left = self.has[t, rows] - price
        out = left < -self.near
        for place in np.flatnonzero((np.abs(left) <= self.near) & ~self.gone[t, rows]):
            out[place] = self.start <= self._prices_paid(t + 1, int(rows[place]))
        out |= self.gone[t, rows]
        self.has[t + 1, rows] = np.where(out, 0.0, left)
        self.gone[t + 1, rows] |= out

    def _prices_paid(self, t: int, row: int) -> Fraction:
        """Return the exact sum of the prices of the Equal Shares purchases before number `t` that the distinct
        ballot `row` supported.
        """
        return sum((self.prices[r] for r in np.flatnonzero(self.paid[row, :t])), Fraction(0))

    def _pattern(self, t: int, row: int) -> bytes:
        """Return a key for a distinct ballot's payments before Equal Shares purchase `t`; ballots with equal keys
        have equal balances.
        """
        return b"" if self.gone[t, row] else self.paid[row, :t].tobytes() + b"-"

    def exact(self, t: int, row: int) -> Fraction:
        """Return the exact Equal Shares balance, before purchase `t`, of each voter who cast the distinct ballot
        `row`.
        """
        return Fraction(0) if self.gone[t, row] else self.start - self._prices_paid(t, row)

    def pool(self, t: int, rows: Rows, weights: Rows, most: Fraction | None) -> tuple[Fraction, bool]:
        """Return the exact total that these voters could pay before Equal Shares purchase `t` if each pays at most
        `most`, and whether any can pay `most` in full.

        If `most` is None, returns their total balance and False.
        """
        has, least = self.has[t, rows], Fraction(0)
        if most is None:
            full = np.zeros(len(rows), dtype=bool)
        else:
            full, least = self._at_least(t, rows, has, most), most
        below = ~full & ~self.gone[t, rows]
        voters = weights[below]
        total = least * int(weights[full].sum()) + self.start * int(voters.sum())
        times = voters @ self.paid[rows[below], :t]
        total -= sum((self.prices[r] * int(n) for r, n in enumerate(times) if n), Fraction(0))
        return total, bool(full.any())

    def price(self, t: int, rows: Rows, weights: Rows, cost: Number) -> Fraction | None:
        """Return the exact price per voter for these voters to buy something at `cost` before purchase `t`.

        This is the least y with Σ min(balance, y) = cost; None if they cannot afford it.
        """
        if not cost:
            return Fraction(0)
        has, target = self.has[t, rows], float(cost)
        together = float((has * weights).sum())
        if together < target * (1 - NEAR) - self.near:
            return None
        if together < target * (1 + NEAR) + self.near and self.pool(t, rows, weights, None)[0] < cost:
            return None
        order = np.argsort(has)
        has, many = has[order], weights[order]
        rest = np.cumsum(many[::-1])[::-1]
        reach = np.cumsum(has * many) - has * many + has * rest  # Σ min(balance, y) with y at each balance.
        at = min(int(np.searchsorted(reach, target)), len(has) - 1)
        guess = Fraction((target - float((has[:at] * many[:at]).sum())) / int(rest[at]))
        while True:  # Refine the float guess until the set of full payers gives the same exact price.
            full = self._at_least(t, rows, self.has[t, rows], guess)
            if (
                not full.any()
            ):  # The guess exceeds every balance, so restart from the richest voter's exact balance.
                guess = max(map(self._falling(t), rows[self.has[t, rows] >= has[-1] - self.near].tolist()))
                continue
            below, _ = self.pool(t, rows[~full], weights[~full], None)
            exact = (cost - below) / int(weights[full].sum())
            if exact == guess:
                return exact
            guess = exact

    def _at_least(self, t: int, rows: Rows, has: NDArray[Any], most: Fraction) -> NDArray[np.bool_]:
        """Return a mask of the rows whose balance before purchase `t` is at least `most`, exact in close cases."""
        limit = float(most)
        near = self.near + NEAR * abs(limit)
        found = has > limit + near
        known: dict[bytes, bool] = {}
        for place in np.flatnonzero(np.abs(has - limit) <= near):
            row = int(rows[place])
            pattern = self._pattern(t, row)
            if pattern not in known:
                known[pattern] = self.exact(t, row) >= most
            found[place] = known[pattern]
        return found

    def richest(self, t: int, rows: Rows, voters: int) -> tuple[Rows, Rows]:
        """Pick the `voters` richest voters before purchase `t`; return their rows and how many come from each.

        `rows` must be sorted by descending float balance.
        """
        weights = self.who.weights[rows]
        reach = np.cumsum(weights)
        at = int(np.searchsorted(reach, voters))
        if at >= len(rows):
            return rows, weights
        edge = self.has[t, rows[at]]
        same = np.flatnonzero(np.abs(self.has[t, rows] - edge) <= self.near)
        if len(same) > 1:
            first, last = int(same[0]), int(same[-1]) + 1
            inside = sorted(rows[first:last].tolist(), key=self._falling(t), reverse=True)
            rows = rows.copy()
            rows[first:last] = inside
            weights = self.who.weights[rows]
            reach = np.cumsum(weights)
            at = int(np.searchsorted(reach, voters))
        taken = weights[: at + 1].copy()
        taken[at] = voters - (int(reach[at - 1]) if at else 0)
        return rows[: at + 1], taken

    def _falling(self, t: int) -> Any:
        """Return a memoised function giving a voter row's exact balance before purchase `t`, for use as a sort key."""
        known: dict[bytes, Fraction] = {}

        def value(row: int) -> Fraction:
            """Return a voter row's exact balance, cached by its pattern of purchases."""
            pattern = self._pattern(t, row)
            if pattern not in known:
                known[pattern] = self.exact(t, row)
            return known[pattern]

        return value
