"""The `quotation` check (X3): quotations open on time, match their receipts and include the awarded one."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from micro_projects.execution.procurement.receipt import Quoted
from micro_projects.kernel import canonical
from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry
from micro_projects.verification.verifying.checks.each import check_each_entry
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def quotation(case: Case) -> Iterator[ReportLine]:
    """Check each project's quotation openings, receipts and awards in log order."""
    opens: dict[str, datetime] = {}
    offered: dict[str, set[tuple[str, int]]] = {}

    def look(entry: Entry) -> Iterator[ReportLine]:
        """Record or verify one procurement log entry (invitation to quote, opening of quotations or award),
        yielding report lines.
        """
        facts = entry.facts
        if entry.kind == "project.invite":
            opens[entry.code] = shape.instant(facts, "opens_at")
        elif entry.kind == "project.opened":
            lines = shape.get_list(facts, "quotations")
            offered[entry.code] = {(shape.text(q, "contractor"), shape.number(q, "fen")) for q in lines}
            if entry.is_before(opens.get(entry.code, entry.issued_at)):
                yield fault(entry.where, "opened_early")
            if any("receipt" not in shape.mapping(one) for one in lines):
                yield report_unchecked(entry.where, "older_rules")
                return
            for n, one in enumerate(lines, 1):
                yield from _receipt(entry, n, one)
        else:
            project = entry.code.rpartition("-E1")[0]
            chosen = shape.text(shape.mapping(facts, "contractor"), "credit_code"), shape.number(facts, "fen")
            if project not in offered:
                yield report_unchecked(entry.where, "no_quotations")
            elif chosen not in offered[project]:
                yield fault(entry.where, "not_quoted")
        yield Checked(1)

    def untold(entry: Entry) -> None:
        """Forget a project's opening time or quotations when a later log entry replacing them is redacted."""
        if entry.kind == "project.invite":
            opens.pop(entry.code, None)
        elif entry.kind == "project.opened":
            offered.pop(entry.code, None)

    yield from check_each_entry(case, look, "project.invite", "project.opened", "notice.E1", untold=untold)


def _receipt(entry: Entry, n: int, one: dict[str, Any]) -> Iterator[ReportLine]:
    """Yield a verifier fault unless the receipt hash of the `n`th opened quotation matches its published
    contractor, price, days and text.
    """
    words = ""
    if one.get("text"):
        part = shape.text(shape.mapping(one, "text"), "part")
        if part not in entry.said:
            yield report_unchecked(entry.where, "part_redacted", part=part[:64])
            return
        words = entry.said[part]
    number, fen, days = (
        shape.number(entry.facts, "number", 1),
        shape.number(one, "fen"),
        shape.number(one, "days"),
    )
    firm, salt = shape.text(one, "contractor"), shape.text(one, "salt")
    try:
        right = Quoted(entry.code, number, firm, fen, days, words, salt).receipt()
    except canonical.NotCanonical:
        right = ""
    if right != shape.text(one, "receipt"):
        yield fault(entry.where, "receipt_other", n=n)
