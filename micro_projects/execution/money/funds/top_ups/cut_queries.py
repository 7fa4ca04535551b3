"""How much of a year's grant can still be cut, and where that money is."""

from __future__ import annotations

from typing import NamedTuple

from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import list_batches
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.rules import SHARED
from micro_projects.execution.money.funds.statement.total_queries import load_totals
from micro_projects.execution.money.funds.year.queries import find_spare
from micro_projects.kernel.money import ZERO, Money


class FreeMoney(NamedTuple):
    """The uncommitted part of a batch's account."""

    batch: Cycle
    kind: str
    amount: Money


def list_free_money(cycle: Cycle) -> list[FreeMoney]:
    """Return the year's uncommitted money in the order in which a cut takes it: the reserves last.

    A frozen round's budget, its allowed overshoot and whatever awaits approval are committed.
    """
    batches = list_batches(cycle.place_id, cycle.year)
    promised = Money.sum(funds_queries.promised(batch.id) for batch in batches)
    unfrozen = [batch for batch in batches if not freeze_queries.list_in_force(batch.id)]
    free = []
    for kind in SHARED:
        for batch in unfrozen:
            amount = min(funds_queries.balance(batch.id, kind), find_spare(batch.id, kind))
            if kind == "urgent_reserve":
                kept = min(amount, promised)
                amount -= kept
                promised -= kept
            free.append(FreeMoney(batch, kind, amount))
    return free


def find_granted_batch(cycle: Cycle) -> Cycle:
    """Return the year's batch with the largest grant, in whose ledger a cut is posted."""
    batches = list_batches(cycle.place_id, cycle.year)
    totals = load_totals([batch.id for batch in batches])
    return max(batches, key=lambda batch: totals[batch.id].granted)


def find_largest_cut(cycle: Cycle) -> Money:
    """Return the most that can be cut from this batch's grant now."""
    free = Money.sum(money.amount for money in list_free_money(cycle))
    return max(ZERO, min(free, load_totals([cycle.id])[cycle.id].granted))
