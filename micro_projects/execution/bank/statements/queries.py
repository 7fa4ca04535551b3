"""Reading statements, lines, and what the ledger says beside them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.execution.bank import rules
from micro_projects.execution.bank.accounts import seals
from micro_projects.execution.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PayeeAccount,
    PaymentOrder,
)
from micro_projects.execution.bank.queries import PAID_OUT, SHOWN
from micro_projects.execution.bank.refusals import NO_SUCH
from micro_projects.execution.bank.rules import Movement, Shown
from micro_projects.execution.bank.statements.back_queries import SentOut as SentOut
from micro_projects.execution.bank.statements.back_queries import sent_out as sent_out
from micro_projects.execution.funds.models import LedgerAccount, Posting
from micro_projects.execution.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.project.models import Contract, Contractor, PaymentRequest, Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import found
from micro_projects.statements import built_once
from micro_projects.web.show import ZONE

# -- what the ledger says -------------------------------------------------------------------------------


class Outer(NamedTuple):
    """A posting that the bank must show, and whether it has."""

    id: int
    cycle: str
    number: int
    act: str
    amount: Money
    """Above zero: it came into the bank account."""
    at: datetime
    subject_id: int
    subject: str
    title: str | None
    payment_id: int | None
    payment: int | None
    shown: bool
    refund_id: int | None
    """The pledge's movement, when money goes back to whoever contributed it."""
    pledge_id: int | None


@cache
def _outer() -> Select[*tuple[Any, ...]]:
    """Postings with one side outside the bank account, oldest first."""
    debit, credit, cycle = aliased(LedgerAccount), aliased(LedgerAccount), aliased(SubjectRow)
    voucher = and_(PaymentRequest.id == Posting.voucher_id, Posting.act.in_((*PAID_OUT, "reverse")))
    refund = and_(PledgeMove.id == Posting.voucher_id, debit.kind == "contributed")
    return (
        select(
            Posting.id,
            cycle.code,
            Posting.number,
            Posting.act,
            Posting.amount,
            Posting.at,
            Posting.subject_id,
            SubjectRow.code,
            Project.title,
            PaymentRequest.id,
            PaymentRequest.number,
            SHOWN,
            PledgeMove.id,
            PledgeMove.pledge_id,
            debit.kind.in_(rules.OUTSIDE),
        )
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(cycle, cycle.id == Posting.cycle_id)
        .join(SubjectRow, SubjectRow.id == Posting.subject_id)
        .outerjoin(Project, Project.id == Posting.subject_id)
        .outerjoin(PaymentRequest, voucher)
        .outerjoin(PledgeMove, refund)
        .where(debit.kind.in_(rules.OUTSIDE) != credit.kind.in_(rules.OUTSIDE))
        .order_by(Posting.id)
    )


def _outers(query: Select[*tuple[Any, ...]]) -> list[Outer]:
    rows: Iterable[Any] = db.session.execute(query)
    return [Outer._make((*row[:4], -row[4] if row[14] else row[4], *row[5:14])) for row in rows]


def of_cycle(cycle_id: int) -> list[Outer]:
    """All that a cycle's ledger sent to the bank or had from it: one statement."""
    return _outers(_outer().where(Posting.cycle_id == cycle_id))


def _cycles_below(path: str) -> Select[int]:
    cycle = aliased(SubjectRow)
    return select(cycle.id).where(cycle.place_id.in_(places.ids_below(path)), cycle.kind == "cycle")


def movements(path: str) -> list[Movement]:
    """What the ledgers of a place and below it say and the bank has not shown, with whom it concerns."""
    rows = _outers(_outer().where(Posting.cycle_id.in_(_cycles_below(path)), ~SHOWN))
    firms = names({row.subject_id for row in rows if row.refund_id is None})
    others = _contributors({row.pledge_id for row in rows if row.pledge_id is not None})
    return grouped(rows, firms, others)


Names = Mapping[int, frozenset[bytes]]


def grouped(rows: Sequence[Outer], firms: Names, others: Names) -> list[Movement]:
    """Postings of one act at one moment are one movement: the bank sees their sum. Each refund goes by itself."""
    together: dict[tuple[Any, ...], list[Outer]] = {}
    for row in rows:
        voucher = row.payment_id or row.refund_id
        key = (row.cycle, row.act, row.subject_id, voucher, row.at, row.amount > Money(0))
        together.setdefault(key, []).append(row)
    return [_movement(group, firms, others) for group in together.values()]


def _movement(group: Sequence[Outer], firms: Names, others: Names) -> Movement:
    first, code = group[0], ""
    known = firms.get(first.subject_id, frozenset())
    if first.payment:
        code = rules.payment_code(first.subject, first.payment)
    elif first.pledge_id:
        code, known = rules.refund_code(first.subject, first.number), others.get(first.pledge_id, frozenset())
    return Movement(
        f"{first.cycle}:{first.number}",
        tuple(row.id for row in group),
        "refund" if first.refund_id else first.act,
        Money.sum(row.amount for row in group),
        first.at.astimezone(ZONE).date(),
        first.title or "",
        code,
        first.payment_id,
        first.refund_id,
        known,
    )


def _contributors(pledge_ids: Collection[int]) -> dict[int, frozenset[bytes]]:
    """The keyed names of contributors, as they wish to be called, and of their accounts."""
    query = (
        select(Pledge.id, Pledge.name, PayeeAccount.number_index)
        .outerjoin(
            PayeeAccount, and_(PayeeAccount.pledge_id == Pledge.id, PayeeAccount.checked_at.is_not(None))
        )
        .where(Pledge.id.in_(pledge_ids))
    )
    return _indexes(db.session.execute(query) if pledge_ids else ())


def names(project_ids: Collection[int]) -> dict[int, frozenset[bytes]]:
    """The keyed names and accounts of the firms that worked for each project."""
    query = (
        select(Contract.project_id, Contractor.name, PayeeAccount.number_index)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .outerjoin(
            PayeeAccount,
            and_(PayeeAccount.contractor_id == Contractor.id, PayeeAccount.checked_at.is_not(None)),
        )
        .where(Contract.project_id.in_(project_ids))
    )
    return _indexes(db.session.execute(query) if project_ids else ())


def _indexes(rows: Iterable[Any]) -> dict[int, frozenset[bytes]]:
    known: dict[int, set[bytes]] = {}
    for whose, name, number in rows:
        known.setdefault(whose, set()).update({seals.name_index(name), *([number] if number else [])})
    return {whose: frozenset(those) for whose, those in known.items()}


def whole_orders(account_id: int, open_: Sequence[Movement]) -> list[Movement]:
    """Orders none of whose payments the bank has shown: it may book them as one sum."""
    ordered = (OrderedPayment.payment_id, OrderedPayment.refund_id)
    query = (
        select(Place.code, PaymentOrder.number, OrderedPayment.amount, *ordered)
        .join(OrderedPayment, OrderedPayment.order_id == PaymentOrder.id)
        .join(Place, Place.id == PaymentOrder.place_id)
        .where(
            PaymentOrder.account_id == account_id,
            PaymentOrder.state == "sent",
            OrderedPayment.dropped_at.is_(None),
        )
    )
    paid = {
        (m.payment_id, m.refund_id): m for m in open_ if (m.payment_id or m.refund_id) and m.amount < Money(0)
    }
    parts: dict[str, list[Movement | None]] = {}
    totals: dict[str, Money] = {}
    for place, number, amount, *which in db.session.execute(query):
        code = rules.order_code(place, number)
        totals[code] = totals.get(code, Money(0)) + amount
        parts.setdefault(code, []).append(paid.get((which[0], which[1])))
    made = []
    for code, those in parts.items():
        known = [m for m in those if m is not None]
        if len(known) == len(those) > 1:
            postings = tuple(posting for m in known for posting in m.postings)
            on = max(m.on for m in known)
            made.append(Movement(code, postings, "order", -totals[code], on, code=code, parts=tuple(known)))
    return made


# -- what the bank says ---------------------------------------------------------------------------------


def is_known(account_id: int, digest: bytes) -> int | None:
    """The number of the statement that was imported from the same file."""
    return db.session.scalar(
        select(BankStatement.number).where(
            BankStatement.account_id == account_id, BankStatement.digest == digest
        )
    )


def requested_by(payment_ids: Collection[int]) -> dict[int, int]:
    """Who asked for each of these payments."""
    query = select(PaymentRequest.id, PaymentRequest.requested_by).where(PaymentRequest.id.in_(payment_ids))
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
    return found(db.session.scalar(query), NO_SUCH)


class BankRow(NamedTuple):
    """A line with the key its words are sealed under, and the number of its statement."""

    line: BankLine
    wrapped: bytes
    statement: int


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


def count_undecided(account_id: int) -> int:
    """How many wait."""
    return counted_undecided([account_id]).get(account_id, 0)


def counted_undecided(accounts: Collection[int]) -> dict[int, int]:
    """How many wait, by account."""
    query = select(BankLine.account_id, func.count()).where(BankLine.account_id.in_(accounts), unmatched())
    return {row[0]: row[1] for row in db.session.execute(query.group_by(BankLine.account_id))}


def lines_of(statement_id: int, after: int = 0, limit: int = 31) -> Sequence[BankRow]:
    """A statement's lines in its order."""
    query = _lines().where(BankLine.statement_id == statement_id, BankLine.number > after)
    return [BankRow(*row) for row in db.session.execute(query.order_by(BankLine.number).limit(limit))]


def line(place_id: int, statement_: int, number: int) -> BankRow:
    """One line; refused (404) when there is none."""
    query = _lines().where(
        BankStatement.place_id == place_id, BankStatement.number == statement_, BankLine.number == number
    )
    return BankRow(*found(db.session.execute(query).first(), NO_SUCH))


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
