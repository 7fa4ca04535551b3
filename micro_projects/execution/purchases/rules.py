"""Labels and refusals for small purchases."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

METHODS = {"self_run": N_("社区自办"), "shop": N_("向商家购买"), "repair": N_("请师傅施工")}
ENTRY_METHODS = {"file": N_("从电子发票读取"), "qr": N_("从二维码读取"), "typed": N_("手工填写")}

NOT_SMALL = Refusal(
    "not_small_purchase",
    N_("按实施细则，本项目的类别或金额不符合凭票报销条件。"),
    N_("请由街道专员邀请报价。"),
)
NOT_FOR_PURCHASE = Refusal(
    "not_for_purchase", N_("凭票报销的项目无此环节。"), N_("请返回项目页查看当前待办事项。")
)
DATE_PASSED = Refusal(
    "date_passed",
    N_("预告日期已过。"),
    N_("请填写今天或之后的日期。已经办完的无需预告，请直接登记完成情况。"),
    422,
)
