"""Integrity checks of the ledger (invariant 8), independent of the triggers and against the public log."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from sqlalchemy import and_, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.types import to_money
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.money.funds import queries
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.rules import FLOWS, TOP_UP_ACTS
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.funds.year.integrity import check_shared_budget
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding

CHECK = "8 ledger"
Line = tuple[str, str, str, int]
"""Transaction kind, source account, destination account and amount in fen."""


def balances() -> Iterator[Finding]:
    """Yield findings for balances that are negative or differ from their postings, and cycles not summing to zero."""
    for mismatch in queries.reconcile():
        yield Finding(
            CHECK,
            f"cycle {mismatch.cycle_id}: account {mismatch.kind} holds {mismatch.balance} fen, but its "
            f"postings add up to {mismatch.sum}",
        )
    summed = func.sum(LedgerAccount.balance)
    query = select(LedgerAccount.cycle_id, summed).group_by(LedgerAccount.cycle_id)
    for cycle, total in db.session.execute(query):
        if total:
            yield Finding(CHECK, f"cycle {cycle}: its account balances add up to {total} instead of zero")


def postings() -> Iterator[Finding]:
    """Yield findings for postings with numbering gaps, disallowed flows or differences from the public log."""
    disclosed = _load_published_postings()
    withheld = _load_redacted_entries()
    debit = aliased(LedgerAccount)
    credit = aliased(LedgerAccount)
    query = (
        select(
            SubjectRow.code,
            Posting.cycle_id,
            Posting.number,
            Posting.act,
            credit.kind,
            debit.kind,
            Posting.amount,
            Posting.at,
        )
        .select_from(Posting)
        .join(SubjectRow, SubjectRow.id == Posting.cycle_id)
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .order_by(Posting.cycle_id, Posting.number)
    )
    last: dict[int, int] = {}
    for code, cycle, number, act, source, destination, amount, at in db.session.execute(query):
        where = f"cycle {code}: posting {number}"
        if number != last.get(cycle, 0) + 1:
            yield Finding(CHECK, f"{where}: the previous posting is missing")
        last[cycle] = number
        if (act, source, destination) not in FLOWS:
            yield Finding(CHECK, f"{where}: {act} from {source} to {destination} is not a permitted transfer")
        published = disclosed.pop((cycle, number), None)
        if published != (act, source, destination, to_money(amount).fen) and (
            published or (f"money.{act}", at) not in withheld
        ):
            yield Finding(CHECK, f"{where} is missing from the public log or differs from it")
    for cycle, number in disclosed:
        yield Finding(
            CHECK, f"cycle {cycle}: posting {number} is in the public log, but missing from the ledger"
        )


def _load_published_postings() -> dict[tuple[int, int], Line]:
    """Return the postings published in the log, keyed by (cycle id, posting number)."""
    query = (
        select(SubjectRow.cycle_id, LogEntry.subject_id, ContentPart.body)
        .select_from(LogEntry)
        .join(SubjectRow, SubjectRow.id == LogEntry.subject_id)
        .join(ContentPart, and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index))
        .where(
            LogEntry.kind.like("money.%"),
            LogEntry.kind != "money.month",
            ContentPart.name == "facts",
            ContentPart.body.is_not(None),
        )
    )
    published: dict[tuple[int, int], Line] = {}
    for cycle, subject, body in db.session.execute(query):
        assert body is not None and subject is not None
        try:
            facts: Any = canonical.load(body)
        except ValueError:
            continue  # Altered content is reported under invariant 12.
        for line in facts.get("postings", ()):
            key = (cycle if cycle is not None else subject, line["number"])
            published[key] = (line["act"], line["from"], line["to"], line["fen"])
    return published


def _load_redacted_entries() -> set[tuple[str, datetime]]:
    """Return (kind, time) pairs. Another check (invariant 12) decides whether removal was lawful."""
    query = (
        select(LogEntry.kind, LogEntry.issued_at)
        .join(ContentPart, and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index))
        .where(LogEntry.kind.like("money.%"), ContentPart.name == "facts", ContentPart.body.is_(None))
    )
    return {(kind, at) for kind, at in db.session.execute(query)}


def vouchers() -> Iterator[Finding]:
    """Yield findings for top-ups and contributions missing from the ledger, and wrong carry-over amounts."""
    for number, code in db.session.execute(
        select(TopUp.number, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == TopUp.cycle_id)
        .where(TopUp.state == "posted", *(~_has_posting(act, TopUp.id) for act in TOP_UP_ACTS))
    ):
        yield Finding(CHECK, f"cycle {code}: the further grant {number} is not in the ledger")
    for number, code in db.session.execute(
        select(Pledge.number, SubjectRow.code)
        .join(PledgeMove, PledgeMove.pledge_id == Pledge.id)
        .join(SubjectRow, SubjectRow.id == Pledge.project_id)
        .where(~_has_posting(PledgeMove.act, PledgeMove.id))
    ):
        yield Finding(
            CHECK, f"project {code}: money under contribution agreement {number} is not in the ledger"
        )
    carried = aliased(LedgerAccount)
    cycle = aliased(SubjectRow)
    query = (
        select(cycle.code, carried.balance, func.sum(Posting.amount))
        .join(cycle, cycle.id == carried.cycle_id)
        .join(Posting, and_(Posting.voucher_id == carried.cycle_id, Posting.act == "bring"))
        .where(carried.kind == "carried")
        .group_by(cycle.code, carried.balance)
    )
    for code, brought, fen in db.session.execute(query):
        if to_money(brought) != to_money(fen):
            yield Finding(
                CHECK,
                f"cycle {code}: {to_money(fen).fen} fen were brought forward, but {to_money(brought).fen} fen "
                "were carried over",
            )


def strikes() -> Iterator[Finding]:
    """Yield a finding for each posting of a confirmed reversal that lacks its exact opposite posting."""
    counter = aliased(Posting)
    pools, committed = (
        select(LedgerAccount.id).where(LedgerAccount.kind == kind) for kind in ("pool", "committed")
    )
    covered_by_pool = and_(
        Posting.act == "reclaim", Posting.debit_id.in_(committed), counter.credit_id.in_(pools)
    )
    counter_posting = select(counter.id).where(
        counter.act == "strike",
        counter.voucher_id == Posting.id,
        counter.amount == Posting.amount,
        counter.debit_id == Posting.credit_id,
        (counter.credit_id == Posting.debit_id) | covered_by_pool,
    )
    is_covered = and_(
        Posting.cycle_id == IncomeReversal.cycle_id,
        Posting.number.between(IncomeReversal.number, IncomeReversal.last_number),
    )
    query = (
        select(SubjectRow.code, Posting.number)
        .select_from(IncomeReversal)
        .join(SubjectRow, SubjectRow.id == IncomeReversal.cycle_id)
        .join(Posting, is_covered)
        .where(IncomeReversal.confirmed.is_(True), ~counter_posting.exists())
    )
    for code, number in db.session.execute(query):
        yield Finding(CHECK, f"cycle {code}: posting {number} was reversed, but has no counter-entry")


def _has_posting(act: Any, voucher: Any) -> Any:
    query = select(Posting.id).where(Posting.act == act, Posting.voucher_id == voucher)
    return query.exists()


CHECKS = (balances, postings, vouchers, strikes, check_shared_budget)
