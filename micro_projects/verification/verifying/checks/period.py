"""The `period` check: notice deadlines and extensions must follow from the published calendar and reasons."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from operator import itemgetter

from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.disclosure.extensions.rules import no_sooner
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.box_rule import BoxRules
from micro_projects.verification.verifying.calendars import (
    NoZone,
    calendar_of,
    parse_stated_period,
    recompute_extension,
    recompute_period,
)
from micro_projects.verification.verifying.case import Entry, LogPosition, Stated, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.report import (
    Checked,
    Fault,
    ReportLine,
    Unchecked,
    fault,
    report_unchecked,
)


def period(case: VerificationRun) -> Iterator[ReportLine]:
    """Recompute every notice period and extension, report differences and store the periods in `case.periods`."""
    calendars: dict[str, Calendar] = {}
    redacted_extensions: set[str] = set()
    box_rules = BoxRules(case)

    def register_calendar(entry: Entry) -> Iterator[ReportLine]:
        """Yield a fault if the calendar's version was already published with other content."""
        try:
            calendar = calendar_of(strict_json.mapping(entry.facts))
        except NoZone as zone:
            yield report_unchecked(entry.where, "no_zone", zone=str(zone))
            return
        if calendars.setdefault(calendar.version, calendar) != calendar:
            yield fault(entry.where, "calendar_twice", version=calendar.version[:40])

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        if entry.kind == "notice.extended":
            yield from _check_extension(case, entry, calendars, entry.subject in redacted_extensions)
            redacted_extensions.discard(entry.subject)
        elif "period" in strict_json.mapping(entry.facts):
            box_rules.read_notice(entry)
            yield from _check_posted_period(case, entry, calendars, box_rules)

    def note_redacted(entry: Entry) -> None:
        """Note that a notice has an extension whose facts are redacted, so that its current end is unknown."""
        if entry.kind == "notice.extended":
            redacted_extensions.add(entry.subject)

    # Read all calendars first: older releases could publish one after notices that used it.
    yield from check_each_entry(case, register_calendar, "calendar.version")
    yield from check_each_entry(case, check_entry, "notice.", untold=note_redacted)


def _check_posted_period(
    case: VerificationRun, entry: Entry, calendars: dict[str, Calendar], box_rules: BoxRules
) -> Iterator[ReportLine]:
    """Record a notice's stated period and check it against a recomputation from the calendar."""
    published = parse_stated_period(entry)
    if published is None:
        if entry.kind == "notice.C1":
            yield from _check_skipped_period(case, entry)
        return
    case.periods.setdefault(strict_json.text(entry.facts, "notice"), []).append(
        (case.place(entry), published)
    )
    calendar = calendars.get(published.calendar)
    if calendar is None:
        yield report_unchecked(entry.where, "no_calendar", version=published.calendar[:40])
        return
    expected = recompute_period(entry.issued_at, published.days, calendar)
    if _claims_no_box(published):
        is_waived = box_rules.is_waived(entry)
        if is_waived is None:
            yield report_unchecked(entry.where, "no_box_rule")
        if is_waived is not False:
            expected = replace(expected, gate_unconfirmed=expected.gate_confirmed)
    lines = [
        _compare_time(entry.where, "ends_at", published.ends, expected.ends),
        _compare_time(entry.where, "gate_confirmed_at", published.confirmed, expected.gate_confirmed),
        _compare_time(entry.where, "gate_unconfirmed_at", published.unconfirmed, expected.gate_unconfirmed),
    ]
    yield from (line for line in lines if line is not None)
    if published.provisional != expected.provisional:
        yield fault(entry.where, "provisional")
    yield Checked(1)


def _claims_no_box(stated: Stated) -> bool:
    """Return whether a period ends as early without a check of the objection box as with one."""
    return stated.confirmed is not None and stated.confirmed == stated.unconfirmed


def _check_skipped_period(case: VerificationRun, entry: Entry) -> Iterator[ReportLine]:
    """Check that rules published without a period allow this, and had already taken effect in the same year."""
    ruleset = strict_json.mapping(entry.facts, "pack")
    if "notice_days" not in ruleset:
        return  # these rules name no period to skip
    if ruleset.get("skip_repeated_notice") is not True:
        yield fault(entry.where, "period_skipped")
        return
    year = strict_json.number(entry.facts, "year")
    same_rules: set[str] = set()
    is_complete = case.logs[entry.log].whole and not any(case.of("log.begun"))
    for earlier in case.of("notice.C1", "notice.released"):
        if earlier.place != entry.place or case.place(earlier) >= case.place(entry):
            continue
        if not isinstance(earlier.facts, dict):
            is_complete = False
        elif earlier.kind == "notice.C1":
            if (earlier.facts.get("year"), earlier.facts.get("pack")) == (year, ruleset):
                same_rules.add(strict_json.text(earlier.facts, "notice"))
        elif (code := strict_json.text(earlier.facts, "notice")) in same_rules and code in case.periods:
            yield Checked(1)
            return
    yield (
        fault(entry.where, "period_skipped")
        if is_complete
        else report_unchecked(entry.where, "no_earlier_rules")
    )


def _check_extension(
    case: VerificationRun, entry: Entry, calendars: dict[str, Calendar], has_redacted_extension: bool
) -> Iterator[ReportLine]:
    """Recompute it into `case.periods`; `has_redacted_extension` refers to the previous extension."""
    facts = entry.facts
    periods = case.periods.get(strict_json.text(facts, "notice"))
    version = strict_json.text(facts, "calendar")
    ends = strict_json.instant(facts, "ends_at")
    if periods is None:
        yield report_unchecked(entry.where, "no_notice", notice=strict_json.text(facts, "notice")[:64])
        return
    previous = periods[-1][1]
    if has_redacted_extension:
        ended = strict_json.instant(facts, "ended_at")
        if ended <= previous.ends:
            yield fault(entry.where, "shortened")
        previous = replace(previous, ends=ended)
    if ends <= previous.ends:
        yield fault(entry.where, "shortened")
    updated = replace(previous, calendar=version, ends=ends, confirmed=None, unconfirmed=None)
    needed_versions = (
        (version, previous.calendar) if strict_json.text(facts, "extended_for") == "calendar" else (version,)
    )
    if missing := [name for name in needed_versions if name not in calendars]:
        periods.append((case.place(entry), updated))
        yield report_unchecked(entry.where, "no_calendar", version=missing[0][:40])
        return
    expected = recompute_extension(entry, previous, calendars[version], calendars.get(previous.calendar))
    if (
        has_redacted_extension and expected.ends != ends
    ):  # the redacted extension may have switched calendar version
        alternatives = (
            recompute_extension(entry, previous, calendars[version], calendar)
            for calendar in calendars.values()
        )
        expected = next((candidate for candidate in alternatives if candidate.ends == ends), expected)
    confirmed = no_sooner(expected.gate_confirmed, previous.confirmed)
    unconfirmed = (
        confirmed
        if _claims_no_box(periods[0][1])
        else no_sooner(expected.gate_unconfirmed, previous.unconfirmed)
    )
    periods.append((case.place(entry), replace(updated, confirmed=confirmed, unconfirmed=unconfirmed)))
    lines = [
        _compare_time(entry.where, "ended_at", strict_json.instant(facts, "ended_at"), previous.ends),
        _compare_time(entry.where, "ends_at", ends, expected.ends),
    ]
    yield from (line for line in lines if line is not None)
    yield Checked(1)


def in_force(periods: list[tuple[LogPosition, Stated]], at: LogPosition) -> Stated | None:
    """Return the period a notice had just before log position `at`, or None."""
    index = bisect_left(periods, at, key=itemgetter(0))
    return periods[index - 1][1] if index else None


def _compare_time(
    where: str, field_name: str, published: datetime | None, expected: datetime
) -> Fault | Unchecked | None:
    """Compare a stated time with the recomputed one; return a report line, or None if they match."""
    if published is None:
        return report_unchecked(where, "time_not_disclosed", what=field_name)
    if published != expected:
        return fault(
            where, "time_wrong", what=field_name, said=published.isoformat(), right=expected.isoformat()
        )
    return None
