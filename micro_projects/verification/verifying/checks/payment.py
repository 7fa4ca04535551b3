"""The `payment` check: three different people per payment, no reused invoice, and no overspending.

Paid ≤ contracted + supplements ≤ voted + supplements. A reversal frees its invoice and must be complete, unique and
confirmed by someone who neither proposed it nor released the payment. See `returned` for refunds and penalties.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.checks.papers import check_papers
from micro_projects.verification.verifying.checks.refunds import Sources, returned
from micro_projects.verification.verifying.postings import Posting, RedactedPostings, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

HANDS = ("requested", "verified", "released")
TOKEN = re.compile("[0-9a-f]{16}")
BACK = ("proposed", "confirmed", "released")
PAYS = ("money.pay", "money.release_retention")
MORE_TO_PAY = {"contract", "correct", "supplement", "reverse"}
"""Posting types that raise the amount that may be paid."""
MORE_TO_BIND = {"supplement", "contribute", "correct", "reduce", "replace", "penalty", "reclaim"}
"""Posting types that raise the amount that may be contracted."""


@dataclass(slots=True)
class _ProjectTotals:
    """Each project's financial state, accumulated in log order."""

    resolved: dict[str, int] = field(default_factory=dict)
    """Each project's cost on the ballot, by code."""
    frozen_in: dict[str, str] = field(default_factory=dict, kw_only=True)
    """The log that published that cost."""
    faulted: set[str] = field(default_factory=set, kw_only=True)
    """Projects already reported as over-committed."""
    committed: Counter[str] = field(default_factory=Counter)
    contracted: Counter[str] = field(default_factory=Counter)
    """The contracted amount, including supplements and reductions."""
    supplements: Counter[str] = field(default_factory=Counter)
    """Money added beyond the voted cost: supplements, contributions and repaid advances."""
    paid: Counter[str] = field(default_factory=Counter)
    invoices: dict[tuple[str, str], Entry] = field(default_factory=dict)
    requests: dict[tuple[str, str], int] = field(default_factory=dict)
    """The amount of each unreversed payment, by (project, request number)."""
    freed: list[set[tuple[str, str]]] = field(default_factory=list)
    """For each unmatched reversal without facts, the invoices that it could have freed."""
    sent: set[tuple[str, str]] = field(default_factory=set, kw_only=True)
    """The keys in `requests` that were last disclosed as sent."""
    given_back: Counter[str] = field(default_factory=Counter, kw_only=True)
    """Public money returned to the pool, less what reversals and corrections took again."""
    sources: defaultdict[str, Sources] = field(default_factory=lambda: defaultdict(Sources))


def payment(case: VerificationRun) -> Iterator[ReportLine]:
    """Check each project's commitments, contracts, payments and reversals in log order."""
    totals = _ProjectTotals()
    redacted_postings = RedactedPostings(case)

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        assert entry.facts is not None
        if entry.kind == "round.frozen":
            for line in strict_json.get_list(entry.facts, "projects"):
                code = strict_json.text(line, "code")
                totals.resolved[code] = strict_json.number(line, "cost")
                totals.frozen_in[code] = entry.log
        elif entry.kind == "notice.D3" and "projects" in entry.facts:  # a correction may omit them
            for line in strict_json.get_list(entry.facts, "projects"):
                if "asked_cost" in strict_json.mapping(line):
                    totals.resolved[strict_json.text(line, "code")] = strict_json.number(line, "cost")
        elif entry.kind == "project.sending":
            yield from _check_sending(entry, totals)
        elif entry.kind == "project.debt_written_off":
            yield from _check_write_off(
                entry, totals, redacted_postings.before(entry.subject, case.place(entry))
            )
        elif entry.subject.startswith("project:") and "postings" in entry.facts:
            redacted_acts = redacted_postings.before(entry.subject, case.place(entry))
            yield from _check_project_entry(entry, totals, redacted_acts)
            yield from returned(entry, totals.sources[entry.code], unseen=redacted_acts)

    yield from check_each_entry(
        case,
        check_entry,
        "round.frozen",
        "notice.D3",
        "money.",
        "project.sending",
        "project.debt_written_off",
        untold=lambda entry: _note_redacted(entry, totals),
    )
    yield from check_papers(case)


def _note_redacted(entry: Entry, totals: _ProjectTotals) -> None:
    """Allow for a redacted entry in the payment check.

    A redacted reversal may have freed an invoice, and a new ballot may have changed project costs.
    """
    if entry.kind == "project.sending":
        totals.sent = {key for key in totals.sent if key[0] != entry.code}
    if entry.kind == "money.reverse":
        totals.freed.append({key for key, paid in totals.invoices.items() if paid.subject == entry.subject})
    if entry.kind == "round.frozen":  # it may have changed the cost of proposals that are not yet funded
        cycle = entry.code.rpartition("-")[0]
        for code in totals.resolved.keys() - totals.committed.keys():
            if code.rpartition("-")[0] == cycle:
                del totals.resolved[code]


def _check_project_entry(
    entry: Entry, totals: _ProjectTotals, redacted_acts: set[str]
) -> Iterator[ReportLine]:
    """Apply one of a project's money log entries to the running totals in `totals` and yield the verifier's report
    lines for it.

    `redacted_acts` holds the posting types of earlier redacted entries, which can make an apparent overspend
    uncheckable.
    """
    code = entry.code
    assert entry.facts is not None
    for line in strict_json.get_list(entry.facts, "postings"):
        _apply_posting(posting_of(line, entry.subject), code, totals)
    # Between two logs a later ballot can be missing.
    if entry.kind == "money.commit" and totals.frozen_in.get(code) == entry.log:
        yield from _check_commitment(entry, code, totals)
    if entry.kind == "money.opening":
        yield from _check_opening(entry)
    if entry.kind in ("money.contract", "money.correct"):
        yield from _check_contract(entry, code, totals, redacted_acts)
    if (
        entry.kind in ("money.strike", "money.correct", "money.cover")
        and totals.committed[code]
        and totals.given_back[code] < 0
    ):
        approved = totals.committed[code]
        excess = fault(
            entry.where,
            "over_resolved",
            project=code[:64],
            fen=approved - totals.given_back[code],
            most=approved,
        )
        yield report_unchecked(entry.where, "rests_withheld") if redacted_acts else excess
    if entry.kind == "money.reverse":
        yield from _check_reversal(entry, code, totals)
    if entry.kind in PAYS:
        totals.requests[code, str(entry.facts.get("number"))] = _sum_postings(entry)
        _note_sending(entry, totals)
        yield from _check_separation_of_duties(entry)
        yield from _check_invoice(entry, totals)
        if not totals.contracted[code]:
            yield report_unchecked(entry.where, "no_contract", project=code[:64])
        elif totals.paid[code] > totals.contracted[code]:
            limit = totals.contracted[code]
            paid = totals.paid[code]
            overspend_fault = fault(entry.where, "overpaid", project=code[:64], paid=paid, most=limit)
            yield (
                report_unchecked(entry.where, "rests_withheld")
                if redacted_acts & MORE_TO_PAY
                else overspend_fault
            )
        yield Checked(1)


def _note_sending(entry: Entry, totals: _ProjectTotals) -> None:
    assert entry.facts is not None
    key = entry.code, str(entry.facts.get("number"))
    if entry.facts.get("sending") == "sent":
        totals.sent.add(key)
    else:
        totals.sent.discard(key)


def _check_sending(entry: Entry, totals: _ProjectTotals) -> Iterator[ReportLine]:
    """Check that no more is sent than was released."""
    number, fen = (strict_json.number(entry.facts, name, 1) for name in ("number", "fen"))
    released = totals.requests.get((entry.code, str(number)))
    if released is None:
        yield report_unchecked(entry.where, "sent_unknown", number=number)
    elif fen > released:
        yield fault(entry.where, "sum_other", what="fen", said=str(fen), right=released)
    _note_sending(entry, totals)
    yield Checked(1)


def _check_write_off(entry: Entry, totals: _ProjectTotals, redacted_acts: set[str]) -> Iterator[ReportLine]:
    """Check that two people wrote a debt off, and no more than the project had paid."""
    tokens = _parse_handler_tokens(strict_json.mapping(entry.facts, "hands"), ("proposed", "confirmed"))
    if tokens[0] == tokens[1]:
        yield fault(entry.where, "written_off_alone")
    fen = strict_json.number(entry.facts, "fen", 1)
    paid = totals.paid[entry.code]
    if "pay" in redacted_acts:
        yield report_unchecked(entry.where, "rests_withheld")
    elif not totals.contracted[entry.code]:
        yield report_unchecked(entry.where, "no_contract", project=entry.code[:64])
    elif fen > paid:
        yield fault(entry.where, "sum_other", what="fen", said=str(fen), right=paid)
    yield Checked(1)


def _check_opening(entry: Entry) -> Iterator[ReportLine]:
    """Check that opening balances are those of the imported line. Whether that line is true cannot be checked."""
    posted: Counter[str] = Counter()
    for line in strict_json.get_list(entry.facts, "postings"):
        posting = posting_of(line, entry.subject)
        posted[posting.receives] += posting.fen
    for line in strict_json.get_list(entry.facts, "imported"):
        for name in ("contracted", "paid"):
            stated = strict_json.number(line, name) if name in strict_json.mapping(line) else 0
            if stated != posted[name]:
                yield fault(entry.where, "sum_other", what=name, said=str(stated), right=posted[name])


def _sum_postings(entry: Entry) -> int:
    assert entry.facts is not None
    return sum(posting_of(line, entry.subject).fen for line in strict_json.get_list(entry.facts, "postings"))


def _check_reversal(entry: Entry, code: str, totals: _ProjectTotals) -> Iterator[ReportLine]:
    """Check a payment reversal's approvers and amount, and free its invoice."""
    assert entry.facts is not None
    proposed, confirmed, released = _parse_handler_tokens(strict_json.mapping(entry.facts, "hands"), BACK)
    if confirmed in (proposed, released):
        yield fault(entry.where, "reversed_alone")
    number = strict_json.number(entry.facts, "number", 1)
    reversed_fen = _sum_postings(entry)
    if entry.facts.get("cause") == "unsent" and (code, str(number)) in totals.sent:
        yield fault(entry.where, "withdrawn_sent", number=number)
    paid = totals.requests.pop((code, str(number)), None)
    if paid is None:
        yield report_unchecked(entry.where, "no_payment", number=number)
    elif paid != reversed_fen:
        yield fault(entry.where, "reversed_other", number=number, fen=reversed_fen, paid=paid)
    if "invoice" in entry.facts:
        invoice = strict_json.mapping(entry.facts, "invoice")
        totals.invoices.pop((strict_json.text(invoice, "issuer"), strict_json.text(invoice, "number")), None)
    yield Checked(1)


def _apply_posting(posting: Posting, code: str, totals: _ProjectTotals) -> None:
    if posting.receives == "pool":
        totals.given_back[code] += posting.fen
    elif posting.gives == "pool" and posting.act in ("strike", "correct", "cover"):
        totals.given_back[code] -= posting.fen
    if posting.act == "reverse":
        if posting.receives == "contracted":
            totals.paid[code] -= posting.fen
        return
    if posting.act == "commit" or (posting.act, posting.receives) == ("opening", "committed"):
        totals.committed[code] += posting.fen
    if posting.act in ("supplement", "contribute") or (posting.act, posting.receives) == (
        "reclaim",
        "committed",
    ):
        totals.supplements[code] += posting.fen
    if posting.act == "strike" and posting.gives == "committed":
        totals.supplements[code] -= posting.fen
    if posting.receives == "contracted":
        totals.contracted[code] += posting.fen
    elif posting.gives == "contracted":
        if posting.receives in ("paid", "retention"):
            totals.paid[code] += posting.fen
        else:
            totals.contracted[code] -= posting.fen


def _check_commitment(entry: Entry, code: str, totals: _ProjectTotals) -> Iterator[ReportLine]:
    """Report, once per project, a commitment above the cost on the ballot."""
    fen = totals.committed[code]
    limit = totals.resolved.get(code)
    if limit is not None and fen > limit and code not in totals.faulted:
        totals.faulted.add(code)
        yield fault(entry.where, "over_resolved", project=code[:64], fen=fen, most=limit)


def _check_contract(
    entry: Entry, code: str, totals: _ProjectTotals, redacted_acts: set[str]
) -> Iterator[ReportLine]:
    """Check that a project's contracted amount does not exceed its voted cost plus supplements."""
    assert entry.facts is not None
    voted_cost = totals.resolved.get(code, totals.committed.get(code))
    if voted_cost is None:
        yield report_unchecked(entry.where, "not_resolved", project=code[:64])
        return
    yield from _check_commitment(entry, code, totals)
    limit = voted_cost + totals.supplements[code]
    if totals.contracted[code] > limit:
        overspend_fault = fault(
            entry.where, "over_resolved", project=code[:64], fen=totals.contracted[code], most=limit
        )
        yield (
            report_unchecked(entry.where, "rests_withheld")
            if redacted_acts & MORE_TO_BIND
            else overspend_fault
        )
    yield Checked(1)


def _check_separation_of_duties(entry: Entry) -> Iterator[ReportLine]:
    """Check that three different people requested, verified and released a payment."""
    assert entry.facts is not None
    if "hands" not in entry.facts:
        yield report_unchecked(entry.where, "hands_unknown")
        return
    tokens = _parse_handler_tokens(strict_json.mapping(entry.facts, "hands"), HANDS)
    if len(set(tokens)) != len(tokens):
        yield fault(entry.where, "same_hand")


def _parse_handler_tokens(handlers: dict[str, Any], roles: tuple[str, ...]) -> list[str]:
    """Return the handlers' pseudonymous tokens. Raises `Malformed` unless each is 16 hex digits."""
    tokens = [strict_json.text(handlers, role) for role in roles]
    for role, token in zip(roles, tokens, strict=True):
        if not TOKEN.fullmatch(token):  # a name or id would identify the person
            raise strict_json.Malformed(role)
    return tokens


def _check_invoice(entry: Entry, totals: _ProjectTotals) -> Iterator[ReportLine]:
    """Record a payment's invoice and report it if it was already paid."""
    assert entry.facts is not None
    if "invoice" not in entry.facts:
        yield report_unchecked(entry.where, "no_invoice")
        return
    invoice = strict_json.mapping(entry.facts, "invoice")
    key = strict_json.text(invoice, "issuer"), strict_json.text(invoice, "number")
    if not key[1]:
        return  # releasing retention needs no invoice
    first = totals.invoices.setdefault(key, entry)
    if first is entry:
        for invoice_keys in totals.freed:
            invoice_keys.discard(key)  # this payment came after those reversals
    elif freed := next((invoice_keys for invoice_keys in totals.freed if key in invoice_keys), None):
        totals.freed.remove(freed)
        del totals.invoices[key]
        yield report_unchecked(entry.where, "rests_withheld")
        yield from _check_invoice(entry, totals)
    else:
        yield fault(entry.where, "invoice_twice", number=key[1][:40], first=first.where)
