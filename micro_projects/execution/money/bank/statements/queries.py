"""Queries for bank statements, their lines and their matches."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    PaymentReceipt,
)
from micro_projects.execution.money.bank.queries import PAID_OUT
from micro_projects.execution.money.bank.refusals import NO_SUCH
from micro_projects.execution.money.bank.rules import MatchableLine
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found


def payees(payment_ids: Collection[int]) -> dict[int, int]:
    """Return representatives' ids by payment id, omitting returned, reversed and confirmed payments."""
    earlier = exists().where(
        BankMatch.line_id == BankLine.id, BankMatch.sent_back, BankMatch.undone_at.is_(None)
    )
    was_returned = exists().where(BankLine.returned_id == PaymentRequest.id, ~earlier)
    was_received = exists().where(PaymentReceipt.payment_id == PaymentRequest.id)
    query = (
        select(PaymentRequest.id, Contractor.person_id)
        .join(Contractor, Contractor.credit_code == PAYEE_CODE)
        .where(
            PaymentRequest.id.in_(payment_ids),
            PaymentRequest.state != "reversed",
            ~was_returned,
            ~was_received,
        )
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def known_marks(account_id: int, marks: Sequence[bytes]) -> set[bytes]:
    """Return those of the line fingerprints that the account already has, querying 500 at a time."""
    stored: set[bytes] = set()
    for start in range(0, len(marks), 500):
        query = select(BankLine.mark).where(
            BankLine.account_id == account_id, BankLine.mark.in_(marks[start : start + 500])
        )
        stored |= set(db.session.scalars(query))
    return stored


def statements(place_id: int, before: int = 0, limit: int = 31) -> Sequence[BankStatement]:
    """Return a page of an area's statements, newest first, starting below statement number `before`."""
    query = select(BankStatement).where(BankStatement.place_id == place_id)
    if before:
        query = query.where(BankStatement.number < before)
    return db.session.scalars(query.order_by(BankStatement.number.desc()).limit(limit)).all()


def statement(place_id: int, number: int) -> BankStatement:
    query = select(BankStatement).where(BankStatement.place_id == place_id, BankStatement.number == number)
    return require_found(db.session.scalar(query), NO_SUCH)


class BankRow(NamedTuple):
    line: BankLine
    wrapped: bytes
    statement: int


@cache
def _select_lines() -> Select[*tuple[Any, ...]]:
    return select(BankLine, BankStatement.wrapped, BankStatement.number).join(
        BankStatement, BankStatement.id == BankLine.statement_id
    )


def unmatched() -> Any:
    """Return the SQL condition that a `BankLine` has no active match or explanation."""
    return ~exists().where(BankMatch.line_id == BankLine.id, BankMatch.undone_at.is_(None))


def undecided_of(
    accounts: Collection[int],
    after: int = 0,
    limit: int | None = None,
    of: Collection[Money] | None = None,
    only: Sequence[ColumnElement[bool]] = (),
) -> Sequence[BankRow]:
    """Return unreconciled lines after id `after`; `of` restricts the amounts and `only` adds filters."""
    query = _select_lines().where(BankLine.account_id.in_(accounts), unmatched(), BankLine.id > after, *only)
    if of is not None:
        query = query.where(BankLine.amount.in_(of))
    return [BankRow(*row) for row in db.session.execute(query.order_by(BankLine.id).limit(limit))]


def undone_pairs(accounts: Collection[int]) -> set[tuple[int, int]]:
    """Return the undone (line id, posting id) pairs, so that automatic matching skips them."""
    query = (
        select(BankMatch.line_id, BankMatch.posting_id)
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .where(
            BankLine.account_id.in_(accounts),
            BankMatch.undone_at.is_not(None),
            BankMatch.posting_id.is_not(None),
        )
    )
    return {(line, posting) for line, posting in db.session.execute(query) if posting is not None}


def matched_before(lines: Collection[int]) -> set[int | None]:
    """Return the ids of postings formerly matched to these lines, ignoring lines involved in a return."""
    other = aliased(BankMatch)
    query = select(BankMatch.posting_id).where(
        BankMatch.line_id.in_(lines),
        BankMatch.undone_at.is_not(None),
        ~exists().where(other.line_id == BankMatch.line_id, other.sent_back),
    )
    return set(db.session.scalars(query))


def lines_of(statement_id: int, after: int = 0, limit: int = 31) -> Sequence[BankRow]:
    query = _select_lines().where(BankLine.statement_id == statement_id, BankLine.number > after)
    return [BankRow(*row) for row in db.session.execute(query.order_by(BankLine.number).limit(limit))]


def line(place_id: int, statement_: int, number: int) -> BankRow:
    return BankRow(
        *require_found(db.session.execute(*_select_line(place_id, statement_, number)).first(), NO_SUCH)
    )


@built_once
def _select_line(place_id: int, statement_: int, number: int) -> Executable:
    return _select_lines().where(
        BankStatement.place_id == place_id, BankStatement.number == statement_, BankLine.number == number
    )


def to_matchable(row: BankLine) -> MatchableLine:
    return MatchableLine(
        row.id,
        row.amount,
        row.booked_on,
        frozenset(row.codes.split()),
        frozenset(index for index in (row.name_index, row.number_index) if index),
        row.returned_id,
    )


class MatchDetails(NamedTuple):
    match: BankMatch
    act: str | None
    subject: str | None
    title: str | None
    payment: int | None
    is_refund: bool | None
    """Whether the posting is a refund to a contributor."""


def matches(line_ids: Sequence[int]) -> dict[int, list[MatchDetails]]:
    """Return the active matches or explanations by line id, omitting unreconciled lines."""
    by_line: dict[int, list[MatchDetails]] = {}
    for row in db.session.execute(*_select_active_matches(line_ids)) if line_ids else ():
        by_line.setdefault(row[0].line_id, []).append(MatchDetails(*row))
    return by_line


@built_once
def _select_active_matches(line_ids: Sequence[int]) -> Executable:
    """Select (match, posting type, project or cycle code, title, payment number, is a refund)."""
    voucher = and_(PaymentRequest.id == Posting.voucher_id, Posting.act.in_((*PAID_OUT, "reverse")))
    debit = aliased(LedgerAccount)
    columns = (SubjectRow.code, Project.title, PaymentRequest.number, debit.kind == "contributed")
    return (
        select(BankMatch, Posting.act, *columns)
        .outerjoin(Posting, Posting.id == BankMatch.posting_id)
        .outerjoin(debit, debit.id == Posting.debit_id)
        .outerjoin(SubjectRow, SubjectRow.id == Posting.subject_id)
        .outerjoin(Project, Project.id == Posting.subject_id)
        .outerjoin(PaymentRequest, voucher)
        .where(BankMatch.line_id.in_(line_ids), BankMatch.undone_at.is_(None))
        .order_by(BankMatch.id)
    )


def payment_codes(ids: Sequence[int]) -> dict[int, tuple[str, int]]:
    """Return payment id -> (project code, payment number)."""
    query = (
        select(PaymentRequest.id, SubjectRow.code, PaymentRequest.number)
        .join(SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .where(PaymentRequest.id.in_(ids))
    )
    return {row[0]: (row[1], row[2]) for row in db.session.execute(query)} if ids else {}
