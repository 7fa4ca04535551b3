"""Pure rules and labels for sending a released payment."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require

STATES = {"sent": N_("已支付"), "unsent": N_("尚未支付"), "unrecorded": N_("支付情况未登记")}
MANUAL_METHODS = {"transfer": N_("转账"), "cash": N_("现金"), "wechat": N_("微信支付")}
METHODS = {"bank": N_("银行付款"), **MANUAL_METHODS}

ALREADY_SENT = Refusal(
    "payment_sent",
    N_("该笔款项已支付，或付款单已交付银行。"),
    N_("如银行未支付，请先在付款单上登记；如支付后被退回，请以款项退回为由办理冲回。"),
)
IN_ORDER = Refusal(
    "payment_in_order",
    N_("该笔款项所在的付款单尚未办结。"),
    N_("如付款单尚未交付银行，请先在“银行业务”中将其作废。"),
)
WRONG_METHOD = Refusal("sending_method", N_("尚未选择付款方式。"), N_("请选择转账、现金或微信支付。"), 422)
TRANSFER_ONLY = Refusal(
    "sending_transfer_only",
    N_("付给商家或其他垫付人的款项只能转入已核实的账户。"),
    N_("请转账后再登记；已用现金或微信付出的，请先收回。"),
    422,
)
WRONG_DAY = Refusal(
    "sending_day",
    N_("支付日期须在申请当天（%(first)s）至今天之间。"),
    N_(
        "如确实更早支付，请填写申请当天，再在项目页添加补充说明，写明实际日期。由个人垫付的，请填写偿还日期；如尚未支付，请在支付后登记。"
    ),
    422,
)
WRONG_REFUND_DAY = Refusal(
    "sending_day",
    N_("支付日期须在退款入账当天（%(first)s）至今天之间。"),
    N_("请按回单或收条填写；如尚未支付，请在支付后登记。"),
    422,
)
NO_REFUND = Refusal(
    "no_unsent_refund",
    N_("该出资人没有待支付的退款，或退款已列入付款单。"),
    N_("请查看项目的资金来源页。"),
)
ON_HOLD = Refusal(
    "payment_on_hold",
    N_("合同已于%(day)s提前结束，该笔款项自当日起暂缓支付。"),
    N_("如此前已支付，请填写实际日期；如未支付，请撤回，或请街道专员解除暂缓。"),
    422,
)
NOT_ON_HOLD = Refusal(
    "payment_not_on_hold", N_("该笔款项未处于暂缓支付状态。"), N_("请查看付款页上的最新进展。")
)
UNEARNED = Refusal(
    "advance_unearned",
    N_("该笔预付款超出已完成工作的应付金额，不得再支付。"),
    N_("请财务撤回该笔款项；承接单位可就应得部分重新申请付款。"),
)


class SendingDetails(NamedTuple):
    method: str
    sent_on: date


@dataclass(frozen=True, slots=True)
class Outstanding:
    """The released money of a project that is not known to have left the account."""

    unsent: Money = ZERO
    unrecorded: Money = ZERO
    """Older payments without bank evidence, and what an imported project had paid elsewhere."""

    def compute_sent(self, paid: Money) -> Money:
        """Return the part of the ledger's `paid` that was sent. Both are net of money that came back."""
        return max(paid - self.unsent - self.unrecorded, ZERO)

    def limit_to(self, paid: Money) -> Outstanding:
        """Leave out what has come back, so that the parts of `paid` never exceed it."""
        unsent = min(self.unsent, paid)
        return Outstanding(unsent, min(self.unrecorded, paid - unsent))

    def split(self, paid: Money) -> dict[str, Money]:
        """Return `paid` and its three parts."""
        rest = self.limit_to(paid)
        return {
            "paid": paid,
            "sent": rest.compute_sent(paid),
            "unsent": rest.unsent,
            "unrecorded": rest.unrecorded,
        }


def require_valid(details: SendingDetails, requested_on: date, today: date) -> None:
    require(details.method in MANUAL_METHODS, WRONG_METHOD)
    require(requested_on <= details.sent_on <= today, WRONG_DAY, first=requested_on.isoformat())


def build_facts(details: SendingDetails | None) -> dict[str, Any]:
    """Return the public log's facts for a payment that was sent or, without `details`, was not."""
    if details is None:
        return {"sending": "unsent"}
    return {"sending": "sent", "sent_on": details.sent_on.isoformat(), "sent_via": details.method}
