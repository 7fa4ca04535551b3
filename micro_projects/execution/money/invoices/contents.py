"""What was read from an invoice, and how it differs from what was typed."""

from __future__ import annotations

import json
from dataclasses import dataclass, fields
from datetime import date
from fractions import Fraction
from typing import Any

from micro_projects.execution.money.invoices.identity import is_same_number, normalize_name
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.text import clean_line

MAX_ITEMS = 200
MAX_CHARACTERS = 120
HIGHEST_TAX_RATE = Fraction(17, 100)
DIFFERENCES = {
    "number": N_("发票号码为%(value)s，与所填内容不一致。"),
    "issued_on": N_("发票的开票日期为%(value)s，与所填内容不一致。"),
    "seller": N_("发票的销售方为%(value)s，与所填内容不一致。"),
    "total": N_("发票的价税合计为%(value)s，与所填内容不一致。"),
    "net": N_("发票二维码中的不含税金额为%(value)s，与所填金额不符。"),
    "tax": N_("发票税额为%(value)s，与所填内容不一致。"),
}


@dataclass(frozen=True, slots=True)
class InvoiceContents:
    """An invoice as far as it could be read. `source` is ``qr`` if only its QR code was."""

    number: str
    issued_on: date
    total: Money | None = None
    tax: Money | None = None
    net: Money | None = None
    """The amount before tax, which the QR code of an older invoice holds instead of the total."""
    code: str = ""
    """The invoice code (发票代码) that goes with an eight-digit number."""
    seller: str = ""
    seller_code: str = ""
    buyer: str = ""
    buyer_code: str = ""
    items: tuple[str, ...] = ()
    source: str = "file"

    @property
    def full_number(self) -> str:
        """The number with its invoice code, which together are unique."""
        return self.code + self.number

    def to_json(self) -> str:
        """Return the fields as JSON, with amounts in yuan."""
        return json.dumps(
            {field.name: getattr(self, field.name) for field in fields(self)},
            default=lambda value: value.plain() if isinstance(value, Money) else value.isoformat(),
            ensure_ascii=False,
        )

    @classmethod
    def from_json(cls, text: str) -> InvoiceContents:
        """Rebuild the contents, cleaning and limiting each text, since the reader's answer is untrusted."""
        stored = json.loads(text)
        values: dict[str, Any] = {
            name: _clean_text(stored[name])
            for name in ("number", "code", "seller", "seller_code", "buyer", "buyer_code")
        }
        values |= {name: Money.parse(str(stored[name])) for name in ("total", "tax", "net") if stored[name]}
        return cls(
            issued_on=date.fromisoformat(stored["issued_on"]),
            items=tuple(map(_clean_text, stored["items"][:MAX_ITEMS])),
            source="qr" if stored["source"] == "qr" else "file",
            **values,
        )


def _clean_text(value: object) -> str:
    return clean_line(str(value)[:MAX_CHARACTERS].encode(errors="ignore").decode())


def load_contents(stored: str | None) -> InvoiceContents | None:
    """Return the contents in a file's `invoice_reading`, if there are any."""
    return InvoiceContents.from_json(stored) if stored else None


def fits_amount(read: InvoiceContents, total: Money) -> bool:
    """Return whether an invoice can have this total. An older QR code holds only the amount before tax."""
    if read.total or not read.net:
        return read.total in (None, total)
    return read.net <= total <= read.net * (1 + HIGHEST_TAX_RATE) + Money(1)


def find_differences(read: InvoiceContents, typed: InvoiceContents) -> dict[str, str]:
    """Return what the invoice says wherever something else was typed, by key of `DIFFERENCES`."""
    differences: dict[str, object] = {}
    if not is_same_number(read.full_number, typed.number):
        differences["number"] = read.number
    for name in ("issued_on", "total", "tax"):
        if None not in (pair := (getattr(read, name), getattr(typed, name))) and pair[0] != pair[1]:
            differences[name] = pair[0]
    if read.seller_code and typed.seller_code:
        if read.seller_code.upper() != typed.seller_code:
            differences["seller"] = f"{read.seller} {read.seller_code}"
    elif read.seller and normalize_name(read.seller) != normalize_name(typed.seller):
        differences["seller"] = read.seller
    if typed.total and not read.total and not fits_amount(read, typed.total):
        differences["net"] = read.net
    return {name: str(value) for name, value in differences.items()}
