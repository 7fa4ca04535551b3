"""Queries for the financial red flags: quotations, payments and bank lines."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Executable,
    Select,
    SQLColumnExpression,
    String,
    and_,
    case,
    cast,
    exists,
    func,
    literal,
    null,
    or_,
    select,
    union,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import ids_within
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PayingAccount,
    PaymentOrder,
)
from micro_projects.execution.money.bank.statements import review_queries
from micro_projects.execution.money.bank.statements.returned_payment_queries import is_manual_return
from micro_projects.execution.money.funds.income_reversals.filter_queries import select_struck
from micro_projects.execution.money.funds.income_reversals.queries import is_near
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.money import Money as Amount
from micro_projects.supervision.audits.flags.money_rules import (
    UNEXPLAINED,
    Bid,
    ExplainedMonth,
    PaymentTiming,
    SuspiciousBankLine,
)
from micro_projects.supervision.audits.flags.scope import is_district, place_name, subjects, within
from micro_projects.web.formatting import ZONE


class FinancialRows(NamedTuple):
    bids: list[Bid]
    payments: list[PaymentTiming]
    lines: list[SuspiciousBankLine]


def load_financial_rows(paths: Sequence[str], now: datetime) -> FinancialRows:
    """Return the quotations, released payments and suspicious bank lines in the audited areas, in one query."""
    rows = db.session.execute(*_select_money(paths, now - UNEXPLAINED, whole=is_district(paths)))
    result = FinancialRows([], [], [])
    lines: dict[int, SuspiciousBankLine] = {}
    newest_first = sorted(rows, key=lambda row: (-row.number, row.other))
    for kind, code, place, number, other, name, amount, flag, *times in newest_first:
        if kind == "bid":
            result.bids.append(Bid(code, place, number, other, name, amount, bool(flag)))
        elif kind == "payment":
            result.payments.append(PaymentTiming(code, other, amount, *times))
        else:
            line = _build_bank_line_row(code, place, other, name, amount, flag)
            if kind == "dropped" and line.booked_on < times[0].astimezone(ZONE).date():
                continue
            if kind == "line" or is_near(line.booked_on, times[0]):
                lines.setdefault(number, line)
    return result._replace(lines=list(lines.values()))


def list_bids() -> list[Bid]:
    return [
        Bid(code, place, tender, contractor_id, name, amount, bool(won))
        for _, code, place, tender, contractor_id, name, amount, won, *_ in db.session.execute(_select_bids())
    ]


def find_explained_months(paths: Sequence[str]) -> list[ExplainedMonth]:
    """Return the months in which an area explained bank lines totalling more than the review limit, newest first."""
    limit = review_queries.get_limit()
    fen = func.abs(cast(BankLine.amount, BigInteger))
    lines = (
        select(
            BankStatement.place_id,
            func.substr(cast(BankLine.booked_on, String), 1, 7).label("month"),
            fen.label("fen"),
            case((review_queries.is_confirmed(), 0), else_=fen).label("unconfirmed"),
        )
        .join_from(BankLine, BankStatement)
        .where(BankStatement.place_id.in_(ids_within(paths)), review_queries.is_explained())
        .subquery()
    )
    total = func.sum(lines.c.fen)
    query = (
        select(Place.code, _select_newest_cycle_code(lines.c.month), lines.c.month, func.count())
        .add_columns(total, func.max(lines.c.fen), func.sum(lines.c.unconfirmed))
        .join_from(lines, Place, Place.id == lines.c.place_id)
        .group_by(Place.id, lines.c.month)
        .having(total > limit.fen)
        .order_by(lines.c.month.desc(), total.desc())
    )
    months = []
    for place, cycle, month, count, *sums in db.session.execute(query):
        month_total, largest, unconfirmed = (Amount(int(value)) for value in sums)
        url = f"/c/{place}/bank/explained?month={month}"
        months.append(
            ExplainedMonth(
                f"{place} {month}", url, count, month_total, largest, unconfirmed, limit, cycle or ""
            )
        )
    return months


@built_once
def _select_money(below: Sequence[str], late: datetime, *, whole: bool) -> Executable:
    """Build the union query that feeds the financial red flags: the quotations, payments and suspicious bank
    lines in the areas `below`. Unreconciled lines count if imported before `late`; `whole` means the entire
    district.
    """
    projects = subjects("project", below, whole)
    in_area = within(Place.path, below) if whole else BankStatement.place_id.in_(ids_within(below))
    denied = _DENIED
    orders = _DROPPED
    if not whole:
        denied = denied.where(
            BankMatch.line_id.in_(select(BankLine.id).join(BankStatement).where(in_area).correlate(None))
        )
        orders = orders.where(PaymentOrder.place_id.in_(ids_within(below)))
    is_denied = BankLine.id.in_(denied)
    bank_branches = (
        _select_lines_matching_reversals(below, is_denied),
        _select_lines_matching_dropped_orders(below, is_denied, orders),
        _select_suspicious_lines(is_denied, late).where(in_area),
    )
    branches = (_select_bids().where(projects), _select_payments().where(projects), *bank_branches)
    return union_all(*(branch.order_by(None) for branch in branches))


def _select_union_branch(kind: str, *columns: Any) -> Select[*tuple[Any, ...]]:
    """Select the row type `kind` and ten `columns` under common labels."""
    names = ("code", "place", "number", "other", "name", "amount", "flag", "first", "second", "third")
    labelled = [column.label(name) for column, name in zip(columns, names, strict=True)]
    return select(literal(kind).label("kind"), *labelled)


_NULL_TIME = cast(null(), PaymentRequest.requested_at.type)
_DATE_AND_CODES = cast(BankLine.booked_on, String) + " " + BankLine.codes
_OF_LINE = (Place.code, BankLine.id, BankStatement.number, _DATE_AND_CODES, BankLine.amount, BankLine.number)
_DENIED = select(BankMatch.line_id).where(
    BankMatch.undone_at.is_(None), BankMatch.ground != "", ~BankMatch.sent_back
)
"""Ids of lines explained as not project money. They are few, so this is not a correlated subquery."""
_DROPPED = (
    select(PaymentOrder.place_id, PaymentOrder.made_at)
    .join_from(PaymentOrder, OrderedPayment)
    .where(OrderedPayment.dropped_at.is_not(None))
)
"""Items that were dropped from a payment order."""


def _select_bids() -> Select[*tuple[Any, ...]]:
    """Select the opened quotations, and whether each won.

    A contractor that signed and was replaced counts as a winner.
    """
    signed = exists().where(Contract.project_id == Award.project_id, Contract.award_id == Award.id)
    won = exists().where(Award.quotation_id == Quotation.id, Award.cancelled_at.is_(None) | signed)
    columns = (
        SubjectRow.code,
        place_name(),
        Quotation.procurement_id,
        Contractor.id,
        Contractor.name,
        Quotation.amount,
    )
    return (
        _select_union_branch("bid", *columns, case((won, 1), else_=0), _NULL_TIME, _NULL_TIME, _NULL_TIME)
        .select_from(Procurement)
        .join(Quotation, Quotation.procurement_id == Procurement.id)
        .join(Contractor, Contractor.id == Quotation.contractor_id)
        .join(SubjectRow, SubjectRow.id == Procurement.project_id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(Quotation.amount.is_not(None), Procurement.void_at.is_(None))
        .order_by(Quotation.procurement_id.desc(), Quotation.id)
    )


def _select_payments() -> Select[*tuple[Any, ...]]:
    request = PaymentRequest
    steps = (request.requested_at, request.verified_at, request.released_at)
    return (
        _select_union_branch(
            "payment",
            SubjectRow.code,
            Place.name,
            request.id,
            request.number,
            literal(""),
            request.amount,
            literal(0),
            *steps,
        )
        .select_from(request)
        .join(SubjectRow, SubjectRow.id == request.project_id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(request.released_at.is_not(None))
    )


def _select_newest_cycle_code(day: SQLColumnExpression[Any] = BankLine.booked_on) -> ColumnElement[str]:
    """Use the area's newest cycle, else the newest below it; those of the year of `day` come first."""
    cycle = get_alias(SubjectRow, "newest cycle")
    last = select(cycle.code).where(cycle.kind == "cycle").order_by(cycle.id.desc()).limit(1)
    own = last.where(cycle.place_id == Place.id)
    below = last.where(cycle.path.startswith(Place.path))
    year = select(cast(Cycle.year, String)).where(Cycle.id == cycle.id).correlate(cycle).scalar_subquery()
    is_same_year = year == func.substr(cast(day, String), 1, 4)
    choices = (own.where(is_same_year), below.where(is_same_year), own, below)
    return func.coalesce(*(choice.scalar_subquery() for choice in choices))


def _select_suspicious_lines(denied: ColumnElement[bool], late: datetime) -> Select[*tuple[Any, ...]]:
    """Build the query for bank lines left unreconciled too long, or that cite a payment yet were explained as
    unrelated.

    Includes unreferenced receipts recorded as returns, since those let a payment go out again.
    """
    is_matched = exists().where(BankMatch.line_id == BankLine.id, BankMatch.undone_at.is_(None))
    return (
        _select_union_branch(
            "line", _select_newest_cycle_code(), *_OF_LINE, _NULL_TIME, _NULL_TIME, _NULL_TIME
        )
        .select_from(BankLine)
        .join(BankStatement, BankStatement.id == BankLine.statement_id)
        .join(Place, Place.id == BankStatement.place_id)
        .where(
            or_(
                and_(~is_matched, BankStatement.at < late),
                and_(denied, BankLine.codes != ""),
                is_manual_return(),
            )
        )
    )


def _select_lines_matching_reversals(
    paths: Sequence[str], denied: ColumnElement[bool]
) -> Select[*tuple[Any, ...]]:
    """Select the lines explained as unrelated to projects whose amount equals a cancelled posting."""
    reversals = select_struck().add_columns(SubjectRow.code, SubjectRow.path).subquery()
    accounts = select(PayingAccount.id).where(starts_with(reversals.c.path, PayingAccount.path))
    return (
        _select_union_branch("struck", reversals.c.code, *_OF_LINE, reversals.c.at, _NULL_TIME, _NULL_TIME)
        .select_from(reversals)
        .join(BankLine, BankLine.account_id.in_(accounts.correlate(reversals)))
        .join(BankStatement, BankStatement.id == BankLine.statement_id)
        .join(Place, Place.id == BankStatement.place_id)
        .where(within(Place.path, paths), BankLine.amount == reversals.c.amount, denied)
    )


def _select_lines_matching_dropped_orders(
    paths: Sequence[str], denied: ColumnElement[bool], orders: Select[int, datetime]
) -> Select[*tuple[Any, ...]]:
    """Build the red-flag query for bank statement lines explained as unrelated to projects (`denied`) whose amount
    equals an item dropped from a payment order, or that order's total.

    If the bank paid such an item anyway, it was paid twice. Receipts count only if explained as a bank error.
    """
    branches = (
        orders.add_columns(column.label("amount")) for column in (OrderedPayment.amount, PaymentOrder.total)
    )
    sums = union(*branches).subquery()  # computed once, not per line
    error = exists().where(
        BankMatch.line_id == BankLine.id, BankMatch.undone_at.is_(None), BankMatch.ground == "bank_error"
    )
    return (
        _select_union_branch(
            "dropped", _select_newest_cycle_code(), *_OF_LINE, sums.c.made_at, _NULL_TIME, _NULL_TIME
        )
        .select_from(BankLine)
        .join(BankStatement, BankStatement.id == BankLine.statement_id)
        .join(Place, Place.id == BankStatement.place_id)
        .join(sums, and_(sums.c.place_id == Place.id, sums.c.amount == func.abs(BankLine.amount)))
        .where(within(Place.path, paths), denied, or_(BankLine.amount < ZERO, error))
    )


def _build_bank_line_row(
    cycle: str | None, place: str, statement: int, text: str, amount: Any, number: int
) -> SuspiciousBankLine:
    """Build the red-flag row of a suspicious bank line.

    `text` is the booking date followed by the payment codes in the line's memo.
    """
    booked_on, _, names = text.partition(" ")
    url = f"/c/{place}/bank/statements/{statement}"
    return SuspiciousBankLine(
        f"{place} {statement}-{number}", url, amount, date.fromisoformat(booked_on), names, cycle or ""
    )
