"""Pure checks of an invoice against its payment request and the paying body."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.execution.money.bank.rules import plain_name
from micro_projects.execution.money.invoices.parser import ParsedInvoice
from micro_projects.execution.on_screen.payments.rules import Condition, invoice_number
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require

OTHER_SELLER = Refusal(
    "invoice_of_another",
    N_("该电子发票的开票方为%(seller)s（%(code)s），并非%(firm)s。"),
    N_("请上传签约单位开具的发票。"),
    422,
)
OTHER_NUMBER = Refusal(
    "invoice_other_number",
    N_("电子发票号码为%(said)s，所填号码为%(typed)s。"),
    N_("请检查是否选错文件，或按发票更正号码。"),
    422,
)
OTHER_SUM = Refusal(
    "invoice_other_sum",
    N_("电子发票的价税合计为%(total)s，申请金额为%(amount)s，两者须一致。"),
    N_("请按发票修改申请金额；如发票金额有误，请重新开具。分次付款须分别开票。"),
    422,
)
OTHER_DETAILS = Refusal(
    "invoice_other_details",
    N_("电子发票的开票日期或税额与所填内容不一致。"),
    N_("请按发票更正，或清空这两项由系统填写。"),
    422,
)
NOT_YET_ISSUED = Refusal("invoice_ahead", N_("开票日期晚于今天。"), N_("请对照发票核对开票日期。"), 422)
BEFORE_AWARD = Refusal(
    "invoice_before_award",
    N_("开票日期早于确定承接单位之日（%(day)s），该发票不属于本合同。"),
    N_("请对照发票核对开票日期。如填写无误，请重新开具发票。"),
    422,
)
BEFORE_MENDING = Refusal(
    "invoice_before_mending",
    N_("开票日期早于委托该单位代修之日（%(day)s），该发票不属于本次代修。"),
    N_("请对照发票核对开票日期。如填写无误，请重新开具发票。"),
    422,
)
TAX_TOO_HIGH = Refusal("invoice_tax", N_("税额不得超过发票金额。"), N_("请对照发票核对税额。"), 422)
KNOWN = Refusal("invoice_details_known", N_("该发票已登记。"), N_("如填写有误，请在该付款申请页面更正。"))
NOT_TYPED = Refusal(
    "invoice_not_typed",
    N_("该发票的开票日期和税额并非人工填写，无需更正。"),
    N_("请返回该付款申请页面查看。"),
)


@dataclass(frozen=True, slots=True)
class InvoiceDetails:
    """An invoice's date and tax as confirmed by the user; `said` is the parsed electronic invoice, if any."""

    issued_on: date
    tax: Money
    said: ParsedInvoice | None = None


def compare(details: InvoiceDetails, firm: tuple[str, str], number: str, amount: Money, today: date) -> None:
    """Refuse an invoice that does not fit the request; `firm` is the contractor's (name, credit code)."""
    parsed = details.said
    (name, code) = firm
    if parsed is not None:
        on_invoice, expected = (parsed.seller_code, code) if parsed.seller_code else (parsed.seller, name)
        seller_matches = invoice_number(on_invoice) == invoice_number(expected)
        require(seller_matches, OTHER_SELLER, seller=parsed.seller, code=parsed.seller_code or "—", firm=name)
        require(
            number in (invoice_number(parsed.number), parsed.code + parsed.number),
            OTHER_NUMBER,
            said=parsed.number,
            typed=number,
        )
        require(parsed.total == amount, OTHER_SUM, total=parsed.total, amount=amount)
        require((parsed.issued_on, parsed.tax) == (details.issued_on, details.tax), OTHER_DETAILS)
    require(details.issued_on <= today, NOT_YET_ISSUED)
    require(details.tax < amount, TAX_TOO_HIGH)


_REGION = "(?:[^省市区]{2,3}省|[^省市区]{2,5}自治区)?(?:[^省市区]{2,7}(?:市|州|盟|地区))?"  # zh only
_OFFICE = "(?:居委会|居民委员会|村委会|民委员会|委会|工作站|党群服务中心|办事处|人民政府)?"  # zh only


@dataclass(frozen=True, slots=True)
class PayingBody:
    """The body that pays for a project and must be the buyer on its invoices."""

    places: Sequence[str]
    """Area names from the district down to the paying area."""
    holder: str = ""
    """The holder of its paying account, if one is registered."""

    @property
    def name(self) -> str:
        """The display name: the account holder, otherwise the area."""
        return self.holder or self.places[-1]

    def matches(self, buyer: str) -> bool:
        """Return whether `buyer` is the account holder or the area's office, as in 深圳市青禾区福田坊街道办事处."""
        *parent_names, area_name = (re.escape(plain_name(place)) for place in self.places)
        official = _REGION + "".join(f"(?:{place})?" for place in parent_names) + area_name + _OFFICE
        name = plain_name(buyer)
        return name == plain_name(self.holder) or re.fullmatch(official, name) is not None


_OWNERS = "(?:业主委员会|业委会|业主大会)$"  # zh only
_OWNERS_PAY = N_("发票的购买方是业主委员会。本站尚未登记付款账户，请核对是否由其付款。")


def check_buyer(buyer: str, bodies: Sequence[PayingBody]) -> Condition:
    """Return the payment condition that the invoice's buyer is a paying body.

    The condition's text is public, so it never names a wrong buyer, who may be an individual.
    """
    if any(body.matches(buyer) for body in bodies):
        return Condition(True, N_("发票的购买方是付款单位。"))
    if not bodies[0].holder and re.search(_OWNERS, plain_name(buyer)):
        return Condition(True, _OWNERS_PAY)
    text = N_("发票的购买方不是付款单位（%(payer)s），暂不能付款。请退回该付款申请，并要求重新开具发票。")
    if not bodies[0].holder:
        text = N_(
            "发票的购买方不是付款单位（%(payer)s），暂不能付款。"
            "如确由购买方付款，请财务先登记付款账户；否则请退回申请，要求重新开具发票。"
        )
    return Condition(False, text, {"payer": bodies[0].name}, "contractor")
