"""Pure rules for site visits: states, limits and error messages."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.kernel.refusal import N_, Refusal

REPORT_DAYS = 5
"""Working days allowed after a visit for its report."""
LONGEST = 3000
MOST_NAMED = 40
"""Maximum participants that a report may name in addition to those who signed up."""
PLANNERS = frozenset({"worker", "officer", "moderator"})
"""Roles that may plan a visit, in addition to the proposal's author."""

COMING = "coming"
OWED = "owed"
OVERDUE = "overdue"
REPORTED = "reported"
CANCELLED = "cancelled"
STATES = {
    COMING: (N_("可报名参加"), "running"),
    OWED: (N_("待提交踏勘情况"), "waiting"),
    OVERDUE: (N_("踏勘情况逾期未公开"), "action"),
    REPORTED: (N_("已踏勘"), "done"),
    CANCELLED: (N_("已取消"), "ended"),
}
"""Label and display tone for each state."""

NO_VISIT = Refusal("no_visit", N_("未找到该次踏勘。"), N_("请从提案页查找。"), 404)
NOT_PLANNER = Refusal(
    "not_visit_planner",
    N_("踏勘由提案人、社区工作者、街道专员或召集人安排。"),
    N_("如需查看现场，请报名参加已安排的踏勘，或在讨论中提出建议。"),
    403,
)
IN_THE_PAST = Refusal(
    "visit_in_past",
    N_("踏勘时间已过。"),
    N_("请填写晚于当前的时间；已经去过现场的，请选择“补录踏勘或入户走访”。"),
    422,
)
STARTED = Refusal("visit_started", N_("已到踏勘时间，无法报名或取消报名。"), N_("踏勘结果将在本页公开。"))
NOT_YET = Refusal(
    "visit_not_yet",
    N_("尚未到踏勘时间，无法填写踏勘情况。"),
    N_("请在踏勘后填写。如无法成行，请取消并说明原因。"),
)
IS_CANCELLED = Refusal("visit_cancelled", N_("本次踏勘已取消。"), N_("如仍需踏勘，请另行安排。"))
IS_REPORTED = Refusal(
    "visit_reported", N_("本次踏勘情况已公开，不可修改。"), N_("如需补充，请在讨论中发表评论。")
)
IS_COMING = Refusal("visit_joined", N_("已有报名记录。"), N_("请按时到达集合地点。"))
NOT_COMING = Refusal("visit_not_joined", N_("您尚未报名，无需取消。"), N_("如需参加，请报名。"))
NOBODY_CAME = Refusal(
    "visit_nobody",
    N_("尚未填写参加人员。"),
    N_("请在“其他参加人”中填写姓名；有人报名的，也可勾选到场人员。如无人到场，请取消本次踏勘。"),
    422,
)
TOO_MANY_NAMED = Refusal(
    "visit_too_many",
    N_("最多可填写%(most)d个姓名。"),
    N_("请仅填写主要人员，其余人员可在踏勘情况中简要说明。"),
    422,
)


def state_of(
    starts_at: datetime, report_due_at: datetime, reported: bool, cancelled: bool, now: datetime
) -> str:
    """Return a site visit's state at `now`: coming, owed (report pending), overdue, reported or cancelled."""
    if cancelled:
        return CANCELLED
    if reported:
        return REPORTED
    if now < starts_at:
        return COMING
    return OWED if now < report_due_at else OVERDUE


def days_over(report_due_at: datetime, now: datetime) -> int:
    """Return how many days `now` is past a visit report's deadline, rounded up; not positive before it."""
    return -((report_due_at - now) // timedelta(days=1))
