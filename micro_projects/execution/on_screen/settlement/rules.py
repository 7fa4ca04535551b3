"""Pure rules for delay penalties, the review of the final account and termination."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from fractions import Fraction
from typing import NamedTuple

from micro_projects.execution.project.machine import PROVIDER
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import Machine, step

# Delay


@dataclass(frozen=True, slots=True)
class Delay:
    """The dates from which a contract's days of delay are counted."""

    signed: date
    """The end date as signed."""
    last: date
    """The current end date, after variations and pauses."""
    until: date
    """The day counted up to: completion, otherwise the start of the current pause or today."""
    finished: bool
    excused: int = 0
    """The days before `until` on which the contractor could only wait for others."""
    entered_on: date | None = None
    """The day on which the completion was entered, if any work was entered after its real day."""

    @property
    def days(self) -> int:
        return max(0, (self.until - self.last).days - self.excused)


def count_waiting_days(periods: Sequence[tuple[date, date]]) -> int:
    """Count the days between the periods (first day, last day) in which a contractor had work to do."""
    days = 0
    reached = min(periods)[0]
    for start, end in sorted(periods):
        days += max((start - reached).days, 0)
        reached = max(reached, end)
    return days


class AcceptanceAttempt(NamedTuple):
    """A summary of one acceptance, used to determine when the work was completed."""

    confirmed: bool
    at: datetime
    """When acceptance was requested or, if later, when the last fault was reported rectified."""
    failing: bool
    """Whether an item still awaits rectification."""


def find_completion_time(showings: Sequence[AcceptanceAttempt]) -> datetime | None:
    """Return the completion time from the first confirmed acceptance, else from the latest one if no item is
    failing.

    Returns None while the contractor still has work to do. `showings` must be oldest first.
    """
    for attempt in showings:
        if attempt.confirmed:
            return attempt.at
    newest = showings[-1] if showings else None
    return newest.at if newest and not newest.failing else None


def penalty(contract: Money, daily: int, most: int, days: int) -> Money:
    """Return the penalty for `days` of delay; the `daily` rate and the cap `most` are basis points of `contract`."""
    return contract * Fraction(min(daily * days, most), 10_000)


def compute_penalty_holdback(contract: Money, daily: int, most: int) -> Money:
    """Return the amount to hold back until acceptance: the maximum penalty, or zero without a daily rate."""
    return contract * Fraction(most, 10_000) if daily else ZERO


# The final account

DRAFT = Machine(
    "settlement_draft",
    (
        step("drafted", "agree", "agreed", PROVIDER, "X9"),
        step("drafted", "dispute", "disputed", PROVIDER, "X9"),
        # Silence is not agreement: finance records the lack of a response and settles by the draft.
        step("drafted", "stand", "unanswered", "finance", "X9"),
        # Only earlier releases took this step, for a small purchase.
        step("drafted", "reimburse", "reimbursed", "finance", "X9"),
        step("disputed", "answer", "answered", "officer district", "X9"),
        step("answered", "agree", "agreed", PROVIDER, "X9"),
        step("answered", "insist", "insisted", PROVIDER, "X9"),
        step("answered", "stand", "unanswered", "finance", "X9"),
        step("insisted", "decide", "decided", "officer district", "X9"),
    ),
    finals=("agreed", "unanswered", "decided", "reimbursed"),
)
DRAFT_STATES = {
    "drafted": N_("待承接单位核对"),
    "agreed": N_("承接单位同意"),
    "disputed": N_("承接单位有不同意见，待街道答复"),
    "answered": N_("街道已答复，待承接单位反馈"),
    "insisted": N_("承接单位不接受答复，待未经办本项目的人员裁定"),
    "reimbursed": N_("不适用：凭票报销，没有承接单位"),
    "decided": N_("已裁定"),
    "unanswered": N_("期限内未登记承接单位的回复"),
}
assert DRAFT.states == set(DRAFT_STATES)
SILENT = ("drafted", "answered")
"""States that await the contractor; if it misses the deadline, the draft applies unchanged."""
TURNS = {
    "drafted": ("reply_account", "contractor"),
    "disputed": ("answer_account", "officer"),
    "answered": ("reply_account", "contractor"),
    "insisted": ("decide_account", "officer"),
}
"""The (task, holder) that each open draft state waits for."""
POINTS = {
    "delay": N_("逾期天数或违约金"),
    "work": N_("核实的工作或金额"),
    "other": N_("其他"),
}
"""Labels for the topics a contractor may dispute."""
DECIDED = {"meeting": N_("三方当面商定"), "decision": N_("街道裁定")}
"""Labels for the ways in which an escalated dispute is resolved."""


def reply_days(settle_days: int) -> int:
    """Return the working days for each response to a draft account.

    Each response gets half the settlement period, and at least one working day.
    """
    return max(1, settle_days // 2)


# Termination

FAULTS = {
    "contractor": N_("承接单位的责任"),
    "community": N_("街道或社区的责任"),
    "nobody": N_("各方均无责任"),
}
"""Labels for who is at fault in a termination or replacement."""

NO_REPLACEMENT = Refusal(
    "no_replacement", N_("暂无需要您决定的承接单位更换事项。"), N_("可能已由他人作出决定，请查看项目页。")
)
STILL_HEARING = Refusal(
    "still_hearing",
    N_("承接单位尚未说明情况。"),
    N_("请待承接单位说明情况后再作决定；如未说明，可在%(at)s之后决定。"),
)
NO_REPLY_YET = Refusal(
    "account_not_replied",
    N_("承接单位仍可在%(at)s前核对决算草案，暂无法办理决算。"),
    N_("无争议的款项可先行支付；待对方同意或期限届满后，即可办理决算。"),
)
DISPUTED = Refusal(
    "account_disputed",
    N_("承接单位对决算草案的不同意见尚未办结：%(state)s。"),
    N_("无争议的款项可先行支付，待分歧解决后再办理决算。"),
)
NO_DRAFT = Refusal(
    "no_account_draft", N_("决算草案尚未生成。"), N_("验收公示期满后，系统将自动生成决算草案。"), 404
)
NO_POINT = Refusal(
    "no_point", N_("未填写具体的不同意见。"), N_("请至少填写一条，写明有误之处及正确数额。"), 422
)
EACH_ANSWERED = Refusal(
    "points_unanswered", N_("尚有意见未答复。"), N_("请逐条答复；如不接受，也须写明理由。"), 422
)
TOO_LATE = Refusal(
    "account_reply_late", N_("决算草案的核对期限已过，草案维持不变。"), N_("截止时间为%(at)s，详情见决算页。")
)
TOOK_PART = Refusal(
    "account_took_part",
    N_("您曾参与办理本项目，不得裁定本项目的决算分歧。"),
    N_("请由未经办本项目的街道专员或区专员裁定；如无合适人员，请管理员在“待办”中指定代理人。"),
    403,
)
NO_MEETING_DAY = Refusal(
    "no_meeting_day",
    N_("未填写当面商定的日期。"),
    N_("请填写会面日期；如未会面，请选择“街道裁定”。"),
    422,
)
NO_PENALTY = Refusal("no_penalty", N_("本项目没有可减免的逾期违约金。"), N_("逾期天数和金额见决算页。"))
NOT_LESS = Refusal(
    "penalty_not_less",
    N_("减免后的违约金须低于现有的%(penalty)s。"),
    N_("如全部免除，请填0。违约金按合同计算，不得增加。"),
    422,
)
WITHOUT_FIRM = Refusal(
    "fault_without_firm",
    N_("尚未签订合同，不得将终止认定为承接单位的责任。"),
    N_("请选择另外两项之一。"),
    422,
)
HEARD_ALREADY = Refusal(
    "firm_heard", N_("您的单位已提交情况说明。"), N_("说明已在项目页公开，供议事会表决时参考。")
)
NOT_HEARING = Refusal(
    "no_hearing", N_("目前没有需要您的单位说明情况的终止提议。"), N_("请查看项目页上的最新进展。")
)
