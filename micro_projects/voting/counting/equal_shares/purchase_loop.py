"""One run of the Method of Equal Shares from a given per-voter budget (the *start*): the purchase loop.

Each step buys the project with the lowest ρ (price per supporter per unit of cost). ρ never falls as money is
spent, so the last known ρ is a lower bound: projects wait in a heap of bounds and only those on top are evaluated
again. Two backends track voters' balances and give the same purchases: exact fractions (plain.py), and floats with
a proven error bound that fall back to exact integers (numpy.py).

**Proving that two starts buy the same** (``mes_add1`` uses this to skip steps). Take starts A < B with the same
purchases so far. Every voter has at least as much at B as at A: richer supporters mean a lower price, and a voter
who pays min(balance, price) keeps whatever exceeds the price. So at every start in between, each ρ lies between its
values at B and at A. If the bought project's ρ *at A* is below every other project's ρ *at B*, it is bought at
every start in between; and if nothing is affordable at B, nothing is affordable below B.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from heapq import heapify, heappop, heappush
from math import inf
from typing import Any

Bound = float | Fraction

Floor = tuple[float, float]
"""A bound (low, slope): ρ ≥ low, and ρ ≥ low − slope·d if every voter has at most d more."""


@dataclass(slots=True)
class PriceBounds:
    """Current bounds on one project's ρ: low ≤ ρ ≤ high.

    `votes`: if all supporters with money can pay equally, their number (ρ is then exactly 1/votes); else 0.
    `floor`: a bound reusable at a higher per-voter budget. `seen`: backend data cached for `Run.pay`.
    """

    project: int
    low: Bound
    high: Bound
    votes: int = 0
    exact: Fraction | None = None
    floor: Floor | None = None
    seen: Any = None


@dataclass(frozen=True, slots=True)
class TieBreak:
    """A broken tie: `first` was bought ahead of `rest`, which had the same ρ, as purchase `number` (from 0)."""

    first: int
    rest: tuple[int, ...]
    rho: Fraction = field(default=Fraction(0), compare=False)
    number: int = field(default=0, compare=False)


@dataclass(slots=True)
class RunPurchase:
    """One purchase. The price per supporter is numerator/denominator, in the run's unit.

    `full` voters paid the price and `part` paid less. `high` and `votes` are as in `PriceBounds`. `tied`: other
    projects with the same ρ. `floors`: bounds on the projects evaluated before this purchase.
    """

    project: int
    numerator: int
    denominator: int
    full: int
    part: int
    high: Bound
    votes: int
    tied: tuple[int, ...] = ()
    floors: dict[int, Floor] = field(default_factory=dict)

    @property
    def price(self) -> Fraction:
        """The amount paid by each supporter who could pay in full."""
        return Fraction(self.numerator, self.denominator)


@dataclass(slots=True)
class SharesRun:
    """The result of one Equal Shares run from the per-voter budget `start`.

    `ties`: the broken ties whose order could matter, as they arose. `short`: projects their supporters could not
    afford at the end. `excluded`: project → (the project bought from its exclusive group, the group).
    """

    start: Fraction
    bought: list[RunPurchase] = field(default_factory=list)
    ties: list[TieBreak] = field(default_factory=list)
    short: list[int] = field(default_factory=list)
    excluded: dict[int, tuple[int, str]] = field(default_factory=dict)

    @property
    def projects(self) -> list[int]:
        return [purchase.project for purchase in self.bought]


class CarriedBounds:
    """Bounds carried over from a run with a lower per-voter budget, valid while both runs make the same purchases.

    `rise` bounds how much more any voter has than in that run. It starts as the difference between the budgets and
    grows by each drop in price, plus a little for float rounding.
    """

    def __init__(self, lower: SharesRun, start: Fraction) -> None:
        self.purchases = lower.bought
        self.number = 0
        self.rise = float(start - lower.start)
        self.slack = float(start) * 2.0**-49

    @property
    def bought(self) -> RunPurchase | None:
        """What the run with the lower budget bought at the current step; None if it had ended."""
        return self.purchases[self.number] if self.number < len(self.purchases) else None

    def follow(self, here: RunPurchase) -> bool:
        """Step past a purchase of the lower run; return False without advancing if `here` differs."""
        previous = self.bought
        if previous is None or previous.project != here.project:
            return False
        price_drop = previous.numerator / previous.denominator - here.numerator / here.denominator
        self.rise += max(0.0, price_drop) + self.slack
        self.number += 1
        return True

    def floors(self) -> dict[int, Floor]:
        """Return each project's (bound, slope) on ρ from the lower run, reduced to hold for this one."""
        rise = self.rise + self.slack
        previous = self.bought
        previous_floors = {} if previous is None else previous.floors
        return {
            project: ((low - slope * rise) * (1 - 2.0**-50), slope)
            for project, (low, slope) in previous_floors.items()
        }


class Run(ABC):
    """Subclasses track balances. `costs` are integers in the run's unit; `rank` breaks ties in ρ."""

    def __init__(
        self,
        start: Fraction,
        costs: Sequence[int],
        rank: Sequence[int],
        groups: Mapping[int, tuple[str, ...]],
    ) -> None:
        """`start` is the per-voter budget; `costs`, `rank` and exclusive `groups` are by project index."""
        self.course = SharesRun(start)
        self.costs = costs
        self.rank = rank
        self.groups = groups
        self.taken: dict[str, int] = {}
        self.known: dict[int, Bound] = {}
        self.heap: list[tuple[Bound, int]] = []
        self.hints: CarriedBounds | None = None
        self.floors: dict[int, Floor] = {}  # The latest bound for each project.
        self.found: dict[int, Floor] = {}  # The bounds found for the current purchase.
        self.tied: tuple[int, ...] = ()

    @abstractmethod
    def bound(self, votes: int) -> Bound:
        """Return a lower bound on 1/votes, the least price, in the type this backend compares fastest."""

    @abstractmethod
    def look(self, project: int, known: Bound, ceiling: Bound) -> PriceBounds | None:
        """Return bounds on a project's Equal Shares price per supporter per unit of cost (ρ), or None if its
        supporters cannot afford it.

        `known` is a lower bound on ρ. The evaluation may stop early once it shows ρ > `ceiling`.
        """

    @abstractmethod
    def rho(self, look: PriceBounds) -> Fraction:
        """Return the exact ρ (price per supporter per unit of cost) of the evaluated project."""

    @abstractmethod
    def pay(self, look: PriceBounds) -> RunPurchase:
        """Charge a project's supporters for it in an Equal Shares count and return the purchase."""

    @abstractmethod
    def together(self, project: int) -> Fraction:
        """Return the exact combined Equal Shares balance of the project's supporters."""

    @abstractmethod
    def paid(self, project: int) -> list[Fraction]:
        """Return the exact total that the project's supporters paid towards each Equal Shares purchase so far."""

    def buy(self, project: int) -> None:
        """Buy the project now, without choosing the cheapest. Used to replay a known Equal Shares run."""
        bounds = self.look(project, 0.0, inf)
        assert bounds is not None
        self.course.bought.append(self.pay(bounds))

    def go(
        self, voters: Mapping[int, int], lower: SharesRun | None = None, prove: bool = False
    ) -> SharesRun | None:
        """Run Equal Shares: buy projects in order of lowest price per supporter per unit of cost until none is
        affordable, and return the purchases and ties.

        `voters` maps each eligible project to its number of supporters. `lower`, a run with a lower per-voter
        budget, speeds up the search. With `prove`, returns None unless every budget from `lower` to this one
        provably makes the same purchases.
        """
        self.known = {
            project: self.bound(votes) if self.costs[project] else 0.0 for project, votes in voters.items()
        }
        self.heap = [(bound, project) for project, bound in self.known.items()]
        heapify(self.heap)
        self.hints = None if lower is None else CarriedBounds(lower, self.course.start)
        self.floors = {}
        while cheapest := self._cheapest(prove):
            best, others = cheapest
            previous = self.hints.bought if self.hints else None
            if prove and (previous is None or not _is_purchase_proven(previous, best, others)):
                return None
            purchase = self.pay(best)
            purchase.tied = self.tied
            purchase.floors = self.found
            self.course.bought.append(purchase)
            self._exclude(best.project)
            if self.hints and not self.hints.follow(purchase):
                self.hints = None
        if prove and self.hints and self.hints.bought is not None:
            return None
        self.course.short = [project for project in self.course.short if project not in self.course.excluded]
        self.course.ties = list(self._open_choices())
        return self.course

    def _cheapest(self, prove: bool) -> tuple[PriceBounds, list[PriceBounds]] | None:
        """Return the next Equal Shares purchase, the project with the lowest price per supporter per unit of cost,
        and the others evaluated; None if nothing is affordable.

        With `prove`, also evaluates every project that may be as cheap as the purchase of the earlier, lower-budget
        run.
        """
        previous = self.hints.bought if self.hints else None
        self.found = self.hints.floors() if self.hints else {}
        self.floors |= self.found
        reach: Bound = previous.high if prove and previous is not None else 0.0
        candidates: list[PriceBounds] = []
        if previous is not None and (known_bound := self.known.pop(previous.project, None)) is not None:
            self._look(candidates, previous.project, known_bound, inf)
        ceiling = min((bounds.high for bounds in candidates), default=inf)
        while self.heap and self.heap[0][0] <= max(ceiling, reach):
            known_bound, project = heappop(self.heap)
            if self.known.get(project) == known_bound:
                del self.known[project]
                self._look(candidates, project, known_bound, max(ceiling, reach))
                ceiling = min(ceiling, candidates[-1].high) if candidates else inf
        if not candidates:
            return None
        overlapping = [bounds for bounds in candidates if bounds.low <= ceiling]
        self.tied = ()
        best = overlapping[0] if len(overlapping) == 1 else self._decide(overlapping)
        others = [bounds for bounds in candidates if bounds is not best]
        for bounds in others:
            self.known[bounds.project] = bounds.low
            heappush(self.heap, (bounds.low, bounds.project))
        return best, others

    def _look(self, candidates: list[PriceBounds], project: int, known_bound: Bound, ceiling: Bound) -> None:
        """Add price bounds to `candidates` or mark it unaffordable; a cached bound over `ceiling` will do."""
        low, _ = self.floors.get(project, (0.0, 0.0))
        if low > ceiling:
            candidates.append(PriceBounds(project, max(known_bound, low), inf))
            return
        bounds = self.look(project, max(known_bound, low), ceiling)
        if bounds is None:
            self.course.short.append(project)
            return
        candidates.append(bounds)
        if bounds.floor is not None:
            self.found[project] = self.floors[project] = bounds.floor

    def _decide(self, overlapping: list[PriceBounds]) -> PriceBounds:
        """Pick the lowest exact price among overlapping bounds; break a tie by rank and record it."""
        rhos = [(self.rho(bounds), bounds) for bounds in overlapping]
        lowest_rho = min(rho for rho, _ in rhos)
        tied = sorted(
            (bounds for rho, bounds in rhos if rho == lowest_rho),
            key=lambda bounds: self.rank[bounds.project],
        )
        self.tied = tuple(bounds.project for bounds in tied[1:])
        if self.tied:
            choice = TieBreak(tied[0].project, self.tied, lowest_rho, len(self.course.bought))
            self.course.ties.append(choice)
        return tied[0]

    def _open_choices(self) -> Iterator[TieBreak]:
        """Yield the broken Equal Shares ties whose order could affect the result.

        A tie cannot matter if the other tied projects were bought next at the same price per unit of cost: every
        supporter with money could then pay all those prices, in any order.
        """
        for choice in self.course.ties:
            following = self.course.bought[choice.number + 1 : choice.number + 1 + len(choice.rest)]
            at_same_price = {
                purchase.project
                for purchase in following
                if purchase.price == choice.rho * self.costs[purchase.project]
            }
            if at_same_price != set(choice.rest):
                yield choice

    def _exclude(self, project: int) -> None:
        for group in self.groups.get(project, ()):
            self.taken[group] = project
            for other, names in self.groups.items():
                if group in names and other != project:
                    self.course.excluded.setdefault(other, (project, group))
                    self.known.pop(other, None)


def _is_purchase_proven(lower: RunPurchase, best: PriceBounds, others: list[PriceBounds]) -> bool:
    """Return whether Equal Shares provably buys `best` at this step for every per-voter budget between an earlier,
    lower run's and this run's.

    `lower` is the earlier run's purchase at the same step; `others` are the rival projects.
    """
    if best.project != lower.project:
        return False
    for other in others:
        if other.low > lower.high or (other.votes and other.votes < lower.votes):
            continue
        equal = other.votes == lower.votes == best.votes > 0 and other.project in lower.tied
        if not equal:  # If equal, they tie at every budget in between and the rank decides.
            return False
    return True
