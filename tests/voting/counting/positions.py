"""Replay an Equal Shares count to see where one project stood at each purchase."""

from fractions import Fraction
from math import inf
from typing import NamedTuple

from micro_projects.voting.counting.equal_shares.engine import shares_of
from micro_projects.voting.counting.rules import Count


class ProjectPosition(NamedTuple):
    round: int
    """The number of purchases so far."""
    money: Fraction
    """Its supporters' combined balance."""
    rho: Fraction | None
    """The price per supporter per unit of cost at which it could have been bought; None if unaffordable."""


def trace_project_positions(counted: Count, project: str) -> list[ProjectPosition]:
    """Return its position before each purchase and after the last, until it or one of its group is bought."""
    trace, shares = counted.allocation.trace, shares_of(counted.data, counted.rule)
    index, groups = counted.standing.places[project], counted.rule.groups()
    if index not in shares.electorate.open or not shares.votes(index):
        return []
    ending = {project, *(other for other in groups if set(groups[other]) & set(groups.get(project, ())))}
    run = shares.fresh(trace.start / shares.electorate.unit)
    positions = []
    for number, purchase in enumerate((*trace.purchases, None)):
        money, bounds = run.together(index) * shares.electorate.unit, run.look(index, 0.0, inf)
        positions.append(ProjectPosition(number, money, None if bounds is None else run.rho(bounds)))
        if purchase is None or purchase.project in ending:
            break
        run.buy(counted.standing.places[purchase.project])
    return positions
