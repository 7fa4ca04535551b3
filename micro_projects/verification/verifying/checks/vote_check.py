"""Part of the `tally` check: under `vote_check`, a residents' vote is checked once, or adopted late as unchecked."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta

from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.calendars import NoZone, calendar_of
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.report import ReportLine, fault

_SIZE = 10
_DAYS = 5


def check_votes(case: VerificationRun) -> Iterator[ReportLine]:
    """Compare each vote check with its round's closing, and each adoption with its check."""
    ruled_batches: set[str] = set()
    closings: dict[str, Entry] = {}
    counted: set[str] = set()
    outcomes: dict[str, str] = {}

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        facts = strict_json.mapping(entry.facts)
        closing = closings.get(entry.code)
        if entry.kind == "notice.C1" and strict_json.mapping(facts, "pack").get("vote_check") is True:
            ruled_batches.add(strict_json.text(facts, "cycle"))
        elif entry.kind == "round.closed" and entry.code.rpartition("-R")[0] in ruled_batches:
            closings[entry.code] = entry
        elif entry.kind == "round.counted":
            counted.add(entry.code)
        elif entry.kind == "round.marks_sampled" and closing and "lot" not in facts:
            size = min(_SIZE, strict_json.number(closing.facts, "voted"))
            answered = sum(strict_json.number(facts, key) for key in ("confirmed", "denied", "unreached"))
            if entry.code in outcomes or not answered == strict_json.number(facts, "asked") == size:
                yield fault(entry.where, "vote_check_totals", round=entry.code[:64], size=size)
            outcomes[entry.code] = "denied" if facts["denied"] else "checked"
        elif entry.kind == "round.adopted" and closing and entry.code in counted:
            outcome = outcomes.get(entry.code, "unchecked")
            is_early = outcome == "unchecked" and entry.is_before(_compute_deadline(case, closing))
            is_redacted = any(other.code == entry.code for other in case.untold("round.marks_sampled"))
            if (is_early or facts.get("vote_check") != outcome) and not is_redacted:
                yield fault(entry.where, "vote_not_checked", round=entry.code[:64])

    for entry in case.of("notice.C1", "round."):
        with suppress(strict_json.Malformed):  # other checks report it; malformed totals count as none
            yield from check_entry(entry)


def _compute_deadline(case: VerificationRun, closing: Entry) -> datetime:
    """Return the earliest end of the wait that a published calendar allows."""
    try:
        calendars = [calendar_of(entry.facts) for entry in case.of("calendar.version") if entry.facts]
        return min(add_working_days(closing.issued_at, _DAYS, calendar) for calendar in calendars)
    except (NoZone, OverflowError, ValueError):  # no usable calendar
        return closing.issued_at + timedelta(days=_DAYS)
