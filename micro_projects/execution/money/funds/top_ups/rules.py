"""The state machine, labels and errors for top-ups (追加拨款)."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import Machine, step

MACHINE = Machine(
    "top_up",
    (
        step("recorded", "confirm", "posted", "district finance", "X1"),
        step("recorded", "decline", "declined", "district finance", "X1"),
    ),
    finals=("posted", "declined"),
)
STATES = {
    "recorded": N_("待另一部门确认"),
    "posted": N_("已入账"),
    "declined": N_("已退回，未入账"),
}

NOT_RUNNING = Refusal(
    "cycle_not_running",
    N_("本年度尚未启动或已结束，无法追加拨款。"),
    N_("请核对年份。只有已启动且尚未结束的年度才能追加拨款。"),
)
KNOWN = Refusal(
    "document_known",
    N_("文号为“%(document)s”的拨款已登记。"),
    N_("请核对文号，避免重复登记。如原登记有误，可先退回；如已冲销，重新登记时请在文号后加注“（更正）”。"),
)
GIFT_NOT_RUNNING = Refusal(
    "cycle_not_running",
    N_("本批次尚未启动或已结束，无法登记捐赠。"),
    N_("请在进行中的批次登记，到账日期仍填实际日期。"),
)
GIFT_KNOWN = Refusal(
    "document_known",
    N_("编号为“%(document)s”的凭据已登记。"),
    N_("请核对编号，避免重复登记。如原登记有误，可先退回；如已冲销，重新登记时请在编号后加注“（更正）”。"),
)
COMMITTED = Refusal(
    "cut_exceeds_free_money",
    N_("目前最多可以调减%(limit)s。"),
    N_("已立项、正在表决、待审定或被冻结的资金不能调减。请按可调减金额登记，其余部分待资金退回后再办理。"),
)
NO_TOP_UP = Refusal("no_top_up", N_("未找到该笔追加拨款。"), N_("请从资金账目页查找。"), 404)
