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

from micro_projects.voting.counting.equal_shares.numpy import LEAST, NEAR, ULP, Floats, Mask, Places, Shares

OFTEN = 2
"""Unaffordable projects are dropped every this many steps."""


@dataclass(frozen=True, slots=True)
class Buys:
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

    def first(self, many: int) -> Buys:
        """Return a copy of this Equal Shares outcome with only its first `many` purchases, marked as incomplete."""
        return Buys(self.projects[:many], True, self.prices[:many], self.errors[:many], whole=False)


@dataclass(slots=True)
class _Table:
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
    """For each start, its purchases as (project, price, error); see `Buys`."""


class Lanes:
    """Vectorised Equal Shares for one electorate. A project's *line* is its table row, in tie-breaking order."""

    def __init__(self, shares: Shares, rank: Sequence[int]) -> None:
        """Build the arrays for running Equal Shares at many per-voter budgets at once.

        `shares` holds the projects and their supporters; `rank` gives each project's tie-breaking rank.
        """
        electorate = shares.electorate
        self.open = sorted((p for p in electorate.open if shares.votes(p)), key=rank.__getitem__)
        self.lines = {project: line for line, project in enumerate(self.open)}
        self.unit = float(electorate.unit)
        self.costs = np.array([float(electorate.costs[project]) for project in self.open])
        self.votes = [float(shares.votes(project)) for project in self.open]
        self.weights, self.backers = shares.weights, [shares.backers[project] for project in self.open]
        self.supports = np.zeros((len(self.open), len(self.weights)), dtype=np.bool_)
        for line, rows in zip(self.supports, self.backers, strict=True):
            line[rows] = True
        self.out = np.eye(len(self.open), dtype=np.bool_)
        """For each project, the projects ruled out by buying it: itself and the rest of its exclusive groups."""
        for group in {name for names in electorate.groups.values() for name in names}:
            members = np.array([group in electorate.groups.get(p, ()) for p in self.open], dtype=np.bool_)
            self.out |= np.outer(members, members)
        self.alone = self.out.sum(axis=1) == 1

    def before(self, project: int, starts: Sequence[Fraction | float], without: Sequence[Buys]) -> list[Buys]:
        """For each Equal Shares per-voter budget in `starts`, return the purchases that are certainly made before
        `project` could be bought.

        `without` holds the purchases made when the project is absent. One precedes it if the project's supporters
        could not cover its cost at that purchase's price per unit of cost.
        """
        many = np.array([len(one.projects) for one in without])
        made = np.arange(many.max() + 1) < many[:, None]
        lines, (prices, errors) = np.zeros(made.shape, dtype=np.intp), np.zeros((2, *made.shape))
        lines[made] = [self.lines[bought] for one in without for bought in one.projects]
        prices[made] = [price for one in without for price in one.prices]
        errors[made] = [error for one in without for error in one.errors]
        cost, rows = self.costs[self.lines[project]], self.backers[self.lines[project]]
        least = np.maximum(prices - errors, 0) / self.unit
        most = (prices + errors) / self.unit / np.maximum(self.costs[lines], 1) * cost / NEAR
        richest = np.array([float(start) for start in starts]) * (1 + 8 * (many + 1) * ULP)
        money, supports = np.repeat(richest[:, None], len(rows), axis=1), self.supports[:, rows]
        weights, reached = self.weights[rows] * (1 + 4 * (len(rows) + 2) * ULP), ~made
        # Otherwise there are too few supporters, however rich.
        enough = (most * weights.sum() >= cost).any(axis=0)
        for turn in range(many.max()):
            if enough[turn]:
                reached[:, turn] |= np.minimum(money.clip(0, np.inf), most[:, turn, None]) @ weights >= cost
                if reached[:, : turn + 1].any(axis=1).all():
                    break
            money -= supports[lines[:, turn]] * least[:, turn, None]
        return [one.first(n) for one, n in zip(without, reached.argmax(axis=1).tolist(), strict=True)]

    def bought(
        self,
        starts: Sequence[Fraction | float],
        begun: Sequence[Buys] = (),
        budget: tuple[float, float] | None = None,
    ) -> list[Buys | None]:
        """Run Equal Shares in floats for all per-voter budgets in `starts` at once; return the purchases at each,
        or None where floats cannot decide.

        `begun` gives purchases each run is known to make first. With `budget` (the total without and with the
        overshoot allowance), only the point where raising the per-voter budget (Add1) must stop is sought among
        these ascending starts: later results may be None and earlier ones incomplete.
        """
        table = self._begin(np.array([float(start) for start in starts]), begun or [Buys()] * len(starts))
        nothing = np.zeros(len(starts))
        for line in np.flatnonzero(self.costs == 0).tolist():
            self._enter(table, np.full(len(starts), line), table.left[line].copy(), nothing, nothing)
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
        found: list[Buys | None] = []
        left = np.asarray(table.left.any(axis=0))
        for bought, short, unsure, whole in zip(table.bought, left, table.unsure, table.whole, strict=True):
            projects, prices, errors = list(zip(*bought, strict=True)) or [(), (), ()]
            found.append(None if unsure else Buys(projects, bool(short), prices, errors, bool(whole)))
        return found

    def _begin(self, starts: Floats, begun: Sequence[Buys]) -> _Table:
        """Build the arrays of balances and remaining projects for parallel Equal Shares runs, one per per-voter
        budget in `starts`, as they stand after the known purchases `begun`.
        """
        bought = [list(zip(one.projects, one.prices, one.errors, strict=True)) for one in begun]
        lines = [self.lines[project] for one in begun for project in one.projects]
        many = np.array([len(one.projects) for one in begun])
        columns = np.repeat(np.arange(len(starts)), many)
        prices, taken = np.zeros((2, len(self.open), len(starts)))
        prices[lines, columns] = [price / self.unit for one in begun for price in one.prices]
        taken[lines, columns] = 1
        errors = np.array([sum(one.errors) for one in begun]) / self.unit
        slip = errors / NEAR + (2 + 8 * many) * ULP * (starts + errors)
        paid = taken.any(axis=1)
        money = starts[:, None] - prices[paid].T @ self.supports[paid].astype(np.float64)
        something = money >= -slip[:, None]
        money.clip(LEAST, np.inf, out=money)
        money *= something
        left = self.out @ taken == 0
        voters, asked = np.zeros(left.shape), left.any(axis=1)
        voters[asked] = (self.supports[asked] * self.weights) @ something.astype(np.float64).T
        with np.errstate(divide="ignore"):
            low = np.where(left, NEAR / voters, np.inf)
        rounding, unsure = 2 * ULP * float(starts.max()), np.zeros(len(starts), dtype=np.bool_)
        return _Table(money, slip, rounding, left, low, self.costs @ taken, unsure, ~unsure, bought)

    def _drop_too_dear(self, table: _Table) -> None:
        """In each parallel Equal Shares run, rule out the projects that their supporters cannot afford."""
        lines = np.flatnonzero(np.isfinite(table.low).any(axis=1))
        voters = self.supports[lines] * self.weights
        most = voters @ table.money.T + voters.sum(axis=1)[:, None] * table.slip
        most *= 1 + 4 * (len(self.weights) + 2) * ULP
        table.low[lines] = np.where(most < self.costs[lines, None], np.inf, table.low[lines])

    def _drop_needless(self, table: _Table, budget: float, most: float) -> None:
        """Stop those parallel Equal Shares runs whose per-voter budget cannot be the final one when it is raised
        step by step (Add1).

        Add1 never passes a run that spends over `most`. Nor does it end at a run that leaves a project
        unaffordable, if that run and the next stay within `budget` even with everything they may still buy.
        """
        (over,) = (table.spent * NEAR > most).nonzero()
        if len(over):
            table.unsure[over[0] + 1 :], table.low[:, over[0] + 1 :] = True, np.inf
        possible = np.isfinite(table.low)
        within = (table.spent + self.costs @ possible <= budget * NEAR) & ~table.unsure
        short = self.alone @ (table.left & ~possible)
        (passed,) = ((within & short)[:-1] & within[1:]).nonzero()
        table.whole[passed], table.low[:, passed] = False, np.inf

    def _buy(self, table: _Table) -> None:
        """Make the next purchase in every parallel Equal Shares run.

        A run ends if it has none, or none that floats can decide.
        """
        each, error = np.zeros((2, *table.low.shape))
        high, least = np.full(table.low.shape, np.inf), np.full(len(table.slip), float_info.max)
        lowest = table.low.min(axis=1)
        for line in np.argsort(lowest)[: np.isfinite(lowest).sum()].tolist():
            (columns,) = (table.low[line] <= least).nonzero()
            if len(columns) and (price := self._price(table, line, columns, least[columns])):
                each[line][columns], error[line][columns], high[line][columns] = price
                np.minimum(least, high[line], out=least)
        first = high.argmin(axis=0)
        at = first, np.arange(len(first))
        buys = np.isfinite(high[at])
        behind = np.arange(len(high))[:, None] > first  # Later in the tie-breaking order.
        near = np.where(behind, table.low < least, table.low <= least)
        near[at] &= ~buys
        table.unsure |= near.any(axis=0)
        buys &= ~table.unsure
        table.low[:, ~buys] = np.inf
        each, error = np.where(buys, each[at], 0), np.where(buys, error[at], 0)
        table.slip = (table.slip + error) * (1 + 4 * ULP) + table.rounding
        for line in set(first[buys].tolist()):
            (columns,) = (buys & (first == line)).nonzero()
            self._pay(table, line, columns, each[columns])
        self._enter(table, first, buys, each, error)

    def _places(self, line: int, columns: Places) -> Places:
        """Return the flat indexes, in the balance array, of the supporters of project `line` in the parallel Equal
        Shares runs `columns`.
        """
        return columns[:, None] * len(self.weights) + self.backers[line]

    def _pay(self, table: _Table, line: int, columns: Places, each: Floats) -> None:
        """Charge the supporters of project `line` the price `each` in the parallel Equal Shares runs `columns`,
        zeroing balances that are surely spent.
        """
        places = self._places(line, columns)
        money = table.money.take(places)
        something = money > 0
        money -= each[:, None]
        something &= money >= -table.slip[columns, None]
        money.clip(LEAST, np.inf, out=money)
        money *= something
        table.money.reshape(-1, copy=False)[places] = money

    def _enter(self, table: _Table, lines: Places, buys: Mask, each: Floats, error: Floats) -> None:
        """Record, for each parallel Equal Shares run where `buys` is true, the purchase of its project in `lines`
        at price `each`, and exclude that project's group.
        """
        out = self.out[:, lines] & buys
        table.left[out], table.low[out] = False, np.inf
        table.spent += self.costs[lines] * buys
        prices, errors, which = (each * self.unit).tolist(), (error * self.unit).tolist(), lines.tolist()
        for column in np.flatnonzero(buys).tolist():
            table.bought[column].append((self.open[which[column]], prices[column], errors[column]))

    def _price(
        self, table: _Table, line: int, columns: Places, ceiling: Floats
    ) -> tuple[Floats, Floats, Floats] | None:
        """For project `line` in the parallel Equal Shares runs `columns`, return the price per supporter, its error
        bound and an upper bound on the price per unit of cost (inf if unknown).

        Returns None once the price per unit of cost exceeds `ceiling` in every run. Uses Newton's method from
        below, and raises the lower bounds in `table.low`.
        """
        money, slip = table.money.take(self._places(line, columns)), table.slip[columns]
        weights, votes, cost = self.weights[self.backers[line]], self.votes[line], float(self.costs[line])
        rounding = 2 * (len(weights) + 8) * ULP * cost
        known = table.low[line][columns]
        top, before, above = known * (cost * NEAR), b"", False
        while True:
            poor = (money < top[:, None]).astype(np.float64)
            lost = poor @ weights
            if lost.tobytes() == before:
                break
            poor *= money
            some, rich, before = poor @ weights, votes - lost, lost.tobytes()
            each = (cost - some) / rich
            top = np.fmax(top, each)
            if above := not np.count_nonzero(each * (NEAR / cost) <= ceiling):
                break
        doubt, alike = lost * slip + rounding, 1 / rich
        low = np.where(some, (cost - some - doubt) * alike * (NEAR / cost), alike)
        table.low[line][columns] = np.fmax(known, low)
        if above:
            return None
        reach = each + 2 * (doubt * alike + slip)
        full = (money >= (reach + slip)[:, None]).astype(np.float64) @ weights
        error = ((votes - full) * slip + rounding) / full + 4 * ULP * each
        high = np.where((some == 0) & (full == rich), alike, (each + error) / (cost * NEAR))
        return each, error, np.where((each + error <= reach) & (each > 4 * (slip + error)), high, np.inf)
