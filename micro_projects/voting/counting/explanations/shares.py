"""Explain why each project was or was not funded under Equal Shares, with or without greedy completion."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction
from math import ceil, floor

from micro_projects.voting.counting.budget_state import AllocationStep
from micro_projects.voting.counting.equal_shares.flows import flows
from micro_projects.voting.counting.equal_shares.trace import SupporterFunds, Trace
from micro_projects.voting.counting.explanations.counterfactuals_money import Supporters, VoterBalances
from micro_projects.voting.counting.explanations.counterfactuals_recount import (
    SharesRecounter,
    counterfactuals,
)
from micro_projects.voting.counting.explanations.explanation_data import (
    Explanation,
    SharesFigures,
    SupporterSpending,
    plain_number,
    start_of,
)
from micro_projects.voting.counting.explanations.greedy import add_step_details, build_base_explanation
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rules import Count

OVER = ("bought_over", "completed_over")


def explain_shares(
    counted: Count,
    report: Callable[[int, int], object] = lambda done, of: None,
    between: Callable[[], object] = lambda: None,
) -> dict[str, Explanation]:
    """Explain each project in rank order; `report` gets (done, total), `between` precedes recounts."""
    trace = counted.allocation.trace
    assert trace is not None
    supporters = Supporters(counted.data)
    recounter = SharesRecounter(
        counted, trace, supporters, VoterBalances(supporters, trace.start, trace.purchases), between
    )
    explainer = _SharesExplainer(counted, trace, recounter, flows(counted))
    explanations: dict[str, Explanation] = {}
    for rank, step in enumerate(counted.allocation.turns, start=1):
        report(rank - 1, len(counted.allocation.turns))
        project = explainer.projects[step.project]
        explanation = _add_step_and_overshoot(build_base_explanation(counted, project, step, rank), step)
        if step.outcome == "withdrawn":
            explanations[project.id] = replace(explanation, shares=explainer.shares(project, step))
            continue
        tied = [tie.order for tie in counted.ties if project.id in tie.order]
        extra_votes, highest_cost = counterfactuals(recounter, project, step.funded)
        explanations[project.id] = replace(
            explanation,
            tied_with=tuple(dict.fromkeys(other for order in tied for other in order if other != project.id)),
            more_votes=extra_votes,
            more_of="best",
            highest_cost=highest_cost,
            searched=trace.step is not None,
            shares=explainer.shares(project, step),
        )
    return explanations


def _add_step_and_overshoot(explanation: Explanation, step: AllocationStep) -> Explanation:
    """Add the details of the project's allocation step, including any amount paid from the overshoot allowance."""
    explanation = add_step_details(explanation, step)
    overshoot = explanation.cost - step.remaining if step.outcome in OVER else None
    return replace(explanation, over_by=overshoot)


class _SharesExplainer:
    """Builds each project's `SharesFigures` figures for one Equal Shares count."""

    def __init__(
        self, counted: Count, trace: Trace, asked: SharesRecounter, known: Mapping[str, SupporterFunds]
    ) -> None:
        """Prepare each project's explanation of the Equal Shares result `counted`, whose purchases are in `trace`.

        `asked` supplies the supporters and their balances; `known` says, by project, where its supporters' money
        went.
        """
        self.counted = counted
        self.trace = trace
        self.money = asked.money
        self.flows = known
        self.who = asked.who
        self.projects = {project.id: project for project in counted.data.projects}
        self.rounds = {purchase.project: t for t, purchase in enumerate(trace.purchases)}
        self.groups = counted.rule.groups()

    def shares(self, project: Project, turn: AllocationStep) -> SharesFigures:
        """Return the project's Equal Shares figures: bought, never affordable, outspent or excluded."""
        trace = self.trace
        flow = self.flows[project.id]
        figures = SharesFigures(
            course="never",
            start=start_of(trace),
            supporters=flow.votes,
            money=plain_number(flow.start),
            needed=max(1, ceil(project.cost / trace.start)) if trace.start else None,
            rounds=len(trace.purchases),
        )
        if turn.outcome == "withdrawn":
            return figures
        if project.id in self.rounds:
            return self._bought(figures, self.rounds[project.id], self._own(project))
        effective_votes = self._own(project)
        taken_at = self._taken(project)
        figures = replace(figures, taken=None if taken_at is None else taken_at + 1)
        if taken_at is not None and len(effective_votes) > taken_at:
            return replace(figures, course="excluded", own=effective_votes)
        if flow.start < project.cost or not flow.votes:
            return replace(figures, own=())
        return self._spent(figures, project, flow, len(effective_votes), effective_votes)

    def _bought(self, figures: SharesFigures, t: int, effective_votes: tuple[Number, ...]) -> SharesFigures:
        """Complete `figures` with those of purchase `t`, in which the project was bought."""
        purchase = self.trace.purchases[t]
        votes = purchase.effective_votes
        return replace(
            figures,
            course="bought",
            round=t + 1,
            price=self._up(purchase.price),
            full=purchase.full,
            part=purchase.part,
            effective=None if votes is None else _floor_to_hundredths(votes),
            own=effective_votes,
        )

    def _spent(
        self,
        figures: SharesFigures,
        project: Project,
        flow: SupporterFunds,
        t: int,
        effective_votes: tuple[Number, ...],
    ) -> SharesFigures:
        """Add what supporters spent and had left after `t` purchases, which must add up to their start."""
        rows = self.who.of[project.id]
        remaining, _ = self.money.pool(t, rows, self.who.weights[rows], None)
        paid = [
            (self.trace.purchases[index].project, flow.paid[index]) for index in range(t) if flow.paid[index]
        ]
        if flow.start != remaining + sum(amount for _, amount in paid):
            raise RuntimeError(f"{project.id}: the money of its supporters does not add up")
        rounded = _round_by_largest_remainder(
            [remaining, *(amount for _, amount in paid)], self.counted.data.step
        )
        spent = tuple(
            SupporterSpending(name, amount) for (name, _), amount in zip(paid, rounded[1:], strict=True)
        )
        return replace(figures, course="spent", round=t, left=rounded[0], spent=spent, own=effective_votes)

    def _own(self, project: Project) -> tuple[Number, ...]:
        """Return the project's effective votes before each purchase, until it is bought, excluded or unaffordable."""
        rows = self.who.of[project.id]
        weights = self.who.weights[rows]
        effective_votes = []
        for t in range(min(self._last(project) + 1, len(self.trace.purchases))):
            price = self.money.price(t, rows, weights, project.cost) if len(rows) else None
            if price is None:
                break
            effective_votes.append(_floor_to_hundredths(project.cost / price) if price else 0)
        return tuple(effective_votes)

    def _last(self, project: Project) -> int:
        """Return the index of the last purchase at which the project was still a candidate."""
        taken_at = self._taken(project)
        return len(self.trace.purchases) if taken_at is None else taken_at

    def _taken(self, project: Project) -> int | None:
        """Return the index of the purchase of the project or a rival in its exclusive group, or None."""
        own_groups = set(self.groups.get(project.id, ()))
        for t, purchase in enumerate(self.trace.purchases):
            if purchase.project == project.id or own_groups.intersection(
                self.groups.get(purchase.project, ())
            ):
                return t
        return None

    def _up(self, amount: Fraction) -> Number:
        """Round `amount` up to the data's unit, because it is reported as "at most"."""
        step = self.counted.data.step
        return plain_number(Fraction(ceil(amount / step) * step))


def _floor_to_hundredths(value: Fraction) -> Number:
    return plain_number(Fraction(floor(value * 100), 100))


def _round_by_largest_remainder(amounts: Sequence[Fraction], step: Number) -> list[Number]:
    """Round amounts to multiples of `step` by largest remainder, so that they sum to the total rounded down.

    The first amount is never rounded up: it is the supporters' leftover balance, which must still read as too
    little.
    """
    units = [floor(amount / step) for amount in amounts]
    missing_units = floor(sum(amounts, Fraction(0)) / step) - sum(units)
    by_remainder = sorted(range(1, len(amounts)), key=lambda i: (units[i] - amounts[i] / step, i))
    for i in by_remainder[:missing_units]:
        units[i] += 1
    return [plain_number(Fraction(count * step)) for count in units]
