"""Read a ledger's amounts cell by cell, and question the implausible ones. Pure.

A question names its cell, such as ``C4``, and the answer replaces that cell alone.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from statistics import median_low
from typing import NamedTuple

from micro_projects.execution.imported.outline import Record
from micro_projects.execution.imported.sheet_tables import SheetTable
from micro_projects.execution.imported.table import AMOUNT_KEYS, LEDGER
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.money_words import in_words
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.kernel.spoken_money import parse_estimate
from micro_projects.tables import Note, cell_types, headings, reading, spreadsheet
from micro_projects.tables.choices import letter
from micro_projects.tables.columns import CellError, other_unit, without_limit
from micro_projects.tables.number_formats import RoundedNumber
from micro_projects.tables.rows import Fault
from micro_projects.tables.workbook import FORMULA_ERRORS, Value

LEAST_IN_YUAN = Money.yuan(500)
# Below `TINY` and from `HUGE`, an amount is always questioned; from `LARGE`, if it dwarfs the other projects.
TINY = Money.yuan(50)
LARGE = Money.yuan(500_000)
HUGE = Money.yuan(5_000_000)

FORMULA_ERROR = N_("“%(column)s”的单元格 %(cell)s 出现公式错误“%(typed)s”，请填写金额。")
PERCENTAGE = N_("“%(column)s”的单元格 %(cell)s 为百分比“%(typed)s”，请改填金额。")
SHARED_AMOUNT = N_(
    "“%(column)s”的 %(cells)s 为合并单元格，仅填有一个金额“%(typed)s”，请分别填写各单元格的金额。"
)
SHARES_DIFFER = N_("%(cells)s 的金额为%(stated)s，但各格分摊金额合计%(sum)s，请核对。")
IMPLAUSIBLE = N_(
    "“%(column)s”的单元格 %(cell)s 识别为%(amount)s，与其他金额或一般项目相差较大。请确认金额，并注明元或万元。"
)
ROUNDED = N_("单元格 %(cell)s 的实际小数位数多于显示位数，已四舍五入到分，按%(amount)s读取。")
ONLY_REQUESTED = N_(
    "“%(column)s”的单元格 %(cell)s 缺少金额，申报金额为“%(typed)s”。请填写批准金额；如未获批准，请忽略此行。"
)
MARKED_UNPAID = N_(
    "“%(column)s”的单元格 %(cell)s 有金额，但此行标注为“%(typed)s”。请填写实付金额；如尚未支付，请填 0。"
)
MAY_BE_ERROR = N_(
    "未读取到“%(column)s”的内容，可能存在公式错误。请另存为 XLSX 后上传；如确未支付，请填写 0。"
)
_BY_CELL = (FORMULA_ERROR, PERCENTAGE, SHARED_AMOUNT, ONLY_REQUESTED, MARKED_UNPAID, reading.NO_RESULT)
_PERCENT_HEADING = re.compile(r"[(（](?:单位[:：])?(?:[%％]|比例|占比|百分比)[)）]")  # zh only
_UNPAID = re.compile("(?:[尚暂]?未|待|计划)(?:支付|[付拨]款?|拨付)")  # zh only


class AmountCell(NamedTuple):
    """An amount and where it stands."""

    line: int
    key: str
    name: str
    heading: str
    text: str
    amount: Money
    confirmed: bool

    def build_question(self, why: str, **facts: object) -> Fault:
        """Return the fault that asks whether the amount is right, offering the other unit."""
        number = self.text.rstrip("万千元圆")  # zh only
        options = {}
        for option in (f"{self.amount.plain()}元", f"{number}元", f"{number}万元"):  # zh only
            with suppress(CellError):
                options[cell_types.money(option)] = option
        facts |= {"cell": self.name, "column": self.heading, "amount": self.amount}
        return Fault(self.line, why, facts, self.key, self.name, tuple(options.values()), open_ended=True)


class AmountReader:
    """Reads the amounts of one table, collecting faults and notes."""

    def __init__(self, table: SheetTable, records: Sequence[Record]) -> None:
        self.table = table
        header = table.header
        self.columns = {header.places[key]: key for key in AMOUNT_KEYS if key in header.places}
        self.columns |= dict.fromkeys(table.instalments, "paid")
        self.unit = ""
        """The user's answer for amounts that have no unit."""
        self.faults: list[Fault] = []
        self.notes: list[Note] = []
        self._records = {record.index: record for record in records}
        self._headings = {position: headings.with_unit(header, position) for position in self.columns}
        self._shared = {cell: cells for cells in self._list_shared_ranges() for cell in cells}

    def _list_shared_ranges(self) -> Iterator[list[tuple[int, int]]]:
        """Yield the cells of each merged amount that spans several projects or several kinds of amount."""
        for (top, left), (bottom, right) in self.table.header.sheet.merged:
            text = cell_types.compact(self.table.get_cell(top, left))
            if left not in self.columns or top not in self._records or cell_types.says_none(text):
                continue
            below = (self._records.get(index) for index in range(top + 1, bottom + 1))
            rows = [top, *(record.index for record in below if record and record.continues is None)]
            columns = [
                left,
                *(
                    other
                    for other, key in self.columns.items()
                    if left < other <= right and key != self.columns[left]
                ),
            ]
            if len(rows) > 1 or len(columns) > 1:
                yield [(index, position) for index in rows for position in sorted(columns)]

    def find_unit(self, record: Record, position: int) -> str:
        """Return a heading that names the unit of a cell, or "" if nothing does."""
        row_unit = self.table.get_cell(record.index, "unit")
        candidates = (
            f"({record.units.get(position, '')})",
            self.table.header.written[position],
            f"({row_unit})",
            self._headings[position],
            f"({record.table_unit})",
            f"({self.unit})",
        )
        return next(
            (name for name in candidates if re.search("[元万]", without_limit(name)) or other_unit(name)), ""
        )  # zh only

    def is_unit_doubtful(self) -> bool:
        """Return whether most of some column's numbers without a unit are too small to be yuan."""
        for position in self.columns:
            if _PERCENT_HEADING.search(self.table.header.written[position]):
                continue
            cells = (
                cell_types.compact(self.table.get_cell(index, position)).replace(",", "")
                for index, record in self._records.items()
                if not self.find_unit(record, position)
            )
            numbers = [
                float(cell) for cell in cells if re.fullmatch(r"[0-9]+(\.[0-9]+)?", cell) and float(cell)
            ]
            if 2 * sum(100 * number < LEAST_IN_YUAN.fen for number in numbers) > len(numbers):
                return True
        return False

    def read_row(self, record: Record) -> list[AmountCell]:
        """Return a row's amounts, and record the faults of those that cannot be read."""
        header = self.table.header
        cells = []
        constants = [(-1, key) for key in AMOUNT_KEYS if key not in header.places]
        for position, key in (*self.columns.items(), *constants):
            name = _name_cell(record.index, position)
            heading = header.written.get(position, LEDGER.by_key[key].heading)
            meanings = header.choices.meanings.get(key, {})
            value = self.table.get_cell(record.index, position)
            answered = name if name in meanings else cell_types.as_text(value)
            if answered in meanings and (answered or record.continues is None):
                value = meanings[answered]
                facts = {"column": LEDGER.by_key[key].heading, "typed": answered, "meant": value}
                self.notes.append(Note(reading.REPLACED if answered else reading.FILLED, facts))
            try:
                self._check_share(record, position, meanings)
                amount = self._parse(record, position, value)
                if position in self.columns and answered not in meanings:
                    self._check_context(record, position, amount)
            except CellError as error:
                asked = name if error.why in _BY_CELL else cell_types.as_text(value)
                self.faults.append(
                    Fault(
                        record.index + 1,
                        error.why,
                        {"cell": name, "column": heading, **error.facts},
                        key,
                        asked,
                    )
                )
                continue
            if amount is not None:
                text = cell_types.compact(value)
                # An answer without a unit may be meant in yuan although the column is not.
                confirmed = name in meanings and (text.endswith(("元", "圆", "万")))  # zh only
                cells.append(AmountCell(record.index + 1, key, name, heading, text, amount, confirmed))
        return cells

    def read_total(self, record: Record, key: str) -> Money | None:
        """Return what a total row states for a column, or None if it states nothing readable."""
        with suppress(CellError):
            amounts = [
                self._parse(record, position, self.table.get_cell(record.index, position))
                for position, column_key in self.columns.items()
                if column_key == key
            ]
            return Money.sum(filter(None, amounts)) or None
        return None

    def _check_context(self, record: Record, position: int, amount: Money | None) -> None:
        """Raise `CellError` if the heading, the rest of the row or the file's format puts a cell in doubt."""
        table = self.table
        header = self.table.header
        key = self.columns[position]
        heading = header.written[position]
        text = cell_types.compact(table.get_cell(record.index, position))
        if amount and _PERCENT_HEADING.search(heading):
            raise CellError(PERCENTAGE, f"{text}%")
        if key == "budget" and not amount and record.continues is None:
            for other in table.requested:
                requested = cell_types.compact(table.get_cell(record.index, other))
                if not cell_types.says_none(requested):
                    raise CellError(ONLY_REQUESTED, requested)
        if key != "paid":
            return
        if not text and not header.sheet.formatting_known:
            raise CellError(MAY_BE_ERROR)
        is_one_payment = record.continues is not None or not re.search("[已累实]", heading)  # zh only
        if amount and is_one_payment and not table.instalments:
            for other in sorted(header.written.keys() - header.places.values()):
                if remark := _UNPAID.fullmatch(str(table.get_cell(record.index, other))):
                    raise CellError(MARKED_UNPAID, remark[0])

    def _check_share(self, record: Record, position: int, meanings: Mapping[str, str]) -> None:
        """Raise `CellError` if the cell's share of a merged amount is unknown; note shares that do not add up."""
        cells = self._shared.get((record.index, position))
        if not cells:
            return
        merged_range = f"{_name_cell(*cells[0])}:{_name_cell(*cells[-1])}"
        whole = self.table.get_cell(*cells[0])
        if _name_cell(record.index, position) not in meanings:
            raise CellError(SHARED_AMOUNT, cell_types.as_text(whole), cells=merged_range)
        if record.index == cells[-1][0] and all(_name_cell(*cell) in meanings for cell in cells):
            with suppress(CellError):
                added = Money.sum(
                    self._parse(record, position, meanings[_name_cell(*cell)]) or ZERO for cell in cells
                )
                if added != (stated := self._parse(record, position, whole)):
                    self.notes.append(
                        Note(SHARES_DIFFER, {"cells": merged_range, "stated": stated, "sum": added})
                    )

    def _parse(self, record: Record, position: int, value: Value) -> Money | None:
        """Parse a value in the unit of its cell. Raises `CellError`."""
        text = cell_types.compact(value)
        if not text or (
            reading.is_ditto(text) and record.continues is not None and self.columns.get(position) != "paid"
        ):
            return None
        if text == spreadsheet.NO_RESULT:
            raise CellError(reading.NO_RESULT)
        if text in FORMULA_ERRORS or text.endswith("%"):
            raise CellError(PERCENTAGE if text.endswith("%") else FORMULA_ERROR, text)
        unit = self.find_unit(record, position) if position in self.columns else ""
        if isinstance(value, RoundedNumber):
            fen = round(value * (cell_types.money(1, unit) or ZERO).fen, 4)
            if not fen.is_integer():
                amount = Money(int((fen + 0.5) // 1))
                self.notes.append(
                    Note(ROUNDED, {"cell": _name_cell(record.index, position), "amount": amount})
                )
                return amount
        return _parse_words(text) or cell_types.money(value, unit)


def _parse_words(text: str) -> Money | None:
    """Return whole yuan written correctly in financial numerals, such as 贰万圆整; otherwise None."""
    if words := re.fullmatch(r"(?:人民币)?(\D+)[元圆][整正]?", text):  # zh only
        with suppress(Refused):
            amount = parse_estimate(words[1])
            return amount if in_words(amount) == f"{words[1]}元整" else None  # zh only
    return None


def _name_cell(index: int, position: int) -> str:
    """Return the name, such as ``C4``, of the cell at a zero-based row and column."""
    return f"{letter(position)}{index + 1}"


def question_outliers(rows: Sequence[Sequence[AmountCell]]) -> Iterator[Fault]:
    """Yield a question for each amount far from the other projects' amounts or from its own budget."""
    sizes = [
        cells[0].amount.fen for cells in rows if cells and cells[0].key != "paid" and cells[0].amount >= TINY
    ]
    usual = Money(median_low(sizes)) if sizes else LARGE
    limit = min(HUGE, max(LARGE, usual * 20), usual * 100 if len(sizes) > 3 else HUGE)
    for cells in rows:
        budget = next((cell.amount for cell in cells if cell.key == "budget" and cell.amount >= TINY), None)
        confirmed = max((cell.amount for cell in cells if cell.confirmed), default=ZERO)
        for cell in cells:
            amount = cell.amount
            is_high = amount >= limit or (budget is not None and amount > budget * 5)
            is_low = amount < TINY or (
                cell.key != "paid" and bool(sizes) and amount < LEAST_IN_YUAN and amount * 100 < usual
            )
            if amount > ZERO and not cell.confirmed and ((is_high and amount > confirmed) or is_low):
                yield cell.build_question(IMPLAUSIBLE)
