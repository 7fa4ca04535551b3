"""iCalendar (RFC 5545) files of notice periods, council sessions, forums and activities, in the published Chinese."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import urlsplit

from micro_projects.disclosure.open_data.tables import notice_rows
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.value_formats import local_day
from micro_projects.disclosure.open_data.tables.versions import Version

OCTETS = 75
"""The maximum line length in bytes, excluding the line break."""
_ESCAPES = str.maketrans({"\\": "\\\\", ";": "\\;", ",": "\\,", "\n": "\\n", "\r": None})
TOLD_BY = {
    "session": ("session.called", "session.supplemented", "session.adjourned", "session.cancelled"),
    "forum": ("forum.called", "forum.cancelled"),
    "activity": ("project.activities",),
}
"""The log entry kinds that create or change each type of event."""
_MEETING_LENGTH = timedelta(hours=2)
"""A call gives no end, and calendars show an event without one as taking no time."""
_TIME_ZONE = (
    ("BEGIN", "VTIMEZONE"),
    ("TZID", "Asia/Shanghai"),
    ("BEGIN", "STANDARD"),
    ("DTSTART", "19920101T000000"),
    ("TZOFFSETFROM", "+0800"),
    ("TZOFFSETTO", "+0800"),
    ("END", "STANDARD"),
    ("END", "VTIMEZONE"),
)
"""A calendar needs at least one component, even before its first event."""
Lines = Iterator[tuple[str, str]]


def notices(data: Dataset) -> bytes:
    name = f"{data.where.name}公示期"  # zh only
    return _build_calendar(
        data, name, (list(_build_notice_event(data, disclosure)) for disclosure in notice_rows.posted(data))
    )


def sessions(data: Dataset) -> bytes:
    """Return an iCalendar file of all council sessions, forums and activities, as last announced."""
    activities = _list_activity_updates(data)
    # `verify` regenerates this file, so a calendar without activities keeps the name it has in released bundles.
    name = data.where.name + ("会议和活动" if activities else "居民议事会会议和协商会")  # zh only
    events = [
        *(_build_meeting_event(data, disclosure) for disclosure in _get_meeting_announcements(data).values()),
        *(_build_activity_event(data, updates) for updates in activities),
    ]
    return _build_calendar(data, name, (list(event) for event in events))


def session(data: Dataset, code: str) -> bytes | None:
    """Return an iCalendar file for one session or forum, or None if it was never announced."""
    disclosure = _get_meeting_announcements(data).get(code)
    return (
        None
        if disclosure is None
        else _build_calendar(data, code, iter([list(_build_meeting_event(data, disclosure))]))
    )


def is_called(data: Dataset, code: str) -> bool:
    return any(disclosure.about == code for disclosure in data.of("session.called", "forum.called"))


def _get_meeting_announcements(data: Dataset) -> dict[str, Disclosure]:
    """Return the latest log entry announcing each council session and forum, by meeting code."""
    calls = data.of("session.called", "forum.called")
    return {disclosure.about: disclosure for disclosure in calls if "starts_at" in disclosure.facts}


def _build_notice_event(data: Dataset, disclosure: Disclosure) -> Lines:
    """Yield the iCalendar properties of a notice's period; nothing if it has none."""
    ends = notice_rows.ends_at(data, disclosure)
    if not ends:
        return
    code = disclosure.facts["notice"]
    later = notice_rows.extensions_and_releases(data, disclosure)
    yield "UID", _build_uid(data, code)
    extensions = sum(update.kind == "notice.extended" for update in later)
    yield from _build_version(data, disclosure.at, later[-1].at if later else disclosure.at, extensions)
    yield "DTSTART;VALUE=DATE", f"{local_day(disclosure.at):%Y%m%d}"
    yield "DTEND;VALUE=DATE", f"{local_day(ends):%Y%m%d}"
    yield "SUMMARY", _escape_text(f"{notice_rows.title(data, disclosure)}（可以提出异议）")  # zh only
    yield "DESCRIPTION", _escape_text(disclosure.text)
    yield "CATEGORIES", _escape_text(disclosure.kind.removeprefix("notice."))
    yield "URL", f"{data.where.base}/notices/{code}"
    yield "TRANSP", "TRANSPARENT"


def _build_meeting_event(data: Dataset, disclosure: Disclosure) -> Lines:
    kind = disclosure.kind.partition(".")[0]
    updates = [update for update in data.of(*TOLD_BY[kind]) if update.about == disclosure.about]
    last = updates[-1]
    items = [i for update in updates[updates.index(disclosure) :] for i in update.facts.get("agenda", ())]
    agenda = [f"{item.get('number')}. {item.get('text') or ''}" for item in items]
    title = (
        "居民议事会会议" if kind == "session" else f"协商会：{disclosure.facts.get('topic') or ''}"
    )  # zh only
    yield "UID", _build_uid(data, disclosure.about)
    yield from _build_version(data, updates[0].at, last.at, len(updates) - 1)
    starts_at = datetime.fromisoformat(disclosure.facts["starts_at"])
    yield "DTSTART", _format_utc(starts_at)
    if data.version >= Version.V1_3:
        yield "DTEND", _format_utc(starts_at + _MEETING_LENGTH)
    yield "SUMMARY", _escape_text(f"{title}（{data.where.name}）")  # zh only
    yield "LOCATION", _escape_text(disclosure.facts.get("venue") or "")
    corrections = (entry for entry in data.of("correction") if entry.about == disclosure.about)
    if any(entry.facts.get("corrected_record") in ("meeting", "proceedings") for entry in corrections):
        yield "DESCRIPTION", "会议记录已更正，请查看会议页。"  # zh only
    else:
        yield "DESCRIPTION", _escape_text("\n".join([disclosure.text, *agenda]))
    yield "URL", f"{data.where.base}/{kind}s/{disclosure.about}"
    yield "STATUS", "CANCELLED" if last.kind == f"{kind}.cancelled" else "CONFIRMED"


def _list_activity_updates(data: Dataset) -> list[list[tuple[Disclosure, dict[str, Any]]]]:
    """Return, for each activity, the log entries about it with its row in each."""
    updates: dict[tuple[str, int], list[tuple[Disclosure, dict[str, Any]]]] = {}
    for disclosure in data.of(*TOLD_BY["activity"]):
        for row in disclosure.facts.get("activities", ()):
            updates.setdefault((disclosure.about, row["number"]), []).append((disclosure, row))
    return list(updates.values())


def _build_activity_event(data: Dataset, updates: Sequence[tuple[Disclosure, dict[str, Any]]]) -> Lines:
    """Yield the iCalendar properties of an activity. Its UID stays the same when it is moved or cancelled."""
    last, row = updates[-1]
    yield "UID", _build_uid(data, f"{last.about}-activity-{row['number']}")
    yield from _build_version(data, updates[0][0].at, last.at, len(updates) - 1)
    yield "DTSTART", _format_utc(datetime.fromisoformat(row["starts_at"]))
    yield "DTEND", _format_utc(datetime.fromisoformat(row["ends_at"]))
    yield "SUMMARY", _escape_text(row["title"] or last.about)
    yield "LOCATION", _escape_text(row["venue"] or "")
    yield "URL", f"{data.where.base}/projects/{last.about}/activities/{row['number']}"
    yield "STATUS", "CANCELLED" if row.get("called_off") else "CONFIRMED"


def _build_version(data: Dataset, created_at: datetime, updated_at: datetime, updates: int) -> Lines:
    """Yield an event's dates and sequence number. Subscribers keep their copy unless these increase."""
    revisions = data.list_revisions(created_at)
    modified = _format_utc(max([updated_at, *revisions[-1:]]))
    yield "DTSTAMP", modified
    yield "CREATED", _format_utc(created_at)
    yield "LAST-MODIFIED", modified
    yield "SEQUENCE", str(updates + len(revisions))


def _build_uid(data: Dataset, code: str) -> str:
    return f"{code}@{urlsplit(data.where.base).hostname}"


def _build_calendar(data: Dataset, name: str, events: Iterator[list[tuple[str, str]]]) -> bytes:
    lines = [
        ("BEGIN", "VCALENDAR"),
        ("VERSION", "2.0"),
        ("PRODID", "-//micro-projects//open data//ZH"),
        ("CALSCALE", "GREGORIAN"),
        *([("METHOD", "PUBLISH")] if data.version < Version.V1_3 else []),
        ("NAME", _escape_text(name)),
        ("X-WR-CALNAME", _escape_text(name)),
        ("REFRESH-INTERVAL;VALUE=DURATION", "PT6H"),
        *(() if data.version < Version.V1_3 else _TIME_ZONE),
    ]
    for event in events:
        if event:
            lines += [("BEGIN", "VEVENT"), *event, ("END", "VEVENT")]
    return _fold_lines([*lines, ("END", "VCALENDAR")])


def _format_utc(at: datetime) -> str:
    return f"{at.astimezone(UTC):%Y%m%dT%H%M%SZ}"


def _escape_text(value: str) -> str:
    return value.translate(_ESCAPES)


def _fold_lines(lines: Sequence[tuple[str, str]]) -> bytes:
    """Encode (name, value) pairs as iCalendar lines, folded at `OCTETS` bytes."""
    out = bytearray()
    for name, value in lines:
        remaining = f"{name}:{value}".encode()
        space = OCTETS
        while len(remaining) > space:
            cut = space
            while remaining[cut] & 0xC0 == 0x80:  # do not split a UTF-8 character
                cut -= 1
            out += remaining[:cut] + b"\r\n "
            remaining = remaining[cut:]
            space = OCTETS - 1
        out += remaining + b"\r\n"
    return bytes(out)
