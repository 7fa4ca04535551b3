"""Bound what Equal Shares can buy if some ballots are added or taken out. Pure.

The count is repeated with a lowest and a highest balance for each distinct ballot, rounded outwards. Where these do
not settle which project is bought next, every candidate is followed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from fractions import Fraction
from math import ceil, floor

from micro_projects.voting.counting.equal_shares.electorate import list_supported_projects
from micro_projects.voting.counting.round_data import Number, RoundData
from micro_projects.voting.counting.rule_types import Rule

MOST_WORK = 2_000_000
"""Balances examined before the proof is abandoned."""
_PRECISION = 10_000
Bought = frozenset[str]
Balances = tuple[list[int], list[int]]


def list_possible_purchases(data: RoundData, rule: Rule, missing: int, surplus: int) -> set[Bought]:
    """Return sets of projects among which is the one that is bought, whichever `missing` ballots are added and
    `surplus` removed; nothing if that takes too long. At least one ballot must remain.
    """
    search = _Search(data, rule, missing, surplus)
    low = Fraction(data.budget, data.cast + missing)
    try:
        if "add1" in rule.name:
            return set(search.iter_add1(low // rule.whole * rule.whole))
        return search.run(low, Fraction(data.budget, data.cast - surplus))
    except _TooLongError:
        return set()


class _TooLongError(Exception):
    pass


class _Search:
    def __init__(self, data: RoundData, rule: Rule, missing: int, surplus: int) -> None:
        self.data = data
        self.rule = rule
        self.missing = missing
        self.surplus = surplus
        self.work = 0
        self.scale = Fraction(_PRECISION) / data.step
        self.costs = {project.id: project.cost for project in data.projects if not project.withdrawn}
        self.groups = rule.groups()
        self.weights = [times for _, times in data.ballots]
        self.backers: dict[str, list[int]] = {project.id: [] for project in data.projects}
        for row, (ballot, _) in enumerate(data.ballots):
            for code in list_supported_projects(data, ballot):
                self.backers[code].append(row)
        self.votes = {code: sum(self.weights[row] for row in rows) for code, rows in self.backers.items()}

    def iter_add1(self, low: Number) -> Iterator[Bought]:
        """Yield what Add1 may end with: purchases within the budget that are complete, or may be the last such.

        Per-voter budgets are taken in ranges at least one raise wide, so that no raise passes over a range.
        """
        budget = self.data.budget
        growth = max(Fraction(1, 50), Fraction(self.surplus + self.missing, 4 * self.data.cast))
        latest_start = Fraction(budget, self.data.cast - self.surplus)
        previous: list[Bought] = []
        while True:
            high = ceil(low + max(self.rule.step or 1, low * growth))
            spent = {bought: sum(self.costs[code] for code in bought) for bought in self.run(low, high)}
            within = [bought for bought in spent if spent[bought] <= budget * (1 + self.rule.overshoot)]
            if max(spent.values()) > budget:
                yield from (*previous, *within)
            left = {bought: [self.votes[code] for code in self._list_open(bought)] for bought in within}
            yield from (bought for bought in within if max(left[bought], default=0) <= self.surplus)
            is_complete = not any(votes + self.missing for each in left.values() for votes in each)
            if (is_complete and high >= latest_start) or low > sum(self.costs.values()):
                return
            previous = within
            low = high

    def run(self, low: Number, high: Number) -> set[Bought]:
        """Return what may be bought from any per-voter budget between `low` and `high`."""
        rows = len(self.weights)
        most = ceil(high * self.scale)
        states: dict[Bought, Balances] = {frozenset(): ([floor(low * self.scale)] * rows, [most] * rows)}
        outcomes = set()
        while states:
            following: dict[Bought, Balances] = {}
            for bought, (lows, highs) in states.items():
                prices = {
                    code: self._bound_price(code, lows, highs, most) for code in self._list_open(bought)
                }
                rates = (
                    dear / (self.costs[code] or 1) for code, (_, dear) in prices.items() if dear is not None
                )
                best = min(rates, default=None)
                if best is None:
                    outcomes.add(bought)
                for code, (cheap, _) in prices.items():
                    dear = most if best is None else ceil(best * self.costs[code])
                    if cheap is not None and floor(cheap) <= dear:
                        after = self._pay(code, lows, dear), self._pay(code, highs, floor(cheap))
                        known = following.get(bought | {code}, after)
                        following[bought | {code}] = (
                            list(map(min, after[0], known[0], strict=True)),
                            list(map(max, after[1], known[1], strict=True)),
                        )
            states = following
        return outcomes

    def _list_open(self, bought: Bought) -> list[str]:
        taken = {group for code in bought for group in self.groups.get(code, ())}
        return [
            code for code in self.costs if code not in bought and taken.isdisjoint(self.groups.get(code, ()))
        ]

    def _bound_price(
        self, code: str, lows: list[int], highs: list[int], most: int
    ) -> tuple[Fraction | None, Fraction | None]:
        """Return the lowest and highest price per supporter. The highest lacks the richest of them."""
        rows = self.backers[code]
        self._spend_work(2 * len(rows) + 50)
        cost = int(self.costs[code] * self.scale)
        richest = [*((highs[row], self.weights[row]) for row in rows), (most, self.missing)]
        poorest = ((lows[row], self.weights[row]) for row in rows)
        votes = self.votes[code]
        return _find_price(cost, richest, votes + self.missing), _find_price(
            cost, poorest, votes - self.surplus
        )

    def _pay(self, code: str, balances: list[int], price: int) -> list[int]:
        self._spend_work(len(balances))
        left = list(balances)
        for row in self.backers[code]:
            left[row] = max(0, left[row] - price)
        return left

    def _spend_work(self, amount: int) -> None:
        self.work += amount
        if self.work > MOST_WORK:
            raise _TooLongError


def _find_price(cost: int, balances: Iterable[tuple[int, int]], payers: int) -> Fraction | None:
    """Return the price at which the poorest `payers` of (balance, voters) cover `cost`; None if they cannot."""
    for balance, voters in sorted(balances):
        if payers <= 0:
            break
        if balance * payers >= cost:
            return Fraction(cost, payers)
        cost -= balance * voters
        payers -= voters
    return None
