"""Equal Shares backend in exact fractions, used without numpy. Same result, but slower."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fractions import Fraction

from micro_projects.voting.counting.equal_shares.electorate import Electorate, list_supported_projects
from micro_projects.voting.counting.equal_shares.purchase_loop import (
    Bound,
    PriceBounds,
    Run,
    RunPurchase,
    SharesRun,
)
from micro_projects.voting.counting.round_data import RoundData


@dataclass(frozen=True, slots=True)
class Shares:
    """The plain backend's input: the voter count of each distinct ballot and the supporters of each project."""

    electorate: Electorate
    weights: tuple[int, ...]
    backers: tuple[tuple[int, ...], ...]

    @classmethod
    def of(cls, data: RoundData, electorate: Electorate) -> Shares:
        """Index the distinct ballots in `data` by the projects they support."""
        backers: list[list[int]] = [[] for _ in data.projects]
        indexes = {project.id: index for index, project in enumerate(data.projects)}
        for number, (ballot, _) in enumerate(data.ballots):
            for project in list_supported_projects(data, ballot):
                backers[indexes[project]].append(number)
        return cls(electorate, tuple(times for _, times in data.ballots), tuple(map(tuple, backers)))

    def votes(self, project: int) -> int:
        return sum(self.weights[row] for row in self.backers[project])

    def run(
        self, start: Fraction, rank: Sequence[int], lower: SharesRun | None = None, prove: bool = False
    ) -> SharesRun | None:
        """Run Equal Shares from the per-voter budget `start`, breaking ties by `rank`, and return its purchases.

        `lower`, a run with a lower budget, speeds up the search. With `prove`, returns None unless every budget in
        between provably makes the same purchases.
        """
        voters = {
            project: sum(self.weights[row] for row in self.backers[project])
            for project in self.electorate.open
        }
        return self.fresh(start, rank).go(
            {project: votes for project, votes in voters.items() if votes}, lower, prove
        )

    def fresh(self, start: Fraction, rank: Sequence[int] = ()) -> Run:
        """Return a new Equal Shares run in which every voter has the balance `start` and nothing is bought yet."""
        return _ExactRun(self, start, rank)


class _ExactRun(Run):
    """A run with exact balances. `left` is the per-voter balance for each distinct ballot."""

    def __init__(self, shares: Shares, start: Fraction, rank: Sequence[int]) -> None:
        super().__init__(start, shares.electorate.costs, rank, shares.electorate.groups)
        self.shares = shares
        self.left = [start] * len(shares.weights)
        self.payments: list[dict[int, Fraction]] = []

    def bound(self, votes: int) -> Bound:
        """Return exactly 1/votes, the lowest possible price per unit of cost."""
        return Fraction(1, votes)

    def look(self, project: int, known: Bound, ceiling: Bound) -> PriceBounds | None:
        """Compute a project's exact Equal Shares price per supporter per unit of cost, or return None if its
        supporters cannot afford it.

        Poorest first, supporters pay all they have while that is less than an equal split of the remaining cost.
        """
        cost = self.costs[project]
        backers = self.shares.backers[project]
        weights = self.shares.weights
        if not cost:
            return PriceBounds(project, Fraction(0), Fraction(0), exact=Fraction(0))
        if sum(self.left[row] * weights[row] for row in backers) < cost:
            return None
        remaining_cost = Fraction(cost)
        payers = sum(weights[row] for row in backers)
        has_partial_payers = False
        for number in sorted(backers, key=self.left.__getitem__):
            balance = self.left[number]
            weight = weights[number]
            if balance * payers >= remaining_cost:
                break
            has_partial_payers = has_partial_payers or balance > 0
            remaining_cost -= balance * weight
            payers -= weight
        rho = remaining_cost / (payers * cost)
        return PriceBounds(project, rho, rho, 0 if has_partial_payers else payers, rho)

    def rho(self, look: PriceBounds) -> Fraction:
        """Return the exact price per supporter per unit of cost, already stored in `look`."""
        assert look.exact is not None
        return look.exact

    def pay(self, look: PriceBounds) -> RunPurchase:
        """Charge each supporter the price, or their whole balance if less, and return the purchase."""
        price = self.rho(look) * self.costs[look.project]
        full_payers = partial_payers = 0
        payments = {}
        for number in self.shares.backers[look.project]:
            balance = self.left[number]
            weight = self.shares.weights[number]
            full_payers += weight if balance >= price else 0
            partial_payers += weight if 0 < balance < price else 0
            payments[number] = min(balance, price)
            self.left[number] = balance - payments[number]
        self.payments.append(payments)
        return RunPurchase(
            look.project,
            price.numerator,
            price.denominator,
            full_payers,
            partial_payers,
            look.high,
            look.votes,
        )

    def together(self, project: int) -> Fraction:
        return sum(
            (self.left[row] * self.shares.weights[row] for row in self.shares.backers[project]), Fraction(0)
        )

    def paid(self, project: int) -> list[Fraction]:
        """Return the total that the project's supporters paid towards each purchase so far."""
        backers = self.shares.backers[project]
        weights = self.shares.weights
        return [
            sum((payment.get(row, Fraction(0)) * weights[row] for row in backers), Fraction(0))
            for payment in self.payments
        ]
