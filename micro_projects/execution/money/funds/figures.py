"""The label of each money figure. `docs/reference/glossary.md` defines them; no other figure may use one."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

LABELS = {
    "total": N_("资金合计"),
    "unallocated": N_("未安排"),
    "allocated": N_("安排给项目"),
    "committed": N_("已安排，待拨付"),
    "retention": N_("质保金"),
    "paid": N_("已拨付"),
    "sent": N_("已支付"),
    "unsent": N_("已拨付，尚未支付"),
    "unrecorded": N_("支付情况未登记"),
    "carried": N_("结转下年"),
    "finished": N_("导入的已办结项目"),
    "unspent": N_("未使用结余"),
    "returned": N_("退回财政"),
    "refunded": N_("退回居民和单位"),
    "overspent": N_("超支，尚无资金安排"),
    "owed": N_("欠款"),
    "written_off": N_("已核销"),
    "unrecovered": N_("尚未追回"),
    "unsent_refunds": N_("尚未支付的退款"),
}
LEDGER = ("total", "allocated", "committed", "retention", "paid", "carried", "returned", "refunded")
"""The figures of a closed year that follow from its postings; each is an attribute of `Totals`."""
IF_ANY = ("finished", "unspent", "overspent")
"""Like `LEDGER`, but an account leaves them out when they are zero."""
SENDING = ("sent", "unsent", "unrecorded")
"""The parts of `paid`."""
OPEN = (
    "overspent",
    "owed",
    "unrecovered",
    "unsent",
    "unrecorded",
    "unsent_refunds",
    "committed",
    "retention",
    "written_off",
)
"""What can outlast a year's closing, most pressing first."""
