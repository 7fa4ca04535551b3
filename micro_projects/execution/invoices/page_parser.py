"""Pure parsers for an invoice's QR code and for the characters on its pages.

A PDF stores labels and values in any order, so they are paired by position. Older invoices put the seller below
the buyer; fully digital ones (数电票) put them side by side.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from micro_projects.execution.invoices.contents import InvoiceContents
from micro_projects.execution.invoices.parser import RED_INVOICE
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require

_AMOUNT = r"-?[0-9]{1,12}(?:\.[0-9]{1,2})?"
_QR_CODE = re.compile(
    rf"01,[0-9]{{2}},([0-9]{{10}}|[0-9]{{12}})?,([0-9]{{20}}|[0-9]{{8}}),({_AMOUNT})?,([0-9-]{{8,10}})(?:,|$)"
)
_NUMBER = "发票号码:?"  # zh only
_CODE = "发票代码:?"  # zh only
_DATE = "开票日期:?"  # zh only
_TOTAL = r"小写\)?:?|票价:"  # zh only
_SUMS = "^合计"  # zh only
_NAME = "(?<![目务])名称:"  # zh only
_TAX_CODE = "识别号:"  # zh only
_ITEMS = "^(?:项目|货物.*?)名称"  # zh only
_AFTER_ITEMS = "^(?:合计|小计|价税合计|¥)"  # zh only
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
    match = _QR_CODE.match(text.replace(" ", ""))
    if not match or not (issued_on := _parse_date(match[4])):
        return None
    code = match[1] or ""
    number = match[2]
    amount = _parse_amount(match[3] or "")
    if len(number) == 20:
        return InvoiceContents(number, issued_on, total=amount, source="qr")
    return InvoiceContents(number, issued_on, net=amount, code=code, source="qr")


def parse_pages(
    pages: Sequence[Sequence[Character]], qr: InvoiceContents | None = None
) -> InvoiceContents | None:
    """Return the first invoice on these pages, or else what its QR code holds. Raises `Refused` for a red one."""
    if not pages:
        return qr
    first = _Page(pages[0])
    number = qr.number if qr else first.read_value(_NUMBER, "(?:[0-9]{20}|[0-9]{8})(?![0-9])")
    issued_on = qr.issued_on if qr else _parse_date(first.read_value(_DATE, ".+"))
    items: list[str] = []
    total = None
    for page in map(_Page, pages):
        items += page.read_items()
        if total := _parse_amount(page.read_value(_TOTAL, f"-?¥?{_AMOUNT}")):
            break
    if not (number and issued_on and total):
        return qr
    net = _parse_amount(page.read_value(_SUMS, f"¥?{_AMOUNT}"))
    (buyer, buyer_code), (seller, seller_code) = first.read_parties()
    printed = InvoiceContents(
        number,
        issued_on,
        total,
        total - net if net and net <= total else None,
        code=qr.code if qr else first.read_value(_CODE, "[0-9]{10,12}") if len(number) == 8 else "",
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
    """A page's characters, in lines from top to bottom."""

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

    def read_parties(self) -> list[tuple[str, str]]:
        """Return the name and tax code of the buyer and the seller; empty unless both are labelled."""
        labels = list(self.find_labels(_NAME))[:2]
        if len(labels) < 2:
            return [("", "")] * 2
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
            name = _join([character for character in _take_cell(line) if character.left < right_edge])
            if items and items[-1].startswith("*") and not re.match(r"\*\D", name):
                items[-1] += name
            elif name:
                items.append(name)
        return items
