"""What is recorded about an award made elsewhere, and the related errors."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.execution.contractors.rules import Registration
from micro_projects.execution.project import refusals
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

SOURCES = {
    "paper_quotations": N_("纸质报价"),
    "supplier_list": N_("从供应商库选取"),
    "platform": N_("采购平台"),
}
OWN_PROCEDURE = ("supplier_list", "platform")
"""Sources with their own selection rules. A published reason makes up for too few bidders there."""

ONE_WINNER = Refusal(
    "one_winner_needed", N_("要有一家中选，也只能有一家。"), N_("请在中选的那一项勾上“这一家中选”。"), 422
)
WRONG_DATE = Refusal("wrong_award_date", N_("中选日期不对。"), N_("日期要在立项当天到今天之间。"), 422)
SCAN_NEEDED = Refusal("award_scan_needed", N_("还没有附上采购记录。"), N_("请上传照片或 PDF，再提交。"), 422)
WRONG_AMOUNT = Refusal("wrong_bid_amount", N_("“%(name)s”的报价不对。"), N_("请填写大于零的金额。"), 422)
LISTED_TWICE = Refusal(
    "bidder_listed_twice", N_("“%(name)s”填了两次。"), N_("每家只填一项，写最后的报价。"), 422
)
DETAILS_NEEDED = Refusal(
    "bidder_details_needed",
    N_("名录里还没有“%(name)s”。"),
    N_("请核对名称，或补上负责人和电话；企业或个体户还要填统一社会信用代码。"),
    422,
)
MISMATCH = Refusal(
    "bidder_mismatch",
    N_("“%(name)s”和名录里的“%(registered)s”（%(code)s）对不上。"),
    N_("是同一家的，请只照名录填名称和代码；只是同名的，请在名称后加几个字区分。"),
    422,
)
SUSPENDED = Refusal(
    "bidder_suspended",
    N_("“%(name)s”正被暂停承接，它的报价无效。"),
    N_("请清空这一项；中选的是它的，要重新采购。"),
    422,
)
REPLACES_QUOTATIONS = Refusal(
    "replaces_quotations",
    N_("这个项目已经有过报价。"),
    N_("请在理由里写明为什么不用那些报价。"),
    422,
)
ADVICE = {
    refusals.TOO_DEAR: N_("请照采购记录核对金额；确实超过的，要重新采购。"),
    refusals.TIED: N_("请核对填写的负责人和电话；没有填错的，请由另一位街道专员登记。"),
    refusals.REASON_NEEDED: N_(
        "中选的不是最低价，或者没有关联的报价家数不足。请核对报价，或在“理由”里说明；理由会公开。"
    ),
    **dict.fromkeys(
        (refusals.TOO_FEW, refusals.TOO_FEW_TIED),
        N_("请补上漏填的报价；确实不够的，请再找没有关联的单位报价，或在项目页邀请报价。"),
    ),
}
"""What to do when a check shared with sealed quotations fails. Whoever copies a record cannot pick another winner."""


@dataclass(frozen=True, slots=True)
class Bid:
    """A bidder and its price. `kind`, a key of `contractors.rules.KINDS`, is needed only for a new bidder."""

    bidder: Registration
    kind: str
    amount: Money
    won: bool


@dataclass(frozen=True, slots=True)
class AwardRecord:
    """An award as staff copy it from its documents. `days` is how long the winner's work takes."""

    source: str
    awarded_on: date
    reference: str
    bids: Sequence[Bid]
    days: int
    reason: str
    file_id: int | None
