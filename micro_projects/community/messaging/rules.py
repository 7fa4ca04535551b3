"""Pure delivery rules: channel labels, quiet hours, retries and length limits."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, time, timedelta, tzinfo
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal

CHANNELS = {
    "sms": N_("短信"),
    "wechat": N_("微信公众号"),
    "mail": N_("电子邮件"),
    "wecom": N_("企业微信"),
}
# The channel for a community's WeCom group, which receives announcements.
ROBOT = "robot"
GROUP = N_("企业微信群")
# The channel for printed slips, for residents whom no other channel reaches.
PAPER = "paper"
SLIP = N_("通知条")
STATES = {
    "waiting": N_("待发送"),
    "sent": N_("已发送"),
    "delivered": N_("已确认送达"),
    "given_up": N_("未送达"),
    "late": N_("已过期，未发送"),
}
PAUSES = tuple(timedelta(minutes=minutes) for minutes in (1, 5, 30, 120, 480, 1440))
"""Delays after each temporary failure; after the last, the message is abandoned."""
STUCK_AFTER = 4
"""Failed attempts (36 minutes) after which paper is offered, although the message is still being retried."""
RECEIPT_CHECKS = tuple(timedelta(minutes=minutes) for minutes in (1, 10, 60, 360, 1440, 4320))
"""When to ask for a delivery receipt, counted from sending."""
# Key prefix of messages that the recipient is waiting for, and how long they bypass quiet hours.
ASKED = "asked-"
WAITED = timedelta(hours=1)
# Key prefixes of test messages and of sign-in codes.
TEST = f"{ASKED}test-"
SIGN_IN = f"{ASKED}sign-in-"
TEST_TEXT = N_("这是民生微实事的测试消息，无需回复。")
SIGN_IN_TEXT = N_("您的民生微实事验证码是%(code)s，10分钟内有效，请勿告诉他人。")
AHEAD = timedelta(days=7)
"""How far such a message is backdated in the queue, to get ahead of bulk announcements."""
BEGAN = "began"
"""Occasion name of a subject's first announcement, as opposed to its reminders."""
ANNOUNCED = "announcement"
"""Name of the fact that holds an announcement's key, used to drop queued messages once it expires."""
PRIVATE = N_("您的申请有新进展，请登录查看消息。如无账号，请凭申请时的编号或查询码查看。")
PRIVATE_UNTIL = N_("您的申请有新进展，请在%(due)s前登录查看消息。如无账号，请凭申请时的编号或查询码查看。")
PRIVATE_ALERT = N_("有人以您的名义办理了业务，请登录核对。如非本人意愿，请联系社区。")
SENT_ON = 50
"""Notifications forwarded per transaction."""
APART = 4
"""Number of notifications sent as separate SMS to someone who has no inbox to read the rest in."""
AT_ONCE = 150
"""Roll entries processed per transaction."""

SMS_LENGTH = 480
"""Maximum characters; providers reject more than 500 including the signature they add."""
WECOM_BYTES = 2048
"""WeCom truncates longer text."""

SLIPS = 200
"""Slips per PDF: about what one person can cut and hand out in a morning."""

PRINTED_ALREADY = Refusal(
    "notice_slips_printed",
    N_("这些通知条此前已打印，本次不再打印。"),
    N_("请刷新页面。如需补打，请在“打印记录”中重新打印。"),
)
NO_SUCH_OCCASION = Refusal(
    "no_such_occasion", N_("该通知已过期，无需打印。"), N_("请刷新页面，查看当前待打印的通知条。")
)
NO_ADDRESS = Refusal(
    "no_address", N_("您尚未填写该通知方式所需的地址或号码。"), N_("请填写后再保存，或选择其他方式。"), 422
)
NO_TEST_ADDRESS = Refusal(
    "no_test_address",
    N_("测试消息将发给您本人，但您尚未登记该联系方式。"),
    N_("请在“我的账号”中登记手机号和微信，在“通知设置”中登记邮箱和企业微信。"),
    422,
)
NOTHING_TO_RESEND = Refusal(
    "nothing_to_resend", N_("暂无可重发的通知。"), N_("验证码和激活码无法重发，请重新获取。")
)
NO_CHANNEL = Refusal("no_such_channel", N_("该通知方式暂不可用。"), N_("请从所列方式中选择一种。"), 422)


def next_sending_time(at: datetime, zone: tzinfo) -> datetime:
    """Return the earliest time from `at` that is within sending hours (8:00 to 21:00 in `zone`)."""
    local = at.astimezone(zone)
    if local.time() < time(8):
        return local.replace(hour=8, minute=0, second=0, microsecond=0).astimezone(at.tzinfo)
    if local.time() >= time(21):
        morning = local + timedelta(days=1)
        return morning.replace(hour=8, minute=0, second=0, microsecond=0).astimezone(at.tzinfo)
    return at


def earliest_send_time(key: str, written: datetime, at: datetime, zone: tzinfo) -> datetime:
    """Quiet hours apply unless the message is recent and `key` marks it as awaited."""
    return at if key.startswith(ASKED) and at - written < WAITED else next_sending_time(at, zone)


def is_stale(facts: Mapping[str, Any], written: datetime, at: datetime) -> bool:
    """Return whether a queued message is stale: the latest deadline or meeting time in its `facts` fell between
    `written` and `at`.

    Always false with the fact `late_too`, which marks a request that still applies after its deadline.
    """
    if facts.get("late_too"):
        return False
    timestamps = (
        value.get("instant") or value.get("moment") for value in facts.values() if isinstance(value, dict)
    )
    return (
        written
        < max((datetime.fromisoformat(timestamp) for timestamp in timestamps if timestamp), default=written)
        <= at
    )


def replaces(later: Mapping[str, Any], earlier: Mapping[str, Any]) -> bool:
    """Return whether a later notification supersedes an earlier one for the same URL, given their facts.

    A rescheduled meeting supersedes those that give a meeting time; a cancellation supersedes all.
    """
    return bool(later.get("instead")) and (_has_meeting_time(earlier) or not _has_meeting_time(later))


def _has_meeting_time(facts: Mapping[str, Any]) -> bool:
    """Return whether a message's facts include a meeting time."""
    return any(isinstance(value, dict) and "moment" in value for value in facts.values())


def build_private_line(facts: Mapping[str, Any], written: datetime) -> dict[str, Any]:
    """Return the generic outgoing line for a notification marked `private`, revealing only a future deadline."""
    due = facts.get("due")
    if due and datetime.fromisoformat(due["instant"]) > written:
        return {"facts": {"due": due}, "msgid": PRIVATE_UNTIL, "url": "/letters"}
    return {"facts": {}, "msgid": PRIVATE, "url": "/letters"}


def fits(channel: str, text: str) -> bool:
    if channel == "sms":
        return len(text) <= SMS_LENGTH
    return channel == "mail" or len(text.encode()) <= WECOM_BYTES


def shortened(text: str, kept: int) -> str:
    """Keep `kept` characters at each end: the ends carry the news, the middle usually a quotation."""
    return f"{text[:kept]}……{text[-kept:]}" if len(text) > 2 * kept + 2 else text


def first_try(key: str, now: datetime, zone: tzinfo) -> datetime:
    """Return a new message's first attempt time: backdated if the recipient is waiting, else the next sending hour."""
    return now - AHEAD if key.startswith(ASKED) else next_sending_time(now, zone)


def next_try(tries: int, now: datetime) -> datetime | None:
    """Return the time to retry after `tries` failed attempts, or None to give up."""
    return now + PAUSES[tries - 1] if tries <= len(PAUSES) else None


def schedule_held_retry(tries: int, now: datetime) -> datetime:
    """Return when to retry a message that waits for the operator: soon at first, then every half hour."""
    return now + min(PAUSES[max(tries, 1) - 1], timedelta(minutes=30))


def schedule_receipt_check(sent_at: datetime, now: datetime) -> datetime | None:
    """Return when to ask for a delivery receipt next, or None to stop."""
    return next((sent_at + delay for delay in RECEIPT_CHECKS if sent_at + delay > now), None)
