"""Notification texts for banking."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

ENTERED = N_(
    "您的单位登记了新的收款账户（尾号%(tail)s），经财务回拨电话核实后启用。如非您本人办理，请立即联系街道财务。"
)
CONFIRMED = N_("收款账户（尾号%(tail)s）已核实，今后款项将付至该账户。")
REFUSED = N_("收款账户（尾号%(tail)s）未通过核实，理由：%(reason)s")
CONFIRMED_REFUND = N_("%(name)s的收款账户（尾号%(tail)s）已核实，应退还的出资款将转入该账户。")
REFUSED_REFUND = N_("%(name)s的收款账户（尾号%(tail)s）未通过核实，理由：%(reason)s。请按出资协议重新登记。")
SENT = N_(
    "项目“%(title)s”第%(number)d号付款申请的款项%(amount)s已由银行支付。请在到账后确认收款，确认后可打印收据。"
)
SENT_AGAIN = N_(
    "在您确认收款后，系统又发现一笔银行支出，对应项目“%(title)s”第%(number)d号付款申请的%(amount)s。请查询账户，"
    "如未到账或重复到账，请立即告知街道财务。"
)
SENT_BACK = N_("项目“%(title)s”的剩余出资%(amount)s已由银行退还%(name)s，请告知对方。")
NOT_PAID = N_(
    "财务已登记：项目“%(title)s”应付给%(name)s的%(amount)s，银行未予支付（%(reason)s），将重新办理付款。"
    "如银行实际已付款，请立即反映。"
)
REFUND_CAME_BACK = N_(
    "项目“%(title)s”退给%(name)s的出资%(amount)s被退回付款账户。请查明原因，按出资协议核对收款账户，"
    "再由财务重新支付。"
)
CAME_BACK = N_(
    "项目“%(title)s”第%(number)d号付款申请的%(amount)s已退回付款账户。如非您退回，请核对您的收款账户。"
)
RESTORED = N_(
    "系统已恢复至%(since)s的备份，此后的付款单和拨付记录已丢失，但银行可能已付款。为避免重复支付，"
    "请先导入最新银行流水并查清在途款项，再生成付款单或提交银行。"
)
