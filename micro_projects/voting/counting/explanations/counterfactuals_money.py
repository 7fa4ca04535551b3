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

from micro_projects.voting.counting.equal_shares.electorate import list_supported_projects
from micro_projects.voting.counting.equal_shares.trace import Purchase
from micro_projects.voting.counting.round_data import Number, RoundData

Rows = NDArray[np.int64]
NEAR = 1e-9
"""Floats closer than this, relative to the per-voter budget, are compared exactly. Their error is below 1e-12."""


class Supporters:
    """The supporters of each project, as indexes (rows) of distinct ballots. `weights`: the voters per row."""

    def __init__(self, data: RoundData) -> None:
        self.weights: Rows = np.array([times for _, times in data.ballots], dtype=np.int64)
        naming_rows: dict[str, list[int]] = {project.id: [] for project in data.projects}
        supporting_rows: dict[str, list[int]] = {project.id: [] for project in data.projects}
        for row, (ballot, _) in enumerate(data.ballots):
            for project in dict.fromkeys(ballot.projects):
                naming_rows[project].append(row)
            for project in list_supported_projects(data, ballot):
                supporting_rows[project].append(row)
        self._named = naming_rows
        self.of: dict[str, Rows] = {
            project: np.array(rows, dtype=np.int64) for project, rows in supporting_rows.items()
        }

    def free(self, project: str) -> NDArray[np.bool_]:
        """Return a mask of the ballots that do not name the project, whose voters could have added it."""
        mask = np.ones(len(self.weights), dtype=bool)
        mask[self._named[project]] = False
        return mask


class VoterBalances:
    """The balance of each distinct ballot (row) before purchase t; t = number of purchases means after the last."""

    def __init__(self, who: Supporters, start: Fraction, purchases: Sequence[Purchase]) -> None:
        self.who = who
        self.start = start
        self.prices = [purchase.price for purchase in purchases]
        self.near = NEAR * max(float(start), 1e-300)
        rows = len(who.weights)
        count = len(purchases)
        self.paid = np.zeros((rows, count), dtype=np.int64)
        """Whether each row's voters supported, and so paid for, each purchase."""
        self.has = np.empty((count + 1, rows))
        self.gone = np.zeros((count + 1, rows), dtype=bool)
        self.has[0] = float(start)
        for t, purchase in enumerate(purchases):
            self._pay(t, who.of[purchase.project], float(purchase.price))

    def _pay(self, t: int, rows: Rows, price: float) -> None:
        """Store the balances after purchase `t`, charging `rows`; near-zero cases are decided exactly."""
        self.has[t + 1] = self.has[t]
        self.gone[t + 1] = self.gone[t]
        self.paid[rows, t] = 1
        balances = self.has[t, rows] - price
        emptied = balances < -self.near
        for index in np.flatnonzero((np.abs(balances) <= self.near) & ~self.gone[t, rows]):
            emptied[index] = self.start <= self._prices_paid(t + 1, int(rows[index]))
        emptied |= self.gone[t, rows]
        self.has[t + 1, rows] = np.where(emptied, 0.0, balances)
        self.gone[t + 1, rows] |= emptied

    def _prices_paid(self, t: int, row: int) -> Fraction:
        """Sum exactly the prices of the purchases before `t` that the distinct ballot `row` supported."""
        return sum((self.prices[purchase] for purchase in np.flatnonzero(self.paid[row, :t])), Fraction(0))

    def _pattern(self, t: int, row: int) -> bytes:
        """Key a ballot's payments before purchase `t`; ballots with equal keys have equal balances."""
        return b"" if self.gone[t, row] else self.paid[row, :t].tobytes() + b"-"

    def exact(self, t: int, row: int) -> Fraction:
        """Return the exact balance, before purchase `t`, of each voter who cast the ballot `row`."""
        return Fraction(0) if self.gone[t, row] else self.start - self._prices_paid(t, row)

    def pool(self, t: int, rows: Rows, weights: Rows, most: Fraction | None) -> tuple[Fraction, bool]:
        """Return the exact total that these voters could pay before Equal Shares purchase `t` if each pays at most
        `most`, and whether any can pay `most` in full.

        If `most` is None, returns their total balance and False.
        """
        balances = self.has[t, rows]
        full_price = Fraction(0)
        if most is None:
            full = np.zeros(len(rows), dtype=bool)
        else:
            full = self._at_least(t, rows, balances, most)
            full_price = most
        partial = ~full & ~self.gone[t, rows]
        voters = weights[partial]
        total = full_price * int(weights[full].sum()) + self.start * int(voters.sum())
        payer_counts = voters @ self.paid[rows[partial], :t]
        total -= sum(
            (self.prices[purchase] * int(count) for purchase, count in enumerate(payer_counts) if count),
            Fraction(0),
        )
        return total, bool(full.any())

    def price(self, t: int, rows: Rows, weights: Rows, cost: Number) -> Fraction | None:
        """Return the least y with Σ min(balance, y) = `cost` before purchase `t`; None if unaffordable."""
        if not cost:
            return Fraction(0)
        balances = self.has[t, rows]
        target = float(cost)
        total = float((balances * weights).sum())
        if total < target * (1 - NEAR) - self.near:
            return None
        if total < target * (1 + NEAR) + self.near and self.pool(t, rows, weights, None)[0] < cost:
            return None
        order = np.argsort(balances)
        balances = balances[order]
        counts = weights[order]
        remaining_voters = np.cumsum(counts[::-1])[::-1]
        raised_at_balance = (
            np.cumsum(balances * counts) - balances * counts + balances * remaining_voters
        )  # Σ min(balance, y) with y at each balance.
        index = min(int(np.searchsorted(raised_at_balance, target)), len(balances) - 1)
        guess = Fraction(
            (target - float((balances[:index] * counts[:index]).sum())) / int(remaining_voters[index])
        )
        while True:  # Refine the float guess until the set of full payers gives the same exact price.
            full = self._at_least(t, rows, self.has[t, rows], guess)
            if (
                not full.any()
            ):  # The guess exceeds every balance, so restart from the richest voter's exact balance.
                guess = max(
                    map(self._falling(t), rows[self.has[t, rows] >= balances[-1] - self.near].tolist())
                )
                continue
            partial_total, _ = self.pool(t, rows[~full], weights[~full], None)
            exact = (cost - partial_total) / int(weights[full].sum())
            if exact == guess:
                return exact
            guess = exact

    def _at_least(self, t: int, rows: Rows, balances: NDArray[Any], threshold: Fraction) -> NDArray[np.bool_]:
        """Return a mask of the rows whose balance before purchase `t` is at least `threshold`, exact in close cases."""
        limit = float(threshold)
        tolerance = self.near + NEAR * abs(limit)
        mask = balances > limit + tolerance
        cache: dict[bytes, bool] = {}
        for index in np.flatnonzero(np.abs(balances - limit) <= tolerance):
            row = int(rows[index])
            pattern = self._pattern(t, row)
            if pattern not in cache:
                cache[pattern] = self.exact(t, row) >= threshold
            mask[index] = cache[pattern]
        return mask

    def richest(self, t: int, rows: Rows, voters: int) -> tuple[Rows, Rows]:
        """Return the richest voters' rows and counts; `rows` must be sorted by descending float balance."""
        weights = self.who.weights[rows]
        cumulative = np.cumsum(weights)
        index = int(np.searchsorted(cumulative, voters))
        if index >= len(rows):
            return rows, weights
        cutoff = self.has[t, rows[index]]
        near_cutoff = np.flatnonzero(np.abs(self.has[t, rows] - cutoff) <= self.near)
        if len(near_cutoff) > 1:
            first = int(near_cutoff[0])
            last = int(near_cutoff[-1]) + 1
            sorted_rows = sorted(rows[first:last].tolist(), key=self._falling(t), reverse=True)
            rows = rows.copy()
            rows[first:last] = sorted_rows
            weights = self.who.weights[rows]
            cumulative = np.cumsum(weights)
            index = int(np.searchsorted(cumulative, voters))
        taken_counts = weights[: index + 1].copy()
        taken_counts[index] = voters - (int(cumulative[index - 1]) if index else 0)
        return rows[: index + 1], taken_counts

    def _falling(self, t: int) -> Any:
        """Return a memoised function giving a voter row's exact balance before purchase `t`, for use as a sort key."""
        cache: dict[bytes, Fraction] = {}

        def get_balance(row: int) -> Fraction:
            pattern = self._pattern(t, row)
            if pattern not in cache:
                cache[pattern] = self.exact(t, row)
            return cache[pattern]

        return get_balance
