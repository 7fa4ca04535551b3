"""Validation of a payment request's invoice number (X7, X11).

Each invoice is used once; a retention request refers to the invoices it was withheld from.
"""

from __future__ import annotations

import re
from typing import NamedTuple
from unicodedata import normalize

from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments import queries, rules
from micro_projects.execution.project import refusals
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

SEVERAL = Refusal(
    "several_invoices",
    N_("一笔付款申请只能填一张发票的号码。"),
    N_("如有多张发票，请按每张的金额分别申请付款。"),
    422,
)
TOO_LONG = Refusal(
    "invoice_number_too_long",
    N_("发票号码最多20位数字，当前填写了%(count)d位。"),
    N_("请只填写一张发票的号码。如有多张，请按每张的金额分别申请付款。"),
    422,
)
_WORDS = "(?:NO|[^0-9A-Z])*"
_EIGHT_DIGIT_NUMBER = re.compile(f"{_WORDS}(?:([0-9]{{10}}|[0-9]{{12}}){_WORDS})?([0-9]{{8}}){_WORDS}")
_DAY = "20[0-9]{2}(?:0[1-9]|1[0-2])(?:0[1-9]|[12][0-9]|3[01])"
_DATED = re.compile(f"{_WORDS}({_DAY})-?(?!20)([0-9]{{8}}){_WORDS}")
"""A receipt's date and serial, such as 20260302-00000001. If both start with 20, it may be a range of invoices."""


class Invoice(NamedTuple):
    number: str
    used_before: bool
    """Whether `number` lists the invoices of earlier payments, which already include this amount."""


def invoice_of(firm: Contractor, contract: Contract, kind: str, issuer: str, typed: str) -> Invoice:
    """Validate and normalise the invoice number of a payment request, and return the data to store.

    For retention, a blank or earlier number stands for all the invoices it was withheld from. Raises `Refused` if
    the issuer is another company, or the number is missing, lists several invoices or was used in any project.
    """
    issuer_matches = rules.invoice_number(issuer) == rules.invoice_number(firm.credit_code)
    require(issuer_matches, refusals.INVOICE_NOT_THEIRS, firm=firm.name, code=firm.credit_code)
    earlier_invoices = queries.retention_invoice_numbers(contract.id) if kind == "retention" else []
    numbers = set(re.split("[,、;]", rules.invoice_number(typed))) - {""}
    if earlier_invoices and set(map(_strip_labels, numbers)) <= set(map(_strip_labels, earlier_invoices)):
        return Invoice(",".join(earlier_invoices), True)
    require(numbers, refusals.INVOICE_MISSING)
    require(len(numbers) == 1, SEVERAL)
    _require_single_number(typed)
    (entered,) = numbers
    number = _strip_labels(entered)
    tail = number.replace("-", "")[-8:]
    # Older numbers are stored as they were typed.
    for stored in queries.numbered_like(firm.credit_code, tail):
        if _is_same_invoice(_strip_labels(stored), number) and (
            used := queries.invoice_use(firm.credit_code, stored)
        ):
            raise Refused(refusals.INVOICE_USED, invoice=number, **used._asdict())
    return Invoice(number, False)


def _require_single_number(text: str) -> None:
    """Raise `Refused` if the text holds several invoice numbers; one has 20 digits, or 8 after its code."""
    runs = [len(run) for run in re.findall("[0-9]+", normalize("NFKC", text))]
    require(sum(runs) <= 20, TOO_LONG, count=sum(runs))
    require(sum(runs) == 20 or runs.count(8) < 2 or _is_dated(text), SEVERAL)


def _is_dated(text: str) -> bool:
    """Return whether the invoice number is a date and serial number, such as 20260302-00000001."""
    number = rules.invoice_number(text)
    return "-" in number and _DATED.fullmatch(number) is not None


def _is_same_invoice(first: str, second: str) -> bool:
    """Return whether two numbers denote the same invoice; eight bare digits match under any invoice code.

    A 12-digit code starts with 0 or 1, whereas a 20-digit number starts with its year, so with 2.
    """
    short, long = sorted((first, second), key=len)
    coded = re.fullmatch("(?:[01][0-9])?[0-9]{10}([0-9]{8})", long)
    return short == long or (coded is not None and coded[1] == short)


def _strip_labels(number: str) -> str:
    number = re.sub(r"^(?:NO|发票号码?)[.:]*(?=[0-9-]{8,}$)", "", number)  # zh only
    if eight := _EIGHT_DIGIT_NUMBER.fullmatch(number) or _DATED.fullmatch(number):
        return "".join(eight.groups(""))
    twenty = re.fullmatch("[^0-9]*([0-9]{20})[^0-9]*", number.replace("-", ""))
    return twenty[1] if twenty else number
