"""The kinds of entry that the ledger publishes in the public log."""

from __future__ import annotations

from micro_projects.execution.funds.figures import LABELS
from micro_projects.execution.funds.freezes.rules import GROUNDS
from micro_projects.execution.funds.pledges.rules import PARTIES
from micro_projects.execution.funds.rules import ACCOUNTS, ACT_WORDS
from micro_projects.execution.funds.two_person_rule import OFFICES
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "money.open",
        N_("设立年度资金"),
        N_("年度启动、按实施细则设立年度资金并划出预备金时公开分录。"),
        "cycle.open",
    ),
    DisclosureKind(
        "money.top_up",
        N_("追加拨款"),
        N_("区里追加的拨款到账时公开金额、文号、理由、经办的两个部门和分录。"),
        "funds.confirm_top_up",
    ),
    DisclosureKind(
        "money.cut",
        N_("资金调减"),
        N_("调减年度资金时，公开金额、依据、理由、经办双方和分录。"),
        "funds.confirm_top_up",
    ),
    DisclosureKind(
        "money.transfer_out",
        N_("转给其他批次"),
        N_("一批没有用到的钱转给同一年度的另一批时，公开转给哪一批和分录。"),
        "round.freeze",
    ),
    DisclosureKind(
        "money.transfer_in",
        N_("其他批次转入"),
        N_("一批收到同一年度另一批转来的钱时，公开对方的分录序号和本批的分录。"),
        "round.freeze",
    ),
    DisclosureKind(
        "money.reserve",
        N_("预算冻结"),
        N_("投票冻结预算时公开分录。"),
        "round.freeze",
    ),
    DisclosureKind(
        "money.release",
        N_("预算退回"),
        N_("投票没有用完或作废的预算退回年度资金时公开分录。"),
        "funds.release_rest",
    ),
    DisclosureKind(
        "money.overshoot",
        N_("超出投票预算的部分"),
        N_("最后一个入选项目超出投票预算、由应急预备金支付时公开分录。"),
        "proposal.decide",
    ),
    DisclosureKind(
        "money.commit",
        N_("资金预留"),
        N_("项目立项、预留资金时公开分录。"),
        "proposal.decide",
    ),
    DisclosureKind(
        "money.pledged",
        N_("出资约定"),
        N_("单位或居民约定为一个项目出资时公开怎样称呼、金额、条件和协议编号。"),
        "funds.agree",
    ),
    DisclosureKind(
        "money.pledge_ended",
        N_("出资约定撤销"),
        N_("出资约定在到账以前撤销时公开理由。"),
        "funds.agree",
    ),
    DisclosureKind(
        "money.contribute",
        N_("居民和社会出资到账"),
        N_("公共资金以外的出资到账时公开谁出的、金额、银行回单号和分录。"),
        "funds.contribute",
    ),
    DisclosureKind(
        "money.refund_sent",
        N_("退款付出"),
        N_("财务不经付款单把余款退给出资人时公开金额、方式和日期。"),
        "project.record_sending",
    ),
    DisclosureKind(
        "money.contract",
        N_("支出安排"),
        N_("签订合同或凭票报销时，公开金额、经办方和付款安排。"),
        "project.contract",
    ),
    DisclosureKind(
        "money.pay",
        N_("拨付款项"),
        N_("财务拨付时公开金额、发票号、核对人和放行人、分录。"),
        "project.release_payment",
        days="pay_days",
    ),
    DisclosureKind(
        "money.supplement",
        N_("变更追加金额"),
        N_("变更追加金额生效时公开分录。"),
        "project.take_effect",
    ),
    DisclosureKind(
        "money.reduce",
        N_("变更减少"),
        N_("变更减少金额、退回年度资金时公开分录。"),
        "project.take_effect",
    ),
    DisclosureKind(
        "money.correct",
        N_("更正合同金额"),
        N_("两个人更正登记错的合同金额时公开差额的分录。"),
        "correction.decide",
    ),
    DisclosureKind(
        "money.replace",
        N_("承接单位更换"),
        N_("更换承接单位、未用的合同金额转回预留时公开分录。"),
        "project.replace",
    ),
    DisclosureKind(
        "money.settle",
        N_("结余退回"),
        N_("决算的结余，或者冲回以后不用再付的款，退回出钱的各方时公开分录。"),
        "project.settle",
    ),
    DisclosureKind(
        "money.terminate",
        N_("终止退回"),
        N_("项目终止、余款退回年度资金时公开分录。"),
        "project.terminate",
    ),
    DisclosureKind(
        "money.penalty",
        N_("扣违约金"),
        N_("决算时扣下逾期违约金、转入年度资金时公开天数和分录。"),
        "project.settle",
    ),
    DisclosureKind(
        "money.reclaim",
        N_("追回款项"),
        N_("收回没有做完部分的预付款，或者按发现事项追回款项时公开分录。"),
        "project.record_reclaim",
    ),
    DisclosureKind(
        "money.release_retention",
        N_("支付质保金"),
        N_("质保期满、支付质保金时公开分录。"),
        "project.release_payment",
    ),
    DisclosureKind(
        "money.reverse",
        N_("付款冲回"),
        N_("已拨付的款被银行退回或付错、钱回到账上时公开原因、两个经手人和冲回的分录。"),
        "project.confirm_reversal",
        days="verify_days",
    ),
    DisclosureKind(
        "money.strike",
        N_("冲销记错的登记"),
        N_("记错的出资到账、收回预付款或追加拨款冲销时公开理由、两个经手人、原来的分录号和反向的分录。"),
        "funds.confirm_strike",
    ),
    DisclosureKind(
        "money.return",
        N_("余款退回财政"),
        N_("年度结束、剩余资金退回财政时公开分录。"),
        "cycle.end",
    ),
    DisclosureKind(
        "money.frozen",
        N_("资金冻结"),
        N_("法院或审计冻结一个年度或项目的资金时公开依据、文号和经办的两个部门。"),
        "funds.confirm_freeze",
    ),
    DisclosureKind(
        "money.thawed",
        N_("资金解冻"),
        N_("冻结的资金解冻时公开依据的文件和经办的两个部门。"),
        "funds.confirm_freeze",
    ),
    DisclosureKind(
        "money.carry",
        N_("余款结转下年"),
        N_("年度结束、部分余款结转到下一年时公开分录。"),
        "cycle.end",
    ),
    DisclosureKind(
        "money.bring",
        N_("上年结转到账"),
        N_("以前年份结转的余款进入年度资金时公开从哪个年度来和分录。"),
        "cycle.open",
    ),
    DisclosureKind(
        "money.year",
        N_("批次账簿结账"),
        N_("年度结账时公开每一批按事由、按项目的合计和各科目余额。"),
        "cycle.end",
    ),
    DisclosureKind(
        "money.year_account",
        N_("全年决算"),
        N_("各批都结账以后，或者更正旧的决算时，公开全年的合计和未结清的款项。"),
        "cycle.end",
    ),
    DisclosureKind(
        "money.month",
        N_("月度账目"),
        N_("每月公开上月全部分录和各科目余额。"),
        "funds.disclose_month",
    ),
)

CODES = {
    "act": ACT_WORDS,
    "figure": LABELS,
    "from": ACCOUNTS,
    "to": ACCOUNTS,
    "money.ground": GROUNDS,
    "money.offices": OFFICES,
    "money.party": PARTIES,
}
"""Labels for the codes in log facts, by fact key (see `kernel.disclosure.Codes`)."""
