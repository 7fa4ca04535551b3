"""Counting a changed round again under `mes_add1`, only at the starts where the change can matter.

Until a project is bought, a round in which it costs something else, or has more supporters, buys what the round
without it buys. So the levels of that round (starts that buy the same) are gone through once, and of each is kept
the highest cost at which the project could have been bought anywhere in it, and the least number of further
supporters. A level that this shuts out is passed over; in the others the changed round is counted. The result is
that of counting every start.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction
from itertools import count, groupby, islice
from operator import itemgetter

import numpy as np

from micro_projects.voting.counting.equal_shares.course import Bought, Course
from micro_projects.voting.counting.equal_shares.engine import shares_of
from micro_projects.voting.counting.equal_shares.lanes import Buys, Lanes
from micro_projects.voting.counting.equal_shares.levels import Level, Raised, climb
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.equal_shares.numpy import Shares
from micro_projects.voting.counting.equal_shares.trace import Purchase
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.standing import Standing
from micro_projects.voting.counting.why.counterfactuals_money import NEAR, Money, Supporters
from micro_projects.voting.counting.why.counterfactuals_shares import SharesWhatIf

MANY = 96
"""Starts looked at together."""
LONG = 32
"""Starts that buy the same: from so many on it is quicker to prove it than to look at each."""


class Most(Money):
    """What each row has at most before each purchase at any start of a level: for bounds, not for sums."""

    def __init__(self, who: Supporters, start: Fraction, purchases: Sequence[Purchase]) -> None:
        self.who, self.start = who, start
        self.has = np.full((len(purchases) + 1, len(who.weights)), float(start) * (1 + NEAR))
        for t, bought in enumerate(purchases):
            rows = who.of[bought.project]
            self.has[t + 1] = self.has[t]
            self.has[t + 1, rows] = np.maximum(self.has[t, rows] - float(bought.price), 0)


@dataclass(slots=True)
class Known:
    """A level, and what it takes to be bought in it: the highest cost (a float not below it), and the least number
    of further supporters (not above it)."""

    level: Level
    shared: bool = True
    """Whether it is one of the round itself."""
    reach: dict[str, tuple[float, float]] = field(default_factory=dict)


class Levels:
    """The levels of a count by `mes_add1`, found as far as somebody asks."""

    def __init__(self, standing: Standing, who: Supporters, winners: Collection[str]) -> None:
        self._standing, self._who, self._winners = standing, who, winners
        self._open = [p for p in standing.data.projects if not p.withdrawn]
        self._all = Kept(map(Known, _climbed(standing)))
        self._others: dict[str, Kept] = {}
        self._ended: dict[str, int] = {}
        self._known: dict[str, tuple[Number | None, dict[int, Buys]]] = {}

    def count(self, method: Method, project: Project, more: int) -> Raised:
        """What `method` finds: it counts the round with `project` changed. `more`: by how many supporters."""
        starts, waiting, last = self._starts(method, project, more), list[int](), 0
        ended = self._ended.get(project.id, 0)
        near = range(ended + 1, ended + 1 + LONG)  # where the last search ended, this one often does
        for known in self._without(project):
            level, last = known.level, known.level.last
            shut_out = self._is_shut_out(known, project, more)
            ends = shut_out and level.first > 0 and not method.within(level.course.projects)
            if not shut_out and last - level.first < LONG:
                waiting += range(level.first, last + 1)
            if waiting and (ends or len(waiting) >= MANY or last in near or last - level.first >= LONG):
                if found := starts.among(waiting):
                    self._ended[project.id] = found.raises
                    return found
                waiting = []
            if ends:
                return Raised(starts.course(level.first - 1), level.first - 1, level.course, [])
            if not shut_out and last - level.first >= LONG and (found := starts.climbed(level.first, last)):
                return found
        found = (starts.among(waiting) if waiting else None) or starts.climbed(last)
        assert found is not None
        return found

    def _starts(self, method: Method, project: Project, more: int) -> Starts:
        """What is found at one cost is kept for the next higher: the search asks for both."""
        if more:
            return Starts(method)
        step = self._standing.data.step
        known = self._known.pop(project.id, (None, {}))
        if known[0] == project.cost:
            return Starts(method, known[1])
        starts = Starts(
            method, dearer=(self._standing.places[project.id], float(step / method.shares.electorate.unit))
        )
        self._known[project.id] = project.cost + step, starts.known
        return starts

    def _without(self, project: Project) -> Kept:
        """The levels of the round without it: those of the round itself until it is bought."""
        if project.id not in self._others:
            self._others[project.id] = Kept(self._until_bought(project))
        return self._others[project.id]

    def _until_bought(self, project: Project) -> Iterator[Known]:
        place = self._standing.places[project.id]
        for known in self._all:
            if place in known.level.course.projects:
                own = self._standing.data.projects[place]  # at another cost the round may have another unit
                gone = replace(own, withdrawn=True)
                for level in _climbed(changed(self._standing, project, gone), known.level.first):
                    yield Known(level, shared=False)
                return
            yield known

    def _is_shut_out(self, known: Known, project: Project, more: int) -> bool:
        """Whether it is bought at no start of the level."""
        if project.id not in known.reach:
            bought = known.level.course.projects
            wanted = [p for p in self._open if self._standing.places[p.id] not in bought]
            known.reach = dict(self._reach(known.level, wanted if known.shared else [project]))
        cost, voters = known.reach[project.id]
        return more < voters if more else project.cost > cost

    def _reach(self, level: Level, projects: Iterable[Project]) -> Iterator[tuple[str, tuple[float, float]]]:
        """Prices as at the poorest start, money as at the richest: it is bought for no more anywhere between."""
        money = Most(self._who, level.course.start * self._standing.data.step, self._purchases(level.course))
        asked = SharesWhatIf(self._standing, money, self._purchases(level.poorer))
        for project in projects:
            least = 0 if project.id in self._winners else asked.least_more(project)
            yield project.id, (asked.most_cost(project), least)

    def _purchases(self, course: Course) -> tuple[Purchase, ...]:
        data = self._standing.data
        return tuple(purchase(data.projects[one.project], one, data.step) for one in course.bought)


class Starts:
    """The starts of one round: at which of them its count ends."""

    def __init__(
        self,
        method: Method,
        known: dict[int, Buys] | None = None,
        dearer: tuple[int, float] = (-1, 0.0),
        within: bool = True,
    ) -> None:
        self._method, rank = method, method.ranks()
        self._run, self._starts = method.runs(rank), method.starts()
        self._lanes = None
        if isinstance(method.shares, Shares):
            enough = float(method.standing.data.budget / method.shares.electorate.unit) if within else 0.0
            self._lanes = Lanes(method.shares, rank, dearer, enough)
        self.known = {} if known is None else known
        """What is bought after so many raises, by what was found before."""

    def course(self, raises: int) -> Course:
        """Exactly what is bought after so many raises."""
        found = self._run(self._starts[0] + raises * self._starts[1])
        assert found is not None
        return found

    def _bought(self, raises: Sequence[int]) -> Iterator[Buys]:
        first, step = self._starts
        asked = [n for n in raises if n not in self.known]
        if self._lanes and asked:
            found = self._lanes.bought([first + n * step for n in asked])
            self.known |= {n: bought for n, bought in zip(asked, found, strict=True) if bought}
        for n in raises:
            if n in self.known:
                yield self.known[n]
            else:  # floats cannot tell
                course = self.course(n)
                yield Buys(tuple(course.projects), bool(course.short))

    def among(self, raises: Sequence[int]) -> Raised | None:
        """The count, when it ends at one of these starts and at none before."""
        for n, bought in zip(raises, self._bought(raises), strict=True):
            if n and not self._method.within(bought.projects):
                return Raised(self.course(n - 1), n - 1, self.course(n), [])
            if not bought.short:
                return Raised(self.course(n), n, None, [])
        return None

    def levels(self, since: int) -> Iterator[Level]:
        """From one start upwards, until nothing is left that more money could buy."""
        while True:
            every = range(since, since + MANY)
            for buys, same in groupby(zip(self._bought(every), every, strict=True), key=itemgetter(0)):
                numbers = [n for _, n in same]
                if not buys.short:
                    yield self._level(numbers[0], numbers[0])
                    return
                for first in range(numbers[0], numbers[-1] + 1, LONG):
                    yield self._level(first, min(first + LONG - 1, numbers[-1]))
            since += MANY

    def _level(self, first: int, last: int) -> Level:
        highest = self.course(last)
        return Level(first, last, highest, self.course(first) if first < last else highest)

    def climbed(self, since: int, until: int | None = None) -> Raised | None:
        """The same for all starts from one to another, or until it ends."""
        course = None
        for level in climb(self._run, *self._starts, since, until):
            if level.first and not self._method.within(level.course.projects):
                return Raised(course or self.course(level.first - 1), level.first - 1, level.course, [])
            course = level.course
            if not course.short:
                return Raised(course, level.last, None, [])
        return None


class Kept:
    """Levels that were found stay."""

    def __init__(self, levels: Iterator[Known]) -> None:
        self._levels, self._found = levels, list[Known]()

    def __iter__(self) -> Iterator[Known]:
        for at in count():
            if at == len(self._found):
                self._found.extend(islice(self._levels, 1))
            if at == len(self._found):
                return
            yield self._found[at]


def _climbed(standing: Standing, since: int = 0) -> Iterator[Level]:
    method = Method(standing, shares_of(standing.data, standing.rule), rising=True, completed=False)
    return Starts(method, within=False).levels(since)


def changed(old: Standing, project: Project, instead: Project) -> Standing:
    """The standing round with one line of its list changed."""
    projects = tuple(instead if other.id == project.id else other for other in old.data.projects)
    return replace(old, data=replace(old.data, projects=projects))


def purchase(project: Project, bought: Bought, unit: Number) -> Purchase:
    """One of a course, in the data's amounts."""
    price = bought.price * unit
    rho = price / project.cost if project.cost else Fraction(0)
    return Purchase(project.id, project.cost, rho, price, bought.full, bought.part)
