"""The rows of a paper's form: quotations, receipts, assets, and the contracts of a final account."""

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import (
    DateField,
    IntegerField,
)
from wtforms.validators import Optional
from wtforms.widgets import HiddenInput

from micro_projects.execution.facts.fact import Line
from micro_projects.execution.facts.receipts import Receipts
from micro_projects.execution.money.invoices.contents import InvoiceContents, fits_amount
from micro_projects.execution.money.invoices.forms import fill_empty_fields
from micro_projects.execution.money.invoices.identity import is_same_number
from micro_projects.execution.papers.fields import Part, build_money_field, build_text_field, is_filled
from micro_projects.kernel.money import ZERO


class LineForm(Part):
    """A receipt. A losing quotation has only its seller and amount, and a contract's settlement its deal and amount.

    An asset has its name in `seller`.
    """

    seller = build_text_field(_l("名称"))
    amount = build_money_field(_l("金额"))
    day = DateField(_l("开票日期"), [Optional()])
    invoice_number = build_text_field(_l("票据号码"), 40)
    item = build_text_field(_l("买了什么"))
    quantity = build_text_field(_l("数量和单位"), 20)
    share = build_money_field(_l("本项目分摊"), description=_l("与其他项目合用一张票据时才填。"))
    deal = IntegerField(validators=[Optional()], widget=HiddenInput())

    was_read = False
    """Whether an uploaded invoice has just filled it in."""

    @property
    def is_used(self) -> bool:
        return any(is_filled(field) for field in self if field is not self.deal)

    def to_line(self, seller: str) -> Line:
        """`seller` stands in for a blank name."""
        values = (
            self.day.data,
            self.invoice_number.data or "",
            self.share.data,
            self.item.data or "",
            self.deal.data,
            self.quantity.data or "",
        )
        return Line(self.seller.data or seller, self.amount.data or ZERO, *values)

    def may_be(self, invoice: InvoiceContents) -> bool:
        """Return whether it can be this invoice, typed without its number."""
        has_other_day = self.day.data not in (None, invoice.issued_on)
        has_other_amount = self.amount.data is not None and not fits_amount(invoice, self.amount.data)
        return not (self.invoice_number.data or has_other_day or has_other_amount)

    def fill_from(self, invoice: InvoiceContents) -> None:
        values = {"seller": invoice.seller, "amount": invoice.total, "day": invoice.issued_on}
        typed = {name: value for name, value in values.items() if not self[name].data}
        self.was_read = fill_empty_fields(self, **typed, invoice_number=invoice.full_number)


def find_row(rows: Sequence[LineForm], invoice: InvoiceContents) -> LineForm | None:
    """Return the row that an invoice belongs in: the one with its number, else its amount, else any that fits."""
    numbered = (row for row in rows if is_same_number(row.invoice_number.data or "", invoice.full_number))
    fitting = sorted(
        (row for row in rows if row.may_be(invoice)), key=lambda row: (not row.amount.data, not row.is_used)
    )
    return next(numbered, None) or next(iter(fitting), None)


def reject_repeated(rows: Sequence[LineForm], seller: str) -> None:
    """A receipt exists once."""
    seen, lines = Receipts(), [row.to_line(seller) for row in rows]
    for row, line in zip(rows, lines, strict=True):
        if line.amount and not row.amount.errors and (earlier := seen.find_or_add(line)):
            row.invoice_number.errors = [
                _(
                    "与第%(number)d张是同一张票据，请删去这一行。确是两张的，请各填号码；没有号码的，请合并为一行。",
                    number=lines.index(earlier) + 1,
                )
            ]
