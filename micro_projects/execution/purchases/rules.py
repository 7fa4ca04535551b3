"""Pure rules for small purchases and their receipts."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from micro_projects.execution.invoices.identity import Identity
from micro_projects.execution.payments.rules import AFTER_SETTLEMENT, Condition
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

METHODS = {"self_run": N_("社区自办"), "shop": N_("向商家购买"), "repair": N_("请师傅施工")}
ENTRY_METHODS = {"file": N_("从电子发票读取"), "qr": N_("从二维码读取"), "typed": N_("手工填写")}
BEFORE_REPAIR = N_("施工前的照片")
AFTER_REPAIR = N_("完工后的照片")
RECORD_DAYS = 30
"""The working days from approval to record a purchase, until a date is announced."""

NOT_SMALL = Refusal(
    "not_small_purchase",
    N_("按实施细则，本项目的类别或金额不符合凭票报销条件。"),
    N_("请由街道专员邀请报价。"),
)
NO_SUPERVISOR = Refusal(
    "purchase_unsupervised",
    N_("尚无可监督本次采购或活动的居民监督员。"),
    N_(
        "请在“项目监督员”页查看安排，无人可任时由召集人指定成员代任。如监督员与您同户，请由同事经办，或请街道专员改为邀请报价。"
    ),
)
NOT_FOR_PURCHASE = Refusal(
    "not_for_purchase", N_("凭票报销的项目无此环节。"), N_("请返回项目页查看当前待办事项。")
)
NO_VARIATION = Refusal(
    "not_for_purchase",
    N_("凭票报销的项目没有合同，不办理变更，项目页仍显示立项时的地点和内容。"),
    N_(
        "如仅地点等细节有变，请在“完成情况”中写明实际情况和原因，供验收时核对；如已不是原定事项，请提请终止后重新提案。"
    ),
)
REPAIR_PHOTOS_NEEDED = Refusal(
    "repair_photos_needed",
    N_("维修前后须各有一张照片，两张不得相同，且不得为 PDF 文件。"),
    N_("请重新选择。如维修前未拍摄，可使用提案或问题反映中的照片；如均没有，请街道专员改按合同办理。"),
    422,
)
NO_RECEIPT = Refusal(
    "receipt_needed", N_("尚未填写票据。"), N_("请至少填写一张发票或收据，并附上照片。"), 422
)
WRONG_RECEIPT = Refusal(
    "wrong_receipt",
    N_("第%(row)d张票据的金额有误。"),
    N_("请按票面填写大于零的金额。"),
    422,
)
WRONG_DATE = Refusal(
    "wrong_receipt_date",
    N_("第%(row)d张票据的日期为%(day)s，不在立项当天（%(first_day)s）至今天的范围内。"),
    N_("请按票面填写日期。如确在立项之前，该笔开支不得由本资金支付：请删除该行，其余开支照常报销。"),
    422,
)
WRONG_BUYER = Refusal(
    "receipt_wrong_buyer",
    N_("第%(row)d张票据的购买方不是付款单位，不得报销。"),
    N_("请选择“票据有误，退回更正”，待重新开具发票后再验收。"),
)
RECEIPT_USED = Refusal(
    "receipt_used",
    N_("第%(row)d张票据已在项目%(code)s中使用。"),
    N_("每张票据只能报销一次，且须单独上传文件。如多个项目共用一张票据，请分别填写“本项目分摊”。"),
    422,
)
RECEIPT_REPEATED = Refusal(
    "receipt_repeated",
    N_("第%(row)d张票据没有号码，且疑似与本项目的另一张票据重复（文件相同，或商家、日期、金额均相同）。"),
    N_(
        "如属重复，请删除。如确为两张票据，请分别填写号码；如无号码，请将两张票据拍在同一张照片中，"
        "按合计金额填写一行。"
    ),
    422,
)
OVER_SHARED = Refusal(
    "receipt_over_shared",
    N_("第%(row)d张票据共%(total)s，本项目最多还能分摊%(left)s。"),
    N_("各项目分摊金额合计不得超过票面金额，请核对“本项目分摊”。"),
    422,
)
OVER_LIMIT = Refusal(
    "receipts_over_limit",
    N_("票据合计%(total)s，超过可报销金额%(limit)s。"),
    N_("请核对金额，超出部分不予报销。"),
    422,
)
OVERRUN_TOO_LARGE = Refusal(
    "overrun_too_large",
    N_("超出的%(amount)s不属于小额超支，不能从预备金补足。"),
    N_("可以照常验收，按批准的金额报销。"),
    422,
)
NOT_AS_SETTLED = Refusal(
    "receipts_not_as_settled",
    N_("项目已结账，预留报销金额为%(limit)s，与票据合计%(total)s不符。"),
    N_("请核对金额，两者须一致。"),
    422,
)
CLAIMED = Refusal("already_claimed", N_("报销单已提交。"), N_("如票据填写有误，请先退回原报销单。"))
SEVERAL_SELLERS = Refusal(
    "several_sellers",
    N_("直接付给商家时，所有票据须来自同一商家。"),
    N_("请核对商家名称。如确有多个商家，请先由一人垫付，再选择付给报销人或其他垫付人。"),
    422,
)
SELLER_ACCOUNT_NEEDED = Refusal(
    "seller_account_needed", N_("收款账户未填写完整。"), N_("请填写商家或垫付人的开户行和账号。"), 422
)
NOT_SELLERS_ACCOUNT = Refusal(
    "not_sellers_account",
    N_("该账号已登记在其他收款方名下。"),
    N_("请向商家核对户名和账号。如账户属于垫付人，请选择“付给其他垫付人”。"),
    422,
)
SELLER_IS_CLAIMANT = Refusal(
    "seller_is_claimant",
    N_("商家与报销人或其家人有关联，不能直接收款。"),
    N_("请核对商家名称。如确有关联，请退货另购，或请街道专员改为邀请报价。"),
    422,
)
SELLER_FIXED = Refusal(
    "seller_fixed",
    N_("该笔款项直接付给商家，更正时不得改为其他商家。"),
    N_("请先退回报销单（已拨付的先冲回），再重新提交。"),
    422,
)
PAYER_NEEDED = Refusal("payer_needed", N_("由他人垫付的，须写明垫付人和原因。"), N_("请补填后再提交。"), 422)
UNKNOWN_PAYER = Refusal(
    "unknown_payer",
    N_("居民名册和历任工作人员中均没有“%(name)s”。"),
    N_("请填写全名；尚未登记的居民，请先加入名册。其他人垫付的，请报销人先还清，再选择付给报销人。"),
    422,
)
PAYER_IS_CLAIMANT = Refusal("payer_is_claimant", N_("垫付人就是报销人。"), N_("请选择付给报销人。"), 422)
PAYER_AWAITED = N_("垫付人尚未确认报销单。")
SELLER_UNVERIFIED = N_("收款账户尚未通过财务核实。")
DATE_PASSED = Refusal(
    "date_passed",
    N_("预告日期已过。"),
    N_("请填写今天或之后的日期。已经办完的无需预告，请直接登记完成情况。"),
    422,
)


class Receipt(NamedTuple):
    """An invoice or receipt as entered, with its scan."""

    seller: str
    title: str
    number: str
    issued_on: date
    amount: Money
    file_id: int
    share: Money | None = None

    @property
    def identity(self) -> Identity:
        """What tells this receipt from others."""
        return Identity(self.number, self.seller, self.issued_on, self.amount)

    @property
    def charged(self) -> Money:
        """The part of the receipt that falls to this project."""
        return self.share or self.amount


class Payee(NamedTuple):
    """Whom a claim pays: the claimant or, at this account, the receipts' one seller or another `payer`."""

    is_seller: bool
    bank: str = ""
    account_number: str = ""
    payer: str = ""
    """The full name of the person who paid, as typed."""
    reason: str = ""


def split_reimbursement(charges: Sequence[Money], reimbursed: Money) -> list[Money]:
    """Return how much of each receipt is reimbursed: the money covers them in order."""
    parts = []
    for charge in charges:
        parts.append(min(charge, reimbursed))
        reimbursed -= parts[-1]
    return parts


def check_notice_cleared(state: str) -> Condition:
    """Return the payment condition that residents could object first: a purchase has no award notice."""
    if state == "settling" or state in AFTER_SETTLEMENT:
        return Condition(True, N_("验收公示已结束。"))
    return Condition(False, N_("验收公示期满后才能报销。"))


def check_verified(state: str) -> Condition:
    """Return the payment condition that a second person has checked the receipts."""
    if state == "requested":
        return Condition(False, N_("票据尚未核对。"), {}, "officer")
    return Condition(True, N_("票据已核对。"))


def check_seller_account(is_verified: bool) -> Condition:
    """Return the payment condition that finance has verified the seller's account."""
    if is_verified:
        return Condition(True, N_("收款账户已通过财务核实。"))
    return Condition(False, SELLER_UNVERIFIED, {}, "finance")
