"""The year's account (全年决算): all batches together, as they stood when their ledgers were closed."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Executable, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.execution.money.funds import figures
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.statement import closing_queries
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.closing_models import Closing
from micro_projects.execution.money.funds.statement.totals import compute_totals
from micro_projects.execution.money.funds.year import open_items
from micro_projects.extensions import db
from micro_projects.kernel.money import Money

ENTRY_KIND = "money.year_account"
COMPARED = "bank.compared"
RECORD_KIND = "year_account"


class ClosedBatch(NamedTuple):
    """A batch whose ledger is closed, and the code of the log that has its statement."""

    code: str
    closing: Closing
    log: str


@dataclass(frozen=True, slots=True)
class YearAccount:
    """The figures at the closing, and what is open now."""

    batch_codes: list[str]
    until: datetime
    amounts: dict[str, Money]
    open_items: list[open_items.OpenItem]


class PublishedAccount(NamedTuple):
    """The log entry of a year's account. `facts` is empty if they were redacted."""

    log: str
    position: int
    issued_at: datetime
    facts: dict[str, Any]


def list_closed_batches(cycle_id: int) -> list[ClosedBatch]:
    query = (
        select(SubjectRow.code, Closing, Log.code)
        .join_from(Closing, SubjectRow, SubjectRow.id == Closing.cycle_id)
        .join(Log, Log.id == Closing.log_id)
        .where(Closing.kind == inline_literal("year"), Closing.cycle_id.in_(select_year_ids(cycle_id)))
    )
    return [ClosedBatch(*row) for row in db.session.execute(query.order_by(Closing.cycle_id))]


def compute_account(batches: Sequence[ClosedBatch]) -> YearAccount:
    """Add up closed batches from their ledgers. Transfers between them cancel out."""
    cycle_ids = [batch.closing.cycle_id for batch in batches]
    until = max(batch.closing.ends_at for batch in batches)
    statement = add_up(closing_queries.split_flow_totals(cycle_ids, until)[0])
    totals = compute_totals(statement)
    amounts = {name: getattr(totals, name) for name in figures.LEDGER}
    amounts |= {name: amount for name in figures.IF_ANY if (amount := getattr(totals, name))}
    amounts |= open_items.sum_sending_at(
        cycle_ids, {project.code: Money(project.paid) for project in statement.projects}, until
    )
    return YearAccount(
        [batch.code for batch in batches],
        until,
        {name: amounts[name] for name in figures.LABELS if name in amounts},
        open_items.list_open_items(open_items.list_positions(cycle_ids)),
    )


def find_published(first_batch_id: int) -> PublishedAccount | None:
    """Return a year's account; a year closed by release 1.1 or earlier has none until it is corrected."""
    query = (
        select(Log.code, LogEntry.index, LogEntry.issued_at, ContentPart.body)
        .join_from(LogEntry, Log, Log.id == LogEntry.log_id)
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(LogEntry.subject_kind == Cycle.KIND, LogEntry.subject_id == first_batch_id)
        .where(LogEntry.kind == ENTRY_KIND, ContentPart.name == "facts")
    )
    row = db.session.execute(query).first()
    return PublishedAccount(row[0], row[1], row[2], json.loads(row[3] or "{}")) if row else None


class PaymentComparison(NamedTuple):
    """The log entry of the latest comparison with the finance office's list."""

    entry: LogEntry
    log: str
    is_outdated: bool
    """Whether payments were booked after it."""


def find_comparison(first_batch_id: int) -> PaymentComparison | None:
    is_outdated = exists().where(
        Posting.cycle_id.in_(select_year_ids(first_batch_id)),
        Posting.at > LogEntry.issued_at,
        Posting.act.in_(("pay", "release_retention", "paper")),
    )
    query = (
        select(LogEntry, Log.code, is_outdated)
        .join_from(LogEntry, Log, Log.id == LogEntry.log_id)
        .where(LogEntry.subject_kind == Cycle.KIND, LogEntry.subject_id == first_batch_id)
        .where(LogEntry.kind == COMPARED)
        .order_by(LogEntry.log_id.desc(), LogEntry.index.desc())
    )
    row = db.session.execute(query.limit(1)).first()
    return PaymentComparison(*row) if row else None


def list_years_without_account(place_ids: Sequence[int]) -> Sequence[Any]:
    """Return (first batch, number of closed batches) for closed years with no account and no pending correction."""
    return db.session.execute(*_select_years_without_account(place_ids)).all()


@built_once
def _select_years_without_account(place_ids: Sequence[int]) -> Executable:
    other = get_alias(Closing, "other closing")
    closed_batches = select(func.count()).where(
        other.kind == inline_literal("year"), other.cycle_id.in_(select_year_ids(Cycle.id))
    )
    is_published = exists().where(
        LogEntry.subject_kind == Cycle.KIND, LogEntry.subject_id == Cycle.id, LogEntry.kind == ENTRY_KIND
    )
    is_pending = exists().where(
        Correction.subject_id == Cycle.id, Correction.kind == RECORD_KIND, Correction.decided_at.is_(None)
    )
    return (
        select(Cycle, closed_batches.scalar_subquery())
        .join_from(Cycle, SubjectRow, SubjectRow.id == Cycle.id)
        .join(Closing, (Closing.cycle_id == Cycle.id) & (Closing.kind == inline_literal("year")))
        .where(SubjectRow.kind == Cycle.KIND, SubjectRow.place_id.in_(place_ids), Cycle.batch == 1)
        .where(~is_published, ~is_pending)
    )
