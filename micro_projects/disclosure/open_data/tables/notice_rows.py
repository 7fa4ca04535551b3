"""Rows of the open data tables for notices and objections."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.value_formats import ZONE, instant
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.kernel.clock import end_of_day

Row = dict[str, Any]


_ABOUT_NOTICES = (
    "notice.posted",
    "notice.letter_box",
    "notice.extended",
    "notice.released",
    "objection.received",
    "objection.decided",
)


def notices(data: Dataset) -> Iterator[Row]:
    replaced = {(entry.log, entry.supersedes) for entry in posted(data) if "paper_number" in entry.facts}
    for entry in posted(data):
        code = entry.facts["notice"]
        is_void = (entry.log, entry.index) in replaced
        label = "本公示的依据已失效，不予生效。原内容：" if is_void else ""  # zh only
        events = data.of_notice(code, *_ABOUT_NOTICES)
        boards = [event for event in events if event.kind == "notice.posted"]
        box = _find_letter_box_check(data, code)
        upheld = {
            event.facts["objection"]
            for event in events
            if event.kind == "objection.decided"
            and event.facts.get("outcome") not in (None, "rejected", "heeded")
        }
        period = entry.facts.get("period") or {}
        yield {
            "code": code,
            "kind": entry.kind.removeprefix("notice."),
            "about_kind": entry.about_kind,
            "about": entry.about,
            "posted_at": instant(entry.at),
            "working_days": period.get("days"),
            "ends_at": instant(ends_at(data, entry)),
            "provisional": period.get("provisional"),
            "board_posted_at": instant(_find_posting_time(data, entry, boards[0])) if boards else None,
            "boards": "；".join(dict.fromkeys(event.facts.get("board", "") for event in boards)),
            "letter_box_at": instant(box.at) if box else None,
            "extended": sum(event.kind == "notice.extended" for event in events),
            "released_at": next(
                (instant(event.at) for event in events if event.kind == "notice.released"), None
            ),
            "objections": sum(event.kind == "objection.received" for event in events),
            "objections_upheld": len(upheld),
            "text": label + entry.text,
            "disclosure": entry.id,
            "url": f"{data.where.base}/notices/{code}",
        }


def _find_posting_time(data: Dataset, notice: Disclosure, first_report: Disclosure) -> datetime:
    """Return the end of the earliest day that a second person confirmed, or else the time of the first report."""
    confirmations = data.of_notice(notice.facts["notice"], "notice.posting_confirmed")
    days = [date.fromisoformat(entry.facts["happened_on"]) for entry in confirmations]
    return max(end_of_day(min(days), ZONE), notice.at) if days else first_report.at


def _find_letter_box_check(data: Dataset, code: str) -> Disclosure | None:
    """Return the entry confirming a notice's letter box check since its last extension, or None."""
    if data.version == Version.V0_1:
        return next(iter(data.of_notice(code, "notice.letter_box")), None)
    entries = data.of_notice(code, "notice.letter_box", "notice.extended")
    return entries[-1] if entries and entries[-1].kind == "notice.letter_box" else None


def posted(data: Dataset) -> list[Disclosure]:
    return [event for event in data.told if is_notice(event) and data.is_mine(event.about)]


def is_notice(told: Disclosure) -> bool:
    """Return whether an entry is a public notice, with a kind such as `notice.D1`."""
    kind = told.kind.removeprefix("notice.")
    return told.kind.startswith("notice.") and kind[:1].isupper() and "notice" in told.facts


def ends_at(data: Dataset, told: Disclosure) -> str | None:
    """Return a notice's ISO end time, including extensions, or None if it has no period."""
    ends: str | None = (told.facts.get("period") or {}).get("ends_at")
    for extension in data.of_notice(told.facts["notice"], "notice.extended"):
        ends = extension.facts.get("ends_at") or ends
    return ends


def extensions_and_releases(data: Dataset, told: Disclosure) -> list[Disclosure]:
    return data.of_notice(told.facts["notice"], "notice.extended", "notice.released")


def title(data: Dataset, told: Disclosure) -> str:
    """Return a notice's Chinese title: its kind name and code."""
    if told.kind == "notice.C1" and data.version < Version.V1_0:
        return f"规则包公示 {told.facts['notice']}"  # zh only
    kind = KINDS.get(told.kind.removeprefix("notice."))
    return f"{kind.name if kind else '公示'} {told.facts['notice']}"  # zh only


def objections(data: Dataset) -> Iterator[Row]:
    """Yield one table row per objection, in its latest published state."""
    rows: dict[str, Row] = {}
    for entry in data.told:
        facts = entry.facts
        if (
            not entry.kind.startswith("objection.")
            or "objection" not in facts
            or not data.is_mine(entry.about)
        ):
            continue
        row = rows.setdefault(facts["objection"], {})
        row |= {
            "code": facts["objection"],
            "notice": facts.get("notice"),
            "against": facts.get("against"),
            "channel": facts.get("channel"),
            "received_at": instant(facts.get("received_at")),
            "level": facts.get("level"),
            "office": facts.get("office"),
            "due_at": instant(facts.get("due_at")),
            "state": facts.get("state"),
            "outcome": facts.get("outcome"),
            "updated_at": instant(entry.at),
            "url": f"{data.where.base}/objections/{facts['objection']}",
        }
        if entry.kind == "objection.decided":
            row["decided_at"] = instant(entry.at)
    yield from rows.values()
