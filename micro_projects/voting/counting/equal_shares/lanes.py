"""Many starts of equal shares at once: what each of them buys, or that floats cannot tell.

The starts are the columns of one table. Each buys in its own order, one purchase a turn, and a project is priced
once a turn for all starts that may buy it next. Nothing here is exact; everything is sure: prices come with a bound of
their error, a project is taken only when its ρ lies below all others (or is the same 1/votes, where the rank decides),
and a start for which that cannot be said is left to an exact run.

The bound: F(y) = Σ min(money, y) over a project's supporters is concave, and its price solves F = cost. If everybody's
money is wrong by `slip` at most, F is wrong by at most slip × those who pay less than the price, and the price by that
over the number of those who pay more.

A start may go on from purchases that are known. A voter then has the start less the prices of what they support, or
nothing; that is wrong by the errors of these prices together, and by the rounding of their sum.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from sys import float_info

import numpy as np

from micro_projects.voting.counting.equal_shares.numpy import LEAST, NEAR, ULP, Floats, Mask, Places, Shares

OFTEN = 2
"""After so many turns it is asked anew which projects can be afforded at all."""


@dataclass(frozen=True, slots=True)
class Buys:
    """What one start buys, in order. `short`: whether supporters of another project had too little.

    `prices`: what a supporter pays for each, in the data's amounts; wrong by its `errors` and a rounding at most.
    """

    projects: tuple[int, ...] = ()
    short: bool = True
    prices: Sequence[float] = field(default=(), compare=False)
    errors: Sequence[float] = field(default=(), compare=False)

    def first(self, many: int) -> Buys:
        """So many of its purchases."""
        return Buys(self.projects[:many], True, self.prices[:many], self.errors[:many])


@dataclass(frozen=True, slots=True)
class _Price:
    """Of one project, for some starts: what its supporters pay, between which its ρ lies (inf: they have too
    little), and how many they are where all who have something pay alike."""

    each: Floats
    error: Floats
    low: Floats
    high: Floats
    votes: Floats
    unsure: Mask


@dataclass(slots=True)
class _Table:
    """A column for each start. `money` has a row for each distinct ballot, `left` and `low` one for each project."""

    money: Floats
    slip: Floats
    rounding: float
    alive: Mask
    """The ballots whose voters have something left at any of the starts."""
    left: Mask
    """Neither bought nor shut out by its group."""
    low: Floats
    """What its ρ is not below; inf when it is not bought any more."""
    unsure: Mask
    bought: list[list[tuple[int, float, float]]]
    """Of each start: project, price and error, as in `Buys`."""


class Lanes:
    """One electorate, with equals in one order. Projects have their line in that order.

    `dearer`: a project and by how much; what is found then holds for each cost from its own to so much more.
    """

    def __init__(self, shares: Shares, rank: Sequence[int], dearer: tuple[int, float] = (-1, 0.0)) -> None:
        electorate = shares.electorate
        self.open = sorted((p for p in electorate.open if shares.votes(p)), key=rank.__getitem__)
        self.lines = {project: line for line, project in enumerate(self.open)}
        self.unit = float(electorate.unit)
        self.costs = np.array([float(electorate.costs[project]) for project in self.open])
        self.dearer = np.array([project == dearer[0] for project in self.open], dtype=np.bool_)
        self.more = dearer[1]
        self.weights, self.backers = shares.weights, [shares.backers[project] for project in self.open]
        self.supports = np.zeros((len(self.open), len(self.weights)), dtype=np.bool_)
        for line, rows in zip(self.supports, self.backers, strict=True):
            line[rows] = True
        self.out = np.eye(len(self.open), dtype=np.bool_)
        """Once a project is bought, it and the others of its exclusive groups are out."""
        for group in {name for names in electorate.groups.values() for name in names}:
            members = np.array([group in electorate.groups.get(p, ()) for p in self.open], dtype=np.bool_)
            self.out |= np.outer(members, members)

    def bought(self, starts: Sequence[Fraction], begun: Sequence[Buys] = ()) -> list[Buys | None]:
        """What each start buys; None where floats cannot tell. `begun`: what each is known to buy first."""
        table = self._begin(np.array([float(start) for start in starts]), begun or [Buys()] * len(starts))
        for line in np.flatnonzero(self.costs == 0).tolist():
            columns = np.flatnonzero(table.left[line])
            self._enter(table, line, columns, np.zeros(len(starts)), np.zeros(len(starts)))
        turn = 0
        while np.isfinite(table.low).any():
            if not turn % OFTEN:
                self._drop_too_dear(table)
            self._buy(table)
            turn += 1
        found: list[Buys | None] = []
        left = np.asarray(table.left.any(axis=0))
        for bought, short, unsure in zip(table.bought, left, table.unsure, strict=True):
            projects, prices, errors = list(zip(*bought, strict=True)) or [(), (), ()]
            found.append(None if unsure else Buys(projects, bool(short), prices, errors))
        return found

    def _begin(self, starts: Floats, begun: Sequence[Buys]) -> _Table:
        """After the known purchases. No ρ is below that of all supporters who have something paying alike."""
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
        money = starts - self.supports[paid].astype(np.float64).T @ prices[paid]
        money = np.maximum(money, LEAST) * (money >= -slip)
        left = self.out @ taken == 0
        with np.errstate(divide="ignore"):
            low = np.where(left, NEAR / (self.supports @ ((money > 0) * self.weights[:, None])), np.inf)
        rounding, unsure = 2 * ULP * float(starts.max()), np.zeros(len(starts), dtype=np.bool_)
        return _Table(money, slip, rounding, np.asarray(money.any(axis=1)), left, low, unsure, bought)

    def _drop_too_dear(self, table: _Table) -> None:
        """Out goes, at each start, what its supporters cannot afford."""
        lines = np.flatnonzero(np.isfinite(table.low).any(axis=1))
        voters = self.supports[lines] * self.weights
        most = voters @ table.money + voters.sum(axis=1)[:, None] * table.slip
        most *= 1 + 4 * (len(self.weights) + 2) * ULP
        table.low[lines] = np.where(most < self.costs[lines, None], np.inf, table.low[lines])

    def _buy(self, table: _Table) -> None:
        """The next purchase of every start. One that has none, or none for sure, is at its end."""
        each, error, votes = np.zeros((3, *table.low.shape))
        high, ceiling = np.full(table.low.shape, np.inf), np.full(len(table.slip), float_info.max)
        lowest = table.low.min(axis=1)
        for line in np.argsort(lowest)[: np.isfinite(lowest).sum()].tolist():
            (columns,) = (table.low[line] <= ceiling).nonzero()
            if len(columns):
                price, here = self._price(table, line, columns, ceiling[columns]), (line, columns)
                each[here], error[here], votes[here] = price.each, price.error, price.votes
                table.low[here], high[here] = price.low, price.high
                table.unsure[columns] |= price.unsure
                np.minimum(ceiling, high[line], out=ceiling)
        first = high.argmin(axis=0)
        at = first, np.arange(len(first))
        least, alike = high[at], votes[at]
        by_rank = (votes == alike) & (alike > 0) & ~(self.dearer[:, None] | self.dearer[first])
        near = (table.low <= least) & ~by_rank  # at another cost the rank may be another
        near[at] = False
        table.unsure |= np.isfinite(least) & near.any(axis=0)
        buys = np.isfinite(least) & ~table.unsure
        table.low[:, ~buys] = np.inf
        each, error = np.where(buys, each[at], 0), np.where(buys, error[at], 0)
        table.slip = (table.slip + error) * (1 + 4 * ULP) + table.rounding
        for line in set(first[buys].tolist()):
            here = buys & (first == line)
            self._pay(table, line, each * here)
            self._enter(table, line, np.flatnonzero(here), each, error)

    def _pay(self, table: _Table, line: int, each: Floats) -> None:
        """`each` is 0 for the starts that buy something else."""
        rows = self.backers[line][table.alive[self.backers[line]]]
        money = table.money.take(rows, axis=0)
        something = money > 0
        money -= each
        something &= money >= -table.slip
        np.maximum(money, LEAST, out=money)
        money *= something
        table.money[rows], table.alive[rows] = money, something.any(axis=1)

    def _enter(self, table: _Table, line: int, columns: Places, each: Floats, error: Floats) -> None:
        """These starts have bought it."""
        out = np.flatnonzero(self.out[line])[:, None], columns
        table.left[out], table.low[out] = False, np.inf
        prices, errors = (each * self.unit).tolist(), (error * self.unit).tolist()
        for column in columns.tolist():
            table.bought[column].append((self.open[line], prices[column], errors[column]))

    def _price(self, table: _Table, line: int, columns: Places, ceiling: Floats) -> _Price:
        """Newton's way from below, as in an exact run; no further than to see that all ρ lie above `ceiling`."""
        rows = self.backers[line][table.alive[self.backers[line]]]
        money, weights, slip = table.money.take(rows, axis=0), self.weights[rows], table.slip[columns]
        if len(columns) < len(table.slip):
            money = money.take(columns, axis=1)
        votes, cost = float(weights.sum()), float(self.costs[line])
        more = self.more if self.dearer[line] else 0.0
        rounding = 2 * (len(weights) + 8) * ULP * cost + more
        owned = weights @ money
        doubt = votes * slip + 2 * (len(weights) + 8) * ULP * np.maximum(owned, cost) + more
        too_little = owned < cost - doubt
        nothing = np.zeros(len(slip))
        top = table.low[line, columns] * cost * NEAR
        before = np.full(len(slip), -1.0)
        with np.errstate(divide="ignore", invalid="ignore"):
            while True:
                poor = (money < top).astype(np.float64)
                lost = weights @ poor
                if (lost == before).all():
                    break
                poor *= money
                some = weights @ poor
                rich = votes - lost
                each = (cost - some) / rich
                low = (each - 2 * (lost * slip + rounding) / rich - slip) / (cost + more) * NEAR
                if (too_little | (low > ceiling)).all():
                    low = np.where(too_little, np.inf, low)
                    return _Price(each, nothing, low, np.full(len(slip), np.inf), nothing, nothing > 0)
                before = lost
                top = np.where(rich > 0, np.maximum(top, each), top)
            reach = each + 2 * (lost * slip + rounding) / rich + 2 * slip
            full = weights @ (money >= reach + slip).astype(np.float64)
            error = ((votes - full) * slip + rounding) / full + 4 * ULP * each
            unsure = ~too_little & (
                (owned <= cost + doubt) | ~(each + error <= reach) | (each <= 4 * (slip + error))
            )
            pure = (some == 0) & (full == rich) & ~too_little & ~unsure
            alike = 1 / np.maximum(rich, 1)
            low = np.where(pure, alike, np.where(unsure, 0, (each - error) / (cost + more) * NEAR))
            high = np.where(pure, alike, np.where(unsure, np.inf, (each + error) / cost / NEAR))
        low, high = np.where(too_little, np.inf, low), np.where(too_little, np.inf, high)
        return _Price(each, error, low, high, np.where(pure, rich, 0), unsure)
