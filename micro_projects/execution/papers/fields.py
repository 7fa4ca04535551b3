"""What each kind of paper asks for."""

from typing import NamedTuple

from micro_projects.kernel.refusal import N_


class Layout(NamedTuple):
    """The fields of `forms.PaperForm` that a kind has, apart from its day and scans."""

    purpose: str
    needed: tuple[str, ...]
    usual: tuple[str, ...]
    folded: tuple[str, ...]
    labels: dict[str, str]
    """Its own words for shared fields."""
    rows: int = 0
    """How many empty quotations or receipts it offers."""


ENCLOSURES = {"acceptance": N_("现场照片"), **dict.fromkeys(("payment", "reimbursement"), N_("发票或收据"))}
"""What is uploaded before a form is printed. Such a file has this description, and is not the signed paper."""
HANDWRITTEN = ("day", "is_passed", "in_use_on", "signers", "outsiders")
"""What a printed form leaves blank."""
_PAID_ON, _PAYEE = N_("实际付款日期"), N_("收款方")
LAYOUTS = {
    "application": Layout(N_("签字盖章后存档；不改变金额和进度"), (), ("text",), (), {"day": N_("申报日期")}),
    "comparison": Layout(
        N_("几家报价，选了哪家"),
        ("party", "amount"),
        ("lines", "text"),
        (),
        {
            "day": N_("确定中选的日期"),
            "party": N_("中选单位"),
            "amount": N_("中选金额"),
            "lines": N_("其他报价"),
            "text": N_("未选最低价或报价家数不足的理由"),
        },
        rows=2,
    ),
    "award_notice": Layout(
        N_("已在公告栏张贴过的"), ("until",), (), (), {"day": N_("张贴日期"), "until": N_("公示的最后一天")}
    ),
    "contract": Layout(
        N_("合同、协议或订单"),
        ("party", "amount"),
        ("until",),
        ("retention_share", "warranty_months", "daily_penalty_share", "repair_days", "document_number"),
        {
            "day": N_("签订日期"),
            "party": N_("承接单位"),
            "amount": N_("合同金额"),
            "until": N_("约定的完成日期"),
        },
    ),
    "change": Layout(
        N_("增减金额、调整内容或延期"),
        ("text",),
        ("amount", "is_reduction", "changes_scope", "until"),
        ("party",),
        {
            "day": N_("商定变更的日期"),
            "text": N_("变更内容"),
            "amount": N_("增加或减少的金额"),
            "until": N_("新的完成日期"),
            "party": N_("承接单位（有多份合同时填写）"),
        },
    ),
    "ending": Layout(
        N_("对方中途退出或被更换；该合同只按已付的金额计"),
        ("party",),
        ("text",),
        (),
        {"day": N_("合同终止日期"), "party": N_("原承接单位"), "text": N_("终止原因")},
    ),
    "delivery": Layout(
        N_("完工、到货，或活动已举办"),
        (),
        ("is_partial", "text"),
        (),
        {"day": N_("实际完成日期"), "text": N_("完成的内容")},
    ),
    "inspection": Layout(
        N_("到现场检查质量；开工、停工请用“其他记录”"),
        ("is_passed",),
        ("text",),
        (),
        {"day": N_("查看日期"), "text": N_("查看情况")},
    ),
    "acceptance": Layout(
        N_("合格或不合格，每次一份"),
        ("is_passed",),
        ("text",),
        ("in_use_on", "maintainer"),
        {"day": N_("验收日期"), "text": N_("验收意见")},
    ),
    "payment": Layout(
        N_("付给商家或承接单位，每笔一份"),
        ("party", "amount"),
        ("withheld", "payer"),
        ("lines", "penalty", "document_number", "text"),
        {"day": _PAID_ON, "party": _PAYEE, "amount": N_("实际付出的金额")},
        rows=1,
    ),
    "reimbursement": Layout(
        N_("个人先垫付，凭票报销"),
        ("party", "amount"),
        ("lines", "payer"),
        ("document_number", "text"),
        {"day": N_("报销到账日期"), "party": N_("报销人"), "amount": N_("报销金额")},
        rows=1,
    ),
    "release": Layout(
        N_("把暂扣的质保金付给对方"),
        ("party", "amount"),
        ("payer",),
        ("document_number", "text"),
        {"day": _PAID_ON, "party": _PAYEE},
    ),
    "refund": Layout(
        N_("已付出的钱又退了回来"),
        ("party", "amount"),
        ("text", "finding_id"),
        (),
        {"day": N_("退款到账日期"), "party": N_("退款方"), "text": N_("退款原因")},
    ),
    "account": Layout(
        N_("项目做完、停止或取消后，总共花了多少；结余随之退回"),
        ("amount",),
        ("is_partial",),
        ("penalty", "text"),
        {
            "day": N_("决算日期"),
            "amount": N_("决算总额（含质保金）"),
            "is_partial": N_("项目已停止，未完成（含未开工就取消的）"),
        },
    ),
    "note": Layout(
        N_("开工、停工、复工、改期、换地点、移交、议事会追认等；不改变金额和进度"),
        ("text",),
        (),
        (),
        {"day": N_("发生日期"), "text": N_("发生了什么")},
    ),
}
