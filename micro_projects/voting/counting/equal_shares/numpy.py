"""Fast Equal Shares backend for large electorates: floats decide where they provably can, exact integers otherwise.

**Exact balances.** A voter has the start (the per-voter budget) minus the prices they paid in full, or nothing once
they paid less than a price. So any set of voters has start·N − Σ priceₖ·Nₖ, where N counts its voters with money
and Nₖ those who paid priceₖ in full: a few integer products over a common denominator that grows with each purchase
(`_FloatRun.owned`). Every price is computed exactly in this way and then rounded once.

**Float balances** (`money`) are the rounded start minus rounded prices. With u = 2⁻⁵³, K purchases and every figure
at most the start s, the error is at most (2K+1)·u·s; `slip` is (K+1)·2·u·s, which is no less.

**A price from floats.** Assume a set P of supporters is *poor* (cannot pay in full) and the other R voters are
*rich*; then q = (cost − Σ_P money)/R. For *any* P the true price is at least (cost − Σ_P true money)/R, so q minus
its error is always a lower bound. q is the price itself if exactly those in P have less than q, which is certain
when no float balance lies within the error of q. That error is at most (|P|·slip + γ·cost)/R + 4·u·q, where γ =
(n+8)·u bounds a sum of n rounded products in any order; `_error` returns twice that plus slip, to cover its own
rounding. Integers decide if a balance lies within the error, two ρ intervals overlap, or the supporters' total is
within its error of the cost.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fractions import Fraction
from itertools import chain
from math import gcd, inf
from operator import itemgetter
from typing import Any

import numpy as np
from numpy.typing import NDArray

from micro_projects.voting.counting.equal_shares.electorate import Electorate
from micro_projects.voting.counting.equal_shares.purchase_loop import (
    Bound,
    PriceBounds,
    Run,
    RunPurchase,
    SharesRun,
)
from micro_projects.voting.counting.round_data import RoundData

Floats = NDArray[np.float64]
Indexes = NDArray[np.intp]
Mask = NDArray[np.bool_]

ULP = 2.0**-53
NEAR = 1 - 2.0**-40
LEAST = 1e-300
"""The smallest float balance of a voter with money left; 0 is reserved for voters who have exactly nothing."""


_ActiveBackers = tuple[Indexes, Floats, float]


def _sum_masked(amounts: Floats, mask: Mask) -> float:
    """Sum the amounts that the mask selects.

    Large arrays avoid the matrix product, whose threads cost more than they save.
    """
    return float(amounts @ mask) if len(amounts) < 8192 else float((amounts * mask).sum())


@dataclass(frozen=True, slots=True)
class _PayerSplit:
    """Who surely could not pay in full at the last evaluation; `part` says if any of them has money."""

    backers: Indexes
    money: Floats
    poor: Mask
    payers: int
    part: bool


@dataclass(frozen=True, slots=True)
class Shares:
    """The numpy backend's input: the voter count of each distinct ballot and the supporters of each project."""

    electorate: Electorate
    weights: Floats
    backers: tuple[Indexes, ...]
    voters: tuple[int, ...]

    @classmethod
    def of(cls, data: RoundData, electorate: Electorate) -> Shares:
        """Index the distinct ballots in `data` by the projects they support."""
        count = len(data.ballots)
        indexes = {project.id: index for index, project in enumerate(data.projects)}
        choices = [ballot.projects for ballot, _ in data.ballots]
        lengths = np.fromiter(map(len, choices), np.intp, count)
        choice_indexes = map(indexes.__getitem__, chain.from_iterable(choices))
        projects = np.fromiter(choice_indexes, np.intp, int(lengths.sum()))
        ballots = np.repeat(np.arange(count), lengths)
        if data.form == "points":
            points = chain.from_iterable(ballot.points for ballot, _ in data.ballots)
            has_points = np.fromiter((amount > 0 for amount in points), np.bool_, len(projects))
            projects = projects[has_points]
            ballots = ballots[has_points]
        supports = np.zeros((len(data.projects), count), np.bool_)
        supports[projects, ballots] = True
        weights = np.fromiter(map(itemgetter(1), data.ballots), np.float64, count)
        backers = tuple(line.nonzero()[0] for line in supports)
        return cls(electorate, weights, backers, tuple(int(weights[rows].sum()) for rows in backers))

    def votes(self, project: int) -> int:
        return self.voters[project]

    def run(
        self, start: Fraction, rank: Sequence[int], lower: SharesRun | None = None, prove: bool = False
    ) -> SharesRun | None:
        """Run Equal Shares from the per-voter budget `start`, breaking ties by `rank`, and return its purchases.

        `lower`, a run with a lower budget, speeds up the search. With `prove`, returns None unless every budget in
        between provably makes the same purchases.
        """
        voters = {project: self.votes(project) for project in self.electorate.open}
        return self.fresh(start, rank).go(
            {project: votes for project, votes in voters.items() if votes}, lower, prove
        )

    def fresh(self, start: Fraction, rank: Sequence[int] = ()) -> Run:
        """Return a new Equal Shares run in which every voter has the balance `start` and nothing is bought yet."""
        return _FloatRun(self, start, rank)


class _FloatRun(Run):
    """A run with float balances backed by exact integer records.

    `marks[b, k]`: whether distinct ballot b paid price k in full. `parts[k]`: the ballots that paid less, emptying
    their balance. `living`: each project's supporters, pruned of most who have nothing left.
    """

    def __init__(self, shares: Shares, start: Fraction, rank: Sequence[int]) -> None:
        super().__init__(start, shares.electorate.costs, rank, shares.electorate.groups)
        self.shares = shares
        count = len(shares.weights)
        self.start = start.numerator
        self.denominator = start.denominator
        self.unit_slip = 2 * ULP * float(start)
        self.slip = self.unit_slip
        self.money: Floats = np.full(count, float(start))
        self.marks: NDArray[np.uint8] = np.zeros((count, len(shares.electorate.open)), np.uint8)
        self.parts: list[Indexes] = []
        # (factor by which the denominator grew, the price over the new denominator)
        self.prices: list[tuple[int, int]] = []
        self.weights = shares.weights
        self.living: dict[int, _ActiveBackers] = {}
        self.votes = shares.voters

    def bound(self, votes: int) -> Bound:
        """Return 1/votes rounded down, a lower bound on the price per unit of cost."""
        return 1 / votes * NEAR

    # Float arithmetic

    def look(self, project: int, known: Bound, ceiling: Bound) -> PriceBounds | None:
        """Return float bounds on a project's Equal Shares price per supporter per unit of cost, or None if its
        supporters cannot afford it.

        `known` is a lower bound; the search stops early above `ceiling`. Newton's method from below: supporters
        with less than the current price pay all they have, which raises the price for the rest.
        """
        cost = self.costs[project]
        if not cost:
            return PriceBounds(project, 0.0, 0.0, exact=Fraction(0))
        active, balances = self._living(project)
        backers, weights, voter_count = active
        sums = weights * balances
        if not self._affordable(cost, active, float(sums.sum())):
            return None
        price = float(cost)
        votes = self.votes[project]
        cutoff = float(known) * price * NEAR
        poor = balances < cutoff
        poor_count = _sum_masked(weights, poor)
        while True:
            rich_count = voter_count - poor_count
            if rich_count <= 0:
                return self._exact_look(project, backers, 0.0, inf)
            poor_total = _sum_masked(sums, poor)
            voter_price = (price - poor_total) / rich_count
            error = self._error(poor_count, rich_count, price, voter_price, len(balances))
            low: Bound = (voter_price - error) / price * NEAR
            floor = (float(low), (votes - rich_count) / (rich_count * price) / NEAR)
            low = max(known, low)
            if low > ceiling:
                return PriceBounds(project, low, inf, floor=floor)
            previous_count = poor_count
            previous_cutoff = cutoff
            cutoff = max(cutoff, voter_price + error)
            poor = balances < cutoff
            poor_count = _sum_masked(weights, poor)
            if poor_count == previous_count:
                break
        if (
            previous_cutoff > voter_price - error
            and _sum_masked(weights, balances < voter_price - error) != poor_count
        ):
            return self._exact_look(project, backers, voter_price - error, voter_price + error)
        payer_split = _PayerSplit(backers, balances, poor, int(rich_count), bool(poor_total))
        if not poor_total:  # Every supporter with money pays equally: ρ = 1/votes.
            return PriceBounds(
                project,
                1 / rich_count * NEAR,
                1 / rich_count / NEAR,
                int(rich_count),
                floor=floor,
                seen=payer_split,
            )
        return PriceBounds(project, low, (voter_price + error) / price / NEAR, floor=floor, seen=payer_split)

    def _living(self, project: int) -> tuple[_ActiveBackers, Floats]:
        """Return (ballots, voter counts, total) and balances, pruning spent ballots once over a quarter."""
        active = self.living.get(project)
        if active is None:
            backers = self.shares.backers[project]
            active = self.living[project] = (backers, self.weights[backers], float(self.votes[project]))
        balances = self.money[active[0]]
        if 4 * np.count_nonzero(balances) < 3 * len(balances):
            nonzero = np.flatnonzero(balances)
            weights = active[1][nonzero]
            balances = balances[nonzero]
            active = self.living[project] = (active[0][nonzero], weights, float(weights.sum()))
        return active, balances

    def _error(self, poor: float, rich: float, cost: float, price: float, count: int) -> float:
        """Bound the float error of a price that `rich` voters pay in full and `poor` ones as they can."""
        return 2 * ((poor * self.slip + (count + 8) * ULP * cost) / rich + 4 * ULP * price) + self.slip

    def _affordable(self, cost: int, active: _ActiveBackers, total: float) -> bool:
        """Return whether the supporters' balances cover `cost`.

        Use integers if the float `total` is too close to `cost`.
        """
        price = float(cost)
        error = 2 * (active[2] * self.slip + (len(active[0]) + 8) * ULP * max(total, price))
        if abs(total - price) > error:
            return total > price
        return self.owned(active[0]) >= cost * self.denominator

    # Exact integer arithmetic

    def owned(self, backers: Indexes) -> int:
        """Return the exact combined balance of these ballots' voters, as a numerator over the common denominator."""
        return self._kept(backers[self.money[backers] > 0])

    def _kept(self, backers: Indexes) -> int:
        """Return their starting budgets less the prices paid in full, over the common denominator."""
        weights = self.weights[backers]
        balance = self.start * int(weights.sum())
        paid = weights @ self.marks.take(backers, axis=0)[:, : len(self.prices)]
        for (growth, price), voters in zip(self.prices, paid.tolist(), strict=True):
            balance = balance * growth - price * int(voters)
        return balance

    def _exact_look(self, project: int, backers: Indexes, low: float, high: float) -> PriceBounds:
        """Compute a project's price per unit of cost (rho) exactly, with float bounds around it."""
        remaining_cost, payers, full = self._divide(project, backers, low, high)
        rho = Fraction(remaining_cost, payers * self.denominator * self.costs[project])
        approximate = float(rho)
        return PriceBounds(
            project,
            approximate * NEAR,
            approximate / NEAR,
            0 if self.money[backers[~full]].any() else payers,
            rho,
        )

    def _divide(self, project: int, backers: Indexes, low: float, high: float) -> tuple[int, int, Mask]:
        """Split a project's cost exactly among its Equal Shares supporters. Return the cost left for those who pay
        in full (times the common denominator), their number, and their mask in `backers`.

        The price is at least `low`, so anyone with less pays all they have. Balances between `low` and `high` are
        sorted exactly; those above are examined only if the price may reach them.
        """
        balances = self.money[backers]
        while True:
            full = (balances >= low) & (balances > 0)
            remaining_cost = self.costs[project] * self.denominator - self.owned(backers[~full])
            payers = int(self.weights[backers[full]].sum())
            for amount, members in self._amounts(backers, np.flatnonzero(full & (balances < high))):
                if amount * payers >= remaining_cost:
                    break
                weight = int(self.weights[backers[members]].sum())
                remaining_cost -= amount * weight
                payers -= weight
                full[members] = False
            richer_balances = balances[balances >= high]
            if (
                not len(richer_balances)
                or remaining_cost / (payers * self.denominator) / NEAR + 2 * self.slip < richer_balances.min()
            ):
                return remaining_cost, payers, full
            high = inf

    def _amounts(self, backers: Indexes, members: Indexes) -> list[tuple[int, Indexes]]:
        """Group `members` (indexes into `backers`) by exact balance; return (balance, members) pairs, lowest first."""
        if not len(members):
            return []
        if not self.prices:
            return [(self.start, members)]
        table = self.marks.take(backers[members], axis=0)[:, : len(self.prices)]
        patterns, pattern_indexes = np.unique(table, axis=0, return_inverse=True)
        pattern_indexes = pattern_indexes.reshape(-1)
        groups = [
            (self._amount(patterns[pattern]), members[pattern_indexes == pattern])
            for pattern in range(len(patterns))
        ]
        return sorted(groups, key=lambda pair: pair[0])

    def _amount(self, paid: NDArray[Any]) -> int:
        """Return the balance, over the common denominator, after paying in full the prices in `paid`."""
        balance = self.start
        for (growth, price), was_paid in zip(self.prices, paid, strict=True):
            balance = balance * growth - (price if was_paid else 0)
        return balance

    def rho(self, look: PriceBounds) -> Fraction:
        """Return the exact price per supporter per unit of cost, caching it."""
        if look.exact is None and look.votes:
            look.exact = Fraction(1, look.votes)
        if look.exact is None:
            look.exact = self._exact_look(
                look.project, self.living[look.project][0], *self._between(look)
            ).exact
        assert look.exact is not None
        return look.exact

    def _between(self, bounds: PriceBounds) -> tuple[float, float]:
        """Return (low, high): a balance below low pays all it has, and one from high up the full price."""
        cost = float(self.costs[bounds.project])
        return float(bounds.low) * cost * NEAR - self.slip, float(bounds.high) * cost / NEAR + self.slip

    def pay(self, look: PriceBounds) -> RunPurchase:
        """Charge each supporter the exact price, or their whole balance if less, and update the float balances."""
        if not self.costs[look.project]:
            backers = self.shares.backers[look.project]
            self._enter(backers, backers[:0], 1, 0)
            return RunPurchase(look.project, 0, 1, self.votes[look.project], 0, 0.0, 0)
        remaining_cost, payers, full, emptied = self._shared(look)
        divisor = gcd(remaining_cost, payers)
        self._enter(full, emptied, payers // divisor, remaining_cost // divisor)
        self.slip += self.unit_slip
        new_balances = self.money[full] - remaining_cost // divisor / self.denominator
        self.money[full] = np.maximum(new_balances, LEAST)
        if look.seen is None:  # Otherwise every payer has more than the price by more than the float error.
            for amount, members in self._amounts(full, np.flatnonzero(new_balances <= 2 * self.slip)):
                if not amount:
                    self.money[full[members]] = 0
        self.money[emptied] = 0
        partial_payers = int(self.weights[emptied].sum())
        return RunPurchase(
            look.project,
            remaining_cost // divisor,
            self.denominator,
            payers,
            partial_payers,
            look.high,
            look.votes,
        )

    def _shared(self, bounds: PriceBounds) -> tuple[int, int, Indexes, Indexes]:
        """Work out who pays for an Equal Shares purchase.

        Return the cost left for full payers (times the common denominator), their number, their ballots, and the
        ballots whose balance is used up.
        """
        payer_split: _PayerSplit | None = bounds.seen
        if payer_split is None:
            backers = self.living[bounds.project][0]
            remaining_cost, payers, full = self._divide(bounds.project, backers, *self._between(bounds))
            emptied = backers[~full]
            return remaining_cost, payers, backers[full], emptied[self.money[emptied] > 0]
        emptied = (
            payer_split.backers[payer_split.poor & (payer_split.money > 0)]
            if payer_split.part
            else payer_split.backers[:0]
        )
        remaining_cost = self.costs[bounds.project] * self.denominator - (
            self._kept(emptied) if payer_split.part else 0
        )
        return remaining_cost, payer_split.payers, payer_split.backers[~payer_split.poor], emptied

    def _enter(self, payers: Indexes, emptied: Indexes, growth: int, price: int) -> None:
        """Record a purchase in the exact integer accounts; `growth` multiplies the common denominator."""
        self.marks[payers, len(self.prices)] = 1
        self.denominator *= growth
        self.prices.append((growth, price))
        self.parts.append(emptied)

    # Replaying a run

    def together(self, project: int) -> Fraction:
        return Fraction(self.owned(self._living(project)[0][0]), self.denominator)

    def paid(self, project: int) -> list[Fraction]:
        """Sum what supporters paid per purchase; a partial payer paid the start less earlier full prices."""
        backers = self.shares.backers[project]
        totals = []
        denominator = self.course.start.denominator
        payers = self.weights[backers] @ self.marks.take(backers, axis=0)[:, : len(self.prices)]
        for (growth, price), voters, emptied in zip(self.prices, payers.tolist(), self.parts, strict=True):
            denominator *= growth
            full_total = Fraction(price, denominator) * int(voters)
            partial_total = self._kept(np.intersect1d(backers, emptied, assume_unique=True))
            totals.append(full_total + Fraction(partial_total, self.denominator))
        return totals
