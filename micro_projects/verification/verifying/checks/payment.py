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

from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry
from micro_projects.verification.verifying.checks.each import check_each_entry
from micro_projects.verification.verifying.checks.returned import Sources, returned
from micro_projects.verification.verifying.postings import Posting, Unseen, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

HANDS = ("requested", "verified", "released")
TOKEN = re.compile("[0-9a-f]{16}")
BACK = ("proposed", "confirmed", "released")
PAYS = ("money.pay", "money.release_retention")
MORE_TO_PAY = {"contract", "supplement", "reverse"}
"""Posting types that raise the amount that may be paid."""
MORE_TO_BIND = {"supplement", "contribute", "reduce", "replace", "penalty"}
"""Posting types that raise the amount that may be contracted."""


@dataclass(slots=True)
class _Money:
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
    """Money added beyond the voted cost: supplements and contributions."""
    paid: Counter[str] = field(default_factory=Counter)
    invoices: dict[tuple[str, str], Entry] = field(default_factory=dict)
    requests: dict[tuple[str, str], int] = field(default_factory=dict)
    """The amount of each unreversed payment, by (project, request number)."""
    freed: list[set[tuple[str, str]]] = field(default_factory=list)
    """For each unmatched reversal without facts, the invoices that it could have freed."""
    sources: defaultdict[str, Sources] = field(default_factory=lambda: defaultdict(Sources))


def payment(case: Case) -> Iterator[ReportLine]:
    """Check each project's commitments, contracts, payments and reversals in log order."""
    money = _Money()
    unseen = Unseen(case)

    def look(entry: Entry) -> Iterator[ReportLine]:
        """Record the project costs on a frozen ballot, or verify one of a project's money log entries, yielding
        report lines.
        """
        assert entry.facts is not None
        if entry.kind == "round.frozen":
            for line in shape.get_list(entry.facts, "projects"):
                code = shape.text(line, "code")
                money.resolved[code], money.frozen_in[code] = shape.number(line, "cost"), entry.log
        elif entry.subject.startswith("project:") and "postings" in entry.facts:
            acts = unseen.before(entry.subject, case.place(entry))
            yield from _project(entry, money, acts)
            yield from returned(entry, money.sources[entry.code], unseen=acts)

    def untold(entry: Entry) -> None:
        """Allow for a redacted log entry in the payment check: a reversal may have freed an invoice, and a new
        ballot may have changed project costs.
        """
        if entry.kind == "money.reverse":
            money.freed.append({key for key, paid in money.invoices.items() if paid.subject == entry.subject})
        if entry.kind == "round.frozen":  # it may have changed the cost of proposals that are not yet funded
            cycle = entry.code.rpartition("-")[0]
            for code in money.resolved.keys() - money.committed.keys():
                if code.rpartition("-")[0] == cycle:
                    del money.resolved[code]

    yield from check_each_entry(case, look, "round.frozen", "money.", untold=untold)


def _project(entry: Entry, money: _Money, unseen: set[str]) -> Iterator[ReportLine]:
    """Apply one of a project's money log entries to the running totals in `money` and yield the verifier's report
    lines for it.

    `unseen` holds the posting types of earlier redacted entries, which can make an apparent overspend uncheckable.
    """
    code = entry.code
    assert entry.facts is not None
    for line in shape.get_list(entry.facts, "postings"):
        _post(posting_of(line, entry.subject), code, money)
    # Between two logs a later ballot can be missing.
    if entry.kind == "money.commit" and money.frozen_in.get(code) == entry.log:
        yield from _committed(entry, code, money)
    if entry.kind == "money.opening":
        yield from _check_opening(entry)
    if entry.kind == "money.contract":
        yield from _contract(entry, code, money, unseen)
    if entry.kind == "money.reverse":
        yield from _reversed(entry, code, money)
    if entry.kind in PAYS:
        money.requests[code, str(entry.facts.get("number"))] = _whole(entry)
        yield from _hands(entry)
        yield from _invoice(entry, money)
        if not money.contracted[code]:
            yield report_unchecked(entry.where, "no_contract", project=code[:64])
        elif money.paid[code] > money.contracted[code]:
            most, paid = money.contracted[code], money.paid[code]
            over = fault(entry.where, "overpaid", project=code[:64], paid=paid, most=most)
            yield report_unchecked(entry.where, "rests_withheld") if unseen & MORE_TO_PAY else over
        yield Checked(1)


def _check_opening(entry: Entry) -> Iterator[ReportLine]:
    """Check that opening balances are those of the imported line. Whether that line is true cannot be checked."""
    posted: Counter[str] = Counter()
    for line in shape.get_list(entry.facts, "postings"):
        posting = posting_of(line, entry.subject)
        posted[posting.receives] += posting.fen
    for line in shape.get_list(entry.facts, "imported"):
        for name in ("contracted", "paid"):
            stated = shape.number(line, name) if name in shape.mapping(line) else 0
            if stated != posted[name]:
                yield fault(entry.where, "sum_other", what=name, said=str(stated), right=posted[name])


def _whole(entry: Entry) -> int:
    """Return the total of an entry's postings, in fen."""
    assert entry.facts is not None
    return sum(posting_of(line, entry.subject).fen for line in shape.get_list(entry.facts, "postings"))


def _reversed(entry: Entry, code: str, money: _Money) -> Iterator[ReportLine]:
    """Check a payment reversal's approvers and amount, and free its invoice."""
    assert entry.facts is not None
    proposed, confirmed, released = _tokens(shape.mapping(entry.facts, "hands"), BACK)
    if confirmed in (proposed, released):
        yield fault(entry.where, "reversed_alone")
    number, back = shape.number(entry.facts, "number", 1), _whole(entry)
    paid = money.requests.pop((code, str(number)), None)
    if paid is None:
        yield report_unchecked(entry.where, "no_payment", number=number)
    elif paid != back:
        yield fault(entry.where, "reversed_other", number=number, fen=back, paid=paid)
    if "invoice" in entry.facts:
        invoice = shape.mapping(entry.facts, "invoice")
        money.invoices.pop((shape.text(invoice, "issuer"), shape.text(invoice, "number")), None)
    yield Checked(1)


def _post(one: Posting, code: str, money: _Money) -> None:
    """Apply one posting to the project's committed, contracted, supplement and paid totals."""
    if one.act == "reverse":
        if one.receives == "contracted":
            money.paid[code] -= one.fen
        return
    if one.act == "commit" or (one.act, one.receives) == ("opening", "committed"):
        money.committed[code] += one.fen
    if one.act in ("supplement", "contribute"):
        money.supplements[code] += one.fen
    if one.act == "strike" and one.gives == "committed":
        money.supplements[code] -= one.fen
    if one.receives == "contracted":
        money.contracted[code] += one.fen
    elif one.gives == "contracted":
        if one.receives in ("paid", "retention"):
            money.paid[code] += one.fen
        else:
            money.contracted[code] -= one.fen


def _committed(entry: Entry, code: str, money: _Money) -> Iterator[ReportLine]:
    """Report, once per project, a commitment above the cost on the ballot."""
    fen, most = money.committed[code], money.resolved.get(code)
    if most is not None and fen > most and code not in money.faulted:
        money.faulted.add(code)
        yield fault(entry.where, "over_resolved", project=code[:64], fen=fen, most=most)


def _contract(entry: Entry, code: str, money: _Money, unseen: set[str]) -> Iterator[ReportLine]:
    """Check that a project's contracted amount does not exceed its voted cost plus supplements."""
    assert entry.facts is not None
    resolved = money.resolved.get(code, money.committed.get(code))
    if resolved is None:
        yield report_unchecked(entry.where, "not_resolved", project=code[:64])
        return
    yield from _committed(entry, code, money)
    most = resolved + money.supplements[code]
    if money.contracted[code] > most:
        over = fault(entry.where, "over_resolved", project=code[:64], fen=money.contracted[code], most=most)
        yield report_unchecked(entry.where, "rests_withheld") if unseen & MORE_TO_BIND else over
    yield Checked(1)


def _hands(entry: Entry) -> Iterator[ReportLine]:
    """Check that three different people requested, verified and released a payment."""
    assert entry.facts is not None
    if "hands" not in entry.facts:
        yield report_unchecked(entry.where, "hands_unknown")
        return
    three = _tokens(shape.mapping(entry.facts, "hands"), HANDS)
    if len(set(three)) != len(three):
        yield fault(entry.where, "same_hand")


def _tokens(hands: dict[str, Any], names: tuple[str, ...]) -> list[str]:
    """Return the pseudonymous tokens of the people who handled a payment, for the roles in `names`.

    Raises `Malformed` unless each is 16 hex digits.
    """
    tokens = [shape.text(hands, hand) for hand in names]
    for hand, token in zip(names, tokens, strict=True):
        if not TOKEN.fullmatch(token):  # a name or id would identify the person
            raise shape.Malformed(hand)
    return tokens


def _invoice(entry: Entry, money: _Money) -> Iterator[ReportLine]:
    """Record a payment's invoice and report it if it was already paid."""
    assert entry.facts is not None
    if "invoice" not in entry.facts:
        yield report_unchecked(entry.where, "no_invoice")
        return
    invoice = shape.mapping(entry.facts, "invoice")
    key = shape.text(invoice, "issuer"), shape.text(invoice, "number")
    if not key[1]:
        return  # releasing retention needs no invoice
    first = money.invoices.setdefault(key, entry)
    if first is entry:
        for one in money.freed:
            one.discard(key)  # this payment came after those reversals
    elif freed := next((one for one in money.freed if key in one), None):
        money.freed.remove(freed)
        del money.invoices[key]
        yield report_unchecked(entry.where, "rests_withheld")
        yield from _invoice(entry, money)
    else:
        yield fault(entry.where, "invoice_twice", number=key[1][:40], first=first.where)
