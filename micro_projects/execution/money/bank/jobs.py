"""The scheduled job that publishes each month's reconciliation. It never pays."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from functools import lru_cache

from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.bank.differences import actions as difference_actions
from micro_projects.execution.money.bank.differences import queries as difference_queries
from micro_projects.execution.money.bank.models import PayingAccount
from micro_projects.execution.money.bank.rules import RECONCILED_AFTER
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.months import CYCLES, between, month_range
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job


def months(now: datetime) -> Iterator[Due]:
    """Yield a scheduled job for each ended month whose bank reconciliation is not yet published.

    A cycle's months run from its first to its last ledger posting or bank match, once it has a paying account.
    """
    compared = difference_queries.compared_cycles()
    if not compared:
        return
    published_keys = difference_queries.disclosed_months()
    until = month_range(now - RECONCILED_AFTER)[0]
    posting_ranges = {cycle_id: (first, last) for cycle_id, first, last in funds_queries.months(now)}
    for cycle_id, opened, matched in compared:
        if cycle_id not in posting_ranges:
            continue
        first, last = posting_ranges[cycle_id]
        month_jobs = _list_month_jobs(cycle_id, max(first, opened), max(last, matched or last), until)
        yield from (due for due in month_jobs if due.key not in published_keys)


@lru_cache(maxsize=CYCLES)
def _list_month_jobs(cycle_id: int, first: datetime, last: datetime, until: datetime) -> tuple[Due, ...]:
    """Return a reconciliation job for each month from `first` to `last` that has ended by `until` (cached)."""
    ends = (end for _start, end in between(first, last) if end <= until)
    return tuple(Due(f"{cycle_id}:{end.isoformat()}", end + RECONCILED_AFTER) for end in ends)


def reconcile(due: Due, now: datetime) -> None:
    cycle_id, _, end = due.key.partition(":")
    difference_actions.reconcile(
        CLOCK_ACTOR, cycle_queries.by_id(int(cycle_id)), datetime.fromisoformat(end), now
    )


JOBS = (
    Job(
        "bank.reconcile",
        months,
        reconcile,
        among=PayingAccount.opened_at.is_not(None),
        turns_on=lambda now: (funds_queries.newest_posting(now), difference_queries.newest_entered()),
    ),
)
