"""Every receipt and payment of a year's money, in a constant number of queries."""

import json
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import MOVING_MONEY, sort_facts
from micro_projects.execution.money.bank.models import BankLine, BankMatch, OrderedPayment, PaymentOrder
from micro_projects.execution.money.funds.cashbook.rules import Entry
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.instalments.queries import list_received
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.money.funds.rules import TOP_UP_ACTS
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.on_screen.sending.models import RefundSending
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money

_SOURCES = ("grant", "brought", "contributed", "donated", "finished")
_SINKS = ("grant", "carried", "returned", "finished")
_ACTS = ("open", *TOP_UP_ACTS, "bring", "carry", "opening", "charge", "contribute", "remit")
"""Not `return`, which older releases booked although nobody had recorded a transfer."""


class _TypingDays(NamedTuple):
    first: date | None = None
    corrected: date | None = None


def list_entries(first_batch: Cycle) -> list[Entry]:
    """Return the entries of all batches of a year, in no order. `rules.build_cashbook` chooses among them."""
    return load_entries(select_year_ids(first_batch.id))[first_batch.place_id]


def load_entries(cycle_ids: Select[int]) -> dict[int, list[Entry]]:
    """Like `list_entries`, by community, given the batches that several have in one year."""
    project_ids = select(SubjectRow.id).where(
        SubjectRow.kind == Project.KIND, SubjectRow.cycle_id.in_(cycle_ids)
    )
    names = select(Project.id, SubjectRow.place_id, SubjectRow.code, Project.title).join_from(
        Project, SubjectRow, SubjectRow.id == Project.id
    )
    projects, places = {}, {}
    for key, place_id, code, title in db.session.execute(names.where(Project.id.in_(project_ids))):
        projects[key], places[key] = (code, title), place_id
    entries: dict[int, list[Entry]] = defaultdict(list)
    for row, place_id in list_received(cycle_ids):
        typed_on = to_day(row.recorded_at)
        entries[place_id].append(
            Entry(row.happened_on, "instalment", row.amount, typed_on, number=row.number)
        )
    of_projects = (*_list_facts(project_ids), *_list_sent_refunds(project_ids))
    about = (*_list_booked(cycle_ids), *((places[key], key, entry) for key, entry in of_projects))
    for place_id, key, entry in about:
        code, title = projects.get(key, (entry.project_code, entry.project_title))
        entries[place_id].append(entry._replace(project_code=code, project_title=title))
    return entries


def _list_booked(cycle_ids: Select[int]) -> Iterable[tuple[int, int, Entry]]:
    """Return (community id, subject id, entry) for money that enters or leaves the year other than through payees."""
    credit, debit = aliased(LedgerAccount), aliased(LedgerAccount)
    comes_in = credit.kind.in_(_SOURCES)
    query = (
        select(Posting, comes_in, func.coalesce(TopUp.recorded_at, Posting.at))
        .add_columns(func.coalesce(Pledge.name_told, TopUp.donor_told), SubjectRow.place_id)
        .join_from(Posting, SubjectRow, SubjectRow.id == Posting.cycle_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(debit, debit.id == Posting.debit_id)
        .outerjoin(TopUp, (TopUp.id == Posting.voucher_id) & Posting.act.in_(TOP_UP_ACTS))
        .outerjoin(PledgeMove, (PledgeMove.id == Posting.voucher_id) & (Posting.act == "contribute"))
        .outerjoin(Pledge, Pledge.id == PledgeMove.pledge_id)
        .where(Posting.cycle_id.in_(cycle_ids), Posting.act.in_(_ACTS), comes_in | debit.kind.in_(_SINKS))
        .where(is_not_reversed())
        .order_by(Posting.id)
    )
    rows = db.session.execute(query).all()
    has_older_return = any(row[0].act == "remit" and not row[0].happened_at for row in rows)
    logged_days = _load_return_days(cycle_ids) if has_older_return else {}
    entries: dict[tuple[int, object], tuple[int, Entry]] = {}
    for posting, is_receipt, recorded_at, party, place_id in rows:
        day = to_day(posting.happened_at or posting.at)
        if not posting.happened_at:
            day = logged_days.get((posting.cycle_id, posting.number), day)
        key = place_id, _identify_transaction(posting, day)
        amount = posting.amount if is_receipt else -posting.amount
        amount += entries[key][1].amount if key in entries else ZERO
        entries[key] = posting.subject_id, Entry(day, posting.act, amount, to_day(recorded_at), party or "")
    return [(key[0], subject_id, entry) for key, (subject_id, entry) in entries.items() if entry.amount]


def _identify_transaction(posting: Posting, day: date) -> object:
    """Return what the postings that make one line have in common."""
    match posting.act:
        case "remit" | "carry":  # booked in parts, from each batch and account
            return posting.act, posting.at, day
        case "charge":  # withdrawing its import cancels it
            return posting.act, posting.voucher_id
        case _:
            return posting.id


def _load_return_days(cycle_ids: Select[int]) -> dict[tuple[int | None, int], date]:
    """Return by batch and posting number the days that release 2.0 and earlier kept only in the log."""
    query = select(LogEntry).where(
        LogEntry.subject_kind == Cycle.KIND,
        LogEntry.subject_id.in_(cycle_ids),
        LogEntry.kind == "money.remit",
    )
    days = {}
    for entry in db.session.scalars(query):
        facts = json.loads(entry.shown_facts or "{}")
        for line in facts.get("postings", ()):
            days[entry.subject_id, line["number"]] = date.fromisoformat(facts["sent_on"])
    return days


def _list_facts(project_ids: Select[int]) -> Iterator[tuple[int, Entry]]:
    typing_days = _load_typing_days(project_ids)
    for project_id, facts in load_facts(project_ids, *MOVING_MONEY, "contract", with_lines=False).items():
        parties = {fact.deal: fact.party for fact in facts if fact.kind == "contract"}
        for fact in sort_facts(_merge_refunds(facts)):
            if fact.kind != "contract" and fact.amount:
                yield project_id, _build_entry(fact, parties, typing_days)


def _load_typing_days(project_ids: Select[int]) -> dict[int, _TypingDays]:
    query = select(Paper.id, Paper.replaces_id, Paper.entered_at).where(
        Paper.project_id.in_(project_ids), Paper.kind.in_(MOVING_MONEY)
    )
    days: dict[int, _TypingDays] = {}
    for paper_id, replaces_id, at in db.session.execute(query.order_by(Paper.id)):
        if at:
            replaced = days.get(replaces_id or 0)
            days[paper_id] = _TypingDays(replaced.first, to_day(at)) if replaced else _TypingDays(to_day(at))
    return days


def _merge_refunds(facts: Sequence[ProjectFact]) -> list[ProjectFact]:
    """A repayment on screen is a fact for each source's share, and its reversal a negative one for each."""
    shares = [fact for fact in sort_facts(facts) if fact.kind == "refund" and not fact.paper_id]
    struck = Counter((fact.deal, -fact.amount.fen) for fact in shares if fact.amount.fen < 0)
    merged: dict[tuple[date, int | None], ProjectFact] = {}
    for fact in shares:
        if struck[fact.deal, fact.amount.fen]:
            struck[fact.deal, fact.amount.fen] -= 1
        elif fact.amount.fen > 0:
            same = merged.get((fact.day, fact.deal))
            merged[fact.day, fact.deal] = fact._replace(amount=same.amount + fact.amount) if same else fact
    return [*(fact for fact in facts if fact.kind != "refund" or fact.paper_id), *merged.values()]


def _build_entry(
    fact: ProjectFact, parties: Mapping[int | None, str], typing_days: Mapping[int, _TypingDays]
) -> Entry:
    is_imported = fact.kind == "payment" and fact.paper_id is None and fact.number is None
    typed = typing_days.get(fact.paper_id or 0, _TypingDays())
    return Entry(
        fact.day,
        "imported" if is_imported else fact.kind,
        fact.amount if fact.kind == "refund" else -fact.amount,
        typed.first,
        fact.party or parties.get(fact.deal, ""),
        corrected_on=typed.corrected,
        paper_id=fact.paper_id,
    )


def _list_sent_refunds(project_ids: Select[int]) -> Iterator[tuple[int, Entry]]:
    """Yield the refunds to contributors that have left: by hand, on a statement, or in an order at the bank."""
    is_match = (BankMatch.posting_id == Posting.id) & BankMatch.undone_at.is_(None)
    booked_on = (
        select(func.min(BankLine.booked_on))
        .join_from(BankMatch, BankLine, BankLine.id == BankMatch.line_id)
        .where(is_match)
    )
    matched_at = select(func.min(BankMatch.at)).where(is_match)
    ordered_at = (
        select(func.max(PaymentOrder.state_since))
        .join_from(OrderedPayment, PaymentOrder)
        .where(OrderedPayment.refund_id == PledgeMove.id, OrderedPayment.dropped_at.is_(None))
        .where(PaymentOrder.state == "sent")
    )
    query: Select[*tuple[Any, ...]] = (
        select(Pledge.project_id, Pledge.name_told, PledgeMove.id, PledgeMove.amount, RefundSending.sent_on)
        .add_columns(*(column.scalar_subquery() for column in (booked_on, matched_at, ordered_at)))
        .join_from(PledgeMove, Pledge)
        .join(Posting, (Posting.voucher_id == PledgeMove.id) & (Posting.act == PledgeMove.act))
        .outerjoin(RefundSending, RefundSending.refund_id == PledgeMove.id)
        .where(Pledge.project_id.in_(project_ids), PledgeMove.act != "contribute", is_not_reversed())
    )
    rows = db.session.execute(query).all()
    recorded_at = _load_sending_times(project_ids) if any(row.sent_on for row in rows) else {}
    amount: Money
    for project_id, name, refund_id, amount, by_hand, at_bank, seen_at, handed_at in rows:
        if day := by_hand or at_bank or (None if handed_at is None else to_day(handed_at)):
            entered_at = recorded_at.get(refund_id) or seen_at or handed_at
            yield project_id, Entry(day, "refund_sent", -amount, entered_at and to_day(entered_at), name)


def _load_sending_times(project_ids: Select[int]) -> dict[int | None, datetime]:
    """Return when each refund by hand was recorded, which only the audit trail keeps."""
    query = select(AuditEntry.facts, AuditEntry.at).where(
        AuditEntry.subject_kind == Project.KIND,
        AuditEntry.subject_id.in_(project_ids),
        AuditEntry.act == "project.record_sending",
    )
    return {json.loads(facts).get("refund"): at for facts, at in db.session.execute(query)}
