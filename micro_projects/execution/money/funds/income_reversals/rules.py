"""Constants and errors for reversals (冲销) of wrongly recorded income."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.kernel.refusal import N_, Refusal

TYPED = (
    ("contribute", "committed"),
    ("reclaim", "pool"),
    ("reclaim", "committed"),
    ("top_up", "pool"),
    ("gift", "pool"),
    ("cut", "grant"),
    ("remit", "returned"),
)
"""Reversible entries, as (transaction kind, destination account of the first posting)."""
PASSED_ON = ("unspent", "return")
"""Transaction kinds that follow a repayment once its year is closed."""
SHARING = ("contract", "correct", "reduce", "settle", "terminate", "reclaim")
"""Transaction kinds that commit or proportionally refund a project's money."""
NEAR = timedelta(days=60)
"""How far a bank line's date may be from an entry's for it to be a possible match."""

NO_ENTRY = Refusal("no_typed_entry", N_("未找到可冲销的对应记录。"), N_("请从资金账目页查找。"), 404)
STRUCK = Refusal("struck_already", N_("该笔账目已经冲销。"), N_("如款项确已到账，请按银行回单重新登记。"))
OPEN = Refusal(
    "strike_open",
    N_("第%(number)d号账目的冲销尚待确认。"),
    N_("请财务或街道专员先行确认或退回，可从待办或项目资金来源页的“错账更正”进入。"),
)
OPEN_ALREADY = Refusal("strike_open", OPEN.why, N_("已通知有权确认的人员。"))
NOT_OPEN = Refusal("no_strike_open", N_("该笔账目没有待确认的冲销申请。"), N_("请刷新页面，查看最新进展。"))
OTHER_PERSON = Refusal(
    "strike_other_person",
    N_("冲销须由另一人确认；追加拨款的冲销须由区专员确认。"),
    N_("已通知有权确认的人员。"),
)
SHOWN = Refusal(
    "shown_by_bank",
    N_("该款项有对应的银行流水，不得冲销。"),
    N_("如流水匹配有误，请先在对账单中撤销该行的核对。"),
)
ORDERED = Refusal(
    "share_ordered",
    N_("该款项中应退还出资人的部分已列入付款单，不得冲销。"),
    N_("如付款单尚未提交银行，请先将其作废。"),
)
SHARED = Refusal(
    "contribution_shared",
    N_("该笔出资已用于签订合同或计算退款，不得冲销。"),
    N_("差额将作为银行对账差异公开，请与出资人按协议结清。"),
)
SPENT = Refusal(
    "entry_spent",
    N_("该款项已安排使用，年度资金仅余%(balance)s，无法冲销。"),
    N_("请待年度资金余额充足后再冲销。在此之前，差额将作为银行对账差异公开。"),
)
OVER_APPROVAL = Refusal(
    "repayment_reused",
    N_("项目已使用该款项，冲销后支出将比批准金额多%(amount)s，因此不得冲销。"),
    N_("请登记发现事项并写明金额，继续追讨。待合同核减额或项目结余足以弥补后，再行冲销。"),
)
SHARE_SENT = Refusal(
    "share_sent",
    N_("该款项中应退还出资人的部分已支付，不得冲销。"),
    N_("请登记发现事项并写明金额，继续追讨。"),
)
CLOSED = Refusal(
    "entry_closed",
    N_("该款项已计入年度决算或已退回财政，不得冲销。"),
    N_("差额将作为银行对账差异公开，请与区财政结清。"),
)
