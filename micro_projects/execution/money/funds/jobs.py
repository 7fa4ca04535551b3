"""Scheduled ledger jobs: release unclaimed round budgets and close months and years. None pays out."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from functools import lru_cache

from sqlalchemy import Text, cast, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds import actions, queries
from micro_projects.execution.money.funds.months import CYCLES, between, month_range
from micro_projects.execution.money.funds.statement import closing_actions
from micro_projects.execution.money.funds.year import queries as year_queries
from micro_projects.execution.money.funds.year import return_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.web.formatting import ZONE


def find_unclaimed_budgets(now: datetime) -> Iterator[Due]:
    """Yield a due item for each round budget whose unclaimed rest can be released (X1)."""
    for rest in queries.unclaimed_budgets():
        yield Due(f"{rest.cycle_id}:{rest.reserving}", rest.due_at)


def release_rest(due: Due, now: datetime) -> None:
    actions.release_rest(CLOCK_ACTOR, cycle_queries.by_id(int(due.key.partition(":")[0])), now)


def months(now: datetime) -> Iterator[Due]:
    """Yield a scheduled job for each ended month of a cycle whose ledger statement is not yet published."""
    done = queries.disclosed_months()
    until = month_range(now)[0]
    for cycle_id, first, last in queries.months(now):
        yield from (due for due in _list_month_jobs(cycle_id, first, last, until) if due.key not in done)


@lru_cache(maxsize=CYCLES)
def _list_month_jobs(cycle_id: int, first: datetime, last: datetime, until: datetime) -> tuple[Due, ...]:
    """Return a statement job for each month from `first` to `last` that has ended by `until`."""
    return tuple(Due(f"{cycle_id}:{start:%Y-%m}", end) for start, end in between(first, last) if end <= until)


def disclose_month(due: Due, now: datetime) -> None:
    cycle_id, _, month = due.key.partition(":")
    start = midnight(date.fromisoformat(f"{month}-01"), ZONE)
    closing_actions.disclose_month(CLOCK_ACTOR, cycle_queries.by_id(int(cycle_id)), start, due.due_at, now)


def list_finished_years(now: datetime) -> Iterator[Due]:
    """Yield a due item for each year that is over and whose batches had all ended before."""
    for cycle in {(batch.place_id, batch.year): batch for batch in year_queries.list_closable(now)}.values():
        yield Due(str(cycle.id), midnight(date(cycle.year + 1, 1, 1), ZONE))


def close_year(due: Due, now: datetime) -> None:
    require_due(year_queries.list_closable(now, int(due.key)))
    closing_actions.close_finished_year(cycle_queries.by_id(int(due.key)), CLOCK_ACTOR, now)


def _list_ending_years(now: datetime) -> Iterator[Due]:
    """From 10 December, yield each community's current year, once."""
    year = now.astimezone(ZONE).year
    since = midnight(date(year, 12, 10), ZONE)
    if now >= since:
        reminded = select(DueWork.key).where(DueWork.job == "funds.remind_of_closing")
        query = select(Cycle.id).where(
            Cycle.year == year, Cycle.batch == 1, cast(Cycle.id, Text).not_in(reminded)
        )
        yield from (Due(str(cycle_id), since) for cycle_id in db.session.scalars(query).all())


def _remind_of_closing(due: Due, now: datetime) -> None:
    return_actions.remind_of_closing(cycle_queries.by_id(int(due.key)), now)


JOBS = (
    Job("funds.remind_of_closing", _list_ending_years, _remind_of_closing, turns_on=datetime.date),
    Job("funds.close_year", list_finished_years, close_year, among=year_queries.awaits_closing),
    Job("funds.release_rest", find_unclaimed_budgets, release_rest, among=queries.any_rest()),
    Job("funds.month", months, disclose_month, turns_on=queries.newest_posting),
)
