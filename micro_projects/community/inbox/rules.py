"""Pure notification rules: weights (priorities), forwarding times and errors."""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import date, datetime, timedelta, tzinfo
from typing import Any, NamedTuple

from micro_projects.kernel.refusal import N_, Refusal

NO_LETTER = Refusal("no_letter", N_("该消息不存在。"), N_("请在“消息”中重新打开。"), 404)
NO_SUBJECT = Refusal(
    "nothing_to_follow", N_("要关注的事项不存在。"), N_("请在该事项页面重新点击“关注”。"), 404
)
WITHHELD = N_("这条消息的内容已遮盖。")
DISCLOSED = N_("您关注的项目有新进展，请打开看看。")
"""Stored with the fact `entry` in place of a disclosure's text; the log entry's text is displayed instead."""

ORDINARY = 0
DEADLINE = 1
VOTE = 2
WEIGHTS = {
    ORDINARY: N_("全部消息：限期事项即时通知，其余每天傍晚汇总发送"),
    DEADLINE: N_("仅限期办理的事项"),
    VOTE: N_("仅投票和提案征集"),
}
"""Labels for the preference that sets the minimum weight to forward."""
# Recipients: always notified directly; notified directly per call; per queued mailing.
FEW = 10
IN_AN_ACT = 100
IN_A_MAILING = 300
EVENING = 18
"""Local hour of the daily digest of ordinary notifications."""


class Milestone(NamedTuple):
    """What a notice means for a subject's authors. Without a message id, it is only on the timeline."""

    author_ids: set[int]
    msgid: str
    url: str


def weight(facts: Mapping[str, Any], now: datetime) -> int:
    """Return `DEADLINE` if the placeholder values include a future time, else `ORDINARY`."""
    values = (
        datetime.fromisoformat(value["moment"]) if isinstance(value, dict) and "moment" in value else value
        for value in facts.values()
    )
    return DEADLINE if any(isinstance(value, datetime) and value > now for value in values) else ORDINARY


def mentions_upcoming_date(facts: Mapping[str, Any], today: date) -> bool:
    """A date from `today` on is a deadline for direct recipients, but not for followers."""
    days = (value["day"] for value in facts.values() if isinstance(value, dict) and "day" in value)
    return any(datetime.fromisoformat(day).date() >= today for day in days)


def forwarding_time(weight: int, now: datetime, zone: tzinfo) -> datetime:
    """Return when to forward a notification: now if it outweighs `ORDINARY`, else at the next daily digest."""
    if weight > ORDINARY:
        return now
    evening = now.astimezone(zone).replace(hour=EVENING, minute=0, second=0, microsecond=0)
    return (evening if evening > now else evening + timedelta(days=1)).astimezone(now.tzinfo)


FOLLOWED = frozenset({"proposal", "project", "cycle", "session", "round"})
"""Kinds that can be followed."""

_RECORD_URL = re.compile(
    r"/notices/([\w-]+)-E\d(?:\.\d+)?(?![\w-])|/(?!c/|people/)[a-z-]+/([A-Z][A-Z0-9]*-[\w.-]+)"
)
_AREA_CODE = re.compile(r"(?:/c/|/people/)?([A-Z][\w-]*)")
_DEADLINE_FACTS = frozenset({"due", "until", "ends", "days"})


def find_topic(url: str) -> str | None:
    """Return the code of the record that a link leads to. A project's notices count as the project."""
    match = _RECORD_URL.match(url)
    return (match[1] or match[2]) if match else None


def list_area_codes(topic: str) -> list[str]:
    """Return the prefixes of a record's code, or of the code in an area's URL, longest first."""
    parts = match[1].split("-") if (match := _AREA_CODE.match(topic)) else []
    return ["-".join(parts[:length]) for length in range(len(parts), 0, -1)]


def build_repeat_key(msgid: str, facts: Mapping[str, Any], target: str) -> str:
    """Return what repetitions of a reminder share: everything but the deadline. Alerts must be identical."""
    kept = {name: value for name, value in facts.items() if name not in _DEADLINE_FACTS or "alert" in facts}
    return repr((msgid, target, kept))
