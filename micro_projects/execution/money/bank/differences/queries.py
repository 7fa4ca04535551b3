"""Queries for the public bank comparison. They expose amounts, dates and projects, never other counterparties."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Executable, Select, and_, case, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import DueWork, SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.execution.money.bank.accounts.queries import last_entered
from micro_projects.execution.money.bank.differences.rules import Comparison, UnpostedLine, compare
from micro_projects.execution.money.bank.models import BankLine, BankMatch, BankStatement, PayingAccount
from micro_projects.execution.money.bank.rules import SENT_BACK, STRUCK
from micro_projects.execution.money.bank.statements import ledger_queries, returned_payment_queries
from micro_projects.execution.money.bank.statements.rules import CoveredPeriod, digest_after, gap_after
from micro_projects.execution.money.funds.income_reversals.filter_queries import select_struck
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.income_reversals.queries import is_near
from micro_projects.execution.money.funds.models import COUNTED_AT, Posting
from micro_projects.execution.money.funds.rules import DATED_ACTS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.web.formatting import ZONE


def comparison(cycle: Cycle, until: datetime | None = None) -> Comparison:
    """Compare the ledger with the statements, each cut off at `until` (or now) by its own dates."""
    all_postings = ledger_queries.of_cycle(cycle.id)
    rows = [row for row in all_postings if until is None or row.at < until]
    straddling = _find_straddling_postings(cycle.id, until) if until else {}
    matched_amounts = [row.amount for row in rows if row.shown and row.id not in straddling]
    unmatched = ledger_queries.group_into_movements(
        [row for row in rows if not row.shown or row.id in straddling], {}, {}
    )
    later = ledger_queries.group_into_movements(
        [row for row in all_postings if until and row.at >= until and row.id in straddling], {}, {}
    )
    early = [UnpostedLine(straddling[movement.postings[0]], movement.amount) for movement in later]
    return compare(
        matched_amounts, unmatched, [*_list_unposted_lines(cycle, rows[0].at, until), *early] if rows else []
    )


def _find_straddling_postings(cycle_id: int, until: datetime) -> dict[int, date]:
    """Return booking dates by posting id where the bank line is across the cut-off (未达账项)."""
    query = (
        select(Posting.id, BankLine.booked_on)
        .join(BankMatch, and_(BankMatch.posting_id == Posting.id, BankMatch.undone_at.is_(None)))
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .where(
            Posting.cycle_id == cycle_id,
            (case((Posting.act.in_(("paper", *DATED_ACTS)), COUNTED_AT), else_=Posting.at) < until)
            != (BankLine.booked_on < until.astimezone(ZONE).date()),
        )
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def _list_unposted_lines(cycle: Cycle, since: datetime, until: datetime | None) -> list[UnpostedLine]:
    """Return the paying accounts' bank lines between `since` and `until` that match no ledger posting.

    A line that may correspond to a cancelled posting remains a difference however finance explained it. Returned
    money is listed with an equal outgoing amount.
    """
    first = since.astimezone(ZONE).date()
    end = until.astimezone(ZONE).date() if until else None
    statement = _select_unposted_lines(
        cycle.id, people_queries.list_ancestor_paths(cycle.path), first, end, ended=until is not None
    )
    lines: dict[int, UnpostedLine] = {}
    outgoing: dict[int, UnpostedLine] = {}
    for on, amount, ground, returned_id, line, recorded, is_called in db.session.execute(*statement):
        if ground == SENT_BACK and amount > ZERO:
            outgoing[line] = UnpostedLine(on, -amount, SENT_BACK)
        if recorded and is_near(on, recorded) and returned_id is None and (is_called or ground != SENT_BACK):
            lines[line] = UnpostedLine(on, amount, STRUCK)
        elif line not in lines:
            lines[line] = UnpostedLine(
                on, amount, ground or "", returned_id is not None and ground != SENT_BACK
            )
    others = [item for item in lines.values() if item.ground != SENT_BACK]
    returned = [item for item in lines.values() if item.ground == SENT_BACK and item.amount > ZERO]
    return [*others, *outgoing.values(), *returned]


@built_once
def _select_unposted_lines(
    cycle_id: int, paths: Sequence[str], first: date, end: date | None, *, ended: bool
) -> Select[*tuple[Any, ...]]:
    """Build the query for bank statement lines with no ledger posting, booked from `first` (and before `end` if
    `ended`).

    Rows are (booking date, amount, explanation code, returned payment id, line id, time of a cancelled posting of
    equal amount, whether only finance's word makes it a return).
    """
    reversed_income = select_struck().where(IncomeReversal.cycle_id == cycle_id).subquery()
    match = and_(BankMatch.line_id == BankLine.id, BankMatch.undone_at.is_(None))
    ground = case((BankMatch.sent_back, SENT_BACK), else_=BankMatch.ground)
    query = (
        select(
            BankLine.booked_on,
            BankLine.amount,
            ground,
            BankLine.returned_id,
            BankLine.id,
            reversed_income.c.at,
        )
        .add_columns(returned_payment_queries.is_manual_return())
        .join(PayingAccount, PayingAccount.id == BankLine.account_id)
        .outerjoin(BankMatch, match)
        .outerjoin(reversed_income, reversed_income.c.amount == BankLine.amount)
        .where(
            PayingAccount.path.in_(paths),
            BankMatch.posting_id.is_(None),
            BankLine.booked_on >= first,
        )
        .order_by(BankLine.booked_on, BankLine.id)
    )
    if ended:
        query = query.where(BankLine.booked_on < end)
    return query


class Coverage(NamedTuple):
    """The date range of imported statements, and the day after which the first gap occurs, if any."""

    since: date
    until: date
    gap_after: date | None


def coverage(path: str, gaps_since: date = date.min) -> Coverage | None:
    """Return the statement coverage of an area's current and former paying accounts, or None if nothing was
    imported.

    A closed account has a gap unless its statements reach its closing day. Gaps before `gaps_since` are ignored.
    """
    covered = (BankStatement.since, BankStatement.until, BankStatement.opening, BankStatement.closing)
    query = (
        select(PayingAccount, BankStatement.digest, *covered)
        .outerjoin(BankStatement, BankStatement.account_id == PayingAccount.id)
        .where(PayingAccount.path.in_(people_queries.list_ancestor_paths(path)))
    )
    periods_by_account: dict[PayingAccount, list[CoveredPeriod]] = {}
    rows: Sequence[Any] = db.session.execute(query).all()
    latest_accounts = last_entered({row[0] for row in rows})
    imported = {(row[0], row[1]) for row in rows}
    for account, digest, *rest in rows:
        if digest is not None and (account, digest_after(digest)) not in imported:
            periods_by_account.setdefault(latest_accounts[account.id], []).append(CoveredPeriod(*rest))
    if not periods_by_account:
        return None
    gaps = [gap for periods in periods_by_account.values() if (gap := gap_after(periods, gaps_since))]
    for account, periods in periods_by_account.items():
        last = max(period.until for period in periods)
        closed_on = account.closed_at.astimezone(ZONE).date() if account.closed_at else None
        if closed_on and last < closed_on and closed_on >= gaps_since:
            gaps.append(last)
    all_periods = [period for periods in periods_by_account.values() for period in periods]
    since = min(period.since for period in all_periods)
    until = max(period.until for period in all_periods)
    return Coverage(since, until, min(gaps, default=None))


def disclosed_months() -> frozenset[str]:
    """Return the job keys of the monthly reconciliations already published."""
    return frozenset(db.session.scalars(select(DueWork.key).where(DueWork.job == "bank.reconcile")))


def newest_entered() -> tuple[int | None, ...]:
    """The highest account and match ids are a cheap marker by which the scheduler notices new work."""
    return tuple(db.session.execute(_NEWEST_ENTERED).one())


_NEWEST_ENTERED = select(
    *(select(func.max(key)).scalar_subquery() for key in (PayingAccount.id, BankMatch.id))
)


def compared_cycles() -> Sequence[tuple[int, datetime, datetime | None]]:
    """Return (cycle id, first account's registration, last match or None) where there is an account."""
    rows = db.session.execute(*_select_compared_cycles())
    return [
        (cycle_id, min(filter(None, opened)), matched) for cycle_id, matched, *opened in rows if any(opened)
    ]


@built_once
def _select_compared_cycles() -> Executable:
    last = (
        select(Posting.cycle_id, func.max(BankMatch.at).label("at"))
        .select_from(BankMatch)
        .join(Posting, Posting.id == BankMatch.posting_id)
        .group_by(Posting.cycle_id)
        .subquery()
    )
    opened = select(PayingAccount.place_id, func.min(PayingAccount.opened_at).label("at"))
    parent = aliased(Place)
    query = (
        select(SubjectRow.id, last.c.at)
        .outerjoin(last, last.c.cycle_id == SubjectRow.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(parent, parent.id == Place.parent_id)
        .where(SubjectRow.kind == "cycle")
    )
    for place_id in (Place.id, Place.parent_id, parent.parent_id):  # community, sub-district, district
        first = opened.group_by(PayingAccount.place_id).subquery()
        query = query.outerjoin(first, first.c.place_id == place_id).add_columns(first.c.at)
    return query
