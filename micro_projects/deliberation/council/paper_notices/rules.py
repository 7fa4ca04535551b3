"""Pure rules for a session that was announced on paper."""

from dataclasses import dataclass
from datetime import date, datetime, timedelta

from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal, require

TIME_TO_REGISTER = timedelta(days=60)
LONGEST_NOTICE = timedelta(days=60)
DRAFTED_ON_PAPER = frozenset({"cycle.open", "committee.set", "project.vary", "project.terminate"})
"""Purposes whose draft the council can have read on paper before anybody typed it."""

_MEET_AGAIN = N_("请重新通知开会，再行表决。")
NOT_YET_HELD = Refusal(
    "held_meeting_ahead", N_("开会时间晚于当前时间。"), N_("请核对时间；尚未召开的会议，请通知开会。"), 422
)
TOO_LATE = Refusal("held_meeting_too_old", N_("会议召开已超过60天，不能补录。"), _MEET_AGAIN, 422)
NO_COUNCIL_THEN = Refusal(
    "held_before_council",
    N_("开会当天，本站登记的议事会成员尚未任职，无法认定法定人数。"),
    N_("请核对日期；如日期无误，请重新通知开会，再行表决。"),
    422,
)
NOTICE_AFTER_MEETING = Refusal(
    "notice_after_meeting", N_("通知日期晚于开会日期。"), N_("请按纸面通知上的日期填写。"), 422
)
NOTHING_DISCUSSED = Refusal(
    "held_without_agenda", N_("尚未填写会议的议题。"), N_("请勾选会上表决的事项，或填写其他议题。"), 422
)
NOT_DUE = Refusal(
    "held_item_gone", N_("所勾选的事项已列入别的会议，或不再等待表决。"), N_("请重新勾选后提交。")
)
NOT_REPLACEABLE = Refusal(
    "paper_notice_fixed",
    N_("本次会议没有待确认的纸面通知。"),
    N_("记录已经确认的，请在会议页面申请更正。"),
)
OTHER_DAY = Refusal(
    "paper_other_day",
    N_("开始时间与已登记的开会日期不是同一天。"),
    N_("请核对时间；如登记的日期有误，请先修改会议的日期和通知。"),
    422,
)
NOT_LIVE = Refusal(
    "held_on_paper", N_("本次会议已在线下召开，不能再签到或开会。"), N_("请在会议页面补录纸面记录。")
)

_NO_VOTE = N_("请选择“未进行表决”，将该议题留待下次会议。")
REVISED_SINCE = Refusal("held_before_text", N_("该提案现在的文本或专业意见是会后才有的。"), _NO_VOTE)
TAKEN_UP_SINCE = Refusal(
    "held_before_other_vote", N_("该事项在会后又列入了别的会议，或原表决在会后才被认定无效。"), _NO_VOTE
)
DUE_SINCE = Refusal("held_before_due", N_("开会时，该事项还不能表决。"), _NO_VOTE)
UNTICK = N_("请核对开会时间；如时间无误，请取消勾选该事项，另行开会表决。会上的讨论可写入“其他议题”。")
UNTICK_UNTIL_NOTICE_ENDS = N_(
    "公示%(notice)s于%(ends)s截止。请核对开会时间；如时间无误，请取消勾选该事项，在公示期满后另行开会表决。"
    "会上的讨论可写入“其他议题”。"
)


@dataclass(frozen=True, slots=True)
class PaperNotice:
    """When and where a session was held, and the day on which its members were told."""

    starts_at: datetime
    venue: str
    announced_on: date


def check_notice_day(announced_on: date, held_on: date) -> None:
    """Raise `Refused` unless a notice of that day can have announced the session."""
    require(announced_on <= held_on, NOTICE_AFTER_MEETING)
    check_real_day(announced_on, held_on, held_on - LONGEST_NOTICE)
