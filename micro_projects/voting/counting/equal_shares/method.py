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

from micro_projects.voting.counting.budget_state import AllocationStep, BudgetState, Terms, spend
from micro_projects.voting.counting.equal_shares.add1 import Add1Result, RunFunction, run_add1
from micro_projects.voting.counting.equal_shares.engine import SharesBackend, shares_of
from micro_projects.voting.counting.equal_shares.purchase_loop import RunPurchase, SharesRun
from micro_projects.voting.counting.equal_shares.ties import completion_ties, decided_ties
from micro_projects.voting.counting.equal_shares.trace import Completion, Purchase, Trace
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rule_types import Allocation, ScoredRound
from micro_projects.voting.counting.ties import Tie


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result under one tie-breaking order: the winning run, all steps and any completion."""

    found: Add1Result
    turns: tuple[AllocationStep, ...]
    completion: Completion | None

    @property
    def winners(self) -> tuple[str, ...]:
        """The ids of the funded projects, in funding order."""
        return tuple(step.project for step in self.turns if step.funded)


@dataclass(frozen=True, slots=True)
class Method:
    """An Equal Shares variant applied to one scored round. `rising`: Add1; `completed`: greedy completion."""

    standing: ScoredRound
    shares: SharesBackend
    rising: bool
    completed: bool

    def outcome(self, rank: Sequence[int]) -> Outcome:
        """Run Equal Shares and any completion. `rank` maps each project index to its tie-breaking rank."""
        result = self._course(rank)
        steps = self._purchases(result.course)
        completion = self._completion(result.course.projects, rank) if self.completed else None
        steps += self._rest(result.course, steps, completion, rank)
        return Outcome(result, tuple(steps), completion)

    def funds(self, project: Project, bought: Sequence[int]) -> bool:
        """Return whether `project` is funded, given the indexes of the projects that Equal Shares `bought`.

        A project not among them is funded only if this variant spends the leftover budget greedily
        (`self.completed`) and that pass selects it.
        """
        if self.standing.places[project.id] in bought:
            return True
        if not self.completed:
            return False
        completion = self._completion(bought, self.ranks())
        steps = zip(completion.contest, completion.purses, strict=False)
        return any(
            candidate.id == project.id
            and budget_state.look(completion.terms, candidate.id, candidate.cost).funded
            for candidate, budget_state in steps
        )

    def ranks(self) -> list[int]:
        scored = self.standing
        tie_keys = [
            scored.ties.key(project, project.cost, scored.votes[project.id], scored.places[project.id])
            for project in scored.data.projects
        ]
        ranks = [0] * len(tie_keys)
        for rank, index in enumerate(sorted(range(len(tie_keys)), key=tie_keys.__getitem__)):
            ranks[index] = rank
        return ranks

    @property
    def step(self) -> Number:
        """The amount by which Add1 raises the per-voter budget at each step."""
        return 1 if self.standing.rule.step is None else self.standing.rule.step

    def related(self, one: int, two: int) -> bool:
        """Return whether two projects are related.

        Projects that share a supporter or an exclusive group may affect each other's purchase.
        """
        groups = self.shares.electorate.groups
        backers = self.shares.backers
        if not set(groups.get(one, ())).isdisjoint(groups.get(two, ())):
            return True
        return not set(backers[one]).isdisjoint(backers[two])

    def _course(self, rank: Sequence[int]) -> Add1Result:
        """Run Equal Shares with this tie-breaking order, raising the per-voter budget stepwise under Add1."""
        run = self.runs(rank)
        if self.rising:
            return run_add1(run, *self.starts(), lambda shares_run: self.within(shares_run.projects))
        shares_run = run(self._share / self.shares.electorate.unit)
        assert shares_run is not None
        return Add1Result(shares_run, 0, None, shares_run.ties)

    @property
    def _share(self) -> Fraction:
        """The budget per ballot cast, or zero if there are none."""
        data = self.standing.data
        return Fraction(data.budget, data.cast) if data.cast else Fraction(0)

    def runs(self, rank: Sequence[int]) -> RunFunction:
        """Return a function that runs Equal Shares from a per-voter budget, breaking ties by `rank`."""

        def run(start: Fraction, lower: SharesRun | None = None, prove: bool = False) -> SharesRun | None:
            return self.shares.run(start, rank, lower, prove)

        return run

    def starts(self) -> tuple[Fraction, Fraction]:
        """Return Add1's first per-voter budget and its increment, in the integer cost unit."""
        rounding_unit = Fraction(self.standing.rule.whole)
        unit = self.shares.electorate.unit
        return floor(self._share / rounding_unit) * rounding_unit / unit, Fraction(self.step) / unit

    def within(self, projects: Sequence[int]) -> bool:
        """Return whether the purchases fit the budget.

        Only the last purchase may exceed the budget, by at most the overshoot allowance.
        """
        budget = self.standing.data.budget
        overshoot = self.standing.rule.overshoot
        costs = [self.standing.data.projects[index].cost for index in projects]
        spent = sum(costs)
        return spent <= budget or (spent <= budget + overshoot * budget and spent - costs[-1] <= budget)

    def _project(self, bought: RunPurchase) -> Project:
        return self.standing.data.projects[bought.project]

    def _purchases(self, shares_run: SharesRun) -> list[AllocationStep]:
        """Return an allocation step for each purchase, with the budget that remained before it."""
        steps = []
        remaining = self.standing.data.budget
        for bought in shares_run.bought:
            project = self._project(bought)
            steps.append(
                AllocationStep(
                    project.id, "bought" if project.cost <= remaining else "bought_over", remaining
                )
            )
            remaining -= project.cost
        return steps

    def _completion(self, bought_indexes: Sequence[int], rank: Sequence[int]) -> Completion:
        """Run the greedy completion on the unbought projects, with the leftover budget and allowance."""
        scored = self.standing
        bought = {
            scored.data.projects[index].id: scored.data.projects[index].cost for index in bought_indexes
        }
        candidates = [
            project for project in scored.data.projects if not project.withdrawn and project.id not in bought
        ]
        candidates.sort(key=lambda project: (-scored.scores[project.id], rank[scored.places[project.id]]))
        remaining = scored.data.budget - sum(bought.values())
        terms = Terms(False, scored.rule.groups())
        taken_groups = {group: name for name in bought for group in terms.groups.get(name, ())}
        allowance = scored.rule.overshoot * scored.data.budget if remaining >= 0 else 0
        _, budget_states = spend(
            BudgetState(max(0, remaining), allowance, taken=taken_groups), terms, candidates
        )
        return Completion(tuple(candidates), tuple(budget_states), terms)

    def _rest(
        self,
        shares_run: SharesRun,
        steps: list[AllocationStep],
        completion: Completion | None,
        rank: Sequence[int],
    ) -> list[AllocationStep]:
        """Return a step per unbought project: its outcome in the greedy pass, or why it was not bought."""
        data = self.standing.data
        if completion is not None:
            rest_steps = []
            for project, budget_state in zip(completion.contest, completion.purses, strict=False):
                step = budget_state.look(completion.terms, project.id, project.cost)
                rest_steps.append(_relabel_as_completed(step))
            remaining = completion.purses[-1].remaining
        else:
            bought = {step.project for step in steps}
            remaining = max(
                0, data.budget - sum(self._project(purchase).cost for purchase in shares_run.bought)
            )
            unbought = [
                project for project in data.projects if not project.withdrawn and project.id not in bought
            ]
            unbought.sort(
                key=lambda project: (
                    -self.standing.scores[project.id],
                    rank[self.standing.places[project.id]],
                )
            )
            rest_steps = [self._unbought(shares_run, project, remaining) for project in unbought]
        return rest_steps + [
            AllocationStep(project.id, "withdrawn", remaining)
            for project in data.projects
            if project.withdrawn
        ]

    def _unbought(self, shares_run: SharesRun, project: Project, remaining: Number) -> AllocationStep:
        """Return the allocation step of a project that was not bought.

        A project that was not bought was either unaffordable or excluded by another.
        """
        exclusion = shares_run.excluded.get(self.standing.places[project.id])
        if exclusion is None:
            return AllocationStep(project.id, "unaffordable", remaining)
        return AllocationStep(
            project.id,
            "excluded",
            remaining,
            by=self.standing.data.projects[exclusion[0]].id,
            group=exclusion[1],
        )


def _relabel_as_completed(step: AllocationStep) -> AllocationStep:
    """Change the outcome `funded` to `completed`.

    `completed` means funded from the budget that Equal Shares left over.
    """
    if step.outcome == "funded":
        return AllocationStep(step.project, "completed", step.remaining)
    if step.outcome == "funded_over":
        return AllocationStep(step.project, "completed_over", step.remaining)
    return step


def allocate(standing: ScoredRound, *, rising: bool, completed: bool) -> Allocation:
    """Run Equal Shares and report decisive ties; `rising` enables Add1, `completed` the greedy pass."""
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
        trace=_build_trace(method, outcome),
    )


def _build_trace(method: Method, outcome: Outcome) -> Trace:
    """Build the record of an Equal Shares count. The amounts are converted back to the round's unit."""
    unit = method.shares.electorate.unit
    result = outcome.found
    costs = [project.cost for project in method.standing.data.projects]

    def to_purchase(bought: RunPurchase) -> Purchase:
        cost = costs[bought.project]
        price = bought.price * unit
        name = method.standing.data.projects[bought.project].id
        rho = price / cost if cost else Fraction(0)
        return Purchase(name, cost, rho, price, bought.full, bought.part)

    return Trace(
        voters=method.standing.data.cast,
        start=result.course.start * unit,
        purchases=tuple(to_purchase(bought) for bought in result.course.bought),
        raises=result.raises,
        step=method.step if method.rising else None,
        dearer=None if result.beyond is None else sum(costs[index] for index in result.beyond.projects),
        completion=outcome.completion,
    )
