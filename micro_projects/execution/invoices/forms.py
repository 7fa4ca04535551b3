"""Forms for payment requests and invoices. An electronic invoice prefills fields for the user to confirm."""

from __future__ import annotations

from typing import IO, Any, ClassVar

from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField, StringField
from wtforms.validators import Optional, StopValidation

from micro_projects.community.files import storage, uploads
from micro_projects.community.files.forms import UploadField
from micro_projects.community.files.models import OFD, XML
from micro_projects.community.files.rules import MOST_BYTES, TOO_BIG
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.execution.invoices.parser import ParsedInvoice, read
from micro_projects.execution.invoices.rules import InvoiceDetails
from micro_projects.kernel.refusal import require
from micro_projects.web.forms import (
    Form,
    MoneyField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


def prepare_invoice(stream: IO[bytes]) -> StoredUpload:
    """Store an uploaded invoice and return it as a prepared file.

    An XML or OFD invoice is stored unchanged, extracted from its ZIP if need be; photos and PDFs are handled like
    any other upload.
    """
    start = stream.read(64)
    stream.seek(0)
    if not start.lstrip(b"\xef\xbb\xbf\r\n\t ").startswith((b"PK\x03\x04", b"<")):
        return uploads.prepare(stream)
    body = stream.read(MOST_BYTES + 1)
    require(len(body) <= MOST_BYTES, TOO_BIG)
    _, invoice_bytes = read(body)
    return uploads.prepare_as(OFD if invoice_bytes.startswith(b"PK") else XML, invoice_bytes)


class InvoiceField(UploadField):
    """An invoice upload field. After validation, `said` holds the parsed data of an electronic invoice."""

    prepares = staticmethod(prepare_invoice)
    accepts = ".xml,.ofd,.zip,application/pdf,image/jpeg,image/png,image/webp"
    hint = _l(
        "最好上传电子税务局下载的 XML、OFD 或 ZIP 原文件，号码、日期、金额、税额会自动读出来。没有的，上传 PDF 或照片。"
    )
    said: ParsedInvoice | None = None

    def pre_validate(self, form: Any) -> None:
        """Store the upload and parse it if it is an electronic invoice."""
        super().pre_validate(form)
        if self.prepared and self.prepared.media in (XML, OFD):
            self.said = read(storage.read(self.prepared.token, "document"))[0]


class _InvoiceNumberValidator:
    """A validator that requires an invoice number except for retention, which reuses earlier invoices."""

    field_flags: ClassVar[dict[str, bool]] = {"required": True}

    def __call__(self, form: Any, field: Any) -> None:
        """Fail validation if the invoice number is blank, unless the payment request is for retention money."""
        if not (field.data or "").strip() and not (form.what.data or "").startswith("retention"):
            raise StopValidation(_l("请填写这一项。"))


class RequestPayment(Form):
    """The contractor's payment request: purpose, amount and invoice."""

    what = RadioField(_l("请款事项"), [require_choice()])
    invoice = InvoiceField(_l("发票"))
    amount = MoneyField(_l("金额"), [required()])
    issuer = StringField(
        _l("开票单位代码"),
        [required(), at_most(18)],
        description=_l("照发票上的填；要由签合同的单位自己开票。"),
    )
    number = StringField(
        _l("发票号码"),
        [_InvoiceNumberValidator(), at_most(200)],
        description=_l("一张发票只用于一笔请款，发票金额就是请款金额；分几次付的，每次另开发票。"),
    )
    issued_on = DateField(_l("开票日期"), [Optional()])
    tax = MoneyField(_l("税额"), [Optional()], description=_l("免税的填0。"))
    is_filled = False
    """Whether fields were just prefilled from the invoice and still need the user's confirmation."""

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the form, filling empty fields from an electronic invoice.

        Returns False if any field was filled in, so that the user sees and confirms the values first.
        """
        valid = super().validate(extra_validators)
        parsed = self.invoice.said
        if parsed is not None:
            parsed_values = {
                "number": parsed.number,
                "issued_on": parsed.issued_on,
                "tax": parsed.tax,
                "amount": parsed.total,
            }
            for name, value in parsed_values.items():
                field = self[name]
                if field.data is None or field.data == "":
                    field.data, field.errors, self.is_filled = value, [], True
                    field.raw_data = None
        elif (self.issued_on.data is None) != (self.tax.data is None):
            missing = self.issued_on if self.issued_on.data is None else self.tax
            missing.errors = [_l("开票日期和税额请一起填写。")]
            return False
        return bool(valid) and not self.is_filled

    def details(self) -> InvoiceDetails | None:
        """Return the invoice's date, tax and parsed data, or None if the date or tax is missing."""
        if self.issued_on.data is None or self.tax.data is None:
            return None
        return InvoiceDetails(self.issued_on.data, self.tax.data, self.invoice.said)


class CompleteInvoice(Form):
    """An invoice's date and tax, entered by the staff member checking it."""

    issued_on = DateField(_l("开票日期"), [required()])
    tax = MoneyField(_l("税额"), [required()], description=_l("免税的填0。"))


class CorrectInvoice(CompleteInvoice):
    """A corrected invoice date and tax, with the reason."""

    reason = StringField(_l("更正原因"), [required(), at_most(200), reject_personal_numbers])
