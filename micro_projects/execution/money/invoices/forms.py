"""Forms for payment requests and invoices. Fields left empty are filled from the uploaded invoice."""

from __future__ import annotations

from typing import Any, ClassVar

from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict
from wtforms import DateField, RadioField, StringField
from wtforms.validators import Optional, StopValidation

from micro_projects.community.files.forms import UploadField
from micro_projects.community.files.models import OFD, XML
from micro_projects.execution.money.invoices.contents import InvoiceContents, load_contents
from micro_projects.execution.money.invoices.uploads import prepare_invoice
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.forms import (
    Form,
    MoneyField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)
lazy from micro_projects.execution.money.invoices.parser import ParsedInvoice
lazy from micro_projects.execution.money.invoices.rules import InvoiceDetails


class InvoiceField(UploadField):
    """An invoice or receipt. After validation, `contents` holds what could be read from it."""

    prepares = staticmethod(prepare_invoice)
    accepts = "image/*,application/pdf,.xml,.ofd,.zip"
    hint = _l(
        "电子发票（PDF、OFD、XML）可自动识别，下方空白项无需填写。照片仅能识别二维码，收据请手动填写。原件不公开。"
    )
    contents: InvoiceContents | None = None
    said: ParsedInvoice | None = None
    """Set for XML and OFD, which are read exactly, so that a request must agree with them."""

    def pre_validate(self, form: Any) -> None:
        super().pre_validate(form)
        if self.prepared is None:
            return
        read = self.contents = load_contents(self.prepared.invoice_reading)
        if read and self.prepared.media in (XML, OFD):
            self.said = ParsedInvoice(
                read.number,
                read.issued_on,
                read.seller,
                read.seller_code,
                read.total or ZERO,
                read.tax or ZERO,
                read.buyer,
                read.buyer_code,
                read.code,
                read.items,
            )


def fill_empty_fields(form: Form, **values: object) -> bool:
    """Enter values as if typed into the fields left empty, before they are validated; return whether any was."""
    is_filled = False
    for name, value in values.items():
        field = form[name]
        if value not in (None, "") and not "".join(field.raw_data or ()).strip():
            field.process(MultiDict({field.name: value.plain() if isinstance(value, Money) else str(value)}))
            is_filled = True
    return is_filled


class _InvoiceNumberValidator:
    """A validator that requires an invoice number except for retention, which reuses earlier invoices."""

    field_flags: ClassVar[dict[str, bool]] = {"required": True}

    def __call__(self, form: Any, field: Any) -> None:
        if not (field.data or "").strip() and not (form.what.data or "").startswith("retention"):
            raise StopValidation(_l("请填写此项。"))


class RequestPayment(Form):
    what = RadioField(_l("付款事项"), [require_choice()])
    invoice = InvoiceField(_l("发票"))
    amount = MoneyField(_l("金额"), [required()])
    issuer = StringField(
        _l("开票单位代码"),
        [required(), at_most(18)],
        description=_l("请按发票填写，发票须由签约单位开具。"),
    )
    number = StringField(
        _l("发票号码"),
        [_InvoiceNumberValidator(), at_most(200)],
        description=_l("每张发票只能用于一笔付款申请，申请金额须与发票金额一致。分次付款须分别开票。"),
    )
    issued_on = DateField(
        _l("开票日期"), [Optional()], description=_l("开票日期和税额请同时填写，或同时留空。")
    )
    tax = MoneyField(_l("税额"), [Optional()], description=_l("如免税，请填0。"))
    is_filled = False
    """Whether any field was filled from the invoice."""

    def validate_invoice(self, field: InvoiceField) -> None:
        """Fill the empty fields, which are validated after this one, from the invoice."""
        if read := field.contents:
            self.is_filled = fill_empty_fields(
                self, number=read.full_number, issued_on=read.issued_on, tax=read.tax, amount=read.total
            )

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the form. A typed date and tax go together, but a QR code gives only the date."""
        valid = super().validate(extra_validators)
        is_date_read = self.invoice.contents and self.invoice.contents.issued_on == self.issued_on.data
        if not is_date_read and (self.issued_on.data is None) != (self.tax.data is None):
            missing = self.issued_on if self.issued_on.data is None else self.tax
            missing.errors = [_l("请同时填写开票日期和税额。")]
            return False
        return valid

    def details(self) -> InvoiceDetails | None:
        """Return the invoice's date, tax and parsed data, or None if the date or tax is missing."""
        if self.issued_on.data is None or self.tax.data is None:
            return None
        return InvoiceDetails(self.issued_on.data, self.tax.data, self.invoice.said)


class CompleteInvoice(Form):
    issued_on = DateField(_l("开票日期"), [required()])
    tax = MoneyField(_l("税额"), [required(allow_zero=True)], description=_l("如免税，请填0。"))


class CorrectInvoice(CompleteInvoice):
    reason = StringField(_l("更正原因"), [required(), at_most(200), reject_personal_numbers])
