"""Pure rules and refusals for a service's activities."""

from __future__ import annotations

from dataclasses import asdict, dataclass, replace
from datetime import datetime, timedelta

from micro_projects.kernel import pii
from micro_projects.kernel.refusal import N_, Refusal, require

MAX_PEOPLE = 5_000
MAX_WEEKS = 26
MAX_TEXT = 80
MAX_REASON = 200
DOORS_OPEN = timedelta(hours=2)
"""How long before the start attendance can be taken."""
RATING_PERIOD = timedelta(days=30)
MAX_AHEAD = timedelta(days=365)
MIN_PUBLIC_RATINGS = 3
"""Fewer ratings are not shown, because the organiser could tell whose they are."""
USUAL_HOURS = range(6, 22)
RUNNING = ("funded", "procuring", "contracted", "executing", "rectifying")
TAKES_ATTENDANCE = (*RUNNING, "suspended", "acceptance")
"""Project states in which attendance can be entered or corrected."""
CAUSES = {
    "paused": N_("项目暂停实施。恢复后还来得及办的场次，会再通知。"),
    "stopped": N_("项目不再继续。"),
    "procuring": N_("项目要另选承接单位。"),
    "finished": N_("项目已经办完，申请验收。"),
}
"""Why a project's coming activities were cancelled together."""

NOT_FOUND = Refusal("no_activity", N_("未找到该活动。"), N_("请到项目页查看活动安排。"), 404)
NOT_RUNNING = Refusal(
    "activity_project_not_running",
    N_("该项目当前无法安排活动。"),
    N_("服务项目可在立项后、验收前安排活动。"),
)
INCOMPLETE = Refusal(
    "activity_incomplete", N_("须填写活动地点和联系人。"), N_("每项不超过80字，请勿填写证件号码。"), 422
)
WRONG_END = Refusal(
    "activity_wrong_end", N_("结束时间须晚于开始时间。"), N_("请按24小时制填写，如下午三点填写15:00。"), 422
)
TOO_FAR = Refusal("activity_too_far", N_("只能安排一年以内的活动。"), N_("请核对日期和开始时间。"), 422)
WRONG_NUMBER = Refusal(
    "activity_wrong_number", N_("人数或周数超出范围。"), N_("请填写%(least)d至%(most)d之间的整数。"), 422
)
NO_SIGN_UP_TO_LIMIT = Refusal(
    "activity_capacity_unused",
    N_("无需报名的活动不能限制名额。"),
    N_("请勾选“需要报名”，或将名额一栏留空。"),
    422,
)
DUPLICATE = Refusal(
    "activity_duplicate", N_("同一时间、同一地点已安排活动。"), N_("请到项目页查看活动安排。")
)
HELD = Refusal(
    "activity_held",
    N_("本场活动已登记参加人数，不能取消或改期。"),
    N_("如签到有误，请先更正；如需加办一场，请另行安排。"),
)
CANCELLED = Refusal("activity_cancelled", N_("本场活动已取消。"), N_("请到项目页查看活动安排。"))
NO_SIGN_UP = Refusal("activity_no_sign_up", N_("本场活动无需报名。"), N_("届时直接参加即可。"))
STARTED = Refusal("activity_started", N_("活动已开始，无法更改报名。"), N_("如有疑问，请咨询活动联系人。"))
FULL = Refusal(
    "activity_full", N_("名额已满，报名未成功。"), N_("如有人取消，将空出名额。您也可以选择其他场次。")
)
ATTENDANCE_CLOSED = Refusal(
    "activity_attendance_closed",
    N_("当前无法签到。"),
    N_("活动开始前两小时起可签到，项目验收后不得修改。如活动时间有误，请先修改活动。"),
)
NOT_RATEABLE = Refusal(
    "activity_not_rateable",
    N_("仅参加活动的居民可以评价，且须在活动结束后30天内提交。"),
    N_("如您已参加但未签到，请联系社区工作人员补签。"),
)
RATED_IN_PERSON = Refusal(
    "activity_rated_in_person", N_("该居民已自行评价。"), N_("如需修改，请居民本人登录办理。")
)


@dataclass(frozen=True, slots=True)
class Plan:
    """What an organiser announces. The fields are columns of `Activity`."""

    starts_at: datetime
    ends_at: datetime
    venue: str
    contact: str
    title: str = ""
    takes_sign_ups: bool = True
    capacity: int | None = None
    author_hosts: bool = False


def list_changes(before: Plan, after: Plan) -> set[str]:
    return {name for name, value in asdict(after).items() if getattr(before, name) != value}


def repeat_change(*, before: Plan, after: Plan, other: Plan) -> Plan:
    """Return another week's plan with the same change. Its times move as far, and it keeps what was not edited."""
    values = {name: getattr(after, name) for name in list_changes(before, after)}
    if values.keys() & {"takes_sign_ups", "capacity"}:  # one is invalid without the other
        values |= {"takes_sign_ups": after.takes_sign_ups, "capacity": after.capacity}
    values["starts_at"] = other.starts_at + (after.starts_at - before.starts_at)
    values["ends_at"] = other.ends_at + (after.ends_at - before.ends_at)
    return replace(other, **values)


def validate_plan(plan: Plan, now: datetime) -> None:
    """Raise `Refused` unless a plan is complete and consistent. Only the contact may hold a mobile number."""
    require(plan.venue.strip() and plan.contact.strip(), INCOMPLETE)
    require(max(map(len, (plan.title, plan.venue, plan.contact))) <= MAX_TEXT, INCOMPLETE)
    require(all(len(number) < 15 for number in pii.numbers(plan.contact)), INCOMPLETE)
    pii.require_no_personal_numbers(plan.title, plan.venue)
    require(plan.starts_at < plan.ends_at, WRONG_END)
    require(plan.starts_at < now + MAX_AHEAD, TOO_FAR)
    if plan.capacity is not None:
        require(plan.takes_sign_ups, NO_SIGN_UP_TO_LIMIT)
        require_between(plan.capacity, 1, MAX_PEOPLE)


def require_between(number: int, least: int, most: int) -> None:
    require(least <= number <= most, WRONG_NUMBER, least=least, most=most)
