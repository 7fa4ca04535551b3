"""The `period` check: notice deadlines and extensions must follow from the published calendar and reasons."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from operator import itemgetter

from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.disclosure.periods.rules import no_sooner
from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.calendars import (
    NoZone,
    Stated,
    calendar_of,
    counted,
    extended,
    stated,
)
from micro_projects.verification.verifying.case import Case, Entry, Place
from micro_projects.verification.verifying.checks.each import check_each_entry
from micro_projects.verification.verifying.report import (
    Cannot,
    Checked,
    Fault,
    ReportLine,
    fault,
    report_unchecked,
)


def period(case: Case) -> Iterator[ReportLine]:
    """Recompute every notice period and extension, report differences and store the periods in `case.periods`."""
    calendars: dict[str, Calendar] = {}
    longer: set[str] = set()

    def version(entry: Entry) -> Iterator[ReportLine]:
        """Register the working-day calendar published in a log entry, yielding a fault if its version was already
        published with other content.
        """
        try:
            made = calendar_of(shape.mapping(entry.facts))
        except NoZone as zone:
            yield report_unchecked(entry.where, "no_zone", zone=str(zone))
            return
        if calendars.setdefault(made.version, made) != made:
            yield fault(entry.where, "calendar_twice", version=made.version[:40])

    def look(entry: Entry) -> Iterator[ReportLine]:
        """Verify the period stated in one log entry that posts or extends a notice, yielding report lines."""
        if entry.kind == "notice.extended":
            yield from _extended(case, entry, calendars, entry.subject in longer)
            longer.discard(entry.subject)
        elif "period" in shape.mapping(entry.facts):
            yield from _posted(case, entry, calendars)

    def untold(entry: Entry) -> None:
        """Note that a notice has an extension whose facts are redacted, so that its current end is unknown."""
        if entry.kind == "notice.extended":
            longer.add(entry.subject)

    # Read all calendars first: older releases could publish one after notices that used it.
    yield from check_each_entry(case, version, "calendar.version")
    yield from check_each_entry(case, look, "notice.", untold=untold)


def _posted(case: Case, entry: Entry, calendars: dict[str, Calendar]) -> Iterator[ReportLine]:
    """Record a notice's stated period and check it against a recomputation from the calendar."""
    said = stated(entry)
    if said is None:
        return  # the notice has no period
    case.periods.setdefault(shape.text(entry.facts, "notice"), []).append((case.place(entry), said))
    calendar = calendars.get(said.calendar)
    if calendar is None:
        yield report_unchecked(entry.where, "no_calendar", version=said.calendar[:40])
        return
    right = counted(entry.issued_at, said.days, calendar)
    lines = [
        _same(entry.where, "ends_at", said.ends, right.ends),
        _same(entry.where, "gate_confirmed_at", said.confirmed, right.gate_confirmed),
        _same(entry.where, "gate_unconfirmed_at", said.unconfirmed, right.gate_unconfirmed),
    ]
    yield from (line for line in lines if line is not None)
    if said.provisional != right.provisional:
        yield fault(entry.where, "provisional")
    yield Checked(1)


def _extended(case: Case, entry: Entry, calendars: dict[str, Calendar], longer: bool) -> Iterator[ReportLine]:
    """Recompute a published notice extension, add it to `case.periods` and yield the verifier's report lines.

    `longer` means that the previous extension is redacted.
    """
    facts = entry.facts
    periods = case.periods.get(shape.text(facts, "notice"))
    version = shape.text(facts, "calendar")
    ends = shape.instant(facts, "ends_at")
    if periods is None:
        yield report_unchecked(entry.where, "no_notice", notice=shape.text(facts, "notice")[:64])
        return
    before = periods[-1][1]
    if longer:
        ended = shape.instant(facts, "ended_at")
        if ended <= before.ends:
            yield fault(entry.where, "shortened")
        before = replace(before, ends=ended)
    if ends <= before.ends:
        yield fault(entry.where, "shortened")
    told = replace(before, calendar=version, ends=ends, confirmed=None, unconfirmed=None)
    needed = (version, before.calendar) if shape.text(facts, "extended_for") == "calendar" else (version,)
    if missing := [one for one in needed if one not in calendars]:
        periods.append((case.place(entry), told))
        yield report_unchecked(entry.where, "no_calendar", version=missing[0][:40])
        return
    right = extended(entry, before, calendars[version], calendars.get(before.calendar))
    if longer and right.ends != ends:  # the redacted extension may have switched calendar version
        others = (extended(entry, before, calendars[version], one) for one in calendars.values())
        right = next((one for one in others if one.ends == ends), right)
    confirmed = no_sooner(right.gate_confirmed, before.confirmed)
    unconfirmed = no_sooner(right.gate_unconfirmed, before.unconfirmed)
    periods.append((case.place(entry), replace(told, confirmed=confirmed, unconfirmed=unconfirmed)))
    lines = [
        _same(entry.where, "ended_at", shape.instant(facts, "ended_at"), before.ends),
        _same(entry.where, "ends_at", ends, right.ends),
    ]
    yield from (line for line in lines if line is not None)
    yield Checked(1)


def in_force(periods: list[tuple[Place, Stated]], at: Place) -> Stated | None:
    """Return the period a notice had just before log position `at`, or None."""
    place = bisect_left(periods, at, key=itemgetter(0))
    return periods[place - 1][1] if place else None


def _same(where: str, what: str, said: datetime | None, right: datetime) -> Fault | Cannot | None:
    """Compare a stated time with the recomputed one; return a report line, or None if they match."""
    if said is None:
        return report_unchecked(where, "time_not_disclosed", what=what)
    if said != right:
        return fault(where, "time_wrong", what=what, said=said.isoformat(), right=right.isoformat())
    return None
