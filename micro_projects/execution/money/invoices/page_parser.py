"""Pure parsers for an invoice's QR code and for the characters on its pages.

A PDF stores labels and values in any order, so they are paired by position. Older invoices put the seller below
the buyer; fully digital ones (数电票) put them side by side. Fiscal receipts (财政电子票据) and tickets
name each party in its label.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.execution.money.invoices.parser import RED_INVOICE, require_one_invoice
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require

_AMOUNT = r"-?[0-9]{1,12}(?:\.[0-9]{1,2})?"
_QR_CODE = re.compile(
    rf"01,[0-9]{{2}},([0-9]{{10}}|[0-9]{{12}})?,([0-9]{{20}}|[0-9]{{8}}),({_AMOUNT})?,([0-9-]{{8,10}})(?:,|$)"
)
_FISCAL_QR_CODE = re.compile(
    rf"CZ-EI-[0-9]+,[^,]*,([0-9]{{8}}),([0-9]{{10}}),[^,]*,([0-9-]{{8,10}}),({_AMOUNT})"
)
_FISCAL_DIGITS = 10
_DIGITS = "(?:[0-9]{20}|[0-9]{10}|[0-9]{8})(?![0-9])"
_NUMBER = "(?<![原字数电应关])(?:发票|票据)号码:?"  # zh only
"""Not the number of another invoice that a remark refers to."""
_CODE = "(?:发票|票据)代码:?"  # zh only
_DATE = "(?:开票|填开|填制)日期:?"  # zh only
_TOTAL = r"小写\)?:?|票价:|退票费:|改签费:"  # zh only
_BUYER = r"(?:购买方|[交缴付]款(?:人|单位)|捐赠人)(?:名称|\([^()]{1,6}\))?:"  # zh only
_SELLER = r"(?:销售方|(?:收款|执收|开票|填开)单位)(?:名称)?(?:\([^()]{1,5}\):?|:)"  # zh only
_NEXT_LABEL = "(?:统一社会信用代码|纳税人识别号|开票日期|填开日期|校验码|复核人?|收款人)[:/].*"  # zh only
_SUMS = "^合计"  # zh only
_NAME = "(?<![目务])名称:"  # zh only
_TAX_CODE = "识别号:"  # zh only
_ITEMS = "^(?:项目编码)?(?:项目|货物.*?)名称"  # zh only
_AFTER_ITEMS = "^(?:合计|小计|价税合计|金额合计|¥)"  # zh only
_CAPTION = "购买销售方信息密码区备注"  # zh only
"""The characters of the vertical captions beside the parties."""


class Character(NamedTuple):
    """A printed character; `y` is its middle, measured down the page."""

    text: str
    left: float
    right: float
    y: float
    height: float


def parse_qr_code(text: str) -> InvoiceContents | None:
    """Return what an invoice's QR code holds; None for any other code. Raises `Refused` for a red invoice."""
    if (fiscal := _FISCAL_QR_CODE.match(text)) and (issued_on := _parse_date(fiscal[3])):
        return InvoiceContents(fiscal[2], issued_on, _parse_amount(fiscal[4]), code=fiscal[1], source="qr")
    match = _QR_CODE.match(text.replace(" ", ""))
    if not match or not (issued_on := _parse_date(match[4])):
        return None
    code = match[1] or ""
    number = match[2]
    amount = _parse_amount(match[3] or "")
    if len(number) == 20:
        return InvoiceContents(number, issued_on, total=amount, source="qr")
    return InvoiceContents(number, issued_on, net=amount, code=code, source="qr")


def find_invoice(
    pages: Sequence[Sequence[Character]], codes: Sequence[InvoiceContents | None]
) -> tuple[InvoiceContents | None, int]:
    """Return the invoice and its first page's index; several invoices, or a red one, are refused."""
    numbers: dict[int, str] = {}
    for index, (page, qr) in enumerate(zip(map(_Page, pages), codes, strict=True)):
        require_one_invoice(printed := page.list_numbers())
        if qr or printed:
            numbers[index] = qr.number if qr else printed[0]
    require_one_invoice(numbers.values())
    qr = next(filter(None, codes), None)
    best: tuple[InvoiceContents | None, int] = (None, 0)
    for index in numbers or range(len(pages)):
        contents = parse_pages(pages[index:], qr)
        if contents and contents.buyer:
            return contents, index
        if contents and (best[0] is None or codes[index]):  # a cover sheet may quote the number
            best = (contents, index)
    return best


def parse_pages(
    pages: Sequence[Sequence[Character]], qr: InvoiceContents | None = None
) -> InvoiceContents | None:
    """Return the invoice that starts on the first page, or else its QR code. Raises `Refused` for a red one."""
    if not pages:
        return qr
    first = _Page(pages[0])
    printed_number = first.read_value(_NUMBER, _DIGITS)
    number = qr.number if qr else printed_number
    issued_on = qr.issued_on if qr else _parse_date(first.read_value(_DATE, ".+"))
    items: list[str] = []
    total = None
    # The text that follows a scanned invoice is another document.
    for page in map(_Page, pages if printed_number else pages[:1]):
        items += page.read_items()
        if total := _parse_amount(page.read_value(_TOTAL, f"-?¥?{_AMOUNT}")):
            break
    (buyer, buyer_code), (seller, seller_code) = first.read_parties()
    if not (number and issued_on and total):
        return replace(qr, buyer=buyer, seller=seller) if qr else None
    net = total if len(number) == _FISCAL_DIGITS else _parse_amount(page.read_value(_SUMS, f"¥?{_AMOUNT}"))
    printed = InvoiceContents(
        number,
        issued_on,
        total,
        total - net if net and net <= total else None,
        code=qr.code if qr else first.read_value(_CODE, "[0-9]{8,12}") if len(number) < 20 else "",
        seller=seller,
        seller_code=seller_code,
        buyer=buyer,
        buyer_code=buyer_code,
        items=tuple(dict.fromkeys(items)),
    )
    if qr and net and (qr.total or qr.net or ZERO) not in (total, net, ZERO):
        return replace(printed, total=qr.total, net=qr.net, tax=None)  # text is easier to alter than the code
    return printed


def _parse_date(text: str) -> date | None:
    match = re.match(r"(20[0-9]{2})\D?([0-9]{1,2})\D?([0-9]{1,2})", text)
    try:
        return date(*map(int, match.groups())) if match else None
    except ValueError:
        return None


def _parse_amount(text: str) -> Money | None:
    require("-" not in text, RED_INVOICE)
    return Money.parse(text) if text else None


def _join(characters: Sequence[Character]) -> str:
    return "".join(character.text for character in characters)


def _take_cell(characters: Sequence[Character]) -> Sequence[Character]:
    """Return the characters up to the first gap that is wider than a space."""
    for index in range(1, len(characters)):
        if characters[index].left - characters[index - 1].right > 0.8 * characters[index].height:
            return characters[:index]
    return characters


class _Page:
    def __init__(self, characters: Sequence[Character]) -> None:
        self.characters = sorted(characters, key=lambda character: character.left)
        self.lines: list[list[Character]] = []
        for character in sorted(characters, key=lambda character: character.y):
            if not self.lines or character.y - self.lines[-1][0].y > 0.45 * character.height:
                self.lines.append([])
            self.lines[-1].append(character)
        for line in self.lines:
            line.sort(key=lambda character: character.left)

    def find_labels(self, pattern: str) -> Iterator[Sequence[Character]]:
        """Yield the characters of each label that matches."""
        for line in self.lines:
            for match in re.finditer(pattern, _join(line)):
                yield line[match.start() : match.end()]

    def list_after(self, label: Sequence[Character]) -> list[Character]:
        """Return the characters to the right of a label, which may sit a little higher or lower."""
        end = label[-1]
        return [
            character
            for character in self.characters
            if character.left > end.left and abs(character.y - end.y) < 0.6 * end.height
        ]

    def read_value(self, label_pattern: str, value_pattern: str) -> str:
        """Return the first well-formed value that follows such a label, or an empty string."""
        for label in self.find_labels(label_pattern):
            if match := re.match(value_pattern, _join(self.list_after(label)).replace(",", "")):
                return match[0]
        return ""

    def list_numbers(self) -> list[str]:
        """Return the numbers that head an invoice, which have its date nearby."""
        dates = [label[0].y for label in self.find_labels(_DATE)]
        return [
            match[0]
            for label in self.find_labels(_NUMBER)
            if any(abs(label[0].y - y) < 6 * label[0].height for y in dates)
            and (match := re.match(_DIGITS, _join(self.list_after(label))))
        ]

    def _read_name(self, label_pattern: str) -> str:
        for label in self.find_labels(label_pattern):
            cell = _take_cell(self.list_after(label))
            if cell and cell[0].left - label[-1].right < 8 * label[-1].height:
                return re.sub(_NEXT_LABEL, "", _join(cell))
        return ""

    def read_parties(self) -> list[tuple[str, str]]:
        """Return the name and tax code of the buyer and the seller, as far as they are labelled."""
        labels = list(self.find_labels(_NAME))[:2]
        if len(labels) < 2 or (not any(self.find_labels(_TAX_CODE)) and self._read_name(_BUYER)):
            return [(self._read_name(_BUYER), ""), (self._read_name(_SELLER), "")]
        if abs(labels[0][0].y - labels[1][0].y) > labels[0][0].height:
            return [self._read_party(label, float("inf")) for label in labels]
        buyer, seller = sorted(labels, key=lambda label: label[0].left)
        return [self._read_party(buyer, seller[0].left - 1), self._read_party(seller, float("inf"))]

    def _read_party(self, label: Sequence[Character], right_edge: float) -> tuple[str, str]:
        """Return the name after a label, which may wrap, and the tax code below it."""
        end = label[-1]
        size = label[-1].height
        below = (
            found
            for found in self.find_labels(_TAX_CODE)
            if 0 < found[0].y - end.y < 5 * size and label[0].left < found[0].left < right_edge
        )
        code_label = next(below, None)
        bottom = code_label[0].y - 0.7 * size if code_label else end.y + 0.6 * size
        name = ""
        for line in self.lines:
            inside = [
                character
                for character in line
                if end.y - size < character.y < bottom
                and end.left < character.left < right_edge
                and not (character.text in _CAPTION and character.left > right_edge - 2.2 * size)
            ]
            if inside and inside[0].left - end.right < 5 * size:
                name += _join(_take_cell(inside))
        code = (
            re.match("[0-9A-Z]{15,20}", _join(_take_cell(self.list_after(code_label))))
            if code_label
            else None
        )
        return name, code[0] if code else ""

    def read_items(self) -> list[str]:
        """Return the names in the table's first column. Each starts with its tax category and may wrap."""
        heading = next(self.find_labels(_ITEMS), None)
        if heading is None:
            return []
        size = heading[0].height
        right_edge = next((character.left - size / 2 for character in self.list_after(heading)), float("inf"))
        items: list[str] = []
        for line in (line for line in self.lines if line[0].y > heading[0].y + size / 2):
            if re.match(_AFTER_ITEMS, _join(line)):
                break
            cell = _take_cell(line)
            if re.fullmatch("[0-9A-Z]{3,}", _join(cell)) and "编码" in _join(heading):  # zh only
                cell = _take_cell(line[len(cell) :])
            name = _join([character for character in cell if character.left < right_edge])
            if items and items[-1].startswith("*") and not re.match(r"\*\D", name):
                items[-1] += name
            elif name:
                items.append(name)
        return items
