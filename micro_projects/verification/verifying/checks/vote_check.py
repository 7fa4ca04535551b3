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
from micro_projects.voting.counting import calls, doubt

_SIZE = 10
_DAYS = 5
_MOST_VOTERS = 10**9
_IN_PART = ("revote", "council")


def check_votes(case: VerificationRun) -> Iterator[ReportLine]:
    """Recompute each vote check from its margins and answers, and compare each adoption with its check.

    The first `round.checked` shows that the log's writer checks every vote, so all later adoptions need one.
    """
    procedures: dict[str, tuple[str, bool]] = {}
    doubted_procedures: set[tuple[str, bool] | None] = set()
    counts: dict[str, Entry] = {}
    voted: dict[str, int] = {}
    checks: dict[str, Entry] = {}
    first = next(case.of("round.checked"), None)
    redacted = {entry.code for entry in case.untold("round.checked")}
    for entry in case.of("round."):
        with suppress(strict_json.Malformed):  # other checks report it; a malformed check counts as none
            facts = strict_json.mapping(entry.facts)
            if entry.kind == "round.frozen":
                procedures[entry.code] = entry.code.rpartition("-R")[0], bool(facts.get("simplified"))
            elif entry.kind == "round.closed":
                voted[entry.code] = strict_json.number(facts, "voted")
            elif entry.kind == "round.counted":
                counts[entry.code] = entry
            elif entry.kind == "round.checked" and entry.code in counts and entry.code in voted:
                outcome = strict_json.text(facts, "vote_check")
                procedure = procedures.get(entry.code)
                recurs = procedure in doubted_procedures or (outcome == "council" and bool(redacted))
                count = counts[entry.code]
                # Only a check that was running at the upgrade may still follow the old rule.
                lacks_rule = "check_rule" not in facts and any(
                    "check_rule" in strict_json.mapping(other.facts) and case.place(other) < case.place(count)
                    for other in checks.values()
                )
                if (
                    entry.code in checks
                    or lacks_rule
                    or not _follows_rule(entry, voted[entry.code], count, recurs)
                ):
                    yield fault(entry.where, "vote_check_rule", round=entry.code[:64])
                checks[entry.code] = entry
                if outcome in ("repeat", *_IN_PART):
                    doubted_procedures.add(procedure)
            elif entry.kind == "round.adopted" and entry.code in counts and entry.code not in redacted:
                needs_check = first is not None and case.place(entry) > case.place(first)
                if not _follows_check(entry, checks.get(entry.code), counts[entry.code], needs_check):
                    yield fault(entry.where, "vote_not_checked", round=entry.code[:64])
    yield from _check_ten_visits(case, first)


def read_margins(check: Entry) -> dict[str, int]:
    return {
        strict_json.text(line, "code"): strict_json.number(line, "unseated_by")
        for line in strict_json.get_list(check.facts, "winner_margins")
    }


def read_voted_again(adoption: Entry) -> set[str]:
    facts = strict_json.mapping(adoption.facts)
    return set(strict_json.texts(facts, "voted_again")) if "voted_again" in facts else set()


def _read_winners(count: Entry) -> set[str]:
    return set(strict_json.texts(strict_json.mapping(count.facts, "result"), "winners"))


def _follows_check(adoption: Entry, check: Entry | None, count: Entry, needs_check: bool) -> bool:
    """Return whether an adoption states its check's outcome, and leaves out exactly the doubted winners."""
    voted_again = read_voted_again(adoption)
    if check is None:
        return not needs_check and not voted_again
    outcome = strict_json.text(check.facts, "vote_check")
    if strict_json.mapping(adoption.facts).get("vote_check") != outcome:
        return False
    if outcome in _IN_PART:
        return _read_winners(count) - voted_again == set(strict_json.texts(check.facts, "safe_winners"))
    return outcome in ("proven", "unproven") and not voted_again


def _follows_rule(entry: Entry, voted: int, count: Entry, recurs: bool) -> bool:
    """Return whether a check's calls and conclusions follow from its published margins and answers."""
    facts = strict_json.mapping(entry.facts)
    keys = (
        "population exempt_ballots ballot_margin asked confirmed denied unreached denials_upheld most_false"
    )
    numbers = [strict_json.number(facts, key) for key in keys.split()]
    population, exempt, margin, asked, confirmed, denied, unreached, upheld, most_false = numbers
    confirmed_later = strict_json.number(facts, "confirmed_later") if "check_rule" in facts else 0
    unconfirmed = denied + unreached + confirmed_later  # the first answers set the length of the list
    adds_up = population + exempt == voted and confirmed + denied + unreached == asked and upheld <= denied
    if (
        not adds_up
        or min(*numbers, confirmed_later, confirmed - confirmed_later) < 0
        or asked > min(population, calls.MOST_CALLS)
        or population > _MOST_VOTERS
    ):
        return False
    if not (
        all(found <= calls.count_calls(population, margin, found - 1) for found in range(1, unconfirmed + 1))
        and asked == calls.count_calls(population, margin, unconfirmed)
        and most_false == calls.bound_false_ballots(population, margin, unconfirmed)
    ):
        return False
    safe = set(strict_json.texts(facts, "safe_winners"))
    winners = _read_winners(count)
    if "check_rule" not in facts:
        return (
            facts["vote_check"] == calls.judge(population, margin, asked, upheld, most_false)
            and safe <= winners
        )
    others_asked, others_upheld = (
        strict_json.number(facts, key) for key in ("others_asked", "others_upheld")
    )
    ballots = doubt.compute_doubt(population, asked, upheld, unreached, others_upheld)
    margins = read_margins(entry)
    doubted = doubt.list_doubted(margins, ballots)
    return (
        facts["check_rule"] == doubt.RULE
        and 0 <= others_upheld <= others_asked <= voted - asked
        and strict_json.number(facts, "doubt") == ballots
        and margins.keys() == (winners if ballots else set())
        and safe == winners.difference(doubted)
        and facts["vote_check"] == doubt.judge(bool(doubted), most_false < margin, recurs)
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
    except NoZone, OverflowError, ValueError:  # no usable calendar
        return closing.issued_at + timedelta(days=_DAYS)
