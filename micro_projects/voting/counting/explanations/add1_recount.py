"""Recount a counterfactual round under Add1 (`mes_add1`), only at the per-voter budgets where the change can
matter.

Until a project is bought, a round in which it has another cost or more supporters buys the same as the round
without it. So that round's *levels* (ranges of per-voter budgets, or *starts*, with the same purchases) are
computed once, each with bounds on the cost and the extra supporters at which the project could be bought. Levels
that the bounds rule out are skipped. In the others, the changed round is run from the first purchase the project
could precede, until it is clear that Add1 does not stop there. Long stretches without change are crossed in
strides. The result equals that of running every start.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction
from functools import cached_property, partial
from itertools import count, groupby, islice
from math import lcm

import numpy as np

from micro_projects.voting.counting.equal_shares.add1 import iter_budget_levels
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.equal_shares.numpy import Shares
from micro_projects.voting.counting.equal_shares.parallel_runs import ParallelRuns, RunPurchases
from micro_projects.voting.counting.equal_shares.purchase_loop import RunPurchase
from micro_projects.voting.counting.equal_shares.trace import Purchase
from micro_projects.voting.counting.explanations.counterfactuals_money import NEAR, Supporters, VoterBalances
from micro_projects.voting.counting.explanations.counterfactuals_shares import SharesWhatIf
from micro_projects.voting.counting.explanations.supporter_index import SupporterIndex
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rule_types import ScoredRound

MANY = 96
"""The number of per-voter budgets evaluated in one batch."""
FEW = 16
"""The number of extra steps evaluated beyond where Add1 is expected to stop."""
LONG = 32
"""Maximum number of steps in one level; longer levels have looser bounds."""
FAR = 128
"""Evaluating this many steps takes about as long as striding to the next additional purchase."""


class BalanceBounds(VoterBalances):
    """Upper bounds on each row's balance before each purchase, valid across a level. Not for exact sums."""

    def __init__(self, who: Supporters, start: Fraction, purchases: Sequence[Purchase]) -> None:
        self.who = who
        self.start = start
        self.has = np.full((len(purchases) + 1, len(who.weights)), float(start) * (1 + NEAR))
        for t, bought in enumerate(purchases):
            rows = who.of[bought.project]
            self.has[t + 1] = self.has[t]
            self.has[t + 1, rows] = np.maximum(self.has[t, rows] - float(bought.price), 0)


@dataclass(frozen=True, slots=True)
class Add1Stop:
    """Where Add1 stopped; `beyond` holds the next step's over-budget purchases."""

    raises: int
    bought: Sequence[int]
    beyond: Sequence[int] | None = None


@dataclass(slots=True)
class BudgetLevel:
    """A level: consecutive Add1 steps, from step `first`, that make the same purchases in the same order."""

    first: int
    richest: Fraction
    """The level's highest per-voter budget, in the data's amounts."""
    buys: Sequence[RunPurchases]
    shared: bool = False
    """Whether this is a level of the unchanged round, shared by all projects."""
    reach: dict[tuple[str, bool], float] = field(default_factory=dict)
    """Cached bounds for buying a project here: (id, False) → upper bound on its cost; (id, True) → lower bound on
    the extra supporters it needs.
    """


@dataclass(frozen=True, slots=True)
class PurchasesWithoutProject:
    """The purchases at each Add1 step of the round without the project at index `place`."""

    place: int
    buys: Sequence[RunPurchases]


class Add1Recounter:
    """The levels of an Add1 count, computed lazily. `raises` is the step at which that count stopped."""

    def __init__(
        self, backing: SupporterIndex, who: Supporters, winners: Collection[str], raises: int = 0
    ) -> None:
        """`backing` and `who` index the supporters; the count chose `winners` after `raises` increments."""
        self._backing = backing
        self._who = who
        self._winners = winners
        self._raises = raises
        self._standing = backing.standing
        self._open = [project for project in self._standing.data.projects if not project.withdrawn]
        self._all = LevelCache(
            replace(level, shared=True) for level in self._starts(self._standing).levels(0, raises)
        )
        self._others: dict[str, LevelCache] = {}
        self._ended: dict[str, int] = {}

    def count(self, method: Method, project: Project, more: int) -> Add1Stop:
        """Recount under Equal Shares with a rising per-voter budget (Add1), with `project` changed in cost or given
        `more` extra supporters.

        Returns the number of raises, the projects bought and the next step's over-budget purchases.
        """
        stop = self._count(Add1StepRunner(method), project, more)
        self._ended[project.id] = stop.raises
        return stop

    def _count(self, runner: Add1StepRunner, project: Project, extra_voters: int) -> Add1Stop:
        """Return Add1's final step and purchases, evaluating only steps where the project may be bought."""
        levels = self._without(project)
        pending_steps = list[int]()
        last = 0
        # It often stops where this project's previous recount did.
        likely_stop = self._ended.get(project.id, self._raises) + 1
        baseline = PurchasesWithoutProject(self._standing.places[project.id], levels.buys)
        for level in levels:
            may_buy = self._may_buy(level, project, extra_voters)
            last = level.first + len(level.buys) - 1
            bought = level.buys[0].projects
            overspends = not may_buy and level.first > 0 and not runner.within(bought)
            if may_buy:
                pending_steps += range(level.first, last + 1)
            if pending_steps and (overspends or len(pending_steps) >= MANY or last >= likely_stop):
                if stop := runner.among(pending_steps, baseline):
                    return stop
                pending_steps = []
                likely_stop = last + FEW if last >= likely_stop else likely_stop
            if overspends:
                return Add1Stop(level.first - 1, runner.at(level.first - 1, baseline), bought)
            if not pending_steps and len(level.buys) == LONG and (far_step := runner.leap(last, baseline)):
                return runner.climbed(far_step)
        return runner.among(pending_steps, baseline) or runner.climbed(last)

    def _without(self, project: Project) -> LevelCache:
        """Return the cached Equal Shares purchases, by range of per-voter budgets, for the round without `project`."""
        if project.id not in self._others:
            self._others[project.id] = LevelCache(self._until_bought(project))
        return self._others[project.id]

    def _until_bought(self, project: Project) -> Iterator[BudgetLevel]:
        """Yield the budget ranges without `project`: the original ones until it is bought, then new ones."""
        index = self._standing.places[project.id]
        for level in self._all:
            if index in level.buys[0].projects:
                # Use the original cost: another one may change the round's unit.
                original = self._standing.data.projects[index]
                withdrawn = replace(original, withdrawn=True)
                runner = self._starts(replace_project(self._standing, project, withdrawn))
                yield from runner.levels(level.first, self._raises, partial(self._before, index))
                return
            yield level

    def _before(self, index: int, raises: int) -> RunPurchases:
        """Return the purchases before project `index`; the round without it starts with the same ones."""
        buys = self._all.at(raises) or RunPurchases()
        return buys.first(buys.projects.index(index)) if index in buys.projects else buys

    def _starts(self, scored: ScoredRound) -> Add1StepRunner:
        return Add1StepRunner(Method(scored, self._backing.shares(scored), rising=True, completed=False))

    def _may_buy(self, level: BudgetLevel, project: Project, extra_voters: int) -> bool:
        """Return False only if the project is certainly not bought at any budget in the range `level`."""
        if (project.id, extra_voters > 0) not in level.reach:
            self._reach(level, project, extra_voters > 0)
        bound = level.reach[project.id, extra_voters > 0]
        return extra_voters >= bound if extra_voters else float(project.cost) <= bound

    def _reach(self, level: BudgetLevel, project: Project, by_voters: bool) -> None:
        """Cache in `level`, a range of Equal Shares per-voter budgets, the highest cost at which the project could
        be bought there or, with `by_voters`, the fewest extra supporters it needs.

        Uses prices from the range's lowest budget and balances from its highest, so the bound holds throughout.
        """
        data = self._standing.data
        indexes = self._standing.places
        poorest = level.buys[0]
        richest = level.buys[-1]
        purchases = []
        for t, index in enumerate(richest.projects):
            candidate = data.projects[index]
            max_price = (poorest.prices[t] + poorest.errors[t]) * (1 + NEAR)
            rho = max_price / candidate.cost if candidate.cost else 0
            price = max(richest.prices[t] - richest.errors[t], 0)
            purchases.append(Purchase(candidate.id, candidate.cost, Fraction(rho), Fraction(price), 0, 0))
        what_if = SharesWhatIf(
            self._standing, BalanceBounds(self._who, level.richest, purchases), tuple(purchases)
        )
        others = [
            other
            for other in self._open
            if level.shared and indexes[other.id] not in richest.projects and other.id != project.id
        ]
        for candidate in (
            project,
            *(other for other in others if not (by_voters and other.id in self._winners)),
        ):
            original = data.projects[indexes[candidate.id]]
            level.reach[candidate.id, by_voters] = float(
                what_if.least_more(original).min() if by_voters else what_if.most_cost(original).max()
            )


class Add1StepRunner:
    """Evaluates one round at chosen Add1 steps, to find the step at which its count stops."""

    def __init__(self, method: Method) -> None:
        self._shares = method.shares
        self._rank = method.ranks()
        self._run = method.runs(self._rank)
        self._starts = method.starts()
        self.within = method.within
        budget = method.standing.data.budget / method.shares.electorate.unit
        self._budget = float(budget), float(budget * (1 + method.standing.rule.overshoot))
        self._known: dict[int, RunPurchases] = {}
        """The purchases by Add1 step, as far as computed."""

    @cached_property
    def _lanes(self) -> ParallelRuns | None:
        """Return the runner for many per-voter budgets at once, or None if the backend does not support it."""
        return ParallelRuns(self._shares, self._rank) if isinstance(self._shares, Shares) else None

    def _start(self, raises: int) -> Fraction:
        return self._starts[0] + raises * self._starts[1]

    def _rounded(self, raises: Sequence[int]) -> list[float]:
        """Return the per-voter budget after each of these numbers of increments, as floats rounded once."""
        denominator = lcm(*(amount.denominator for amount in self._starts))
        first, step = (int(amount * denominator) for amount in self._starts)
        return [(first + raise_count * step) / denominator for raise_count in raises]

    def _bought(
        self,
        raises: Sequence[int],
        baseline: PurchasesWithoutProject | None = None,
        begun: Sequence[RunPurchases] = (),
    ) -> Iterator[RunPurchases]:
        """Yield and cache the Equal Shares purchases after each number of per-voter budget increments in `raises`,
        using floats where they suffice.

        With `baseline`, the purchases of the round lacking the changed project, runs go only as far as needed to
        find where the count stops.
        """
        results: Sequence[RunPurchases | None] = [None] * len(raises)
        if raises and self._lanes:
            starts = self._rounded(raises)
            if baseline:
                begun = self._lanes.before(
                    baseline.place, starts, [baseline.buys[raise_count] for raise_count in raises]
                )
            results = self._lanes.bought(starts, begun, self._budget if baseline else None)
        for raise_count, bought in zip(raises, results, strict=True):
            self._known[raise_count] = bought or self._exactly(raise_count)
            yield self._known[raise_count]

    def _exactly(self, raises: int) -> RunPurchases:
        """Use an exact run for the purchases after `raises` increments, where floats cannot decide."""
        run = self._run(self._start(raises))
        assert run is not None
        prices = [float(item.price * self._shares.electorate.unit) for item in run.bought]
        return RunPurchases(tuple(run.projects), bool(run.short), prices, [0.0] * len(prices))

    def _found(self, raises: int, baseline: PurchasesWithoutProject) -> RunPurchases:
        """Return the cached Equal Shares purchases after `raises` increments of the per-voter budget or, if that
        step was skipped, those of the round `baseline` the changed project.
        """
        return self._known.get(raises) or baseline.buys[raises]

    def at(self, raises: int, without: PurchasesWithoutProject) -> Sequence[int]:
        """Return the indexes bought after `raises` increments, completing a partial run if needed."""
        purchases = self._found(raises, without)
        return (purchases if purchases.whole else self._exactly(raises)).projects

    def among(self, raises: Sequence[int], without: PurchasesWithoutProject) -> Add1Stop | None:
        """Return (step, purchases) if Add1 stops at one of `raises`; it must not have stopped earlier."""
        for raise_count, bought in zip(raises, self._bought(raises, without), strict=True):
            if raise_count and not self.within(bought.projects):
                return Add1Stop(raise_count - 1, self.at(raise_count - 1, without), bought.projects)
            if not bought.short:
                return Add1Stop(raise_count, bought.projects)
        return None

    def levels(
        self, since: int, likely: int, begun: Callable[[int], RunPurchases] = lambda raises: RunPurchases()
    ) -> Iterator[BudgetLevel]:
        """Yield the ranges of Equal Shares per-voter budgets that make the same purchases, from increment `since`
        until more money could buy nothing more.

        `likely` is the step beyond which few are needed. `begun` gives a step's known first purchases.
        """
        while True:
            raises = range(since, since + min(MANY, abs(likely - since) + FEW))
            for buys, group in groupby(
                self._bought(raises, begun=[begun(raise_count) for raise_count in raises])
            ):
                while level := list(islice(group, LONG if buys.short else 1)):
                    richest = self._start(since + len(level) - 1) * self._shares.electorate.unit
                    yield BudgetLevel(since, richest, level)
                    if not buys.short:
                        return
                    since += len(level)

    def leap(self, raises: int, without: PurchasesWithoutProject) -> int | None:
        """Return a much higher number of per-voter budget increments up to which the Equal Shares purchases
        provably stay the same, or None if none is far enough to be worth skipping to.

        A project cannot be bought until its supporters' starting budgets cover its cost. If only projects with very
        few supporters remain, that is thousands of steps away.
        """
        electorate = self._shares.electorate
        votes = self._shares.votes
        (first, step) = self._starts
        bought = set(self._found(raises, without).projects)
        groups = electorate.groups
        taken_groups = {group for project in bought for group in groups.get(project, ())}
        unaffordable = [
            project
            for project in electorate.open
            if project not in bought and votes(project) and taken_groups.isdisjoint(groups.get(project, ()))
        ]
        far_step = (
            min((electorate.costs[project] // votes(project) for project in unaffordable), default=0) - first
        ) // step - 1
        if far_step - raises < FAR * max(1, len(unaffordable)):
            return None
        return (
            far_step if self._run(self._start(far_step), self._run(self._start(raises)), prove=True) else None
        )

    def climbed(self, since: int) -> Add1Stop:
        """Climb by exact runs from `since` to the final step; the count must not have stopped earlier."""
        stop: Add1Stop | None = None
        for level in iter_budget_levels(self._run, *self._starts, since):
            if level.first and not self.within(level.course.projects):
                previous_purchases = stop.bought if stop else self._exactly(level.first - 1).projects
                return Add1Stop(level.first - 1, previous_purchases, level.course.projects)
            stop = Add1Stop(level.last, level.course.projects)
        assert stop is not None
        return stop


class LevelCache:
    """A lazy cache over an iterator of Add1 levels. `buys`: the purchases at each step found so far."""

    def __init__(self, levels: Iterator[BudgetLevel]) -> None:
        self._levels = levels
        self._found = list[BudgetLevel]()
        self.buys = list[RunPurchases]()

    def __iter__(self) -> Iterator[BudgetLevel]:
        for index in count():
            if index == len(self._found) and not self._find():
                return
            yield self._found[index]

    def at(self, raises: int) -> RunPurchases | None:
        """Return the purchases after `raises` increments; None past the step where everything is bought."""
        while raises >= len(self.buys):
            if not self._find():
                return None
        return self.buys[raises]

    def _find(self) -> bool:
        """Fetch and cache the next budget range; return False if there is none."""
        if level := next(self._levels, None):
            self._found.append(level)
            self.buys += level.buys
        return level is not None


def replace_project(old: ScoredRound, project: Project, instead: Project) -> ScoredRound:
    projects = tuple(instead if other.id == project.id else other for other in old.data.projects)
    return replace(old, data=replace(old.data, projects=projects))


def to_purchase(project: Project, bought: RunPurchase, unit: Number) -> Purchase:
    """Scale the price by `unit` to the round's amounts."""
    price = bought.price * unit
    rho = price / project.cost if project.cost else Fraction(0)
    return Purchase(project.id, project.cost, rho, price, bought.full, bought.part)
