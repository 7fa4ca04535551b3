"""Why an instalment is refused."""

from micro_projects.kernel.refusal import N_, Refusal

NO_INSTALMENT = Refusal("no_instalment", N_("未找到该笔拨款到账记录。"), N_("请从资金收支明细页查找。"), 404)
KNOWN = Refusal(
    "instalment_known",
    N_("已登记过日期和金额均相同的拨款（第%(number)d笔）。"),
    N_("请核对，避免重复登记。同一天确有两笔的，请合并为一笔。"),
)
DECIDED = Refusal("instalment_decided", N_("该笔拨款已确认或已退回。"), N_("请刷新页面，查看最新进展。"))
OWN_WORK = Refusal(
    "own_instalment", N_("本人登记的拨款须由另一人确认。"), N_("请转告财务或街道专员，此事已列入其待办。")
)
