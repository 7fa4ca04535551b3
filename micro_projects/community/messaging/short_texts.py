"""What a notification says where only a few words fit, and which of its times concerns the recipient."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta, tzinfo
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from micro_projects.kernel.wechat_fields import THING_LENGTH

WARNINGS = ("alert", "changed", "activity")
"""SMS templates that other news must not displace, most important first."""
_NEWS = "您有新消息，请点开查看"  # zh only
_ALERT = "有人以您的名义办理了业务，请核对"  # zh only
_NEWS_BY_URL = {
    "/projects/": "项目有新进展，请点开查看",  # zh only
    "/proposals/": "提案有新进展，请点开查看",  # zh only
    "/sessions/": "议事会会议有新消息，请点开查看",  # zh only
    "/rounds/": "本轮表决有新进展，请点开查看",  # zh only
    "/c/": "社区有新消息，请点开查看",  # zh only
}
"""For the public log's entries, which followers receive."""


class ShortText(NamedTuple):
    """An entry of ``short_texts.toml``, which explains the fields."""

    text: str
    sms: str = "news"
    deadline: str = ""
    start: str = ""


class Summary(NamedTuple):
    """A line of an outgoing message, its short text, and the recipient's deadline or start if that is still ahead."""

    line: Mapping[str, Any]
    short: ShortText
    at: datetime | None


@cache
def load_catalogue() -> dict[str, ShortText]:
    entries = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
    return {msgid: ShortText(**entry) for msgid, entry in entries.items()}


def check_awaited(msgid: str) -> bool:
    """Return whether a message gives an answer or a change of plan, which is sent by default and at once."""
    short = load_catalogue().get(msgid)
    return short is not None and short.sms in ("answered", "changed")


def summarise_lines(lines: Sequence[Mapping[str, Any]], queued_at: datetime, zone: tzinfo) -> Summary:
    """Summarise the line that matters most: a warning, else the first with a time, else the first."""
    return min((_summarise_line(line, queued_at, zone) for line in lines), key=_rank_summary)


def format_summary(summary: Summary, others: int = 0) -> str:
    """Return the short text with its date, and the number of `others` if that fits whole."""
    text = summary.short.text
    if summary.at:
        date = format_date(summary.at)
        text += f"，{date}截止" if summary.short.deadline else f"，定于{date}"  # zh only
    counted = f"{text}，另有{others}条"  # zh only
    return counted if others and len(counted) <= THING_LENGTH else text


def format_date(at: datetime) -> str:
    """Return a date in at most six characters."""
    return f"{at.month}月{at.day}日"  # zh only


def read_time(value: Any, after: datetime, zone: tzinfo, *, is_deadline: bool) -> datetime | None:
    """Return a stored fact's local time, if it is a time and has not passed. A day lasts until its end."""
    stored = isinstance(value, dict) and (value.get("instant") or value.get("moment") or value.get("day"))
    if not stored:
        return None
    at = datetime.fromisoformat(stored)
    at = at.astimezone(zone) if at.tzinfo else at.replace(tzinfo=zone)
    if "day" in value:
        end = at.replace(hour=23, minute=59)
        return (end if is_deadline else at) if end > after else None
    if at <= after:
        return None
    # Naming the day after a midnight deadline would suggest one more day.
    return at - timedelta(minutes=1) if is_deadline and (at.hour, at.minute) == (0, 0) else at


def _rank_summary(summary: Summary) -> tuple[int, bool]:
    name = summary.short.sms
    return WARNINGS.index(name) if name in WARNINGS else len(WARNINGS), summary.at is None


def _summarise_line(line: Mapping[str, Any], queued_at: datetime, zone: tzinfo) -> Summary:
    """Look a line up, also inside a sentence that only wraps it, such as the one that names a later batch."""
    wrapped = line["facts"].get("text")
    for message in (line, *(wrapped.get("said", ()) if isinstance(wrapped, dict) else ())):
        if short := load_catalogue().get(message["msgid"]):
            time = message["facts"].get(short.deadline or short.start)
            return Summary(line, short, read_time(time, queued_at, zone, is_deadline=bool(short.deadline)))
    if line["facts"].get("alert"):
        return Summary(line, ShortText(_ALERT, "alert"), None)
    text = next((text for start, text in _NEWS_BY_URL.items() if line["url"].startswith(start)), _NEWS)
    return Summary(line, ShortText(text), None)
