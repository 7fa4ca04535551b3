"""Queries for ledger postings that pass through the bank account, for matching with statement lines."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, case, cast, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.accounts.queries import select_engaged_contractors
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    OrderedPayment,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
)
from micro_projects.execution.money.bank.queries import PAID_OUT, SHOWN
from micro_projects.execution.money.bank.rules import Movement
from micro_projects.execution.money.bank.statements.returned_payment_queries import PART_BACK
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import COUNTED_AT, LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.rules import DATED_ACTS
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE


class BankPosting(NamedTuple):
    """A posting that must appear on a bank statement; `shown` is whether it has been matched."""

    id: int
    cycle: str
    number: int
    act: str
    amount: Money
    """Positive for money entering the bank account."""
    at: datetime
    subject_id: int
    subject: str
    title: str | None
    payment_id: int | None
    payment: int | None
    shown: bool
    refund_id: int | None
    """The pledge movement's id, for a refund to a contributor."""
    pledge_id: int | None
    payee: str = ""
    """As a paper names them."""


@cache
def amount_at_bank() -> ColumnElement[Money]:
    """Return the SQL expression for a `Posting`'s amount at the bank. A repaid advance arrives as one sum that
    includes the contributors' shares posted after it.

    A match that an older release made to the public share alone stands until it is undone.
    """
    share = aliased(Posting)
    next_ = aliased(Posting)
    match = aliased(BankMatch)
    line = aliased(BankLine)
    of_another = exists().where(
        next_.subject_id == Posting.subject_id,
        next_.id > Posting.id,
        next_.id <= share.id,
        next_.voucher_id.is_(None),
    )
    shares = select(func.coalesce(func.sum(share.amount), 0)).where(
        share.subject_id == Posting.subject_id,
        share.id > Posting.id,
        share.act == "reclaim",
        share.at == Posting.at,
        ~of_another.correlate(Posting, share),
    )
    matched_alone = exists().where(
        match.posting_id == Posting.id,
        match.undone_at.is_(None),
        line.id == match.line_id,
        line.amount == Posting.amount,
    )
    includes_shares = and_(
        Posting.act == "reclaim", Posting.voucher_id.is_(None), ~matched_alone.correlate(Posting)
    )
    with_shares = Posting.amount + shares.correlate(Posting).scalar_subquery()
    return cast(case((includes_shares, with_shares), else_=Posting.amount), Posting.amount.type)


@cache
def _select_bank_postings() -> Select[*tuple[Any, ...]]:
    """Build the base query for ledger postings that pass through the bank account, oldest first, excluding
    cancelled ones.

    Each row has the posting with its cycle, project, payment or refund, whether a bank line is matched to it,
    whether the money goes out, and its paper's day and payee. A contributor's share of a repaid advance goes out
    as a refund.
    """
    debit = aliased(LedgerAccount)
    credit = aliased(LedgerAccount)
    cycle = aliased(SubjectRow)
    voucher = and_(PaymentRequest.id == Posting.voucher_id, Posting.act.in_((*PAID_OUT, "reverse")))
    refund = and_(PledgeMove.id == Posting.voucher_id, debit.kind == "contributed")
    crosses = debit.kind.in_(rules.OUTSIDE) != credit.kind.in_(rules.OUTSIDE)
    return (
        select(
            Posting.id,
            cycle.code,
            Posting.number,
            Posting.act,
            amount_at_bank(),
            case((Posting.act.in_(DATED_ACTS), COUNTED_AT), else_=Posting.at),
            Posting.subject_id,
            SubjectRow.code,
            Project.title,
            PaymentRequest.id,
            PaymentRequest.number,
            SHOWN,
            PledgeMove.id,
            PledgeMove.pledge_id,
            debit.kind.in_(rules.OUTSIDE),
            Paper.day,
            Paper.party,
        )
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(cycle, cycle.id == Posting.cycle_id)
        .join(SubjectRow, SubjectRow.id == Posting.subject_id)
        .outerjoin(Project, Project.id == Posting.subject_id)
        .outerjoin(PaymentRequest, voucher)
        .outerjoin(PledgeMove, refund)
        .outerjoin(Paper, and_(Paper.id == Posting.voucher_id, Posting.act == "paper"))
        .where(Paper.id.is_(None) | STANDS)
        .where(crosses | (Posting.act == "reclaim"), is_not_reversed())
        # Imported money moved earlier, and overspending brings none in.
        .where(Posting.act.not_in(("opening", "overspend", "redate")))
        .order_by(Posting.id)
    )


def _load_bank_postings(query: Executable, values: Mapping[str, Any]) -> list[BankPosting]:
    """Return the postings with outgoing amounts negated."""
    rows: Iterable[Any] = db.session.execute(query, values)
    postings = []
    for *columns, goes_out, day, payee in rows:
        posting = BankPosting._make((*columns, payee or ""))
        at = midnight(day, ZONE) if day else posting.at
        postings.append(posting._replace(amount=-posting.amount if goes_out else posting.amount, at=at))
    return postings


def of_cycle(cycle_id: int) -> list[BankPosting]:
    return _load_bank_postings(*_select_cycle_postings(cycle_id))


def of_cycles(cycle_ids: Select[int]) -> list[BankPosting]:
    return _load_bank_postings(_select_bank_postings().where(Posting.cycle_id.in_(cycle_ids)), {})


@built_once
def _select_cycle_postings(cycle_id: int) -> Executable:
    return _select_bank_postings().where(Posting.cycle_id == cycle_id)


@built_once
def _select_all_unmatched(path: str) -> Executable:
    return _select_unmatched_postings(path)


@built_once
def _select_unmatched_reversals(path: str, amounts: Sequence[Money]) -> Executable:
    return _select_unmatched_postings(path).where(Posting.act == "reverse", Posting.amount.in_(amounts))


def _select_unmatched_postings(path: str) -> Select[*tuple[Any, ...]]:
    cycle = aliased(SubjectRow)
    cycles = select(cycle.id).where(cycle.place_id.in_(place_queries.ids_below(path)), cycle.kind == "cycle")
    return _select_bank_postings().where(Posting.cycle_id.in_(cycles), ~SHOWN)


def movements(path: str) -> list[Movement]:
    """Return the movements that no statement shows yet, with their payees' blind indexes."""
    rows = _load_bank_postings(*_select_all_unmatched(path))
    contractor_indexes = load_contractor_indexes({row.subject_id for row in rows if row.refund_id is None})
    contributor_indexes = _load_contributor_indexes(
        {row.pledge_id for row in rows if row.pledge_id is not None}
    )
    return group_into_movements(rows, contractor_indexes, contributor_indexes)


def reversals(path: str, amounts: Collection[Money]) -> list[Movement]:
    """Return the unmatched payment reversals of these amounts in and below an area."""
    rows = _load_bank_postings(*_select_unmatched_reversals(path, list(amounts))) if amounts else []
    return group_into_movements(rows, load_contractor_indexes({row.subject_id for row in rows}), {})


Names = Mapping[int, frozenset[bytes]]


def group_into_movements(rows: Sequence[BankPosting], firms: Names, others: Names) -> list[Movement]:
    """Merge ledger postings of one operation and moment into the movements that the bank books as single amounts;
    each refund and repayment stays separate.

    `firms` and `others` give the payees' hashed names and account numbers, by project and by pledge.
    """
    groups: dict[tuple[Any, ...], list[BankPosting]] = {}
    for row in rows:
        voucher = row.id if row.act in ("reclaim", "paper") else row.payment_id or row.refund_id
        key: tuple[object, ...] = (row.cycle, row.act, row.subject_id, voucher, row.at, row.amount > Money(0))
        if row.act == "remit":  # one transfer returns what all of a year's batches left
            key = (row.cycle.rpartition("-")[0], row.act, row.at)
        groups.setdefault(key, []).append(row)
    return [_build_movement(group, firms, others) for group in groups.values()]


def _build_movement(
    group: Sequence[BankPosting], contractor_indexes: Names, contributor_indexes: Names
) -> Movement:
    """Build one `Movement` from postings that the bank books as a single amount."""
    first = group[0]
    code = ""
    payee_indexes = contractor_indexes.get(first.subject_id, frozenset())
    if first.payee:
        payee_indexes = frozenset({encryption.name_index(first.payee)})
    elif first.payment:
        code = rules.payment_code(first.subject, first.payment)
    elif first.pledge_id:
        code = rules.refund_code(first.subject, first.number)
        payee_indexes = contributor_indexes.get(first.pledge_id, frozenset())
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
        payee_indexes,
    )


def _load_contributor_indexes(pledge_ids: Collection[int]) -> dict[int, frozenset[bytes]]:
    query = (
        select(Pledge.id, Pledge.name, PayeeAccount.number_index)
        .outerjoin(
            PayeeAccount, and_(PayeeAccount.pledge_id == Pledge.id, PayeeAccount.checked_at.is_not(None))
        )
        .where(Pledge.id.in_(pledge_ids))
    )
    return _group_indexes_by_owner(db.session.execute(query) if pledge_ids else ())


def load_contractor_indexes(project_ids: Collection[int]) -> dict[int, frozenset[bytes]]:
    """Return the blind indexes of contractors' names and account numbers, by project id."""
    return _group_indexes_by_owner(
        db.session.execute(*_select_contractor_names(list(project_ids))) if project_ids else ()
    )


@built_once
def _select_contractor_names(project_ids: Sequence[int]) -> Select[int, str, bytes]:
    engagements = select_engaged_contractors(SubjectRow.id.in_(project_ids))
    return (
        select(engagements.c.project_id, Contractor.name, PayeeAccount.number_index)
        .select_from(engagements)
        .join(Contractor, Contractor.id == engagements.c.contractor_id)
        .outerjoin(
            PayeeAccount,
            and_(PayeeAccount.contractor_id == Contractor.id, PayeeAccount.checked_at.is_not(None)),
        )
    )


def _group_indexes_by_owner(rows: Iterable[Any]) -> dict[int, frozenset[bytes]]:
    by_owner: dict[int, set[bytes]] = {}
    for owner_id, name, number in rows:
        by_owner.setdefault(owner_id, set()).update(
            {encryption.name_index(name), *([number] if number else [])}
        )
    return {owner_id: frozenset(indexes) for owner_id, indexes in by_owner.items()}


def lump_sum_orders(account_id: int, open_: Sequence[Movement], *, sure: bool = False) -> list[Movement]:
    """Return the lump sums that the bank may have booked for the account's payment orders whose payments are all
    among the unmatched ledger movements `open_`.

    Payments reported unpaid may be missing from the sum or may have gone out and come back, so each variant is
    listed. `sure` keeps only variants safe for automatic matching: all or none of the unpaid payments, and no
    entirely unpaid order.
    """
    paid = {
        (movement.payment_id, movement.refund_id): movement
        for movement in open_
        if (movement.payment_id or movement.refund_id) and movement.amount < Money(0)
    }
    orders: dict[str, list[tuple[Movement | None, datetime | None]]] = {}
    for place, number, payment, refund, dropped_at, was_sent in db.session.execute(
        *_select_sent_order_items(account_id)
    ):
        part = (paid.get((payment, refund)), None if was_sent else dropped_at)
        orders.setdefault(rules.order_code(place, number), []).append(part)
    lump_sums = []
    for code, rows in orders.items():
        rest = [movement for movement, at in rows if at is None]
        times = sorted({at for _, at in rows if at}, reverse=True)
        if sure and not rest:
            continue
        times = times[-1:] if sure else times
        for parts in (
            rest,
            *([movement for movement, at in rows if at is None or at >= since] for since in times),
        ):
            unmatched = [movement for movement in parts if movement is not None]
            if len(unmatched) == len(parts) > 1:
                postings = tuple(posting for movement in unmatched for posting in movement.postings)
                total = Money.sum(movement.amount for movement in unmatched)
                on = max(movement.on for movement in unmatched)
                lump_sums.append(
                    Movement(code, postings, "order", total, on, code=code, parts=tuple(unmatched))
                )
    return lump_sums


@built_once
def _select_sent_order_items(
    account_id: int,
) -> Select[str, int, int | None, int | None, datetime | None, bool]:
    """Build the query for the items of a paying account's orders sent to the bank.

    Rows are (area code, order number, payment id, refund id, when it was dropped from the order, whether the money
    went out).
    """
    ordered = (OrderedPayment.payment_id, OrderedPayment.refund_id, OrderedPayment.dropped_at)
    account = aliased(PayingAccount)
    accounts = select(PayingAccount.id).join(account, account.place_id == PayingAccount.place_id)
    lines = select(BankLine.id).where(BankLine.account_id.in_(accounts.where(account.id == account_id)))
    return_times = select(BankMatch.undone_at).where(BankMatch.line_id.in_(lines), PART_BACK)
    came_back = OrderedPayment.refund_id.is_not(None) & OrderedPayment.dropped_at.in_(return_times)
    return (
        select(Place.code, PaymentOrder.number, *ordered, OrderedPayment.dropped_at.is_(None) | came_back)
        .join(OrderedPayment, OrderedPayment.order_id == PaymentOrder.id)
        .join(Place, Place.id == PaymentOrder.place_id)
        .where(
            PaymentOrder.account_id == account_id,
            PaymentOrder.state.in_(("sent", "turned_down")),
        )
    )
