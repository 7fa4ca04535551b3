"""Collect the published ledger postings by cycle and number. Repeated postings must agree."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from micro_projects.execution.money.funds.rules import FLOWS
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, LogPosition, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.report import ReportLine, fault

MONTH = "money.month"
YEAR = "money.year"
POSTING = tuple(sorted({f"money.{act}" for act, _, _ in FLOWS}))
"""The entry kinds that move money. Each holds only postings of the type it is named after."""
_CYCLE_PREFIX = re.compile(r"(.+)-R?[0-9]+$", re.ASCII)


class Posting(NamedTuple):
    """One published ledger posting, with its amount in fen."""

    number: int
    act: str
    gives: str
    receives: str
    fen: int
    subject: str


@dataclass(slots=True)
class Ledger:
    """One cycle's postings and statements, in log order."""

    cycle: str
    postings: dict[int, Posting] = field(default_factory=dict)
    where: dict[int, Entry] = field(default_factory=dict)
    """The entry that published each posting, by posting number."""
    monthly: dict[int, Posting] = field(default_factory=dict)
    months: list[tuple[Entry, int]] = field(default_factory=list)
    """Monthly statements, each with the number of the last posting that its balances count."""
    years: list[tuple[Entry, int]] = field(default_factory=list)
    """Annual statements, each with the last posting number published before it."""
    brought: list[tuple[Entry, str, int]] = field(default_factory=list)
    """Amounts brought forward, as (entry, earlier cycle's code, fen)."""
    last: int = 0
    """The highest posting number published so far."""


class RedactedPostings:
    """An index of the money entries without facts, by subject. Their kinds remain public."""

    def __init__(self, case: VerificationRun) -> None:
        self._first: dict[str, dict[str, LogPosition]] = {}
        for entry in case.untold(*POSTING):
            acts = self._first.setdefault(entry.subject, {})
            acts.setdefault(entry.kind.removeprefix("money."), case.place(entry))

    def before(self, subject: str, place: LogPosition) -> set[str]:
        """Return the ledger posting types of a subject's redacted money entries that precede log position `place`."""
        return {act for act, position in self._first.get(subject, {}).items() if position < place}


def ledgers(case: VerificationRun, found: dict[str, Ledger]) -> Iterator[ReportLine]:
    """Collect the postings into `found` by cycle, yielding faults for duplicate, mismatched or out-of-order ones."""

    def collect_postings(entry: Entry) -> Iterator[ReportLine]:
        facts = entry.facts
        assert facts is not None
        if entry.kind != YEAR and "postings" not in facts:
            return
        cycle = cycle_of(entry)
        ledger = found.setdefault(cycle, Ledger(cycle))
        if entry.kind == YEAR:
            ledger.years.append((entry, max(ledger.last, max(ledger.monthly, default=0))))
            return
        if entry.kind == MONTH:
            published = [
                posting_of(posting, strict_json.text(posting, "subject"))
                for posting in strict_json.get_list(facts, "postings")
            ]
            numbers = [_find_last_counted(ledger, facts), *(posting.number for posting in published)]
            ledger.months.append((entry, max(numbers)))
            for posting in published:
                if ledger.monthly.setdefault(posting.number, posting) != posting:
                    yield fault(entry.where, "posting_other", number=posting.number)
            return
        for line in strict_json.get_list(facts, "postings"):
            posting = posting_of(line, entry.subject)
            if entry.kind != f"money.{posting.act}":
                yield fault(entry.where, "posting_act", number=posting.number)
            if posting.number in ledger.postings:
                yield fault(entry.where, "posting_twice", number=posting.number)
                continue
            if posting.number <= ledger.last:
                yield fault(entry.where, "posting_order", number=posting.number)
            ledger.last = max(ledger.last, posting.number)
            ledger.postings[posting.number] = posting
            ledger.where[posting.number] = entry
            if posting.act == "bring":
                ledger.brought.append((entry, strict_json.text(facts, "carried_from"), posting.fen))

    return check_each_entry(case, collect_postings, "money.")


def _find_last_counted(ledger: Ledger, facts: Any) -> int:
    """A month's balances are those at its end. Release 2.0 and earlier gave those at its publication."""
    if "balances_at" not in facts:
        return ledger.last
    until = strict_json.instant(facts, "until")
    if strict_json.instant(facts, "balances_at") >= until:
        return ledger.last
    earlier = (number for number, entry in ledger.where.items() if entry.issued_at < until)
    return max([0, *earlier, *ledger.monthly])


def cycle_of(entry: Entry) -> str:
    """Return the cycle code of a money entry, from its facts or else its subject's code."""
    assert entry.facts is not None
    if "cycle" in entry.facts:
        return strict_json.text(entry.facts, "cycle")
    kind, _, code = entry.subject.partition(":")
    match = _CYCLE_PREFIX.fullmatch(code)
    return code if kind == "cycle" or match is None else match[1]


def posting_of(line: Any, subject: str) -> Posting:
    return Posting(
        strict_json.number(line, "number", 1),
        strict_json.text(line, "act"),
        strict_json.text(line, "from"),
        strict_json.text(line, "to"),
        strict_json.number(line, "fen", 1),
        subject,
    )
