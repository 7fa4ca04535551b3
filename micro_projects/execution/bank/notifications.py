"""Notification texts for banking."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

ENTERED = N_(
    "您的单位登记了新的收款账户（尾号%(tail)s），财务回拨电话核实后才用。不是您办理的，请马上联系街道财务。"
)
CONFIRMED = N_("收款账户（尾号%(tail)s）已经核实，以后的款项付到这个账户。")
REFUSED = N_("收款账户（尾号%(tail)s）没有通过核实，理由：%(reason)s")
CONFIRMED_REFUND = N_("%(name)s的收款账户（尾号%(tail)s）已经核实，要退的出资付到这个账户。")
REFUSED_REFUND = N_(
    "%(name)s的收款账户（尾号%(tail)s）没有通过核实，理由：%(reason)s。请照出资协议重新登记。"
)
SENT = N_("项目“%(title)s”第%(number)d号请款的%(amount)s，银行已经付出。收到后请确认收款，可以打印收据。")
SENT_AGAIN = N_(
    "项目“%(title)s”第%(number)d号请款的%(amount)s，在您确认收款以后，又对上一笔银行付出的流水。"
    "请到账户里查一下；没有到，或者到了两次的，请马上告诉街道财务。"
)
SENT_BACK = N_("项目“%(title)s”没有用完的出资%(amount)s，银行已经退给%(name)s。请告诉对方。")
NOT_PAID = N_(
    "项目“%(title)s”付给%(name)s的%(amount)s，财务登记为银行没有付（%(reason)s），会再付一次。银行其实付过的，请马上说。"
)
REFUND_CAME_BACK = N_(
    "项目“%(title)s”退给%(name)s的出资%(amount)s又回到付款账户。请查明原因，照出资协议核对收款账户，再由财务重新付出。"
)
CAME_BACK = N_(
    "项目“%(title)s”第%(number)d号请款的%(amount)s已退回付款账户。如果不是您退回的，请核对您的收款账户。"
)
RESTORED = N_(
    "系统恢复到了%(since)s的备份，之后的付款单和拨付记录没有留下，银行却可能已经付了。请先导入最新的银行流水，问清还在途的款，再列付款单或交给银行，免得付两次。"
)
