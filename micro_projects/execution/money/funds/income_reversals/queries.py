"""Queries for manually recorded income entries and for whether, and by whom, they can be reversed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, and_, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.office_queries import list_administrators
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import get_alias
from micro_projects.execution.contractors.conflict_queries import is_tied
from micro_projects.execution.money.bank.models import BankLine, BankMatch, OrderedPayment, PayingAccount
from micro_projects.execution.money.bank.queries import SHOWN
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.freezes.rules import FROZEN
from micro_projects.execution.money.funds.income_reversals import rules
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.rules import TOP_UP_ACTS
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.funds.year.queries import find_available, is_closed
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.sending.models import RefundSending
from micro_projects.execution.project import hook_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.web.access import may
from micro_projects.web.formatting import ZONE

NEAREST = ("finance", "officer")
"""Roles asked first to confirm the reversal of a project's entry."""


class IncomePosting(NamedTuple):
    posting: Posting
    gives: str
    receives: str
    shown: bool
    """Whether it is matched to a bank statement line."""
    subject: SubjectRow
    title: str | None
    """The project's title."""
    pledge: int | None
    """The number of the pledge it belongs to."""
    paper: str | None
    """A contribution's bank reference or a top-up's document number."""


class IncomeEntry(NamedTuple):
    """A manually recorded income entry: its postings and its reversals, oldest first."""

    parts: list[IncomePosting]
    """For a repaid advance, includes contributors' shares and what was set aside after the year closed."""
    strikes: list[IncomeReversal]

    @property
    def first(self) -> IncomePosting:
        """The income entry's first ledger posting, whose number identifies the entry."""
        return self.parts[0]

    @property
    def amount(self) -> Money:
        return Money.sum(
            part.posting.amount for part in self.parts if part.posting.act not in rules.PASSED_ON
        )

    @property
    def open(self) -> IncomeReversal | None:
        return next((reversal for reversal in self.strikes if reversal.decided_at is None), None)

    @property
    def is_struck(self) -> bool:
        return any(reversal.confirmed for reversal in self.strikes)


def of_cycle(cycle_id: int) -> Sequence[IncomeEntry]:
    """Return a cycle's contribution, repaid advance and top-up entries, oldest first (two queries)."""
    entries: dict[int, IncomeEntry] = {}
    last: IncomeEntry | None = None
    for part in map(IncomePosting._make, db.session.execute(_select_income_postings(cycle_id))):
        if (part.posting.act, part.receives) in rules.TYPED:
            last = entries[part.posting.number] = IncomeEntry([part], [])
        elif last is not None and _continues_entry(part, last):
            last.parts.append(part)
    for reversal in db.session.scalars(
        select(IncomeReversal).where(IncomeReversal.cycle_id == cycle_id).order_by(IncomeReversal.id)
    ):
        entries[reversal.number].strikes.append(reversal)
    return list(entries.values())


def _continues_entry(part: IncomePosting, entry: IncomeEntry) -> bool:
    """Return whether `part` is the next posting of the same repayment of an advance as `entry`."""
    first = entry.first.posting
    previous = entry.parts[-1].posting
    current = part.posting
    is_next = previous.act == "reclaim" and (current.number, current.at) == (previous.number + 1, previous.at)
    return is_next and (current.act == "reclaim" or (part.gives, current.amount) == ("pool", first.amount))


def _select_income_postings(cycle_id: int) -> Select[*tuple[Any, ...]]:
    """Build the query for a cycle's manually recorded income postings and transfers to the treasury.

    Rows are (posting, source account, destination account, whether matched to a bank line, subject, project title,
    pledge number, document or bank reference).
    """
    debit = get_alias(LedgerAccount, "debit")
    credit = get_alias(LedgerAccount, "credit")
    reference = func.coalesce(TopUp.document, PledgeMove.reference)
    acts = [*(act for act, _ in rules.TYPED), *rules.PASSED_ON]
    return (
        select(Posting, credit.kind, debit.kind, SHOWN, SubjectRow, Project.title, Pledge.number, reference)
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(SubjectRow, SubjectRow.id == Posting.subject_id)
        .outerjoin(Project, Project.id == Posting.subject_id)
        .outerjoin(PledgeMove, and_(PledgeMove.id == Posting.voucher_id, PledgeMove.act == Posting.act))
        .outerjoin(Pledge, Pledge.id == PledgeMove.pledge_id)
        .outerjoin(TopUp, and_(TopUp.id == Posting.voucher_id, Posting.act.in_(TOP_UP_ACTS)))
        .where(Posting.cycle_id == cycle_id, Posting.act.in_(acts))
        .order_by(Posting.number)
    )


def income_entry(cycle_id: int, number: int) -> IncomeEntry:
    return require_found(
        next((entry for entry in of_cycle(cycle_id) if entry.first.posting.number == number), None),
        rules.NO_ENTRY,
    )


def may_confirm(by: Actor | None, cycle: Cycle, typed: IncomeEntry, now: datetime) -> bool:
    """Return whether `by` may confirm the reversal.

    The proposer and the recused may not; reversing a top-up or a return needs district staff.
    """
    if by is None or typed.open is None or not may(by, "funds.confirm_strike", cycle.place_id, cycle.path):
        return False
    office = typed.first.subject.kind == "project" or by.holds(frozenset({"district"}), cycle.path)
    return office and by.id != typed.open.proposed_by and not is_recused(by.id, typed, now)


def is_recused(person_id: int, typed: IncomeEntry, now: datetime) -> bool:
    """Return whether a person is recused from a pending reversal by a conflict with its project or contractor."""
    if typed.open is None or typed.first.subject.kind != "project":
        return False
    return _has_conflict(person_id, typed.open, typed.first.subject, now)


def _has_conflict(person_id: int, reversal: IncomeReversal, project: SubjectRow, now: datetime) -> bool:
    if person_id in hook_queries.list_recused_people(project.id):
        return True
    contract = db.session.get(Contract, reversal.contract_id) if reversal.contract_id else None
    return contract is not None and is_tied(person_id, contract.contractor_id, now)


def find_confirmers(made: IncomeReversal, about: SubjectRow, now: datetime) -> set[int]:
    """Return the ids of the people to ask to confirm the reversal of a ledger income entry.

    These are finance staff and officers, or district staff for a top-up or if none of the others is eligible.
    """
    local_confirmers = (
        set(_iter_eligible_confirmers(made, about, NEAREST, now)) if about.kind == "project" else set()
    )
    return local_confirmers or set(_iter_eligible_confirmers(made, about, ("district",), now))


def _iter_eligible_confirmers(
    reversal: IncomeReversal, subject: SubjectRow, roles: Sequence[str], now: datetime
) -> Iterator[int]:
    """Yield the ids of the people who may confirm. Leave out the proposer, recused people and administrators."""
    for person_id in {holder.person_id for holder in people_queries.holders(subject.path, now, roles)} - {
        reversal.proposed_by
    }:
        has_conflict = subject.kind == "project" and _has_conflict(person_id, reversal, subject, now)
        if not has_conflict and person_id not in list_administrators(now):
            yield person_id


def may_decline(by: Actor | None, cycle: Cycle, typed: IncomeEntry, now: datetime) -> bool:
    """The proposer may decline, as may staff who are not recused."""
    if by is None or typed.open is None or not may(by, "funds.confirm_strike", cycle.place_id, cycle.path):
        return False
    return by.id == typed.open.proposed_by or not is_recused(by.id, typed, now)


def could_match_line(line: BankLine, amount: Money, at: datetime) -> bool:
    """Return whether a bank line has this amount and a date near `at`, and so may be the recorded money."""
    return line.amount == amount and is_near(line.booked_on, at)


def is_near(booked_on: date, at: datetime) -> bool:
    return abs(booked_on - at.astimezone(ZONE).date()) <= rules.NEAR


def contradicted_by_bank(cycle: Cycle, entries: Sequence[IncomeEntry]) -> set[int]:
    """Return the posting numbers of those ledger income entries, reversed or proposed for reversal, whose money may
    have arrived after all.

    These resemble a bank line that is not matched to any posting, however that line was explained.
    """
    disputed = [entry for entry in entries if entry.is_struck or entry.open]
    disputed = [entry for entry in disputed if entry.first.posting.act not in ("remit", "cut")]  # it went out
    if not disputed:
        return set()
    days = [entry.first.posting.at.astimezone(ZONE).date() for entry in disputed]
    accounts = select(PayingAccount.id).where(
        PayingAccount.path.in_(people_queries.list_ancestor_paths(cycle.path))
    )
    posted = exists().where(
        BankMatch.line_id == BankLine.id, BankMatch.undone_at.is_(None), BankMatch.posting_id.is_not(None)
    )
    query = select(BankLine).where(
        BankLine.account_id.in_(accounts),
        BankLine.booked_on.between(min(days) - rules.NEAR, max(days) + rules.NEAR),
        BankLine.amount.in_([entry.amount for entry in disputed]),
        ~posted,
    )
    lines = db.session.scalars(query).all()
    return {
        entry.first.posting.number
        for entry in disputed
        if any(could_match_line(line, entry.amount, entry.first.posting.at) for line in lines)
    }


def obstacle(cycle: Cycle, typed: IncomeEntry) -> Refused | None:
    """Return the error that currently prevents reversing an income entry, or None."""
    first = typed.first.posting
    if typed.is_struck:
        return Refused(rules.STRUCK)
    if any(part.shown for part in typed.parts):
        return Refused(rules.SHOWN)
    if frozen := freeze_queries.list_in_force(first.subject_id, cycle.id):
        return Refused(FROZEN, document=frozen[0].document)
    if first.act == "contribute":
        return Refused(rules.SHARED) if _is_already_allocated(first) else None
    if first.act == "cut":
        return Refused(rules.CLOSED) if is_closed(cycle.id) else None
    if find_reversal_source(typed.first) in ("committed", "returned"):
        return None
    if _is_refund_ordered([part.posting.voucher_id for part in typed.parts if part.pledge]):
        return Refused(rules.ORDERED)
    if any(db.session.get(RefundSending, part.posting.voucher_id) for part in typed.parts if part.pledge):
        return Refused(rules.SHARE_SENT)
    if first.act == "reclaim" and first.amount > (room := funds_queries.sum_given_back(first.subject_id)):
        return Refused(rules.OVER_APPROVAL, amount=first.amount - room)
    if cycle.state == "ended" and is_closed(cycle.id):
        last = typed.parts[-1]
        is_held = funds_queries.balance(cycle.id, last.receives) >= last.posting.amount
        return None if last.posting.act in rules.PASSED_ON and is_held else Refused(rules.CLOSED)
    pool = find_available(cycle.id, "pool")
    if first.act == "top_up":  # a cut may have taken it back already
        pool = min(pool, -funds_queries.balance(cycle.id, "grant"))
    return Refused(rules.SPENT, balance=pool) if pool < first.amount else None


def find_reversal_source(part: IncomePosting) -> str:
    """Return the account that gives a posting back: the pool for a repayment that its project no longer holds."""
    posting = part.posting
    if (posting.act, part.receives) != ("reclaim", "committed"):
        return part.receives
    return "committed" if funds_queries.balance(posting.subject_id, "committed") >= posting.amount else "pool"


def _is_already_allocated(posting: Posting) -> bool:
    """Return whether a later, unreversed posting has committed or refunded the same project's money."""
    later = select(Posting.id).where(Posting.subject_id == posting.subject_id, Posting.id > posting.id)
    return (
        db.session.scalar(later.where(Posting.act.in_(rules.SHARING), is_not_reversed()).limit(1)) is not None
    )


def _is_refund_ordered(refund_ids: Sequence[int | None]) -> bool:
    """Return whether any of the refunds is in a bank payment order and has not been dropped from it."""
    query = select(OrderedPayment.id).where(
        OrderedPayment.refund_id.in_(refund_ids), OrderedPayment.dropped_at.is_(None)
    )
    return bool(refund_ids) and db.session.scalar(query.limit(1)) is not None
