"""Queries for closed periods, statement totals and pending carry-overs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, func, literal, select, text

from micro_projects.community.journal.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log.models import Log
from micro_projects.execution.funds.models import LedgerAccount, Posting
from micro_projects.execution.funds.statement.adding_up import Moved
from micro_projects.execution.funds.statement.closing_models import Closing
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


class Closed(NamedTuple):
    """A closed period with the code of the log that contains its statement."""

    closing: Closing
    log: str


def closings(cycle_id: int) -> Sequence[Closed]:
    """Return a cycle's closed months and year, newest first."""
    return [Closed(*row) for row in db.session.execute(*_closings(cycle_id))]


@built_once
def _closings(cycle_id: int) -> Select[Closing, str]:
    """Build the query for a cycle's closed periods with their log codes, latest first."""
    query = select(Closing, Log.code).join(Log, Log.id == Closing.log_id).where(Closing.cycle_id == cycle_id)
    return query.order_by(Closing.ends_at.desc(), Closing.kind.desc())


def moved(cycle_id: int) -> list[Moved]:
    """Return a cycle's postings summed by subject, transaction kind and accounts."""
    return moved_until(cycle_id, None)[0]


def moved_until(cycle_id: int, until: datetime | None) -> tuple[list[Moved], list[Moved]]:
    """Return a cycle's summed postings as two lists: up to and including `until`, and after it."""
    before: list[Moved] = []
    after: list[Moved] = []
    rows = db.session.execute(*_moved(cycle_id, until, whole=until is None))
    for is_later, kind, code, act, source, destination, fen in rows:
        total = Moved(f"{kind}:{code}", act, source, destination, _fen(fen))
        (after if is_later else before).append(total)
    return before, after


@built_once
def _moved(cycle_id: int, until: datetime | None, *, whole: bool) -> Select[*tuple[Any, ...]]:
    """Build the query summing a cycle's ledger postings.

    Rows are (whether after `until`, subject kind, subject code, transaction kind, source account, destination
    account, sum). The first column is always false if `whole` is true.
    """
    debit, credit = get_alias(LedgerAccount, "debit"), get_alias(LedgerAccount, "credit")
    later = literal(False) if whole else Posting.at > until
    return (
        select(
            later,
            SubjectRow.kind,
            SubjectRow.code,
            Posting.act,
            credit.kind,
            debit.kind,
            func.sum(Posting.amount),
        )
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(SubjectRow, SubjectRow.id == Posting.subject_id)
        .where(Posting.cycle_id == cycle_id)
        .group_by(text("1"), SubjectRow.kind, SubjectRow.code, Posting.act, credit.kind, debit.kind)
    )


def _fen(value: object) -> int:
    """Return a `Money` or numeric amount as integer fen."""
    return value.fen if isinstance(value, Money) else int(value)  # type: ignore[call-overload]


def first_posting(cycle_id: int) -> datetime | None:
    """Return the time of a cycle's first posting, or None."""
    return db.session.scalar(select(func.min(Posting.at)).where(Posting.cycle_id == cycle_id))


def project_ids(cycle_id: int) -> dict[str, int]:
    """Return the ids of a cycle's projects, keyed by code."""
    return {row[0]: row[1] for row in db.session.execute(*_project_ids(cycle_id))}


@built_once
def _project_ids(cycle_id: int) -> Select[str, int]:
    """Build the query for the code and id of each of a cycle's projects."""
    query = select(SubjectRow.code, SubjectRow.id).where(
        SubjectRow.cycle_id == cycle_id, SubjectRow.kind == "project"
    )
    return query.order_by(SubjectRow.code)


class Carried(NamedTuple):
    """Money carried over by an ended cycle that no later cycle has received yet."""

    cycle_id: int
    code: str
    amount: Money


def waiting(place_id: int, before: int) -> Sequence[Carried]:
    """Return a community's pending carry-overs from cycles earlier than the year `before`."""
    brought = get_alias(Posting, "brought")
    taken = select(brought.id).where(brought.act == "bring", brought.voucher_id == LedgerAccount.cycle_id)
    query = (
        select(LedgerAccount.cycle_id, SubjectRow.code, LedgerAccount.balance)
        .join(Cycle, Cycle.id == LedgerAccount.cycle_id)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .where(
            SubjectRow.place_id == place_id,
            Cycle.year < before,
            LedgerAccount.kind == "carried",
            LedgerAccount.balance > inline_literal(0),
            ~taken.exists(),
        )
        .order_by(Cycle.ordinal)
    )
    return [Carried(*row) for row in db.session.execute(query)]


def ended_open() -> Sequence[Cycle]:
    """Return the ended cycles whose year has not been closed."""
    closed = select(Closing.cycle_id).where(Closing.kind == inline_literal("year"))
    query = select(Cycle).where(Cycle.state == "ended", Cycle.id.not_in(closed))
    return db.session.scalars(query.order_by(Cycle.year, Cycle.id)).all()


def running_after(place_id: int, year: int) -> Cycle | None:
    """Return the community's earliest open cycle after `year`, or None."""
    query = (
        select(Cycle)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .where(SubjectRow.place_id == place_id, Cycle.year > year, Cycle.state == "open")
    )
    return db.session.scalar(query.order_by(Cycle.ordinal).limit(1))
