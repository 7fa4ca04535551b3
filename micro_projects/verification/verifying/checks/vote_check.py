"""Part of the `tally` check: a residents' vote is adopted only after the vote check of its time."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta
from itertools import takewhile

from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.calendars import NoZone, calendar_of
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.report import ReportLine, fault
from micro_projects.voting.counting import calls

_SIZE = 10
_DAYS = 5
_MOST_VOTERS = 10**9


def check_votes(case: VerificationRun) -> Iterator[ReportLine]:
    """Recompute each vote check from its margin and answers, and compare each adoption with its check.

    The first `round.checked` shows that the log's writer checks every vote, so all later adoptions need one.
    """
    counts: dict[str, Entry] = {}
    voted: dict[str, int] = {}
    outcomes: dict[str, str] = {}
    first = next(case.of("round.checked"), None)
    for entry in case.of("round."):
        with suppress(strict_json.Malformed):  # other checks report it; a malformed check counts as none
            facts = strict_json.mapping(entry.facts)
            if entry.kind == "round.closed":
                voted[entry.code] = strict_json.number(facts, "voted")
            elif entry.kind == "round.counted":
                counts[entry.code] = entry
            elif entry.kind == "round.checked" and entry.code in counts and entry.code in voted:
                if entry.code in outcomes or not _follows_rule(entry, voted[entry.code], counts[entry.code]):
                    yield fault(entry.where, "vote_check_rule", round=entry.code[:64])
                outcomes[entry.code] = strict_json.text(facts, "vote_check")
            elif entry.kind == "round.adopted" and entry.code in counts and first:
                outcome = outcomes.get(entry.code)
                is_allowed = outcome in ("proven", "unproven") and facts.get("vote_check") == outcome
                is_redacted = any(other.code == entry.code for other in case.untold("round.checked"))
                if case.place(entry) > case.place(first) and not (is_allowed or is_redacted):
                    yield fault(entry.where, "vote_not_checked", round=entry.code[:64])
    yield from _check_ten_visits(case, first)


def _follows_rule(entry: Entry, voted: int, count: Entry) -> bool:
    """Return whether a check's calls and conclusions follow from its published margin and answers."""
    facts = strict_json.mapping(entry.facts)
    keys = (
        "population exempt_ballots ballot_margin asked confirmed denied unreached denials_upheld most_false"
    )
    numbers = [strict_json.number(facts, key) for key in keys.split()]
    population, exempt, margin, asked, confirmed, denied, unreached, upheld, most_false = numbers
    unconfirmed = denied + unreached
    adds_up = population + exempt == voted and confirmed + unconfirmed == asked and upheld <= denied
    if (
        not adds_up
        or min(numbers) < 0
        or asked > min(population, calls.MOST_CALLS)
        or population > _MOST_VOTERS
    ):
        return False
    outcome = calls.judge(population, margin, asked, upheld, most_false)
    winners = set(strict_json.texts(strict_json.mapping(count.facts, "result"), "winners"))
    return (
        all(found <= calls.count_calls(population, margin, found - 1) for found in range(1, unconfirmed + 1))
        and asked == calls.count_calls(population, margin, unconfirmed)
        and most_false == calls.bound_false_ballots(population, margin, unconfirmed)
        and facts.get("vote_check") == outcome
        and winners.issuperset(strict_json.texts(facts, "safe_winners"))
    )


def _check_ten_visits(case: VerificationRun, until: Entry | None) -> Iterator[ReportLine]:
    """Apply the rule of release 1.5.0: under `vote_check`, ten voters are asked, or the adoption waits and says so."""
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

    for entry in takewhile(lambda entry: entry is not until, case.of("notice.C1", "round.")):
        with suppress(strict_json.Malformed):  # other checks report it; malformed totals count as none
            yield from check_entry(entry)


def _compute_deadline(case: VerificationRun, closing: Entry) -> datetime:
    """Return the earliest end of the wait that a published calendar allows."""
    try:
        calendars = [calendar_of(entry.facts) for entry in case.of("calendar.version") if entry.facts]
        return min(add_working_days(closing.issued_at, _DAYS, calendar) for calendar in calendars)
    except (NoZone, OverflowError, ValueError):  # no usable calendar
        return closing.issued_at + timedelta(days=_DAYS)
