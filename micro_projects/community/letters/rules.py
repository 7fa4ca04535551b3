"""Refusals about messages and following; how much a message weighs, and when it is sent on outside: pure."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime, timedelta, tzinfo
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal

NO_LETTER = Refusal("no_letter", N_("没有这条消息。"), N_("请从“消息”里重新打开。"), 404)
NO_SUBJECT = Refusal(
    "nothing_to_follow", N_("没有可以关注的这件事。"), N_("请从它的页面上重新点“关注”。"), 404
)
WITHHELD = N_("这条消息的内容已遮盖。")
DISCLOSED = N_("您关注的项目有新进展，请打开看看。")
"""With the fact `entry`, all that a letter keeps of a disclosure: it is read as that entry's sentence."""

ORDINARY, DEADLINE, VOTE = 0, 1, 2
WEIGHTS = {
    ORDINARY: N_("所有的：有期限的马上通知，其他的每天傍晚合成一条"),
    DEADLINE: N_("只要有期限、等我办的事"),
    VOTE: N_("只要投票和征集提案"),
}
"""The lightest that somebody wants to hear of outside."""
FEW, IN_AN_ACT, IN_A_MAILING = 10, 100, 300
"""People who always have their letter at once; letters that one step writes itself; those in one act of the clock."""
EVENING = 18
"""The hour at which the day's ordinary messages are sent on, as one."""


def weight(facts: Mapping[str, Any], now: datetime) -> int:
    """A message that names a time to come has a deadline: when something ends, or a meeting begins."""
    named = (
        datetime.fromisoformat(v["moment"]) if isinstance(v, dict) and "moment" in v else v
        for v in facts.values()
    )
    return DEADLINE if any(isinstance(v, datetime) and v > now for v in named) else ORDINARY


def names_a_day(facts: Mapping[str, Any], today: date) -> bool:
    """Whether it names a day that is not over: a deadline to whom it is written, though not to who only follows."""
    days = (v["day"] for v in facts.values() if isinstance(v, dict) and "day" in v)
    return any(datetime.fromisoformat(day).date() >= today for day in days)


def tell_at(weight: int, now: datetime, zone: tzinfo) -> datetime:
    """When a message is sent on: at once, or with the day's others."""
    if weight > ORDINARY:
        return now
    evening = now.astimezone(zone).replace(hour=EVENING, minute=0, second=0, microsecond=0)
    return (evening if evening > now else evening + timedelta(days=1)).astimezone(now.tzinfo)


FOLLOWED = frozenset({"proposal", "project", "cycle", "session", "round"})
"""Kinds that can be followed."""
