"""Pure rules for the standing committee (常务委员会): its states and what the full council may delegate."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import Machine, step

COMMITTEE = Machine(
    "standing_committee",
    (
        step("drafted", "set", "in_force", "moderator officer district", "sessions"),
        step("drafted", "drop", "dropped", "moderator officer district", "sessions"),
        step("in_force", "replace", "replaced", "moderator officer district", "sessions"),
    ),
    finals=("dropped", "replaced"),
)
COMMITTEE_STATES = {
    "drafted": N_("草案，待议事会表决"),
    "in_force": N_("已设立"),
    "dropped": N_("未设立"),
    "replaced": N_("已由新一届取代"),
}
assert COMMITTEE.states == set(COMMITTEE_STATES)

# Purposes of the motions that establish a committee and that receive its report.
SET = "committee.set"
REPORT = "committee.report"
MAY = {
    "proposal.readmit": N_("经申诉恢复提案"),
    "proposal.ask_district": N_("提请区里复议"),
    "project.vary": N_("项目变更"),
    "project.terminate": N_("终止项目"),
    "free": N_("成员动议"),
}
"""Purposes that may be delegated to a committee, with their labels.

Advancing and resolving proposals, adopting vote results and opening a cycle stay with the full council.
"""
FEWEST = 5
MOST = 9

NO_COMMITTEE = Refusal(
    "no_committee",
    N_("本社区议事会未设立常务委员会，或其任期已满。"),
    N_("常务委员会须经议事会表决设立。请先拟定草案，再列入会议议程。"),
)
REPLACED = Refusal(
    "committee_replaced",
    N_("本届常务委员会已由新一届取代，不得再开会或表决。"),
    N_(
        "请取消会议；如会议已开始，请闭会。如既无法取消也无法闭会，请登记为未召开。相关事项请另行安排会议审议。"
    ),
)
TIME_OVER = Refusal(
    "no_committee",
    N_("会议日期已超出常务委员会任期，无法开会或表决。"),
    N_("如尚可改期，请改至任期内；如会议已开始，请闭会，并将事项列入议事会全体会议。"),
)
BEYOND_LIMITS = Refusal(
    "beyond_limits",
    N_("该事项不在议事会对常务委员会的授权范围内，或金额超过上限。"),
    N_("请列入议事会全体会议。"),
    422,
)
WRONG_SIZE = Refusal(
    "committee_size",
    N_("常务委员会须由%(fewest)d至%(most)d位在任议事会成员组成。"),
    N_("请重新勾选成员。"),
    422,
)
NO_PURPOSE = Refusal(
    "committee_no_purpose", N_("尚未选择常务委员会可决定的事项。"), N_("请至少勾选一项。"), 422
)
WRONG_UNTIL = Refusal("committee_until", N_("截止日期须晚于今天。"), N_("请填写今天之后的日期。"), 422)
DRAFT_WAITS = Refusal("committee_draft_waits", N_("已有一份草案待议事会表决。"), N_("请先表决或撤回该草案。"))
NO_DRAFT = Refusal("committee_no_draft", N_("没有待表决的草案。"), N_("请刷新页面。"), 404)


def may_decide(purposes: Collection[str], limit: Money, purpose: str, amount: Money | None) -> bool:
    """Return whether a standing committee may decide a motion.

    The purpose must be delegated, and the absolute amount, if any, within `limit`.
    """
    within = amount is None or abs(amount.fen) <= limit.fen
    return purpose in MAY and purpose in purposes and within


def is_within_term(until_on: date, on: date) -> bool:
    """Return whether the date `on` is within a committee's term, which excludes `until_on`."""
    return on < until_on
