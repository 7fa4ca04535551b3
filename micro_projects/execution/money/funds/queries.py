"""Queries for ledger accounts, balances and postings."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Exists,
    Nullable,
    Select,
    SQLColumnExpression,
    case,
    func,
    literal,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import DueWork, SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.db.types import to_money
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.money.funds.freezes.queries import in_force as frozen
from micro_projects.execution.money.funds.models import COUNTED_AT, LedgerAccount, Posting
from micro_projects.execution.money.funds.rules import DATED_ACTS, SOURCES
from micro_projects.execution.project.machine import FOLLOWS_PAPERS
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import FINAL_COST, Round, RoundProject
from micro_projects.voting.rounds.rules import COUNTED

WAITING = ("on_ballot", "selected", "refused", "reconsidering")
"""States of proposals that may still claim part of the round's budget."""


def account(owner_id: int, kind: str) -> LedgerAccount | None:
    """Return a cycle's or project's account of this kind, freshly loaded, or None."""
    return db.session.scalars(*_select_account(owner_id, kind)).first()


@built_once
def _select_account(owner_id: int, kind: str) -> Select[LedgerAccount]:
    query = select(LedgerAccount).where(LedgerAccount.owner_id == owner_id, LedgerAccount.kind == kind)
    return query.execution_options(populate_existing=True)


def balance(owner_id: int, kind: str) -> Money:
    """Return the balance of a cycle's or project's account; zero if it does not exist."""
    return db.session.scalar(*_select_balance(owner_id, kind)) or ZERO


@built_once
def _select_balance(owner_id: int, kind: str) -> Select[Money]:
    return select(LedgerAccount.balance).where(LedgerAccount.owner_id == owner_id, LedgerAccount.kind == kind)


def allowance_left(cycle_id: int) -> Money:
    """Return how much more the adopted round may spend beyond its budget; zero if it may not."""
    row = db.session.execute(*_select_allowance_left(cycle_id)).first()
    if row is None or not row[1]:
        return ZERO
    return Money(row[0].fen * row[1] // 10_000) - overshot(cycle_id)


@built_once
def _select_allowance_left(cycle_id: int) -> Select[Money, int]:
    return (
        select(Round.budget, Round.overshoot)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(SubjectRow.cycle_id == cycle_id, Round.state == "adopted")
        .order_by(Round.id.desc())
        .limit(1)
    )


def overshot(cycle_id: int) -> Money:
    """Return the total taken from the urgent reserve to exceed rounds' budgets, voided ones included."""
    taken = select(func.sum(Posting.amount)).where(Posting.cycle_id == cycle_id, Posting.act == "overshoot")
    return to_money(db.session.scalar(taken))


def balances(owner_id: int) -> dict[str, Money]:
    return {row[0]: row[1] for row in db.session.execute(*_select_balances(owner_id))}


@built_once
def _select_balances(owner_id: int) -> Select[str, Money]:
    return select(LedgerAccount.kind, LedgerAccount.balance).where(LedgerAccount.owner_id == owner_id)


class LedgerLine(NamedTuple):
    number: int
    at: datetime
    act: str
    credit: str
    debit: str
    amount: Money
    subject_kind: str
    subject_code: str
    happened_at: datetime | None

    @property
    def counted_at(self) -> datetime:
        """The real day if it is known, else the time of booking."""
        return self.happened_at or self.at

    @property
    def follows_papers(self) -> bool:
        return self.happened_at is not None and self.act not in DATED_ACTS


@cache
def _select_ledger_lines() -> Any:
    """Select (number, time, kind, source kind, destination kind, amount, subject kind, subject code)."""
    debit = aliased(LedgerAccount)
    credit = aliased(LedgerAccount)
    return (
        select(
            Posting.number,
            Posting.at,
            Posting.act,
            credit.kind,
            debit.kind,
            Posting.amount,
            SubjectRow.kind,
            SubjectRow.code,
            Posting.happened_at,
        )
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(SubjectRow, SubjectRow.id == Posting.subject_id)
    )


def postings(
    cycle_id: int,
    *,
    before: int = 0,
    limit: int = 31,
    about: str = "",
    span: tuple[datetime, datetime] | None = None,
) -> Sequence[LedgerLine]:
    """Return a page of a cycle's postings, newest first.

    Page down from number `before` (0 at first); `about` is a project code, `span` half-open days.
    """
    query, params = _select_newest_lines(cycle_id, limit)
    if before:
        query = query.where(Posting.number < before)
    if about:
        query = query.where(SubjectRow.kind == "project", SubjectRow.code == about)
    if span:
        query = query.where(span[0] <= COUNTED_AT, span[1] > COUNTED_AT)
    return [LedgerLine(*row) for row in db.session.execute(query, params)]


@built_once
def _select_newest_lines(cycle_id: int, limit: int) -> Any:
    return (
        _select_ledger_lines()
        .where(Posting.cycle_id == cycle_id)
        .order_by(Posting.number.desc())
        .limit(limit)
    )


def between(cycle_id: int, since: datetime, until: datetime) -> Sequence[LedgerLine]:
    """Return a cycle's postings booked from `since` to before `until`, oldest first."""
    query = _select_ledger_lines().where(
        Posting.cycle_id == cycle_id, Posting.at >= since, Posting.at < until
    )
    query = query.order_by(Posting.number)
    return [LedgerLine(*row) for row in db.session.execute(query)]


def count_booked_later(cycle_id: int, since: datetime, until: datetime) -> int:
    """Return how many postings count under a period, but were booked after it."""
    query = select(func.count()).where(Posting.cycle_id == cycle_id, Posting.at >= until)
    return db.session.scalar(query.where(Posting.happened_at >= since, Posting.happened_at < until)) or 0


def posting_time_range(cycle_id: int) -> tuple[datetime, datetime] | None:
    row: Any = db.session.execute(*_select_posting_time_range(cycle_id)).one()
    return None if row[0] is None else (row[0], row[1])


@built_once
def _select_posting_time_range(cycle_id: int) -> Select[datetime, datetime]:
    return select(func.min(Posting.at), func.max(Posting.at)).where(Posting.cycle_id == cycle_id)


def next_number(cycle_id: int) -> int:
    return (db.session.scalar(*_select_last_posting_number(cycle_id)) or 0) + 1


@built_once
def _select_last_posting_number(cycle_id: int) -> Select[int]:
    return select(func.max(Posting.number)).where(Posting.cycle_id == cycle_id)


def total(subject_id: int, *acts: str) -> Money:
    return to_money(db.session.scalar(*_select_total(subject_id, acts)))


@built_once
def _select_total(subject_id: int, acts: Sequence[str]) -> Select[Money]:
    return select(func.sum(Posting.amount)).where(Posting.subject_id == subject_id, Posting.act.in_(acts))


def disclosed_months() -> frozenset[str]:
    """Return the job keys (`cycle id:YYYY-MM`) of the monthly statements already published."""
    return frozenset(db.session.scalars(select(DueWork.key).where(DueWork.job == "funds.month")))


def newest_posting(now: datetime) -> int | None:
    newest: int | None = db.session.scalar(*_select_newest_posting(now))
    return newest


@built_once
def _select_newest_posting(now: datetime) -> Select[int]:
    return select(Posting.id).where(Posting.at < now).order_by(Posting.id.desc()).limit(1)


def months(now: datetime) -> Sequence[tuple[int, datetime, datetime]]:
    """Return (cycle id, first posting time, last posting time) for each cycle with postings before `now`."""
    return [
        (row[0], row[1], row[2])
        for row in db.session.execute(*_select_posting_ranges(now))
        if row[1] is not None
    ]


@built_once
def _select_posting_ranges(now: datetime) -> Select[int, datetime | None, datetime]:
    first, last = (
        select(aggregate(Posting.at)).where(Posting.cycle_id == Cycle.id, Posting.at < now).scalar_subquery()
        for aggregate in (func.min, func.max)
    )
    return select(Cycle.id, Nullable(first), last).order_by(Cycle.id)


class UnclaimedBudget(NamedTuple):
    """An unclaimed round budget: its cycle, the id of its last `reserve` posting and when it became releasable."""

    cycle_id: int
    reserving: int
    due_at: datetime


def unclaimed_budgets() -> Sequence[UnclaimedBudget]:
    """Return (cycle id, id of the reserving posting, time it became due) for each voting round's unspent budget
    that can be released.

    The round must be void or its public notice D3 over, with no proposal still pending and the funds not frozen.
    """
    return [
        UnclaimedBudget(row[0], row[1], row[2])
        for row in db.session.execute(*_select_unclaimed_budgets())
        if row[2] is not None
    ]


def any_rest() -> Exists:
    """This cheaply tells the scheduler if a cycle with a D3 notice still holds unspent round budget."""
    d3 = select(Notice.id).where(Notice.cycle_id == LedgerAccount.owner_id, Notice.kind == "D3").limit(1)
    reserved = select(LedgerAccount.id).where(
        LedgerAccount.kind == "reserved", LedgerAccount.balance > inline_literal(0)
    )
    return reserved.where(d3.scalar_subquery().is_not(None)).exists()


def has_rest(cycle_id: int) -> bool:
    """Return whether the cycle has an unclaimed round budget that can be released."""
    query, _ = _select_unclaimed_budgets()
    return db.session.execute(query.where(LedgerAccount.owner_id == cycle_id)).first() is not None


@built_once
def _select_unclaimed_budgets() -> Select[int, int, datetime | None]:
    """Build the query for cycles with leftover reserved funds that can be released.

    Rows are (cycle id, id of the reserving posting, time the hold ended); frozen cycles and those with waiting
    proposals are left out.
    """
    reserving = aliased(Posting)
    last = (
        select(func.max(reserving.id))
        .where(reserving.cycle_id == LedgerAccount.cycle_id, reserving.act == "reserve")
        .correlate(LedgerAccount)
        .scalar_subquery()
    )
    has_pending_proposal = (
        select(literal(1))
        .select_from(Proposal)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.cycle_id == LedgerAccount.cycle_id, Proposal.state.in_(WAITING))
        .correlate(LedgerAccount)
        .exists()
    )
    # An objection upheld against the entire notice means none of its subjects is ever released.
    all_deferred = (
        select(func.min(Objection.decided_at))
        .where(Objection.notice_id == Notice.id, Objection.subject_id.is_(None))
        .where(Objection.outcome == "substance", Notice.posted_at >= Posting.at)
        .correlate(Notice, Posting)
        .scalar_subquery()
    )
    voided = select(Round.state_since).where(Round.id == Posting.subject_id, Round.state == "void")
    ended_at = func.coalesce(
        voided.correlate(Posting).scalar_subquery(), NoticeSubject.released_at, all_deferred
    )
    return (
        select(LedgerAccount.cycle_id, Posting.id, func.max(ended_at))
        .select_from(LedgerAccount)
        .join(Posting, Posting.id == last)
        .join(Notice, (Notice.cycle_id == LedgerAccount.cycle_id) & (Notice.kind == "D3"))
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(
            LedgerAccount.kind == "reserved",
            LedgerAccount.balance > inline_literal(0),
            ended_at > Posting.at,
            ~has_pending_proposal,
            ~frozen(LedgerAccount.cycle_id),
        )
        .group_by(LedgerAccount.cycle_id, Posting.id)
    )


def under_review(cycle_id: int) -> Money:
    """Return the voted cost of the cycle's refused proposals that the district may still approve."""
    return sum_ballot_costs(cycle_id, "refused", "reconsidering")


def promised(cycle_id: int) -> Money:
    """Return how much of the urgent reserve the cycle's voting round may still need for spending beyond its budget.

    Before the count this is the most it may exceed the budget by; afterwards, the winners' shortfall within that
    limit.
    """
    allowed = (
        select(Round.budget, Round.overshoot, Round.state)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(SubjectRow.cycle_id == cycle_id, Round.resolve_by == "residents", Round.state != "void")
        .where(~Round.simplified)
        .order_by(Round.id.desc())
    )
    row = db.session.execute(allowed).first()
    if row is None:
        return ZERO
    allowance = Money(row[0].fen * row[1] // 10_000)
    if row[2] not in COUNTED:
        return allowance
    waiting = sum_ballot_costs(cycle_id, "selected", "refused", "reconsidering")
    return min(allowance, max(ZERO, waiting - balance(cycle_id, "reserved")))


def sum_ballot_costs(cycle_id: int, *states: str) -> Money:
    """Return the total cost of a cycle's proposals in the given states, as priced in each one's latest round."""
    query = select(Proposal.id, FINAL_COST).join_from(
        Proposal, RoundProject, RoundProject.proposal_id == Proposal.id
    )
    query = query.join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id == cycle_id, Proposal.state.in_(states))
    newest = {row[0]: row[1] for row in db.session.execute(query.order_by(RoundProject.round_id))}
    return Money.sum(newest.values())


def is_unfinished(cycle_id: int) -> bool:
    """Return whether a cycle has reserved, committed or frozen money. Contracts are checked by another hook."""
    return bool(db.session.scalar(select(cycle_waits(literal(cycle_id)))))


def cycle_waits(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return a SQL condition that a cycle has reserved, committed or frozen money.

    What a project on paper still owes after its final account does not count.
    """
    has_ended = select(Project.id).where(
        Project.id == LedgerAccount.owner_id,
        Project.on_paper,
        Project.state.not_in([state for state in FOLLOWS_PAPERS if state != "settled"]),
    )
    query = select(LedgerAccount.id).where(
        LedgerAccount.cycle_id == cycle_id,
        LedgerAccount.kind.in_(("reserved", "committed")),
        LedgerAccount.balance > inline_literal(0),
        ~has_ended.correlate(LedgerAccount).exists(),
    )
    return or_(query.exists(), frozen(cycle_id))


class BalanceMismatch(NamedTuple):
    account_id: int
    cycle_id: int
    kind: str
    balance: int
    sum: int


def reconcile() -> list[BalanceMismatch]:
    """Recompute every balance from its postings and return the accounts that are wrong (invariant 8)."""
    debits = select(Posting.debit_id.label("account"), Posting.amount.label("fen"))
    credits_ = select(Posting.credit_id, -Posting.amount)
    entries = union_all(debits, credits_).subquery()
    sums = (
        select(entries.c.account, func.sum(entries.c.fen).label("fen")).group_by(entries.c.account).subquery()
    )
    query = (
        select(
            LedgerAccount.id,
            LedgerAccount.cycle_id,
            LedgerAccount.kind,
            LedgerAccount.balance,
            func.coalesce(sums.c.fen, 0),
        )
        .outerjoin(sums, sums.c.account == LedgerAccount.id)
        .order_by(LedgerAccount.id)
    )
    rows = [
        BalanceMismatch(row[0], row[1], row[2], to_money(row[3]).fen, to_money(row[4]).fen)
        for row in db.session.execute(query)
    ]
    return [row for row in rows if row.balance != row.sum or (row.sum < 0 and row.kind not in SOURCES)]


def all_of(subject_id: int) -> Sequence[LedgerLine]:
    return [
        LedgerLine(*row)
        for row in db.session.execute(
            _select_ledger_lines().where(Posting.subject_id == subject_id).order_by(Posting.id)
        )
    ]


def sum_overspent(project_ids: Collection[int] | Select[int]) -> dict[int, Money]:
    """Return the cost that no money covers, for those of the projects that have any."""
    signed = case((LedgerAccount.kind == "grant", Posting.amount), else_=-Posting.amount)
    query = (
        select(Posting.subject_id, func.sum(signed))
        .join(LedgerAccount, LedgerAccount.id == Posting.credit_id)
        .where(Posting.act == "overspend", Posting.subject_id.in_(project_ids))
        .group_by(Posting.subject_id)
    )
    return {project_id: to_money(fen) for project_id, fen in db.session.execute(query) if fen}


def sum_given_back(project_id: int) -> Money:
    """Return the public money that a project gave back and has not taken again: its room within its approval."""
    lines = all_of(project_id)
    taken = Money.sum(
        line.amount for line in lines if line.credit == "pool" and line.act in ("strike", "correct", "cover")
    )
    return Money.sum(line.amount for line in lines if line.debit == "pool") - taken
