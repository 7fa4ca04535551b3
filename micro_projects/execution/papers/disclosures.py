"""The kinds of entry that the register of papers publishes."""

from micro_projects.execution.facts import rules
from micro_projects.execution.facts.outcomes import BREACH_LABELS, DOUBTS, MISSING_LABELS
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

_SHARED = {
    "checker": Fact(N_("核对人的代号")),
    "clerk": Fact(N_("录入人")),
    "happened_on": Fact(N_("单据日期")),
    "paper_kind": Fact(N_("单据种类")),
    "two_hands": Fact(N_("两名不同经手人（代号）"), order=("typist", "checker")),
    "typist": Fact(N_("录入人的代号")),
    "withheld_fen": Fact(N_("暂扣的质保金"), "money"),
}
_FIRST = ("number", "paper_kind", "happened_on", "fen", "withheld_fen")

KINDS = (
    DisclosureKind(
        "project.paper",
        N_("登记单据"),
        N_("单据经一人录入、另一人对照原件确认后，公开其日期、金额、签字人和原件的校验值。"),
        facts={
            **_SHARED,
            "agreed_payee": Fact(N_("约定的其他收款人")),
            "asset_quantity": Fact(N_("数量和单位")),
            "balance_number": Fact(N_("合同或收款方的序号"), "count"),
            "changes_scope": Fact(N_("实施内容是否改变"), "flag"),
            "counterparty": Fact(N_("承接单位或收款人")),
            "daily_penalty_share": Fact(N_("每日违约金比例"), "percent"),
            "document_number": Fact(N_("单据编号")),
            "is_bounced": Fact(N_("转账被退回，仍须支付"), "flag"),
            "is_partial": Fact(N_("未全部完成"), "flag"),
            "paid_by": Fact(N_("付款单位")),
            "paper_lines": Fact(
                N_("报价、票据或资产"),
                order=("name", "asset_quantity", "text", "fen", "issued_on", "receipt_number"),
            ),
            "repair_days": Fact(N_("修复时限（天）"), "count"),
            "replaces_number": Fact(N_("更正的单据序号"), "count"),
            "retention_months": Fact(N_("质保金暂扣期（月）"), "count"),
            "signed_by": Fact(N_("签字人")),
            "text": Fact(N_("说明")),
            "until_on": Fact(N_("截止日期")),
            "warranty_months": Fact(N_("质保期（月）"), "count"),
        },
        order=(*_FIRST, "counterparty", "text", "paper_lines", "signed_by"),
    ),
    DisclosureKind(
        "project.paper_withdrawn",
        N_("撤回单据"),
        N_("登记有误的单据经两人撤回后，公开理由；原单据仍可查看。"),
        facts={**_SHARED, "withdraws_number": Fact(N_("撤回的单据序号"), "count")},
        order=("withdraws_number", "reason", *_FIRST),
    ),
    DisclosureKind(
        "project.paper_marks",
        N_("单据的标注"),
        N_("单据不符合规则之处或尚未登记的材料有变化时，公开该单据现有的全部标注和说明。"),
        facts={
            "answered_by": Fact(N_("说明人")),
            "breach": Fact(N_("不符合之处")),
            "breaches": Fact(
                N_("涉及金额和说明"), order=("breach", "fen", "since_on", "text", "answered_by")
            ),
            "missing_paper": Fact(N_("材料")),
            "missing_papers": Fact(
                N_("尚未登记的材料"), order=("missing_paper", "fen", "since_on", "text", "answered_by")
            ),
            "paper_marks": Fact(N_("不符合规则之处")),
            "since_on": Fact(N_("起始日期")),
            "text": Fact(N_("说明")),
        },
        order=("number", "paper_marks", "breaches", "missing_papers"),
    ),
    DisclosureKind(
        "project.paper_examined",
        N_("核实单据"),
        N_("单据经向签字人或收款人核实确有错误，或由两位议事会成员代为核实的，公开结果和核查人。"),
        facts={"examined_by": Fact(N_("核查人")), "is_upheld": Fact(N_("记录是否有误"), "flag")},
    ),
)
CODES = {
    "breach": BREACH_LABELS,
    "missing_paper": MISSING_LABELS,
    "paper_kind": rules.LABELS,
    # Release 2.0.0 published these two doubts.
    "paper_marks": BREACH_LABELS | {code: DOUBTS[code] for code in ("repeated", "unknown_signers")},
}
