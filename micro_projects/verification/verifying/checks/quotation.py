"""The `quotation` check (X3): quotations open on time, match their receipts and include the awarded one."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from micro_projects.execution.on_screen.procurement.receipt import QuotationContent
from micro_projects.kernel import canonical
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

_LISTS_OF_BIDS = ("project.opened", "project.awarded_elsewhere")


def quotation(case: VerificationRun) -> Iterator[ReportLine]:
    """Check each project's quotation openings, receipts and awards in log order."""
    opening_times: dict[str, datetime] = {}
    quotes_by_project: dict[str, set[tuple[str, int]]] = {}

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        facts = entry.facts
        if entry.kind == "project.invite":
            opening_times[entry.code] = strict_json.instant(facts, "opens_at")
        elif entry.kind in _LISTS_OF_BIDS:
            lines = strict_json.get_list(facts, "quotations")
            quotes_by_project[entry.code] = {
                (strict_json.text(quote, "contractor"), strict_json.number(quote, "fen")) for quote in lines
            }
            if entry.kind == "project.awarded_elsewhere":
                yield report_unchecked(entry.where, "not_sealed")
                return
            if entry.is_before(opening_times.get(entry.code, entry.issued_at)):
                yield fault(entry.where, "opened_early")
            if any("receipt" not in strict_json.mapping(quote) for quote in lines):
                yield report_unchecked(entry.where, "older_rules")
                return
            for position, quote in enumerate(lines, 1):
                yield from _check_receipt(entry, position, quote)
        elif "paper_number" in strict_json.mapping(facts):
            yield report_unchecked(entry.where, "not_sealed")
            return
        else:
            yield from _check_award(entry, quotes_by_project.get(entry.code.rpartition("-E1")[0]))
        yield Checked(1)

    def note_redacted(entry: Entry) -> None:
        """Forget a project's opening time or quotations when a later log entry replacing them is redacted."""
        if entry.kind == "project.invite":
            opening_times.pop(entry.code, None)
        elif entry.kind in _LISTS_OF_BIDS:
            quotes_by_project.pop(entry.code, None)

    yield from check_each_entry(
        case, check_entry, "project.invite", *_LISTS_OF_BIDS, "notice.E1", untold=note_redacted
    )


def _check_award(entry: Entry, quotes: set[tuple[str, int]] | None) -> Iterator[ReportLine]:
    """Yield a fault unless an award notice names one of the project's quotations, given as (credit code, fen)."""
    awarded = (
        strict_json.text(strict_json.mapping(entry.facts, "contractor"), "credit_code"),
        strict_json.number(entry.facts, "fen"),
    )
    if quotes is None:
        yield report_unchecked(entry.where, "no_quotations")
    elif awarded not in quotes:
        yield fault(entry.where, "not_quoted")


def _check_receipt(entry: Entry, position: int, quote: dict[str, Any]) -> Iterator[ReportLine]:
    """The receipt hash must match the quotation's published contractor, price, days and text."""
    text = ""
    if quote.get("text"):
        part = strict_json.text(strict_json.mapping(quote, "text"), "part")
        if part not in entry.said:
            yield report_unchecked(entry.where, "part_redacted", part=part[:64])
            return
        text = entry.said[part]
    number = strict_json.number(entry.facts, "number", 1)
    fen = strict_json.number(quote, "fen")
    days = strict_json.number(quote, "days")
    contractor = strict_json.text(quote, "contractor")
    salt = strict_json.text(quote, "salt")
    try:
        expected = QuotationContent(entry.code, number, contractor, fen, days, text, salt).receipt()
    except canonical.NotCanonical:
        expected = ""
    if expected != strict_json.text(quote, "receipt"):
        yield fault(entry.where, "receipt_other", n=position)
