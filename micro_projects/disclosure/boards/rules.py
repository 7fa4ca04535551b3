"""Pure rules for when a missing printed notice extends its period. The threshold is this project's default."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.places.calendar_rules import Calendar, add_working_days
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, Refusal

WHAT = {"gone": N_("已缺失"), "damaged": N_("破损或字迹不清")}
KEEP_POSTED = timedelta(days=15)
"""The minimum under article 34 of the Residents' Committee Law. No step waits for it."""

NOT_HANGING = Refusal(
    "sheet_not_hanging",
    N_("该公示没有张贴记录，或已登记为缺失。"),
    N_("请回到公示页，查看最新的张贴情况。"),
)
TOLD_ALREADY = Refusal(
    "sheet_told_already",
    N_("您已反映过这一情况，工作人员尚未到现场查看。"),
    N_("无需重复反映，工作人员查看后会更新公示页。"),
)
OVER = Refusal("sheet_over", N_("异议期已过，不再登记张贴问题。"), N_("如对公示有意见，请联系社区服务窗口。"))
NOTHING_TOLD = Refusal(
    "sheet_nothing_told",
    N_("无人反映该处张贴的公示有问题，或问题已处理。"),
    N_("请回到公示页，查看最新的张贴情况。"),
)


def whole_day(since: datetime, until: datetime, calendar: Calendar) -> bool:
    """Return whether a full working day (0:00 to 24:00 local time) lies between `since` and `until`."""
    first = since.astimezone(calendar.zone)
    day = first.date() if first.time() == datetime.min.time() else first.date() + timedelta(days=1)
    while midnight(day, calendar.zone, 1) <= until:
        if calendar.is_working_day(day):
            return True
        day += timedelta(days=1)
    return False


def compute_keep_until(issued_at: datetime, objections_end: datetime, calendar: Calendar) -> datetime:
    """A sheet is printed before it is posted, so the days count from the deadline for posting it."""
    return max(objections_end, add_working_days(issued_at, 1, calendar) + KEEP_POSTED)
