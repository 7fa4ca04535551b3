"""Run Equal Shares for many per-voter budgets (*starts*) at once, in floats with proven error bounds.

Each start is a column (a lane) of one table and makes one purchase per step; a project is priced once per step for
all starts that may buy it next. Values are approximate but decisions are certain: a project is bought only if its ρ
is provably the lowest (or is the same 1/votes, where the tie-breaking rank decides). A start for which that cannot
be shown is left to an exact run.

Error bound: F(y) = Σ min(balance, y) over a project's supporters is concave, and the price solves F = cost. If each
balance is off by at most `slip`, F is off by at most slip × the number who pay less than the price, and the price
by that divided by the number who pay in full. Whichever supporters are assumed unable to pay in full, ρ is not
below what the rest would have to pay; that lower bound is all that a project which is not bought needs.

A start may resume from known purchases. A voter then has the start minus the prices of the projects they support,
or nothing; the error is the sum of those prices' errors plus the rounding of the sum.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from sys import float_info

import numpy as np

from micro_projects.voting.counting.equal_shares.numpy import LEAST, NEAR, ULP, Floats, Indexes, Mask, Shares

OFTEN = 2
"""Unaffordable projects are dropped every this many steps."""


@dataclass(frozen=True, slots=True)
class RunPurchases:
    """The projects bought at one per-voter budget, in order.

    `short`: whether some other project remained unaffordable. `prices`: what a supporter pays for each, in the
    data's amounts, accurate to `errors` plus one rounding. `whole`: False if the run was cut short and may buy
    more.
    """

    projects: tuple[int, ...] = ()
    short: bool = True
    prices: Sequence[float] = field(default=(), compare=False)
    errors: Sequence[float] = field(default=(), compare=False)
    whole: bool = True

    def first(self, many: int) -> RunPurchases:
        """Return a copy of this Equal Shares outcome with only its first `many` purchases, marked as incomplete."""
        return RunPurchases(self.projects[:many], True, self.prices[:many], self.errors[:many], whole=False)


@dataclass(slots=True)
class _RunStates:
    """The state of all runs. `left` and `low` are indexed by (project, start), `money` by (start, distinct ballot)."""

    money: Floats
    slip: Floats
    rounding: float
    left: Mask
    """Projects neither bought nor excluded by their group."""
    low: Floats
    """Lower bound on each project's ρ; inf once it cannot be bought."""
    spent: Floats
    unsure: Mask
    """Starts that floats cannot decide, or that lie beyond the end of the count."""
    whole: Mask
    bought: list[list[tuple[int, float, float]]]
    """For each start, its purchases as (project, price, error); see `RunPurchases`."""


class ParallelRuns:
    """Vectorised Equal Shares for one electorate. A project's *line* is its table row, in tie-breaking order."""

    def __init__(self, shares: Shares, rank: Sequence[int]) -> None:
        """`shares` holds the projects and their supporters; `rank` gives the tie-breaking ranks."""
        electorate = shares.electorate
        self.open = sorted(
            (project for project in electorate.open if shares.votes(project)), key=rank.__getitem__
        )
        self.lines = {project: line for line, project in enumerate(self.open)}
        self.unit = float(electorate.unit)
        self.costs = np.array([float(electorate.costs[project]) for project in self.open])
        self.votes = [float(shares.votes(project)) for project in self.open]
        self.weights = shares.weights
        self.backers = [shares.backers[project] for project in self.open]
        self.supports = np.zeros((len(self.open), len(self.weights)), dtype=np.bool_)
        for line, rows in zip(self.supports, self.backers, strict=True):
            line[rows] = True
        self.out = np.eye(len(self.open), dtype=np.bool_)
        """For each project, the projects ruled out by buying it: itself and the rest of its exclusive groups."""
        for group in {name for names in electorate.groups.values() for name in names}:
            members = np.array(
                [group in electorate.groups.get(project, ()) for project in self.open], dtype=np.bool_
            )
            self.out |= np.outer(members, members)
        self.alone = self.out.sum(axis=1) == 1

    def before(
        self, project: int, starts: Sequence[Fraction | float], without: Sequence[RunPurchases]
    ) -> list[RunPurchases]:
        """For each Equal Shares per-voter budget in `starts`, return the purchases that are certainly made before
        `project` could be bought.

        `without` holds the purchases made when the project is absent. One precedes it if the project's supporters
        could not cover its cost at that purchase's price per unit of cost.
        """
        purchase_counts = np.array([len(run.projects) for run in without])
        purchased = np.arange(purchase_counts.max() + 1) < purchase_counts[:, None]
        lines = np.zeros(purchased.shape, dtype=np.intp)
        (prices, errors) = np.zeros((2, *purchased.shape))
        lines[purchased] = [self.lines[bought] for run in without for bought in run.projects]
        prices[purchased] = [price for run in without for price in run.prices]
        errors[purchased] = [error for run in without for error in run.errors]
        cost = self.costs[self.lines[project]]
        rows = self.backers[self.lines[project]]
        min_prices = np.maximum(prices - errors, 0) / self.unit
        max_prices = (prices + errors) / self.unit / np.maximum(self.costs[lines], 1) * cost / NEAR
        richest = np.array([float(start) for start in starts]) * (1 + 8 * (purchase_counts + 1) * ULP)
        balances = np.repeat(richest[:, None], len(rows), axis=1)
        supports = self.supports[:, rows]
        weights = self.weights[rows] * (1 + 4 * (len(rows) + 2) * ULP)
        reached = ~purchased
        # Otherwise there are too few supporters, however rich.
        may_afford = (max_prices * weights.sum() >= cost).any(axis=0)
        for turn in range(purchase_counts.max()):
            if may_afford[turn]:
                reached[:, turn] |= (
                    np.minimum(balances.clip(0, np.inf), max_prices[:, turn, None]) @ weights >= cost
                )
                if reached[:, : turn + 1].any(axis=1).all():
                    break
            balances -= supports[lines[:, turn]] * min_prices[:, turn, None]
        return [run.first(count) for run, count in zip(without, reached.argmax(axis=1).tolist(), strict=True)]

    def bought(
        self,
        starts: Sequence[Fraction | float],
        begun: Sequence[RunPurchases] = (),
        budget: tuple[float, float] | None = None,
    ) -> list[RunPurchases | None]:
        """Run Equal Shares in floats for all per-voter budgets in `starts` at once; return the purchases at each,
        or None where floats cannot decide.

        `begun` gives purchases each run is known to make first. With `budget` (the total without and with the
        overshoot allowance), only the point where raising the per-voter budget (Add1) must stop is sought among
        these ascending starts: later results may be None and earlier ones incomplete.
        """
        table = self._begin(
            np.array([float(start) for start in starts]), begun or [RunPurchases()] * len(starts)
        )
        zeros = np.zeros(len(starts))
        for line in np.flatnonzero(self.costs == 0).tolist():
            self._enter(table, np.full(len(starts), line), table.left[line].copy(), zeros, zeros)
        turn = 0
        while np.isfinite(table.low).any():
            if not turn % OFTEN:
                self._drop_too_dear(table)
            if budget:
                self._drop_needless(table, *budget)
            if np.isfinite(table.low).any():
                with np.errstate(divide="ignore", invalid="ignore"):
                    self._buy(table)
            turn += 1
        results: list[RunPurchases | None] = []
        has_unbought = np.asarray(table.left.any(axis=0))
        for bought, short, unsure, complete in zip(
            table.bought, has_unbought, table.unsure, table.whole, strict=True
        ):
            projects, prices, errors = list(zip(*bought, strict=True)) or [(), (), ()]
            results.append(
                None if unsure else RunPurchases(projects, bool(short), prices, errors, bool(complete))
            )
        return results

    def _begin(self, starts: Floats, earlier_purchases: Sequence[RunPurchases]) -> _RunStates:
        """Set up one run per budget in `starts`, as it stands after `earlier_purchases`."""
        bought = [list(zip(run.projects, run.prices, run.errors, strict=True)) for run in earlier_purchases]
        lines = [self.lines[project] for run in earlier_purchases for project in run.projects]
        purchase_counts = np.array([len(run.projects) for run in earlier_purchases])
        columns = np.repeat(np.arange(len(starts)), purchase_counts)
        prices, taken = np.zeros((2, len(self.open), len(starts)))
        prices[lines, columns] = [price / self.unit for run in earlier_purchases for price in run.prices]
        taken[lines, columns] = 1
        errors = np.array([sum(run.errors) for run in earlier_purchases]) / self.unit
        balance_error = errors / NEAR + (2 + 8 * purchase_counts) * ULP * (starts + errors)
        bought_lines = taken.any(axis=1)
        balances = starts[:, None] - prices[bought_lines].T @ self.supports[bought_lines].astype(np.float64)
        has_balance = balances >= -balance_error[:, None]
        balances.clip(LEAST, np.inf, out=balances)
        balances *= has_balance
        unbought = self.out @ taken == 0
        voters = np.zeros(unbought.shape)
        open_lines = unbought.any(axis=1)
        voters[open_lines] = (self.supports[open_lines] * self.weights) @ has_balance.astype(np.float64).T
        with np.errstate(divide="ignore"):
            low = np.where(unbought, NEAR / voters, np.inf)
        rounding = 2 * ULP * float(starts.max())
        unsure = np.zeros(len(starts), dtype=np.bool_)
        return _RunStates(
            balances, balance_error, rounding, unbought, low, self.costs @ taken, unsure, ~unsure, bought
        )

    def _drop_too_dear(self, table: _RunStates) -> None:
        """In each parallel Equal Shares run, rule out the projects that their supporters cannot afford."""
        lines = np.flatnonzero(np.isfinite(table.low).any(axis=1))
        voters = self.supports[lines] * self.weights
        max_funds = voters @ table.money.T + voters.sum(axis=1)[:, None] * table.slip
        max_funds *= 1 + 4 * (len(self.weights) + 2) * ULP
        table.low[lines] = np.where(max_funds < self.costs[lines, None], np.inf, table.low[lines])

    def _drop_needless(self, table: _RunStates, budget: float, spending_limit: float) -> None:
        """Stop those parallel Equal Shares runs whose per-voter budget cannot be the final one when it is raised
        step by step (Add1).

        Add1 never passes a run that spends over `spending_limit`. Nor does it end at a run that leaves a project
        unaffordable, if that run and the next stay within `budget` even with everything they may still buy.
        """
        (overspent,) = (table.spent * NEAR > spending_limit).nonzero()
        if len(overspent):
            table.unsure[overspent[0] + 1 :] = True
            table.low[:, overspent[0] + 1 :] = np.inf
        possible = np.isfinite(table.low)
        within_budget = (table.spent + self.costs @ possible <= budget * NEAR) & ~table.unsure
        short = self.alone @ (table.left & ~possible)
        (skippable,) = ((within_budget & short)[:-1] & within_budget[1:]).nonzero()
        table.whole[skippable] = False
        table.low[:, skippable] = np.inf

    def _buy(self, table: _RunStates) -> None:
        """Make each run's next purchase. A run ends if it has none, or none that floats can decide."""
        voter_price, error = np.zeros((2, *table.low.shape))
        high = np.full(table.low.shape, np.inf)
        best_high = np.full(len(table.slip), float_info.max)
        lowest = table.low.min(axis=1)
        for line in np.argsort(lowest)[: np.isfinite(lowest).sum()].tolist():
            (columns,) = (table.low[line] <= best_high).nonzero()
            if len(columns) and (price := self._price(table, line, columns, best_high[columns])):
                voter_price[line][columns], error[line][columns], high[line][columns] = price
                np.minimum(best_high, high[line], out=best_high)
        first = high.argmin(axis=0)
        cheapest = first, np.arange(len(first))
        buys = np.isfinite(high[cheapest])
        ranked_later = np.arange(len(high))[:, None] > first  # Later in the tie-breaking order.
        too_close = np.where(ranked_later, table.low < best_high, table.low <= best_high)
        too_close[cheapest] &= ~buys
        table.unsure |= too_close.any(axis=0)
        buys &= ~table.unsure
        table.low[:, ~buys] = np.inf
        voter_price = np.where(buys, voter_price[cheapest], 0)
        error = np.where(buys, error[cheapest], 0)
        table.slip = (table.slip + error) * (1 + 4 * ULP) + table.rounding
        for line in set(first[buys].tolist()):
            (columns,) = (buys & (first == line)).nonzero()
            self._pay(table, line, columns, voter_price[columns])
        self._enter(table, first, buys, voter_price, error)

    def _places(self, line: int, columns: Indexes) -> Indexes:
        """Return the flat balance indexes of the supporters of project `line` in the runs `columns`."""
        return columns[:, None] * len(self.weights) + self.backers[line]

    def _pay(self, table: _RunStates, line: int, columns: Indexes, voter_price: Floats) -> None:
        """Charge the supporters of project `line` in the runs `columns`, zeroing balances surely spent."""
        indexes = self._places(line, columns)
        balances = table.money.take(indexes)
        has_balance = balances > 0
        balances -= voter_price[:, None]
        has_balance &= balances >= -table.slip[columns, None]
        balances.clip(LEAST, np.inf, out=balances)
        balances *= has_balance
        table.money.reshape(-1, copy=False)[indexes] = balances

    def _enter(
        self, table: _RunStates, lines: Indexes, buys: Mask, voter_price: Floats, error: Floats
    ) -> None:
        """Where `buys` is true, record the run's purchase of its project in `lines` and exclude its group."""
        excluded = self.out[:, lines] & buys
        table.left[excluded] = False
        table.low[excluded] = np.inf
        table.spent += self.costs[lines] * buys
        prices = (voter_price * self.unit).tolist()
        errors = (error * self.unit).tolist()
        line_numbers = lines.tolist()
        for column in np.flatnonzero(buys).tolist():
            table.bought[column].append((self.open[line_numbers[column]], prices[column], errors[column]))

    def _price(
        self, table: _RunStates, line: int, columns: Indexes, ceiling: Floats
    ) -> tuple[Floats, Floats, Floats] | None:
        """For project `line` in the parallel Equal Shares runs `columns`, return the price per supporter, its error
        bound and an upper bound on the price per unit of cost (inf if unknown).

        Returns None once the price per unit of cost exceeds `ceiling` in every run. Uses Newton's method from
        below, and raises the lower bounds in `table.low`.
        """
        balances = table.money.take(self._places(line, columns))
        balance_error = table.slip[columns]
        weights = self.weights[self.backers[line]]
        votes = self.votes[line]
        cost = float(self.costs[line])
        rounding = 2 * (len(weights) + 8) * ULP * cost
        known_low = table.low[line][columns]
        cutoff = known_low * (cost * NEAR)
        previous_counts = b""
        above_ceiling = False
        while True:
            poor = (balances < cutoff[:, None]).astype(np.float64)
            poor_count = poor @ weights
            if poor_count.tobytes() == previous_counts:
                break
            poor *= balances
            poor_total = poor @ weights
            rich_count = votes - poor_count
            previous_counts = poor_count.tobytes()
            voter_price = (cost - poor_total) / rich_count
            cutoff = np.fmax(cutoff, voter_price)
            if above_ceiling := not np.count_nonzero(voter_price * (NEAR / cost) <= ceiling):
                break
        uncertainty = poor_count * balance_error + rounding
        equal_rho = 1 / rich_count
        low = np.where(poor_total, (cost - poor_total - uncertainty) * equal_rho * (NEAR / cost), equal_rho)
        table.low[line][columns] = np.fmax(known_low, low)
        if above_ceiling:
            return None
        price_limit = voter_price + 2 * (uncertainty * equal_rho + balance_error)
        full_payers = (balances >= (price_limit + balance_error)[:, None]).astype(np.float64) @ weights
        error = ((votes - full_payers) * balance_error + rounding) / full_payers + 4 * ULP * voter_price
        high = np.where(
            (poor_total == 0) & (full_payers == rich_count), equal_rho, (voter_price + error) / (cost * NEAR)
        )
        return (
            voter_price,
            error,
            np.where(
                (voter_price + error <= price_limit) & (voter_price > 4 * (balance_error + error)),
                high,
                np.inf,
            ),
        )
