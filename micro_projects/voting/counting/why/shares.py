"""Explain why each project was or was not funded under Equal Shares, with or without greedy completion."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction
from math import ceil, floor

from micro_projects.kernel.arguments import renamed
from micro_projects.voting.counting.equal_shares.flows import flows
from micro_projects.voting.counting.equal_shares.trace import Flow, Trace
from micro_projects.voting.counting.purse import AllocationStep
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rules import Count
from micro_projects.voting.counting.why.counterfactuals_money import Money, Supporters
from micro_projects.voting.counting.why.counterfactuals_recount import SharesCount, counterfactuals
from micro_projects.voting.counting.why.explained import Explanation, Part, Shares, plain_number, start_of
from micro_projects.voting.counting.why.greedy import outset, with_turn

OVER = ("bought_over", "completed_over")


@renamed(tell="report")
def explain_shares(
    counted: Count,
    report: Callable[[int, int], object] = lambda done, of: None,
    between: Callable[[], object] = lambda: None,
) -> dict[str, Explanation]:
    """Return each project's explanation for an Equal Shares count, by id in rank order.

    `report` is called with (done, total); `between` is called before each recount.
    """
    trace = counted.allocation.trace
    assert trace is not None
    who = Supporters(counted.data)
    asked = SharesCount(counted, trace, who, Money(who, trace.start, trace.purchases), between)
    told = _Told(counted, trace, asked, flows(counted))
    found: dict[str, Explanation] = {}
    for place, turn in enumerate(counted.allocation.turns, start=1):
        report(place - 1, len(counted.allocation.turns))
        project = told.projects[turn.project]
        plain = _with_turn(outset(counted, project, turn, place), turn)
        if turn.outcome == "withdrawn":
            found[project.id] = replace(plain, shares=told.shares(project, turn))
            continue
        tied = [tie.order for tie in counted.ties if project.id in tie.order]
        more, highest = counterfactuals(asked, project, turn.funded)
        found[project.id] = replace(
            plain,
            tied_with=tuple(dict.fromkeys(p for order in tied for p in order if p != project.id)),
            more_votes=more,
            more_of="best",
            highest_cost=highest,
            searched=trace.step is not None,
            shares=told.shares(project, turn),
        )
    return found


def _with_turn(plain: Explanation, turn: AllocationStep) -> Explanation:
    """Add the details of the project's allocation step, including any amount paid from the overshoot allowance."""
    plain = with_turn(plain, turn)
    over = plain.cost - turn.remaining if turn.outcome in OVER else None
    return replace(plain, over_by=over)


class _Told:
    """Builds each project's `Shares` figures for one Equal Shares count."""

    def __init__(self, counted: Count, trace: Trace, asked: SharesCount, known: Mapping[str, Flow]) -> None:
        """Prepare each project's explanation of the Equal Shares result `counted`, whose purchases are in `trace`.

        `asked` supplies the supporters and their balances; `known` says, by project, where its supporters' money
        went.
        """
        self.counted, self.trace, self.money, self.flows = counted, trace, asked.money, known
        self.who = asked.who
        self.projects = {project.id: project for project in counted.data.projects}
        self.rounds = {purchase.project: t for t, purchase in enumerate(trace.purchases)}
        self.groups = counted.rule.groups()

    def shares(self, project: Project, turn: AllocationStep) -> Shares:
        """Return the project's Equal Shares figures: bought, never affordable, outspent or excluded."""
        trace, flow = self.trace, self.flows[project.id]
        plain = Shares(
            course="never",
            start=start_of(trace),
            supporters=flow.votes,
            money=plain_number(flow.start),
            needed=max(1, ceil(project.cost / trace.start)) if trace.start else None,
            rounds=len(trace.purchases),
        )
        if turn.outcome == "withdrawn":
            return plain
        if project.id in self.rounds:
            return self._bought(plain, self.rounds[project.id], self._own(project))
        own, taken = self._own(project), self._taken(project)
        plain = replace(plain, taken=None if taken is None else taken + 1)
        if taken is not None and len(own) > taken:
            return replace(plain, course="excluded", own=own)
        if flow.start < project.cost or not flow.votes:
            return replace(plain, own=())
        return self._spent(plain, project, flow, len(own), own)

    def _bought(self, plain: Shares, t: int, own: tuple[Number, ...]) -> Shares:
        """Return the explanation `plain` completed with the figures of purchase `t`, in which the project was
        bought.
        """
        bought = self.trace.purchases[t]
        votes = bought.effective_votes
        return replace(
            plain,
            course="bought",
            round=t + 1,
            price=self._up(bought.price),
            full=bought.full,
            part=bought.part,
            effective=None if votes is None else _hundredths(votes),
            own=own,
        )

    def _spent(self, plain: Shares, project: Project, flow: Flow, t: int, own: tuple[Number, ...]) -> Shares:
        """Add the figures for a project that became unaffordable after `t` purchases: what its supporters spent and
        had left.

        Raises RuntimeError if they do not add up to the starting budget.
        """
        rows = self.who.of[project.id]
        left, _ = self.money.pool(t, rows, self.who.weights[rows], None)
        paid = [(self.trace.purchases[r].project, flow.paid[r]) for r in range(t) if flow.paid[r]]
        if flow.start != left + sum(amount for _, amount in paid):
            raise RuntimeError(f"{project.id}: the money of its supporters does not add up")
        printed = _printed([left, *(amount for _, amount in paid)], self.counted.data.step)
        spent = tuple(Part(name, amount) for (name, _), amount in zip(paid, printed[1:], strict=True))
        return replace(plain, course="spent", round=t, left=printed[0], spent=spent, own=own)

    def _own(self, project: Project) -> tuple[Number, ...]:
        """Return the project's effective votes before each purchase, until it is bought, excluded or unaffordable."""
        rows = self.who.of[project.id]
        weights, found = self.who.weights[rows], []
        for t in range(min(self._last(project) + 1, len(self.trace.purchases))):
            price = self.money.price(t, rows, weights, project.cost) if len(rows) else None
            if price is None:
                break
            found.append(_hundredths(project.cost / price) if price else 0)
        return tuple(found)

    def _last(self, project: Project) -> int:
        """Return the index of the last purchase at which the project was still a candidate."""
        taken = self._taken(project)
        return len(self.trace.purchases) if taken is None else taken

    def _taken(self, project: Project) -> int | None:
        """Return the index of the purchase of the project, or of another in its exclusive group; None if there is
        none.
        """
        mine = set(self.groups.get(project.id, ()))
        for t, purchase in enumerate(self.trace.purchases):
            if purchase.project == project.id or mine.intersection(self.groups.get(purchase.project, ())):
                return t
        return None

    def _up(self, amount: Fraction) -> Number:
        """Round `amount` up to the data's unit, because it is reported as "at most"."""
        step = self.counted.data.step
        return plain_number(Fraction(ceil(amount / step) * step))


def _hundredths(value: Fraction) -> Number:
    """Round `value` down to hundredths."""
    return plain_number(Fraction(floor(value * 100), 100))


def _printed(amounts: Sequence[Fraction], step: Number) -> list[Number]:
    """Round amounts to multiples of `step` by largest remainder, so that they sum to the total rounded down.

    The first amount is never rounded up: it is the supporters' leftover balance, which must still read as too
    little.
    """
    whole = [floor(amount / step) for amount in amounts]
    lacking = floor(sum(amounts, Fraction(0)) / step) - sum(whole)
    by_rest = sorted(range(1, len(amounts)), key=lambda i: (whole[i] - amounts[i] / step, i))
    for i in by_rest[:lacking]:
        whole[i] += 1
    return [plain_number(Fraction(n * step)) for n in whole]
