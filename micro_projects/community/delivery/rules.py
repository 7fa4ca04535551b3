"""When a message may leave, how often it is tried, what a channel is called. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, time, timedelta, tzinfo
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal

CHANNELS = {
    "sms": N_("短信"),
    "mail": N_("电子邮件"),
    "wecom": N_("企业微信"),
}
ROBOT, GROUP = "robot", N_("企业微信群")
"""A community's group in WeCom: told what everybody is told."""
PAPER, SLIP = "paper", N_("通知条")
"""Slips for whom none of them reaches."""
STATES = {
    "waiting": N_("待发送"),
    "sent": N_("已发送"),
    "given_up": N_("未送达"),
    "late": N_("已过期，未发送"),
}
PAUSES = tuple(timedelta(minutes=m) for m in (1, 5, 30, 120, 480, 1440))
"""After each try that failed for a reason that may pass; then it is given up."""
ASKED, WAITED = "asked-", timedelta(hours=1)
"""How the key of a message begins that somebody waits for, and for how long they do."""
AHEAD = timedelta(days=7)
"""It stands in the queue as if it had waited so long: before all that goes to a whole roll."""
BEGAN = "began"
"""The first occasion of something that people are reminded of later."""
ANNOUNCED = "announcement"
"""Among the facts of what everybody is told: its key, by which a message that waited is known to be outdated."""
PRIVATE = N_("您的申请有新进展，请登录查看消息；没有账号的，请凭当时的编号或查询码查看。")
PRIVATE_UNTIL = N_("您的申请有新进展，请在%(due)s前登录查看消息；没有账号的，请凭当时的编号或查询码查看。")
SENT_ON = 50
"""To about so many people one act sends their letters on."""
APART = 4
"""Matters that get an SMS each, for who has no inbox in which to read the rest."""
AT_ONCE = 150
"""Roll entries told in one act."""

SMS_LENGTH = 480
"""Characters: providers refuse more than 500, with the signature that they add."""
WECOM_BYTES = 2048
"""WeCom cuts a text after so many."""

SLIPS = 200
"""Slips in one file: what can be cut and handed out in a morning."""

PRINTED_ALREADY = Refusal(
    "notice_slips_printed",
    N_("这些通知条已经打印过，没有再打印。"),
    N_("请刷新页面；没打印好的，在“打印过的”里再打印那一份。"),
)
NO_SUCH_OCCASION = Refusal(
    "no_such_occasion", N_("这个通知已经过时，不用再打印。"), N_("请刷新页面，看现在要打印哪些。")
)
NO_ADDRESS = Refusal(
    "no_address", N_("这个方式还缺您的地址或者号码。"), N_("请填写以后再保存，或者换一种方式。"), 422
)
NO_CHANNEL = Refusal("no_such_channel", N_("现在不能用这种方式通知您。"), N_("请从列出的方式里选一种。"), 422)


def awake(at: datetime, zone: tzinfo) -> datetime:
    """The first moment from `at` on at which people may be disturbed: between 8 and 21 o'clock."""
    there = at.astimezone(zone)
    if there.time() < time(8):
        return there.replace(hour=8, minute=0, second=0, microsecond=0).astimezone(at.tzinfo)
    if there.time() >= time(21):
        morning = there + timedelta(days=1)
        return morning.replace(hour=8, minute=0, second=0, microsecond=0).astimezone(at.tzinfo)
    return at


def may_leave(key: str, written: datetime, at: datetime, zone: tzinfo) -> datetime:
    """The same for one message: who waits for theirs is not disturbed by it."""
    return at if key.startswith(ASKED) and at - written < WAITED else awake(at, zone)


def ran_out(facts: Mapping[str, Any], written: datetime, at: datetime) -> bool:
    """Whether the last time that a message names, as it is kept, has passed while it waited.

    Never with the fact `late_too`: what it asks for is needed after that time as well.
    """
    if facts.get("late_too"):
        return False
    named = (v.get("instant") or v.get("moment") for v in facts.values() if isinstance(v, dict))
    return written < max((datetime.fromisoformat(one) for one in named if one), default=written) <= at


def replaces(later: Mapping[str, Any], earlier: Mapping[str, Any]) -> bool:
    """By the facts of two letters of one page: a meeting that is moved ends what names its time, one cancelled all."""
    return bool(later.get("instead")) and (_names_a_meeting(earlier) or not _names_a_meeting(later))


def _names_a_meeting(facts: Mapping[str, Any]) -> bool:
    return any(isinstance(one, dict) and "moment" in one for one in facts.values())


def discreet(facts: Mapping[str, Any], written: datetime) -> dict[str, Any]:
    """All that leaves of a letter with the fact `private`: that it is there, and its `due` if that is to come."""
    due = facts.get("due")
    if due and datetime.fromisoformat(due["instant"]) > written:
        return {"facts": {"due": due}, "msgid": PRIVATE_UNTIL, "url": "/letters"}
    return {"facts": {}, "msgid": PRIVATE, "url": "/letters"}


def fits(channel: str, text: str) -> bool:
    """Whether a channel takes all of a text."""
    if channel == "sms":
        return len(text) <= SMS_LENGTH
    return channel == "mail" or len(text.encode()) <= WECOM_BYTES


def shortened(text: str, kept: int) -> str:
    """So many characters of each end, which say what happened and what to do: between them somebody is quoted."""
    return f"{text[:kept]}……{text[-kept:]}" if len(text) > 2 * kept + 2 else text


def first_try(key: str, now: datetime, zone: tzinfo) -> datetime:
    """A new message's place in the queue."""
    return now - AHEAD if key.startswith(ASKED) else awake(now, zone)


def next_try(tries: int, now: datetime) -> datetime | None:
    """When a message is tried again that failed for the `tries`th time; never, when that was the last."""
    return now + PAUSES[tries - 1] if tries <= len(PAUSES) else None
