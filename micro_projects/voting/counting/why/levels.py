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

from micro_projects.voting.counting.equal_shares.course import Bought
from micro_projects.voting.counting.equal_shares.lanes import Buys, Lanes
from micro_projects.voting.counting.equal_shares.levels import climb
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.equal_shares.numpy import Shares
from micro_projects.voting.counting.equal_shares.trace import Purchase
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.standing import ScoredRound
from micro_projects.voting.counting.why.backing import Backing
from micro_projects.voting.counting.why.counterfactuals_money import NEAR, Money, Supporters
from micro_projects.voting.counting.why.counterfactuals_shares import SharesWhatIf

MANY = 96
"""The number of per-voter budgets evaluated in one batch."""
FEW = 16
"""The number of extra steps evaluated beyond where Add1 is expected to stop."""
LONG = 32
"""Maximum number of steps in one level; longer levels have looser bounds."""
FAR = 128
"""Evaluating this many steps takes about as long as striding to the next additional purchase."""


class Most(Money):
    """Upper bounds on each row's balance before each purchase, valid across a level. Not for exact sums."""

    def __init__(self, who: Supporters, start: Fraction, purchases: Sequence[Purchase]) -> None:
        """Compute upper bounds on the balances of the voters `who` before each Equal Shares purchase, from the
        per-voter budget `start`.
        """
        self.who, self.start = who, start
        self.has = np.full((len(purchases) + 1, len(who.weights)), float(start) * (1 + NEAR))
        for t, bought in enumerate(purchases):
            rows = who.of[bought.project]
            self.has[t + 1] = self.has[t]
            self.has[t + 1, rows] = np.maximum(self.has[t, rows] - float(bought.price), 0)


@dataclass(frozen=True, slots=True)
class Ended:
    """Where Add1 stopped: the number of `raises` and the projects bought.

    `beyond`: the next step's over-budget purchases.
    """

    raises: int
    bought: Sequence[int]
    beyond: Sequence[int] | None = None


@dataclass(slots=True)
class Known:
    """A level: consecutive Add1 steps, from step `first`, that make the same purchases in the same order."""

    first: int
    richest: Fraction
    """The level's highest per-voter budget, in the data's amounts."""
    buys: Sequence[Buys]
    shared: bool = False
    """Whether this is a level of the unchanged round, shared by all projects."""
    reach: dict[tuple[str, bool], float] = field(default_factory=dict)
    """Cached bounds for buying a project here: (id, False) → upper bound on its cost; (id, True) → lower bound on
    the extra supporters it needs.
    """


@dataclass(frozen=True, slots=True)
class Without:
    """The purchases at each Add1 step of the round without the project at index `place`."""

    place: int
    buys: Sequence[Buys]


class Levels:
    """The levels of an Add1 count, computed lazily. `raises` is the step at which that count stopped."""

    def __init__(self, backing: Backing, who: Supporters, winners: Collection[str], raises: int = 0) -> None:
        """Prepare what-if recounts of Equal Shares with a rising per-voter budget (Add1).

        `backing` and `who` index the supporters. The original count chose `winners` after `raises` increments.
        """
        self._backing, self._who, self._winners, self._raises = backing, who, winners, raises
        self._standing = backing.standing
        self._open = [p for p in self._standing.data.projects if not p.withdrawn]
        self._all = Kept(
            replace(known, shared=True) for known in self._starts(self._standing).levels(0, raises)
        )
        self._others: dict[str, Kept] = {}
        self._ended: dict[str, int] = {}

    def count(self, method: Method, project: Project, more: int) -> Ended:
        """Recount under Equal Shares with a rising per-voter budget (Add1), with `project` changed in cost or given
        `more` extra supporters.

        Returns the number of raises, the projects bought and the next step's over-budget purchases.
        """
        found = self._count(Starts(method), project, more)
        self._ended[project.id] = found.raises
        return found

    def _count(self, starts: Starts, project: Project, more: int) -> Ended:
        """Return the final step and purchases of an Equal Shares recount with a rising per-voter budget (Add1),
        evaluating in batches only the steps at which the changed project may be bought.
        """
        levels, waiting, last = self._without(project), list[int](), 0
        # It often stops where this project's previous recount did.
        likely = self._ended.get(project.id, self._raises) + 1
        without = Without(self._standing.places[project.id], levels.buys)
        for known in levels:
            may, last = self._may_buy(known, project, more), known.first + len(known.buys) - 1
            bought = known.buys[0].projects
            ends = not may and known.first > 0 and not starts.within(bought)
            if may:
                waiting += range(known.first, last + 1)
            if waiting and (ends or len(waiting) >= MANY or last >= likely):
                if found := starts.among(waiting, without):
                    return found
                waiting, likely = [], last + FEW if last >= likely else likely
            if ends:
                return Ended(known.first - 1, starts.at(known.first - 1, without), bought)
            if not waiting and len(known.buys) == LONG and (far := starts.leap(last, without)):
                return starts.climbed(far)
        return starts.among(waiting, without) or starts.climbed(last)

    def _without(self, project: Project) -> Kept:
        """Return the cached Equal Shares purchases, by range of per-voter budgets, for the round without `project`."""
        if project.id not in self._others:
            self._others[project.id] = Kept(self._until_bought(project))
        return self._others[project.id]

    def _until_bought(self, project: Project) -> Iterator[Known]:
        """Yield the ranges of per-voter budgets with the same Equal Shares purchases for the round without
        `project`: the original ones until it is first bought, then recomputed ones.
        """
        place = self._standing.places[project.id]
        for known in self._all:
            if place in known.buys[0].projects:
                # Use the original cost: another one may change the round's unit.
                own = self._standing.data.projects[place]
                gone = replace(own, withdrawn=True)
                starts = self._starts(changed(self._standing, project, gone))
                yield from starts.levels(known.first, self._raises, partial(self._before, place))
                return
            yield known

    def _before(self, place: int, raises: int) -> Buys:
        """Return what Equal Shares bought before project `place` after `raises` increases of the per-voter budget;
        the round without that project starts with the same purchases.
        """
        buys = self._all.at(raises) or Buys()
        return buys.first(buys.projects.index(place)) if place in buys.projects else buys

    def _starts(self, standing: ScoredRound) -> Starts:
        """Build the helper that runs Equal Shares on a modified round at chosen steps of a rising per-voter budget
        (Add1).
        """
        return Starts(Method(standing, self._backing.shares(standing), rising=True, completed=False))

    def _may_buy(self, known: Known, project: Project, more: int) -> bool:
        """Return False if Equal Shares certainly does not buy the project, at its cost or with `more` extra
        supporters, at any per-voter budget in the range `known`.
        """
        if (project.id, more > 0) not in known.reach:
            self._reach(known, project, more > 0)
        reach = known.reach[project.id, more > 0]
        return more >= reach if more else float(project.cost) <= reach

    def _reach(self, known: Known, project: Project, more: bool) -> None:
        """Cache in `known`, a range of Equal Shares per-voter budgets, the highest cost at which the project could
        be bought there or, with `more`, the fewest extra supporters it needs.

        Uses prices from the range's lowest budget and balances from its highest, so the bound holds throughout.
        """
        data, places, poorest, richest = (
            self._standing.data,
            self._standing.places,
            known.buys[0],
            known.buys[-1],
        )
        purchases = []
        for t, place in enumerate(richest.projects):
            one, most = data.projects[place], (poorest.prices[t] + poorest.errors[t]) * (1 + NEAR)
            rho, price = most / one.cost if one.cost else 0, max(richest.prices[t] - richest.errors[t], 0)
            purchases.append(Purchase(one.id, one.cost, Fraction(rho), Fraction(price), 0, 0))
        asked = SharesWhatIf(self._standing, Most(self._who, known.richest, purchases), tuple(purchases))
        others = [
            p
            for p in self._open
            if known.shared and places[p.id] not in richest.projects and p.id != project.id
        ]
        for one in (project, *(p for p in others if not (more and p.id in self._winners))):
            own = data.projects[places[one.id]]
            known.reach[one.id, more] = float(
                asked.least_more(own).min() if more else asked.most_cost(own).max()
            )


class Starts:
    """Evaluates one round at chosen Add1 steps, to find the step at which its count stops."""

    def __init__(self, method: Method) -> None:
        """Prepare to run the Equal Shares variant `method` at chosen steps of its rising per-voter budget (Add1)."""
        self._shares, self._rank = method.shares, method.ranks()
        self._run, self._starts, self.within = method.runs(self._rank), method.starts(), method.within
        budget = method.standing.data.budget / method.shares.electorate.unit
        self._budget = float(budget), float(budget * (1 + method.standing.rule.overshoot))
        self._known: dict[int, Buys] = {}
        """The purchases by Add1 step, as far as computed."""

    @cached_property
    def _lanes(self) -> Lanes | None:
        """Return the runner for many per-voter budgets at once, or None if the backend does not support it."""
        return Lanes(self._shares, self._rank) if isinstance(self._shares, Shares) else None

    def _start(self, raises: int) -> Fraction:
        """Return the Equal Shares per-voter budget after this many increments."""
        return self._starts[0] + raises * self._starts[1]

    def _rounded(self, raises: Sequence[int]) -> list[float]:
        """Return the Equal Shares per-voter budget after each of these numbers of increments, as floats rounded
        once.
        """
        common = lcm(*(amount.denominator for amount in self._starts))
        first, step = (int(amount * common) for amount in self._starts)
        return [(first + n * step) / common for n in raises]

    def _bought(
        self, raises: Sequence[int], without: Without | None = None, begun: Sequence[Buys] = ()
    ) -> Iterator[Buys]:
        """Yield and cache the Equal Shares purchases after each number of per-voter budget increments in `raises`,
        using floats where they suffice.

        With `without`, the purchases of the round lacking the changed project, runs go only as far as needed to
        find where the count stops.
        """
        found: Sequence[Buys | None] = [None] * len(raises)
        if raises and self._lanes:
            starts = self._rounded(raises)
            if without:
                begun = self._lanes.before(without.place, starts, [without.buys[n] for n in raises])
            found = self._lanes.bought(starts, begun, self._budget if without else None)
        for n, bought in zip(raises, found, strict=True):
            self._known[n] = bought or self._exactly(n)
            yield self._known[n]

    def _exactly(self, raises: int) -> Buys:
        """Return the Equal Shares purchases after `raises` increments of the per-voter budget from an exact run,
        for cases that floats cannot decide.
        """
        course = self._run(self._start(raises))
        assert course is not None
        prices = [float(one.price * self._shares.electorate.unit) for one in course.bought]
        return Buys(tuple(course.projects), bool(course.short), prices, [0.0] * len(prices))

    def _found(self, raises: int, without: Without) -> Buys:
        """Return the cached Equal Shares purchases after `raises` increments of the per-voter budget or, if that
        step was skipped, those of the round `without` the changed project.
        """
        return self._known.get(raises) or without.buys[raises]

    def at(self, raises: int, without: Without) -> Sequence[int]:
        """Return the indexes of all projects that Equal Shares buys after `raises` increments of the per-voter
        budget, completing a partial run if needed.
        """
        found = self._found(raises, without)
        return (found if found.whole else self._exactly(raises)).projects

    def among(self, raises: Sequence[int], without: Without) -> Ended | None:
        """Return the final step and purchases if raising the Equal Shares per-voter budget (Add1) stops at one of
        the steps `raises`, else None. It must not have stopped earlier.
        """
        for n, bought in zip(raises, self._bought(raises, without), strict=True):
            if n and not self.within(bought.projects):
                return Ended(n - 1, self.at(n - 1, without), bought.projects)
            if not bought.short:
                return Ended(n, bought.projects)
        return None

    def levels(
        self, since: int, likely: int, begun: Callable[[int], Buys] = lambda raises: Buys()
    ) -> Iterator[Known]:
        """Yield the ranges of Equal Shares per-voter budgets that make the same purchases, from increment `since`
        until more money could buy nothing more.

        `likely` is the step beyond which few are needed. `begun` gives a step's known first purchases.
        """
        while True:
            raises = range(since, since + min(MANY, abs(likely - since) + FEW))
            for buys, same in groupby(self._bought(raises, begun=[begun(n) for n in raises])):
                while level := list(islice(same, LONG if buys.short else 1)):
                    richest = self._start(since + len(level) - 1) * self._shares.electorate.unit
                    yield Known(since, richest, level)
                    if not buys.short:
                        return
                    since += len(level)

    def leap(self, raises: int, without: Without) -> int | None:
        """Return a much higher number of per-voter budget increments up to which the Equal Shares purchases
        provably stay the same, or None if none is far enough to be worth skipping to.

        A project cannot be bought until its supporters' starting budgets cover its cost. If only projects with very
        few supporters remain, that is thousands of steps away.
        """
        electorate, votes, (first, step) = self._shares.electorate, self._shares.votes, self._starts
        bought, groups = set(self._found(raises, without).projects), electorate.groups
        taken = {group for p in bought for group in groups.get(p, ())}
        short = [
            p for p in electorate.open if p not in bought and votes(p) and taken.isdisjoint(groups.get(p, ()))
        ]
        far = (min((electorate.costs[p] // votes(p) for p in short), default=0) - first) // step - 1
        if far - raises < FAR * max(1, len(short)):
            return None
        return far if self._run(self._start(far), self._run(self._start(raises)), prove=True) else None

    def climbed(self, since: int) -> Ended:
        """Raise the Equal Shares per-voter budget with exact runs from increment `since`, and return the final step
        and its purchases. The count must not have stopped earlier.
        """
        ended: Ended | None = None
        for level in climb(self._run, *self._starts, since):
            if level.first and not self.within(level.course.projects):
                before = ended.bought if ended else self._exactly(level.first - 1).projects
                return Ended(level.first - 1, before, level.course.projects)
            ended = Ended(level.last, level.course.projects)
        assert ended is not None
        return ended


class Kept:
    """A lazy cache over an iterator of Add1 levels. `buys`: the purchases at each step found so far."""

    def __init__(self, levels: Iterator[Known]) -> None:
        """Create a lazy cache over `levels`, the ranges of per-voter budgets that give the same Equal Shares
        purchases.
        """
        self._levels, self._found, self.buys = levels, list[Known](), list[Buys]()

    def __iter__(self) -> Iterator[Known]:
        """Yield the ranges of per-voter budgets with the same Equal Shares purchases, computing and caching them as
        needed.
        """
        for at in count():
            if at == len(self._found) and not self._find():
                return
            yield self._found[at]

    def at(self, raises: int) -> Buys | None:
        """Return the Equal Shares purchases after `raises` increments of the per-voter budget, computing them if
        needed; None past the step where everything is bought.
        """
        while raises >= len(self.buys):
            if not self._find():
                return None
        return self.buys[raises]

    def _find(self) -> bool:
        """Fetch and cache the next range of per-voter budgets with the same Equal Shares purchases; return False if
        there is none.
        """
        if known := next(self._levels, None):
            self._found.append(known)
            self.buys += known.buys
        return known is not None


def changed(old: ScoredRound, project: Project, instead: Project) -> ScoredRound:
    """Return a copy of the scored round with `project` replaced by `instead`."""
    projects = tuple(instead if other.id == project.id else other for other in old.data.projects)
    return replace(old, data=replace(old.data, projects=projects))


def purchase(project: Project, bought: Bought, unit: Number) -> Purchase:
    """Convert an internal Equal Shares purchase record to a `Purchase`, scaling its price by `unit` to the round's
    amounts.
    """
    price = bought.price * unit
    rho = price / project.cost if project.cost else Fraction(0)
    return Purchase(project.id, project.cost, rho, price, bought.full, bought.part)
