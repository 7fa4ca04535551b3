"""Pure rules for when a missing printed notice extends its period. The thresholds are this project's defaults."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.places.calendar_rules import Calendar, add_working_days
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, Refusal

WHAT = {"gone": N_("已缺失"), "damaged": N_("破损或字迹不清")}
KEEP_POSTED = timedelta(days=15)
"""The minimum under article 34 of the Residents' Committee Law. No step waits for it."""

CONFIRMERS = ("worker", "officer", "finance", "moderator", "committee", "affairs")
PROOF_DAYS = 3
"""The working days in which a second person can confirm a posting's day before the period may start again."""
LONGEST_AHEAD = timedelta(days=60)
"""How long before the site's notice a council's own paper may have gone up."""

NOTHING_TO_PROVE = Refusal(
    "posting_not_waiting", N_("该张贴记录无须证明，或已有人证明。"), N_("请回到公示页，查看最新的张贴情况。")
)
OWN_POSTING = Refusal(
    "own_posting", N_("本人登记的张贴，须由另一人证明。"), N_("请由见过这张公示的同事确认。"), 403
)
REPORTED_MISSING = Refusal(
    "sheet_reported_missing",
    N_("有人反映过公告栏上没有公示%(notice)s，不能按较早的日期认定。"),
    N_("无需再办理，公示期将按登记的日期计算。"),
)
PROVEN_DAY = Refusal(
    "posting_day_proven",
    N_("这个日期关系到是否按时张贴，更正后仍须在张贴期限之内。"),
    N_("如实际未按时张贴，请勿确认，并对该公示的办理程序提出异议。"),
    422,
)
NOT_OVERDUE = Refusal(
    "posting_not_overdue",
    N_("该公示未到张贴期限，或已登记张贴。"),
    N_("请回到公示页，查看最新的张贴情况。"),
)
AWAITS_PROOF = Refusal(
    "notice_running",
    N_("公示的张贴日期尚待另一位工作人员证明，不能进入下一步。"),
    N_("请同事在公示页确认。如无人确认，公示期将重新计算。"),
)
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


def find_restart(typed_at: datetime, proof_due_at: datetime, ends_at: datetime) -> datetime:
    """Return from when an unconfirmed posting counts. Days on which no objection was taken must not count."""
    return typed_at if proof_due_at <= ends_at else proof_due_at - timedelta(seconds=1)
