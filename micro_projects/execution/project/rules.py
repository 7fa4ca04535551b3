"""Pure rules and calculations for the steps of a project (X3-X11), and labels for its tasks."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from fractions import Fraction

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

RUNNING = ("contracted", "executing", "suspended", "acceptance", "rectifying", "accepted", "settling")
"""States in which a contractor may be paid for verified work."""
REPORTED = ("contracted", "executing", "suspended", "acceptance", "rectifying")
"""States in which a monthly progress notice (E2) is posted."""
ASKS = ("ask_rest", "request_again")
"""Tasks in which a contractor claims its own money, which stays claimable after the deadline."""
BEING_ACCEPTED = ("acceptance", "rectifying")
"""States with an acceptance in progress; an overturned earlier one may already have started the warranty."""


def method(approved: Money, quotations_from: int) -> str:
    """Return `single` if the approved amount is below `quotations_from`, otherwise `several` (X3)."""
    return "single" if approved.fen < quotations_from else "several"


def has_enough_quotations(have: int, need: int, attempt: int) -> bool:
    """Return whether there are enough quotations to award: `need`, or at least one on the second attempt (X3)."""
    return have >= need or (attempt >= 2 and have >= 1)


def reason_needed(method: str, have: int, need: int, is_lowest: bool) -> bool:
    """Return whether an award needs a reason: a single quotation, too few, or not the lowest."""
    return method == "single" or have < need or not is_lowest


def weights_whole(weights: Sequence[int]) -> bool:
    return bool(weights) and all(weight > 0 for weight in weights) and sum(weights) == 100


def progress(milestones: Sequence[tuple[int, str]]) -> int:
    return sum(weight for weight, state in milestones if state == "verified")


def needs_council_approval(
    amounts: Sequence[Money], delta: Money, contract: Money, share: int, scope: bool
) -> bool:
    """Return whether a variation needs the council's approval (X6).

    It does if the scope changes, or if the absolute values of the earlier `amounts` and `delta` total more than
    `share` basis points of the contract.
    """
    total_change = sum(abs(amount.fen) for amount in amounts) + abs(delta.fen)
    return scope or total_change * 10_000 > contract.fen * share


def withheld(amount: Money, retention: int) -> Money:
    """Return the retention withheld from a payment at `retention` basis points, rounded down to the fen."""
    return amount * Fraction(retention, 10_000)


def earned_advance(advance: Money, done: int) -> Money:
    """Return the part of an advance earned when the work is `done` percent complete."""
    return advance * Fraction(done, 100)


def compute_advance_limit(advance: Money, done: int, *, ends_early: bool) -> Money:
    """Return how much of an advance may be claimed and paid: once the work ends early, only the earned part."""
    return earned_advance(advance, done) if ends_early else advance


def add_months(day: date, months: int) -> date:
    """Return the date `months` later, clamped to the last day of that month."""
    year, month = divmod(day.year * 12 + day.month - 1 + months, 12)
    for last in (day.day, 30, 29, 28):
        try:
            return date(year, month + 1, last)
        except ValueError:
            continue
    raise AssertionError("a month has 28 days at least")


def in_time(starts: date, ends: date, dues: Sequence[date], *, one_day: bool = False) -> bool:
    """Return whether a contract starts before it ends, or may last `one_day`, and all milestone dates lie within it."""
    return (starts <= ends if one_day else starts < ends) and all(starts <= due <= ends for due in dues)


HOLDERS = {
    "contractor": N_("承接单位"),
    "mender": N_("代修单位"),
    "supervisor": N_("居民监督员"),
    "worker": N_("社区工作者"),
    "officer": N_("街道专员"),
    "district": N_("区专员"),
    "finance": N_("财务"),
    "council": N_("居民议事会"),
    "residents": N_("居民"),
}
WAITS = {
    "procure": N_("邀请报价"),
    "purchase": N_("登记完成情况并报销"),
    "claim_receipts": N_("更正票据，重新报销"),
    "open": N_("开启报价"),
    "award": N_("确定中选单位"),
    "decide_withdrawal": N_("决定是否撤回"),
    "contract": N_("签订合同"),
    "start": N_("开始实施"),
    "deliver": N_("完成节点“%(title)s”"),
    "inspect": N_("查验节点“%(title)s”"),
    "verify": N_("核实节点“%(title)s”"),
    "resume": N_("恢复实施"),
    "request_acceptance": N_("申请验收"),
    "rectify": N_("整改“%(title)s”"),
    "reinspect": N_("复验“%(title)s”"),
    "cosign": N_("签署验收意见"),
    "accept": N_("确认验收"),
    "answer_impression": N_("答复居民反映的问题"),
    "settle": N_("决算"),
    "reply_account": N_("核对决算草案"),
    "answer_account": N_("答复对决算的不同意见"),
    "decide_account": N_("裁定决算分歧"),
    "mend": N_("代修缺陷"),
    "verify_payment": N_("核对第%(title)s号付款申请"),
    "release_payment": N_("按第%(title)s号付款申请拨付资金"),
    "confirm_reversal": N_("确认第%(title)s号付款已经冲回"),
    "request_again": N_("重新申请付款（第%(title)s号已冲回）"),
    "vary_council": N_("表决变更"),
    "vary_officer": N_("确认变更"),
    "hear_firm": N_("就终止合同的提议说明情况"),
    "replace_finance": N_("确认更换承接单位"),
    "ask_rest": N_("就已核实未支付的工作申请付款"),
    "terminate_council": N_("表决终止"),
    "terminate_officer": N_("确认终止"),
    "reclaim": N_("退回未抵扣的预付款"),
    "draw_evaluation": N_("录入公开号码，抽取参评居民"),
    "evaluate": N_("评价"),
}
"""Labels for the kinds of project task."""


def held_by(what: str, holder: str, purchase: str = "") -> str:
    """Return the code of the party to display as responsible for the project task `what`: `holder`, or `mender`
    (the repairing company) for a warranty repair. In a `purchase`, a worker has the contractor's tasks.
    """
    if purchase and holder == "contractor" and what != "mend":
        return "worker"
    return "mender" if what == "mend" else holder
