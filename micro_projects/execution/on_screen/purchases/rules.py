"""Labels and refusals for small purchases."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

METHODS = {"self_run": N_("社区自办"), "shop": N_("向商家购买"), "repair": N_("请师傅施工")}
ENTRY_METHODS = {"file": N_("从电子发票读取"), "qr": N_("从二维码读取"), "typed": N_("手工填写")}

NOT_FOR_PURCHASE = Refusal(
    "not_for_purchase", N_("凭票报销的项目无此环节。"), N_("请返回项目页查看当前待办事项。")
)
