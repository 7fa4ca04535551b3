"""The Method of Equal Shares with cost utilities: `mes`, `mes_add1`, and both with greedy completion (``+greedy``).

Every voter gets an equal share of the budget. A project is bought when its supporters can pay for it together,
starting with the one for which each pays least per unit of cost. Source: Peters, Pierczyński and Skowron,
Proportional Participatory Budgeting with Additive Utilities (2021); equalshares.net.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fractions import Fraction
from math import floor

from micro_projects.voting.counting.equal_shares.course import Bought, SharesRun
from micro_projects.voting.counting.equal_shares.engine import Shares, shares_of
from micro_projects.voting.counting.equal_shares.levels import Raised, Runs, raised
from micro_projects.voting.counting.equal_shares.ties import completion_ties, decided_ties
from micro_projects.voting.counting.equal_shares.trace import Completion, Purchase, Trace
from micro_projects.voting.counting.purse import AllocationStep, BudgetState, Terms, spend
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.standing import Allocation, ScoredRound
from micro_projects.voting.counting.ties import Tie


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result under one tie-breaking order: the winning run, every project's allocation step, and any
    completion.
    """

    found: Raised
    turns: tuple[AllocationStep, ...]
    completion: Completion | None

    @property
    def winners(self) -> tuple[str, ...]:
        """The ids of the funded projects, in funding order."""
        return tuple(turn.project for turn in self.turns if turn.funded)


@dataclass(frozen=True, slots=True)
class Method:
    """An Equal Shares variant applied to one scored round. `rising`: Add1; `completed`: greedy completion."""

    standing: ScoredRound
    shares: Shares
    rising: bool
    completed: bool

    def outcome(self, rank: Sequence[int]) -> Outcome:
        """Run Equal Shares and any completion. `rank` maps each project index to its tie-breaking rank."""
        found = self._course(rank)
        turns = self._purchases(found.course)
        completion = self._completion(found.course.projects, rank) if self.completed else None
        turns += self._rest(found.course, turns, completion, rank)
        return Outcome(found, tuple(turns), completion)

    def funds(self, project: Project, bought: Sequence[int]) -> bool:
        """Return whether `project` is funded, given the indexes of the projects that Equal Shares `bought`.

        A project not among them is funded only if this variant spends the leftover budget greedily
        (`self.completed`) and that pass selects it.
        """
        if self.standing.places[project.id] in bought:
            return True
        if not self.completed:
            return False
        rest = self._completion(bought, self.ranks())
        turns = zip(rest.contest, rest.purses, strict=False)
        return any(p.id == project.id and purse.look(rest.terms, p.id, p.cost).funded for p, purse in turns)

    def ranks(self) -> list[int]:
        """Return each project's rank under the tie-breaking rule, by project index."""
        standing = self.standing
        tie = [
            standing.ties.key(p, p.cost, standing.votes[p.id], standing.places[p.id])
            for p in standing.data.projects
        ]
        found = [0] * len(tie)
        for rank, place in enumerate(sorted(range(len(tie)), key=tie.__getitem__)):
            found[place] = rank
        return found

    @property
    def step(self) -> Number:
        """The amount by which Add1 raises the per-voter budget at each step."""
        return 1 if self.standing.rule.step is None else self.standing.rule.step

    def related(self, one: int, two: int) -> bool:
        """Return whether two projects share a supporter or an exclusive group, so that buying one may affect the
        other.
        """
        groups, backers = self.shares.electorate.groups, self.shares.backers
        if not set(groups.get(one, ())).isdisjoint(groups.get(two, ())):
            return True
        return not set(backers[one]).isdisjoint(backers[two])

    def _course(self, rank: Sequence[int]) -> Raised:
        """Run Equal Shares with this tie-breaking order, raising the per-voter budget stepwise under Add1."""
        run = self.runs(rank)
        if self.rising:
            return raised(run, *self.starts(), lambda course: self.within(course.projects))
        course = run(self._share / self.shares.electorate.unit)
        assert course is not None
        return Raised(course, 0, None, course.ties)

    @property
    def _share(self) -> Fraction:
        """The budget per ballot cast, or zero if there are none."""
        data = self.standing.data
        return Fraction(data.budget, data.cast) if data.cast else Fraction(0)

    def runs(self, rank: Sequence[int]) -> Runs:
        """Return a function that runs Equal Shares from a per-voter budget, breaking ties by `rank`."""

        def run(start: Fraction, lower: SharesRun | None = None, prove: bool = False) -> SharesRun | None:
            """Run Equal Shares once from the per-voter budget `start`."""
            return self.shares.run(start, rank, lower, prove)

        return run

    def starts(self) -> tuple[Fraction, Fraction]:
        """Return the first per-voter budget and its increment for Equal Shares with stepwise raising (Add1), in the
        integer cost unit.
        """
        whole, unit = Fraction(self.standing.rule.whole), self.shares.electorate.unit
        return floor(self._share / whole) * whole / unit, Fraction(self.step) / unit

    def within(self, projects: Sequence[int]) -> bool:
        """Return whether the purchases fit the budget; only the last may exceed it, by at most the overshoot
        allowance.
        """
        budget, over = self.standing.data.budget, self.standing.rule.overshoot
        costs = [self.standing.data.projects[place].cost for place in projects]
        spent = sum(costs)
        return spent <= budget or (spent <= budget + over * budget and spent - costs[-1] <= budget)

    def _project(self, bought: Bought) -> Project:
        """Return the project that a purchase refers to."""
        return self.standing.data.projects[bought.project]

    def _purchases(self, course: SharesRun) -> list[AllocationStep]:
        """Return an allocation step for each purchase, with the budget that remained before it."""
        turns = []
        remaining = self.standing.data.budget
        for bought in course.bought:
            project = self._project(bought)
            turns.append(
                AllocationStep(
                    project.id, "bought" if project.cost <= remaining else "bought_over", remaining
                )
            )
            remaining -= project.cost
        return turns

    def _completion(self, places: Sequence[int], rank: Sequence[int]) -> Completion:
        """Run the greedy completion on the projects not bought (`places` are bought), with the leftover budget and
        allowance.
        """
        standing = self.standing
        bought = {standing.data.projects[place].id: standing.data.projects[place].cost for place in places}
        contest = [p for p in standing.data.projects if not p.withdrawn and p.id not in bought]
        contest.sort(key=lambda p: (-standing.scores[p.id], rank[standing.places[p.id]]))
        left = standing.data.budget - sum(bought.values())
        terms = Terms(False, standing.rule.groups())
        taken = {group: name for name in bought for group in terms.groups.get(name, ())}
        allowance = standing.rule.overshoot * standing.data.budget if left >= 0 else 0
        _, purses = spend(BudgetState(max(0, left), allowance, taken=taken), terms, contest)
        return Completion(tuple(contest), tuple(purses), terms)

    def _rest(
        self,
        course: SharesRun,
        turns: list[AllocationStep],
        completion: Completion | None,
        rank: Sequence[int],
    ) -> list[AllocationStep]:
        """Return a result step for each project that Equal Shares did not buy: its outcome in the greedy pass over
        the leftover budget, or why it was not bought.
        """
        data = self.standing.data
        if completion is not None:
            found = []
            for project, purse in zip(completion.contest, completion.purses, strict=False):
                turn = purse.look(completion.terms, project.id, project.cost)
                found.append(_completed(turn))
            left = completion.purses[-1].remaining
        else:
            bought = {turn.project for turn in turns}
            left = max(0, data.budget - sum(self._project(one).cost for one in course.bought))
            rest = [p for p in data.projects if not p.withdrawn and p.id not in bought]
            rest.sort(key=lambda p: (-self.standing.scores[p.id], rank[self.standing.places[p.id]]))
            found = [self._unbought(course, project, left) for project in rest]
        return found + [AllocationStep(p.id, "withdrawn", left) for p in data.projects if p.withdrawn]

    def _unbought(self, course: SharesRun, project: Project, left: Number) -> AllocationStep:
        """Return the allocation step for a project that was not bought: unaffordable, or excluded by another
        project.
        """
        by = course.excluded.get(self.standing.places[project.id])
        if by is None:
            return AllocationStep(project.id, "unaffordable", left)
        return AllocationStep(
            project.id, "excluded", left, by=self.standing.data.projects[by[0]].id, group=by[1]
        )


def _completed(turn: AllocationStep) -> AllocationStep:
    """Relabel a project's ``funded`` outcome as ``completed``, meaning funded from the budget that Equal Shares
    left over; return other outcomes unchanged.
    """
    if turn.outcome == "funded":
        return AllocationStep(turn.project, "completed", turn.remaining)
    if turn.outcome == "funded_over":
        return AllocationStep(turn.project, "completed_over", turn.remaining)
    return turn


def allocate(standing: ScoredRound, *, rising: bool, completed: bool) -> Allocation:
    """Allocate the budget by the Method of Equal Shares and report every tie that affected the winners.

    `rising` enables Add1 and `completed` the greedy completion.
    """
    shares = shares_of(standing.data, standing.rule)
    method = Method(standing, shares, rising, completed)
    rank = method.ranks()
    outcome = method.outcome(rank)
    ties: list[Tie] = []
    if standing.ties.reported:
        ties = decided_ties(standing, outcome, rank, method.outcome, method.related)
    if standing.ties.reported and outcome.completion is not None:
        ties += completion_ties(standing, outcome.completion)
    costs = {project.id: project.cost for project in standing.data.projects}
    return Allocation(
        winners=outcome.winners,
        spent=sum(costs[project] for project in outcome.winners),
        turns=outcome.turns,
        ties=tuple(ties),
        trace=_trace(method, outcome),
    )


def _trace(method: Method, outcome: Outcome) -> Trace:
    """Build the record of an Equal Shares count (per-voter budget, purchases, raises, greedy completion), with
    amounts converted back to the round's unit.
    """
    unit, found = method.shares.electorate.unit, outcome.found
    costs = [project.cost for project in method.standing.data.projects]

    def purchase(bought: Bought) -> Purchase:
        """Convert an internal purchase record to a `Purchase` in the round's own currency units."""
        cost, price = costs[bought.project], bought.price * unit
        name = method.standing.data.projects[bought.project].id
        rho = price / cost if cost else Fraction(0)
        return Purchase(name, cost, rho, price, bought.full, bought.part)

    return Trace(
        voters=method.standing.data.cast,
        start=found.course.start * unit,
        purchases=tuple(purchase(bought) for bought in found.course.bought),
        raises=found.raises,
        step=method.step if method.rising else None,
        dearer=None if found.beyond is None else sum(costs[place] for place in found.beyond.projects),
        completion=outcome.completion,
    )
