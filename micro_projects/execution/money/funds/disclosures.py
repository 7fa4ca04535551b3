"""The kinds of entry that the ledger publishes in the public log."""

from __future__ import annotations

from micro_projects.execution.money.funds.figures import LABELS
from micro_projects.execution.money.funds.freezes.rules import GROUNDS
from micro_projects.execution.money.funds.pledges.rules import PARTIES
from micro_projects.execution.money.funds.rules import ACCOUNTS, ACT_WORDS
from micro_projects.execution.money.funds.two_person_rule import OFFICES
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "money.open",
        N_("设立年度资金"),
        N_("年度启动、按实施细则设立年度资金并划出预备金时公开账目。"),
    ),
    DisclosureKind(
        "money.top_up",
        N_("追加拨款"),
        N_("区里追加的拨款经确认后，公开金额、文号、理由、经办的两个部门和账目。"),
    ),
    DisclosureKind(
        "money.gift",
        N_("捐赠到账"),
        N_("给年度资金的捐赠经两人登记、确认后，公开捐赠方、金额、日期和账目。"),
        facts={
            "donor": Fact(N_("捐赠方")),
            "reason": Fact(N_("捐赠说明"), "prose"),
            "reference": Fact(N_("银行回单号或收据号")),
        },
    ),
    DisclosureKind(
        "money.cut",
        N_("资金调减"),
        N_("调减年度资金时，公开金额、依据、理由、经办双方和账目。"),
    ),
    DisclosureKind(
        "money.instalment",
        N_("拨款到账"),
        N_("年度资金的一笔拨款到账并经两人登记、确认后，公开金额和日期。"),
        facts={"happened_on": Fact(N_("到账日期")), "number": Fact(N_("拨款序号"))},
    ),
    DisclosureKind(
        "money.transfer_out",
        N_("转给其他批次"),
        N_("未使用的资金转给同年度其他批次时，公开转入批次和账目。"),
    ),
    DisclosureKind(
        "money.transfer_in",
        N_("其他批次转入"),
        N_("收到同年度其他批次转入的资金时，公开转出批次的账目序号和本批账目。"),
        facts={"other_posting": Fact(N_("对方账目序号"))},
    ),
    DisclosureKind(
        "money.reserve",
        N_("预算冻结"),
        N_("冻结投票预算时公开账目。"),
    ),
    DisclosureKind(
        "money.release",
        N_("预算退回"),
        N_("投票预算因结余或投票作废而退回年度资金时，公开账目。"),
    ),
    DisclosureKind(
        "money.overshoot",
        N_("超出投票预算的部分"),
        N_("最后一个入选项目超出投票预算，差额由应急预备金支付时，公开账目。"),
    ),
    DisclosureKind(
        "money.commit",
        N_("资金预留"),
        N_("项目立项、预留资金时公开账目。"),
    ),
    DisclosureKind(
        "money.pledged",
        N_("出资约定"),
        N_("单位或居民约定为项目出资时，公开出资方名称、金额、条件和协议编号。"),
        facts={"number": Fact(N_("出资约定序号")), "on_condition": Fact(N_("出资条件"), "prose")},
    ),
    DisclosureKind(
        "money.pledge_ended",
        N_("出资约定撤销"),
        N_("出资约定在到账前撤销时，公开理由。"),
        facts={"number": Fact(N_("出资约定序号"))},
    ),
    DisclosureKind(
        "money.contribute",
        N_("居民和社会出资到账"),
        N_("公共资金以外的出资到账时，公开出资方、金额、银行回单号和账目。"),
        facts={"number": Fact(N_("出资约定序号"))},
    ),
    DisclosureKind(
        "money.refund_sent",
        N_("退款支付"),
        N_("财务未通过付款单而直接向出资人退还余款时，公开金额、方式和日期。"),
        facts={"number": Fact(N_("出资约定序号"))},
    ),
    DisclosureKind(
        "money.contract",
        N_("支出安排"),
        N_("签订合同或凭票报销时，公开金额、经办方和付款安排。"),
        facts={
            "number": Fact(N_("合同编号")),
            "retains_advance": Fact(N_("质保金按合同总额计算，含预付款"), "flag"),
            "warranty_months": Fact(N_("质保期（月）"), "count"),
        },
    ),
    DisclosureKind(
        "money.pay",
        N_("拨付款项"),
        N_("财务拨付时，公开金额、发票号、核对人、拨付人和账目。"),
        days="pay_days",
        facts={"kind": Fact(N_("款项类别")), "number": Fact(N_("付款申请序号"))},
    ),
    DisclosureKind(
        "money.paper",
        N_("按单据入账"),
        N_("付款、报销、退还质保金或退款的单据经确认或撤回时，公开实际日期和账目。"),
    ),
    DisclosureKind(
        "money.cover",
        N_("按单据调整资金"),
        N_("按单据登记的项目动用合同余额、此前退回的资金或变更预备金时，公开账目。"),
        facts={"struck": Fact(N_("被冲销的账目序号"))},
    ),
    DisclosureKind(
        "money.overspend",
        N_("超支"),
        N_("单据所列费用超出项目可用的资金，或超支得到弥补时，公开账目。"),
    ),
    DisclosureKind(
        "money.redate",
        N_("调整入账日期的暂记"),
        N_("已支出的款项需改记日期时，先暂记、随即冲平，不改变任何余额。"),
    ),
    DisclosureKind(
        "money.supplement",
        N_("变更追加金额"),
        N_("变更追加金额生效时公开账目。"),
    ),
    DisclosureKind(
        "money.reduce",
        N_("变更核减金额"),
        N_("变更减少金额、退回年度资金时公开账目。"),
    ),
    DisclosureKind(
        "money.correct",
        N_("更正合同金额"),
        N_("登记有误的合同金额经两人确认更正后，公开差额账目。"),
    ),
    DisclosureKind(
        "money.replace",
        N_("承接单位更换"),
        N_("更换承接单位后，未使用的合同金额转回项目预留资金时，公开账目。"),
    ),
    DisclosureKind(
        "money.settle",
        N_("结余退回"),
        N_("决算结余或冲回后无需再付的款项退回各出资方时，公开账目。"),
    ),
    DisclosureKind(
        "money.terminate",
        N_("项目终止余款退回"),
        N_("项目终止、余款退回年度资金时公开账目。"),
    ),
    DisclosureKind(
        "money.penalty",
        N_("扣除违约金"),
        N_("决算扣除逾期违约金并转入年度资金时，公开逾期天数和账目。"),
    ),
    DisclosureKind(
        "money.reclaim",
        N_("追回款项"),
        N_("收回未完成部分的预付款，或按发现事项追回款项时公开账目。"),
        facts={"reference": Fact(N_("银行回单号"))},
    ),
    DisclosureKind(
        "money.release_retention",
        N_("支付质保金"),
        N_("质保期满、支付质保金时公开账目。"),
        facts={"kind": Fact(N_("款项类别")), "number": Fact(N_("付款申请序号"))},
    ),
    DisclosureKind(
        "money.reverse",
        N_("付款冲回"),
        N_("已拨付款项因银行退回或错付而退回账户时，公开原因、两名经手人和冲回账目。"),
        days="verify_days",
        facts={"cause": Fact(N_("冲回原因")), "number": Fact(N_("付款申请序号"))},
    ),
    DisclosureKind(
        "money.strike",
        N_("冲销错误登记"),
        N_(
            "出资到账、收回预付款、追加拨款或资金调减因登记有误被冲销时，公开理由、两名经手人、原账目序号和冲销账目。"
        ),
        facts={"struck": Fact(N_("被冲销的账目序号"))},
    ),
    DisclosureKind(
        "money.unspent",
        N_("未使用结余"),
        N_("年度结账时未结转的余款，以及结账后收回的款项，记为未使用结余并公开账目。"),
    ),
    DisclosureKind(
        "money.remit",
        N_("登记结余退回财政"),
        N_("财务登记结余已退回时，公开金额、日期、凭证号、经手人和账目。"),
    ),
    DisclosureKind(
        "money.return",
        N_("旧版本自动记为退回"),
        N_("1.3及更早版本在结账时自动将余款记为退回财政，未经财务登记。"),
    ),
    DisclosureKind(
        "money.frozen",
        N_("资金冻结"),
        N_("法院或审计机关冻结年度资金或项目资金时，公开依据、文号和经办的两个部门。"),
    ),
    DisclosureKind(
        "money.thawed",
        N_("资金解冻"),
        N_("资金解冻时，公开依据文件和经办的两个部门。"),
    ),
    DisclosureKind(
        "money.carry",
        N_("余款结转下年"),
        N_("年度结束、部分余款结转下年时公开账目。"),
    ),
    DisclosureKind(
        "money.bring",
        N_("上年结转到账"),
        N_("以前年度的结转余款转入年度资金时，公开来源年度和账目。"),
        facts={"carried_from": Fact(N_("结转来源年度"))},
    ),
    DisclosureKind(
        "money.year",
        N_("批次账簿结账"),
        N_("年度结账时，公开各批次按事由和项目汇总的金额及各科目余额。"),
        facts={
            "back": Fact(N_("退回"), "money"),
            "by_act": Fact(N_("按事由合计"), order=("act", "fen", "from", "to")),
            "by_project": Fact(
                N_("按项目合计"),
                labels={"back": N_("累计退回"), "paid": N_("已拨付")},
                order=("project", "public", "others", "paid", "retention", "back"),
            ),
            "others": Fact(N_("居民和单位出资"), "money"),
            "public": Fact(N_("公共资金"), "money"),
        },
    ),
    DisclosureKind(
        "money.year_account",
        N_("全年决算"),
        N_("各批次均已结账或更正以往决算时，公开全年合计和未结清的款项。"),
        facts={
            "batches": Fact(N_("批次")),
            "figure": Fact(N_("款项")),
            "figures": Fact(N_("全年合计"), order=("figure", "fen")),
            "missing_paper": Fact(N_("材料")),
            "missing_papers": Fact(
                N_("尚未登记的材料"), order=("project", "number", "missing_paper", "fen", "since_on")
            ),
            "since_on": Fact(N_("起始日期")),
            "open_items": Fact(N_("未结清的款项"), order=("project", "figure", "fen")),
            "payments_compared": Fact(N_("全部付款已与财务部门的清单核对"), "flag"),
        },
    ),
    DisclosureKind(
        "money.month",
        N_("月度账目"),
        N_("每月公开上月全部账目和各科目余额。"),
        facts={"balances_at": Fact(N_("余额截至"))},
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

FACTS = {
    "balances": Fact(N_("各科目余额"), "money"),
    "given_back": Fact(N_("退回出资人"), labels={"number": N_("出资约定序号")}),
    "invoice": Fact(N_("发票"), labels={"number": N_("发票号码")}, order=("issuer", "number")),
    "issuer": Fact(N_("开票单位")),
    "kept_from": Fact(N_("暂扣质保金的发票")),
    "other_batch": Fact(N_("对方批次")),
    "released": Fact(N_("放行人")),
    "released_by": Fact(N_("放行人")),
    "requested": Fact(N_("付款申请人")),
    "verified": Fact(N_("核对人")),
    "verified_by": Fact(N_("核对人")),
}
