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

    @property
    def days(self) -> int:
        """The number of days by which the contracted work is late; zero if on time."""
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
        # A small purchase has no contractor to review the draft.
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
    "drafted": N_("等承接单位核对"),
    "agreed": N_("承接单位同意"),
    "disputed": N_("承接单位有不同意见，等街道答复"),
    "answered": N_("街道已答复，等承接单位表态"),
    "insisted": N_("承接单位不接受答复，等未经手的人裁定"),
    "reimbursed": N_("不适用：凭票报销，没有承接单位"),
    "decided": N_("已经裁定"),
    "unanswered": N_("承接单位逾期没有回复"),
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
    """Return the working days allowed for each response in the review of a draft final account: half the settlement
    period, at least one.
    """
    return max(1, settle_days // 2)


# Termination

FAULTS = {
    "contractor": N_("承接单位的责任"),
    "community": N_("街道或社区的责任"),
    "nobody": N_("谁都没有责任"),
}
"""Labels for who is at fault in a termination or replacement."""

NO_REPLACEMENT = Refusal("no_replacement", N_("没有等您决定的更换。"), N_("可能已经有人决定了，请看项目页。"))
STILL_HEARING = Refusal(
    "still_hearing", N_("承接单位还没有说明情况。"), N_("它说明以后，或者%(at)s以后，就可以决定。")
)
NO_REPLY_YET = Refusal(
    "account_not_replied",
    N_("承接单位还可以在%(at)s前核对决算草案，现在不能决算。"),
    N_("没有争议的款可以先付；对方同意了，或者期限过了，就能办理决算。"),
)
DISPUTED = Refusal(
    "account_disputed",
    N_("承接单位对决算草案有不同意见，还没有了结：%(state)s。"),
    N_("没有争议的款可以先付；了结以后再办理决算。"),
)
NO_DRAFT = Refusal("no_account_draft", N_("还没有决算草案。"), N_("验收公示期满，草案自动生成。"), 404)
NO_POINT = Refusal(
    "no_point", N_("没有写明对哪里有不同意见。"), N_("请至少写一条：哪里不对，应该是多少。"), 422
)
EACH_ANSWERED = Refusal(
    "points_unanswered", N_("还有没答复的意见。"), N_("请逐条答复；不接受的也要写明理由。"), 422
)
TOO_LATE = Refusal(
    "account_reply_late", N_("核对决算草案的期限已经过了，草案照旧。"), N_("期限是%(at)s；可以看决算页。")
)
TOOK_PART = Refusal(
    "account_took_part",
    N_("您办理过这个项目，不能裁定它的决算分歧。"),
    N_("请由没有经手过这个项目的街道专员或区专员裁定；没有这样的人，请管理员再登记一位。"),
    403,
)
NO_MEETING_DAY = Refusal(
    "no_meeting_day",
    N_("没有填写哪天当面商定的。"),
    N_("请填写会面的日期；没有会面的，请选“街道裁定”。"),
    422,
)
NO_PENALTY = Refusal("no_penalty", N_("这个项目没有逾期违约金可以减免。"), N_("逾期天数和金额见决算页。"))
NOT_LESS = Refusal(
    "penalty_not_less",
    N_("减免后的违约金要少于现在的%(penalty)s。"),
    N_("全部免除请填0。违约金只能按合同计算，不能增加。"),
    422,
)
WITHOUT_FIRM = Refusal(
    "fault_without_firm",
    N_("还没有签合同，终止不能算承接单位的责任。"),
    N_("请选择另外两项之一。"),
    422,
)
HEARD_ALREADY = Refusal(
    "firm_heard", N_("您的单位已经说明过情况。"), N_("说明公开在项目页，议事会表决时能看到。")
)
NOT_HEARING = Refusal(
    "no_hearing", N_("现在没有要您的单位说明的终止提议。"), N_("请查看项目页上的最新进展。")
)
