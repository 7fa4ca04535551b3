"""Labels, refusals and withdrawals of invitations and awards (X3)."""

from __future__ import annotations

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

PAPERS = {"drawing": N_("图纸"), "bill": N_("工程量清单"), "other": N_("其他材料")}
"""Labels for the kinds of document attached to an invitation."""
WITHDRAWN = "withdrawn"
"""Why an award is cancelled, or an invitation void, after a confirmed withdrawal."""
WITHDRAWAL = Machine(
    "award_withdrawal",
    (
        step("proposed", "confirm", "confirmed", "finance", "X3"),
        step("proposed", "decline", "declined", "finance", "X3"),
        # An objection or a suspension cancelled the award first.
        step("proposed", "lapse", "lapsed", f"officer district panel {CLOCK}", "X3"),
    ),
    finals=("confirmed", "declined", "lapsed"),
)
NOTHING_TO_WITHDRAW = Refusal(
    "nothing_to_withdraw",
    N_("没有可撤回的中选结果或报价邀请。"),
    N_("如已签订合同，请在项目页提请更换承接单位。"),
)
NO_WITHDRAWAL = Refusal(
    "no_withdrawal", N_("没有待确认的撤回申请。"), N_("可能已由他人作出决定，请查看项目页。")
)
VOID = {
    WITHDRAWN: N_("已撤回"),
    "unreadable": N_("有报价无法开启"),
    "procedure": N_("异议成立：程序不合规定"),
    "rescoped": N_("项目内容已调整"),
}
"""Labels for why an invitation is void. It then does not count as an attempt."""


FIRM_SUSPENDED = "suspended"
"""The cancellation reason of an award whose contractor was suspended before signing."""


def get_price_warning(amount: Money, money: Money) -> str:
    """Return `above` over the budget `money`, `far_below` under half of it, else an empty string."""
    return "above" if amount > money else "far_below" if amount * 2 < money else ""
