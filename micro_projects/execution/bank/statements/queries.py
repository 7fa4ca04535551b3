"""Reading statements, their lines, and what each was matched to."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.journal.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.execution.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    PaymentReceipt,
)
from micro_projects.execution.bank.queries import PAID_OUT
from micro_projects.execution.bank.refusals import NO_SUCH
from micro_projects.execution.bank.rules import Shown
from micro_projects.execution.bank.statements.back_queries import SentOut as SentOut
from micro_projects.execution.bank.statements.back_queries import sent_out as sent_out
from micro_projects.execution.bank.statements.ledger_queries import Names as Names
from micro_projects.execution.bank.statements.ledger_queries import Outer as Outer
from micro_projects.execution.bank.statements.ledger_queries import grouped as grouped
from micro_projects.execution.bank.statements.ledger_queries import movements as movements
from micro_projects.execution.bank.statements.ledger_queries import names as names
from micro_projects.execution.bank.statements.ledger_queries import of_cycle as of_cycle
from micro_projects.execution.bank.statements.ledger_queries import whole_orders as whole_orders
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.funds.models import LedgerAccount, Posting
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found


def payees(payment_ids: Collection[int]) -> dict[int, int]:
    """Who speaks now for the firm of each of these payments, unless it came back, was reversed or is confirmed."""
    earlier = exists().where(
        BankMatch.line_id == BankLine.id, BankMatch.sent_back, BankMatch.undone_at.is_(None)
    )
    back = exists().where(BankLine.returned_id == PaymentRequest.id, ~earlier)
    got = exists().where(PaymentReceipt.payment_id == PaymentRequest.id)
    query = (
        select(PaymentRequest.id, Contractor.person_id)
        .join(Contractor, Contractor.credit_code == PaymentRequest.invoice_issuer)
        .where(PaymentRequest.id.in_(payment_ids), PaymentRequest.state != "reversed", ~back, ~got)
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def known_marks(account_id: int, marks: Sequence[bytes]) -> set[bytes]:
    """Which of these lines are there already, one statement for each 500."""
    found_: set[bytes] = set()
    for start in range(0, len(marks), 500):
        query = select(BankLine.mark).where(
            BankLine.account_id == account_id, BankLine.mark.in_(marks[start : start + 500])
        )
        found_ |= set(db.session.scalars(query))
    return found_


def statements(place_id: int, before: int = 0, limit: int = 31) -> Sequence[BankStatement]:
    """A place's statements, newest first."""
    query = select(BankStatement).where(BankStatement.place_id == place_id)
    if before:
        query = query.where(BankStatement.number < before)
    return db.session.scalars(query.order_by(BankStatement.number.desc()).limit(limit)).all()


def statement(place_id: int, number: int) -> BankStatement:
    """One statement; refused (404) when there is none."""
    query = select(BankStatement).where(BankStatement.place_id == place_id, BankStatement.number == number)
    return require_found(db.session.scalar(query), NO_SUCH)


class BankRow(NamedTuple):
    """A line with the key its words are sealed under, and the number of its statement."""

    line: BankLine
    wrapped: bytes
    statement: int


@cache
def _lines() -> Select[*tuple[Any, ...]]:
    return select(BankLine, BankStatement.wrapped, BankStatement.number).join(
        BankStatement, BankStatement.id == BankLine.statement_id
    )


def unmatched() -> Any:
    """The condition that nobody has said what a line is."""
    return ~exists().where(BankMatch.line_id == BankLine.id, BankMatch.undone_at.is_(None))


def undecided(account_id: int, after: int = 0, limit: int | None = None) -> Sequence[BankRow]:
    """Lines of an account that wait for a decision, oldest first."""
    return undecided_of([account_id], after, limit)


def undecided_of(
    accounts: Collection[int],
    after: int = 0,
    limit: int | None = None,
    of: Collection[Money] | None = None,
    only: Sequence[ColumnElement[bool]] = (),
) -> Sequence[BankRow]:
    """The same of several accounts; with `of`, those of these amounts only. `only`: what else holds of each."""
    query = _lines().where(BankLine.account_id.in_(accounts), unmatched(), BankLine.id > after, *only)
    if of is not None:
        query = query.where(BankLine.amount.in_(of))
    return [BankRow(*row) for row in db.session.execute(query.order_by(BankLine.id).limit(limit))]


def told_apart(accounts: Collection[int]) -> set[tuple[int, int]]:
    """Lines and the postings that somebody said they are not."""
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
    """The postings that these lines were taken for once, unless a line was since said to have come back."""
    other = aliased(BankMatch)
    query = select(BankMatch.posting_id).where(
        BankMatch.line_id.in_(lines),
        BankMatch.undone_at.is_not(None),
        ~exists().where(other.line_id == BankMatch.line_id, other.sent_back),
    )
    return set(db.session.scalars(query))


def lines_of(statement_id: int, after: int = 0, limit: int = 31) -> Sequence[BankRow]:
    """A statement's lines in its order."""
    query = _lines().where(BankLine.statement_id == statement_id, BankLine.number > after)
    return [BankRow(*row) for row in db.session.execute(query.order_by(BankLine.number).limit(limit))]


def line(place_id: int, statement_: int, number: int) -> BankRow:
    """One line; refused (404) when there is none."""
    return BankRow(*require_found(db.session.execute(*_line(place_id, statement_, number)).first(), NO_SUCH))


@built_once
def _line(place_id: int, statement_: int, number: int) -> Executable:
    return _lines().where(
        BankStatement.place_id == place_id, BankStatement.number == statement_, BankLine.number == number
    )


def compared(row: BankLine) -> Shown:
    """A line as the rules compare it."""
    return Shown(
        row.id,
        row.amount,
        row.booked_on,
        frozenset(row.codes.split()),
        frozenset(index for index in (row.name_index, row.number_index) if index),
        row.returned_id,
    )


class Matched(NamedTuple):
    """What a line was matched to."""

    match: BankMatch
    act: str | None
    subject: str | None
    title: str | None
    payment: int | None
    is_refund: bool | None
    """Whether it went back to a contributor."""


def matches(line_ids: Sequence[int]) -> dict[int, list[Matched]]:
    """What each line is, one statement; nothing for those undecided."""
    made: dict[int, list[Matched]] = {}
    for row in db.session.execute(*_matches(line_ids)) if line_ids else ():
        made.setdefault(row[0].line_id, []).append(Matched(*row))
    return made


@built_once
def _matches(line_ids: Sequence[int]) -> Executable:
    voucher = and_(PaymentRequest.id == Posting.voucher_id, Posting.act.in_((*PAID_OUT, "reverse")))
    debit = aliased(LedgerAccount)
    what = (SubjectRow.code, Project.title, PaymentRequest.number, debit.kind == "contributed")
    return (
        select(BankMatch, Posting.act, *what)
        .outerjoin(Posting, Posting.id == BankMatch.posting_id)
        .outerjoin(debit, debit.id == Posting.debit_id)
        .outerjoin(SubjectRow, SubjectRow.id == Posting.subject_id)
        .outerjoin(Project, Project.id == Posting.subject_id)
        .outerjoin(PaymentRequest, voucher)
        .where(BankMatch.line_id.in_(line_ids), BankMatch.undone_at.is_(None))
        .order_by(BankMatch.id)
    )


def payment_codes(ids: Sequence[int]) -> dict[int, tuple[str, int]]:
    """Each payment's project and number, one statement."""
    query = (
        select(PaymentRequest.id, SubjectRow.code, PaymentRequest.number)
        .join(SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .where(PaymentRequest.id.in_(ids))
    )
    return {row[0]: (row[1], row[2]) for row in db.session.execute(query)} if ids else {}
