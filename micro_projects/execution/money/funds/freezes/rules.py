"""The state machine, labels and errors for freezes of funds (依法冻结)."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import Machine, step

MACHINE = Machine(
    "money_freeze",
    (
        step("asked", "confirm", "frozen", "finance district", "X7"),
        step("asked", "decline", "declined", "finance district", "X7"),
        step("frozen", "ask_thaw", "thaw_asked", "district", "X7"),
        step("thaw_asked", "thaw", "thawed", "finance district", "X7"),
        step("thaw_asked", "keep", "frozen", "finance district", "X7"),
    ),
    finals=("thawed", "declined"),
)
STATES = {
    "asked": N_("待另一部门确认冻结"),
    "frozen": N_("冻结中"),
    "thaw_asked": N_("冻结中，待另一部门确认解冻"),
    "thawed": N_("已解冻"),
    "declined": N_("未冻结"),
}
IN_FORCE = ("frozen", "thaw_asked")
"""States in which the funds are frozen."""
WAITING = ("asked", "thaw_asked")
"""States that await confirmation by the second department."""
GROUNDS = {"court": N_("人民法院的裁定"), "audit": N_("审计机关的决定")}

FROZEN = Refusal(
    "money_frozen",
    N_("该资金已依法冻结（%(document)s），暂不得动用，本次操作未生效。"),
    N_("请在解冻后办理，如有疑问请联系区专员。"),
)
ASKED_ALREADY = Refusal(
    "freeze_known",
    N_("依据%(document)s实施的冻结已登记。"),
    N_("请在资金账目页查看进展。"),
)
NO_FREEZE = Refusal("no_freeze", N_("未找到该冻结记录。"), N_("请从资金账目页查找。"), 404)
NO_OWNER = Refusal("no_owner", N_("本批次中没有该项目。"), N_("请从列表中选择。"), 422)
