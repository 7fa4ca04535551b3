"""Replay an Equal Shares count to find, exactly, what each project's supporters had, paid and have left.

Only the `Count` is needed.
"""

from __future__ import annotations

from micro_projects.voting.counting.equal_shares.engine import shares_of
from micro_projects.voting.counting.equal_shares.trace import SupporterFunds
from micro_projects.voting.counting.rules import Count


def flows(counted: Count) -> dict[str, SupporterFunds]:
    """Return what each project's supporters had, paid and have left; only for an Equal Shares count."""
    trace = counted.allocation.trace
    if trace is None:
        raise ValueError(f"{counted.rule.name} is no rule of equal shares")
    shares = shares_of(counted.data, counted.rule)
    unit = shares.electorate.unit
    run = shares.fresh(trace.start / unit)
    for purchase in trace.purchases:
        run.buy(counted.standing.places[purchase.project])
    flows_by_project = {}
    for index, project in enumerate(counted.data.projects):
        votes = shares.votes(index)
        paid = tuple(amount * unit for amount in run.paid(index))
        flows_by_project[project.id] = SupporterFunds(
            project.id, votes, votes * trace.start, paid, run.together(index) * unit
        )
    return flows_by_project
