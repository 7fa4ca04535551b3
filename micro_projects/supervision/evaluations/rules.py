"""Pure evaluation rules (X10): timing, thresholds and statistics.

The independent verifier also uses this module, so its arithmetic must give the same results on every platform.
"""

from __future__ import annotations

from datetime import date, datetime, time, timedelta
from math import ceil, floor, sqrt
from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal

PURPOSE = "evaluation"
LEAD = timedelta(days=31)
"""How long before opening the population is frozen, so that a first of the month falls in between."""
DRAWN_AT = time(21, 15)
"""When the evening lottery draw starts, after which its number may be known."""
NUMBER_AT = time(21, 30)
"""When the evening lottery result is available."""
DAYS = 14
"""The number of days an evaluation accepts answers."""
REMIND_AFTER = 7
CONFIRM_DAYS = 2
"""The working days for which the count waits, if answers that staff entered are still unconfirmed."""
REACH = 150
"""The radius in metres within which a grid's residents count as a project's beneficiaries."""
SLIP = 6
"""The length of a paper questionnaire's code."""
MARKS = {5: N_("很满意"), 4: N_("满意"), 3: N_("一般"), 2: N_("不满意"), 1: N_("很不满意")}
CHANNELS = {
    "web": N_("本人网上作答"),
    "phone": N_("电话访问"),
    "paper": N_("纸质问卷"),
    "counter": N_("当面回答"),
}
MIN_ANSWERS = 5
"""Below this, a published share could show who answered what, however small the roll."""
RATED_FROM = 5
"""The minimum number of projects for displaying a percentage."""

NOT_ASKING = Refusal("not_evaluating", N_("该项目当前不在评价期内。"), N_("结果和下一次评价的时间见项目页。"))
OVER = Refusal("evaluation_over", N_("本次评价已截止。"), N_("截止时间为%(at)s，请在项目页查看结果。"))
ANSWERED = Refusal(
    "already_answered",
    N_("这位居民已经评价过。"),
    N_("无论通过何种渠道，每人每轮只能评价一次。结果在截止后公布。"),
)
WRONG_ANSWER = Refusal(
    "wrong_answer", N_("两道题均须作答。"), N_("请先选择问题是否解决，再选择满意程度。"), 422
)
NOT_DRAWN = Refusal(
    "not_drawn_to_answer",
    N_("本次评价没有这个编号的问卷。"),
    N_("请核对编号。如没有问卷，请使用证件号码、手机号或名册编号登记。"),
    422,
)
NOBODY_TO_CALL = Refusal(
    "nobody_to_call",
    N_("当前没有需要致电的居民。"),
    N_("未回答的居民或刚联系过，或未留电话。请向未留电话的居民发放纸质问卷。"),
)
NOT_YOUR_CALL = Refusal(
    "not_your_call", N_("该电话访问任务未分配给您。"), N_("请返回电话名单，由系统分配下一位居民。"), 403
)
OTHER_CALL = Refusal(
    "other_call",
    N_("系统已切换至下一位居民，刚才填写的内容未保存。"),
    N_("请致电本页显示的居民。上一位居民的回答，请通过“录入问卷或当面回答”录入。"),
)
NOTHING_TO_PRINT = Refusal("no_slips", N_("没有需要打印的问卷。"), N_("本页的居民均已回答，或评价已截止。"))


class Tally(NamedTuple):
    """A group's totals: answers, "solved" answers and the sum of satisfaction scores."""

    answers: int = 0
    yes: int = 0
    marks: int = 0


def needs_public_draw(
    *, simplified: bool, streamlined: bool, small_council: bool = False, for_all: bool = False
) -> bool:
    """Return whether a project's respondents are drawn with a public number."""
    return not (for_all or small_council or (simplified and streamlined))


def number_due(now: datetime) -> datetime:
    """Return when the next first-of-the-month lottery number is available after local time `now`."""
    for months in (0, 1):
        year, month = divmod(now.year * 12 + now.month - 1 + months, 12)
        first = date(year, month + 1, 1)
        if now < datetime.combine(first, DRAWN_AT, now.tzinfo):
            return datetime.combine(first, NUMBER_AT, now.tzinfo)
    raise AssertionError("the next month's first is later than now")


def number_source(due: datetime) -> str:
    """Describe in Chinese the lottery number that seeds these draws, allowing for lottery holidays."""
    return f"福利彩票 3D {due.year}年{due.month}月1日起第一期开奖号码"  # zh only


def solved(tally: Tally, share: int, least: int) -> bool | None:
    """Return whether they reach `share` basis points; None if there are fewer than `least` answers."""
    if tally.answers < max(least, 1):
        return None
    return tally.yes * 10_000 >= tally.answers * share


def scale_min_answers(least: int, invited: int, full_sample: int) -> int:
    """Return the answers needed: `least` of a full sample, and proportionally fewer if the roll is smaller."""
    return min(least, max(MIN_ANSWERS, -(-least * invited // full_sample)))


def may_split_answers(answers: int, staff_answers: int) -> bool:
    """Return whether staff's entries and residents' own answers are each enough to be shown apart anonymously."""
    return min(staff_answers, answers - staff_answers) >= MIN_ANSWERS


def is_without_reservations(verdict: bool | None, open_findings: int, by_roll: bool) -> bool:
    """Return whether a project closes normally. Under the rule `by_roll`, too few answers do not count against it."""
    return not open_findings and (by_roll if verdict is None else verdict)


def tenths(marks: int, answers: int) -> int:
    """Return the mean satisfaction score in tenths, rounding halves up."""
    return (20 * marks + answers) // (2 * answers)


Z2 = 1.959963984540054**2
"""The square of the two-sided 95% normal quantile."""


def interval(yes: int, answers: int) -> tuple[int, int]:
    """Return the 95% Wilson interval of `yes` out of `answers`, in basis points, rounded outwards.

    Unlike the normal approximation, it stays within 0–100% and holds for small samples (E. B. Wilson, 1927).
    """
    middle = 2 * yes + Z2
    spread = sqrt(Z2 * (Z2 + 4 * yes * (answers - yes) / answers))
    denominator = 2 * (answers + Z2)
    low = (middle - spread) / denominator
    high = (middle + spread) / denominator
    return max(0, floor(low * 10_000 + 1e-6)), min(10_000, ceil(high * 10_000 - 1e-6))


def of_ten(yes: int, answers: int) -> tuple[int, int]:
    """Return the 95% interval of the solved share as a (low, high) number of residents out of ten."""
    low, high = interval(yes, answers)
    near = (low + 500) // 1000, (high + 500) // 1000
    return near if near[0] < near[1] else (low // 1000, -(-high // 1000))
