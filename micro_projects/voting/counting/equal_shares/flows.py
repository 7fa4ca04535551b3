"""Replay an Equal Shares count to find, exactly, what each project's supporters had, paid and have left.

Only the `Count` is needed.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from micro_projects.voting.counting.equal_shares.engine import SharesBackend, shares_of
from micro_projects.voting.counting.equal_shares.purchase_loop import Run
from micro_projects.voting.counting.equal_shares.trace import ProjectPosition, SupporterFunds, Trace
from micro_projects.voting.counting.rules import Count


@dataclass(frozen=True, slots=True)
class _Replay:
    """An Equal Shares count prepared for replay."""

    counted: Count
    trace: Trace
    shares: SharesBackend

    @classmethod
    def of(cls, counted: Count) -> _Replay:
        trace = counted.allocation.trace
        if trace is None:
            raise ValueError(f"{counted.rule.name} is no rule of equal shares")
        return cls(counted, trace, shares_of(counted.data, counted.rule))

    def runs(self) -> Iterator[Run]:
        """Yield the same mutable state of balances before each purchase and after the last."""
        run = self.shares.fresh(self.trace.start / self.shares.electorate.unit)
        yield run
        for purchase in self.trace.purchases:
            run.buy(self.counted.standing.places[purchase.project])
            yield run


def flows(counted: Count) -> dict[str, SupporterFunds]:
    """Return what each project's supporters had, paid and have left; only for an Equal Shares count."""
    replay = _Replay.of(counted)
    *_, run = replay.runs()
    unit = replay.shares.electorate.unit
    flows_by_project = {}
    for index, project in enumerate(counted.data.projects):
        votes = replay.shares.votes(index)
        paid = tuple(amount * unit for amount in run.paid(index))
        flows_by_project[project.id] = SupporterFunds(
            project.id, votes, votes * replay.trace.start, paid, run.together(index) * unit
        )
    return flows_by_project


def trace_project_positions(counted: Count, project: str) -> tuple[ProjectPosition, ...]:
    """Return a project's position before each Equal Shares purchase and after the last: its supporters' combined
    balance and its price per supporter per unit of cost (None if unaffordable).

    Stops when it, or another project of its exclusive group, is bought. Raises ValueError for another counting
    rule.
    """
    replay = _Replay.of(counted)
    index = counted.standing.places[project]
    groups = counted.rule.groups()
    ending_purchases = {
        project,
        *(other for other in groups if set(groups[other]) & set(groups.get(project, ()))),
    }
    bought = [purchase.project for purchase in replay.trace.purchases]
    positions: list[ProjectPosition] = []
    if index in replay.shares.electorate.open and replay.shares.votes(index):
        for number, run in enumerate(replay.runs()):
            positions.append(
                ProjectPosition(number, run.together(index) * replay.shares.electorate.unit, run.stand(index))
            )
            if number < len(bought) and bought[number] in ending_purchases:
                break
    return tuple(positions)
