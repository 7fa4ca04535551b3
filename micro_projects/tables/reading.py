"""Read a table from a workbook into typed rows, notes and errors, numbered as in a spreadsheet."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.kernel.text import clean_line
from micro_projects.tables import headings, kinds, spreadsheet
from micro_projects.tables.choices import READ, Choices, Layout, letter
from micro_projects.tables.columns import CellError, Column, ColumnFormat, Table, normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.rows import Fault, Row, format_rows
from micro_projects.tables.workbook import FILTERED, HIDDEN, STRUCK, Value, Workbook

TOO_MANY_ROWS = Refusal(
    "too_many_rows",
    N_("这个文件有 %(rows)d 行，没有读取：最多 %(most)d 行。"),
    N_("请拆成几个文件，分几次上传。"),
    413,
)
NO_ROWS = Refusal("no_lines", N_("文件里没有数据行。"), N_("请核对是不是选错了文件。"), 422)
UNKNOWN = Refusal(
    "unknown_column",
    N_("不认识“%(heading)s”这一列，但里面写了内容，没有读取。"),
    N_("请说明这一列是什么，或者不读这一列。"),
    422,
)
TWICE = Refusal(
    "column_twice",
    N_("“%(heading)s”这个列名出现了两次，写的不一样，没有读取。"),
    N_("请选定读哪一列，另一列不读。"),
    422,
)

EMPTY = N_("“%(column)s”是空的。")
EMPTY_BELOW = N_("“%(column)s”是空的。如果原来是合并的单元格，请取消合并，每一行都写上。")
TOO_WIDE = N_(
    "这一行比列名多出几格：“%(typed)s”。格子里的逗号会把一格拆成几格；请直接上传表格软件里的原文件（XLSX）。"
)
NO_HEADING = N_("%(cell)s 格写着“%(typed)s”，但这一列没有列名。请写上列名，或者清空这一格。")
NO_RESULT = N_(
    "“%(column)s”是公式，文件里没有它的结果。请在表格软件里打开文件，保存一次，再上传；或者改成直接输入。"
)
SPOILT = N_("“%(column)s”是公式的错误“%(typed)s”。请改成直接输入。")

UNREAD = N_("没有读这些列，不认识它们的列名：%(heading)s。")
PASSED = N_("没有读第 %(rows)s 行：是合计、签名、说明或者重复的列名。")
SHARED = N_("“%(heading)s”有合并的单元格，按每一行都相同来读。")
GUESSED = N_("根据列名和内容，把“%(heading)s”读作“%(column)s”，请核对。")
RECALLED = N_("这份表格的列名和以前导入的一样，沿用了那一次的设置。")
REPLACED = N_("“%(column)s”里的“%(typed)s”读作“%(meant)s”。")
FILLED = N_("没有写“%(column)s”的行，都按“%(meant)s”读。")
OTHER_SHEETS = N_("只读了“%(sheet)s”这个工作表，没有读：%(sheets)s。")
SKIPPED = N_("按您的选择，没有读第 %(rows)s 行。")
LEFT_OUT = {
    HIDDEN: N_("没有读第 %(rows)s 行：在表格里是隐藏的。"),
    FILTERED: N_("没有读第 %(rows)s 行：在表格里被筛选隐藏了。"),
    STRUCK: N_("没有读第 %(rows)s 行：在表格里划了删除线。"),
}
READ_ANYWAY = N_("第 %(rows)s 行是隐藏的，或者有划了删除线的格子，也照样读了，请核对。")
NO_FORMATTING = N_("看不出这个文件里有没有隐藏或者划掉的行，每一行都读了，请核对。")
REMARKED = N_("第 %(rows)s 行写着“%(typed)s”，也照样读了；不该导入的，请选择不读这些行。")

_WHOSE = "(?:[人员处栏]|单位|部门|机关|日期|时间|意见|说明|事项|须知|盖章|签[字名章])"  # zh only
_ENDS = r"(?![^\W\d_])"
"""Word boundary, so that 打印机 (printer) does not match 打印 (printed by)."""
_TOTAL = re.compile(
    r"(?:本[页月年日]|全[年月]|当[年月日])?(?:合\s*计|总\s*计|小\s*计|累\s*计|共\s*计|共\s*\d+|total\b)",  # zh only
    re.IGNORECASE,
)
_SURE_FOOT = re.compile(
    rf"{_TOTAL.pattern}|(?:制表|填表|填报|经办|审核|复核)人(?!员)|备注|以上|[（(]?以下空白|注\s*\d"  # zh only
    rf"|(?:统计|录入|打印)(?:{_WHOSE}+{_ENDS}|\s*[:：])"  # zh only
    r"|(?:制表|填表|填报|经办|审核|复核|负责|审批|[（(]?[公盖]章|签[字名章]|说明|注[意释]?)"  # zh only
    rf"{_WHOSE}*{_ENDS}",
    re.IGNORECASE,
)
_FOOT = re.compile(
    rf"{_SURE_FOOT.pattern}|制表|填表|填报|经办|审核|复核|负责|审批|统计|录入|打印"  # zh only
    r"|[（(]?[公盖]章|签[字名章]|说明|注",  # zh only
    re.IGNORECASE,
)
_ONLY_TOTAL = re.compile(rf"\s*(?!共\s*\d){_TOTAL.pattern}[\s:：]*", re.IGNORECASE)  # zh only
_LABEL = re.compile(rf"\s*(?:{_SURE_FOOT.pattern})\s*[:：]", re.IGNORECASE)
_SENTENCE = re.compile(r"(?:本|此|该|数据|[*※])\D{7}|\D{8,}。$|第\s*\d+\s*页")  # zh only
_ERRORS = frozenset("#N/A #REF! #VALUE! #DIV/0! #NAME? #NUM! #NULL!".split())
_NOTHING = ""
DITTO = "同上"  # zh only


@dataclass(frozen=True, slots=True)
class Note:
    """A warning to show before the import is confirmed: a message id and its values."""

    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Read:
    """The result of parsing a table. If there are any faults, nothing should be imported."""

    rows: list[Row]
    notes: list[Note]
    faults: list[Fault]
    written: Mapping[str, str] = field(default_factory=dict)
    """Each column's heading as written in the file, by column key."""
    unread: Sequence[str] = ()
    """Unrecognised headings that have data below them."""
    layouts: Sequence[Layout] = ()

    @property
    def sheet(self) -> str:
        """The name of the sheet that was read."""
        return next((one.sheet for one in self.layouts if one.kind), "")


def read(book: Workbook, table: Table, told: Mapping[str, str] | None = None) -> Read:
    """Parse the sheet that has the table's headings; `told` holds the user's `Choices`.

    Cell errors are returned in `faults`. Raises `Refused` for missing or conflicting headings, or for no rows or
    too many.
    """
    return read_below(headings.find(book, table, Choices.of(told)), table)


def read_below(at: Headings, table: Table) -> Read:
    """Parse the rows below located headings, like `read`."""
    last = len(at.sheet.rows)
    while last > at.below and not any(at.sheet.rows[last - 1]):
        last -= 1
    require(last - at.below <= table.most, TOO_MANY_ROWS, rows=last - at.below, most=table.most)
    with headings.offer_layouts(at.layouts):
        reader = _Reader(at, table)
        for number in range(at.below, last):
            reader.row(number, at.sheet.rows[number])
        return reader.result()


def list_mapping_notes(layouts: Sequence[Layout], table: Table) -> list[Note]:
    """Return the notes on guessed columns, remembered choices and unread sheets."""
    notes = []
    others = "、".join(one.sheet for one in layouts if not one.kind)
    for layout in (one for one in layouts if one.kind):
        notes += [Note(RECALLED)] if layout.choices.recalled else []
        notes += [Note(OTHER_SHEETS, {"sheet": layout.sheet, "sheets": others})] if others else []
        notes += [
            Note(GUESSED, {"heading": one.heading or one.label, "column": table.by_key[one.key].heading})
            for one in layout.columns
            if one.guessed or (one.chosen and one.key and layout.choices.recalled)
        ]
    return notes


class _Reader:
    """Single-pass row parser that accumulates rows, faults and skipped lines."""

    def __init__(self, at: Headings, table: Table) -> None:
        """Prepare to parse a sheet's rows as `table`, below the headings located in `at`."""
        self.at, self.table = at, table
        self.columns = [
            (column, place, ColumnFormat(headings.with_unit(at, place), at.sheet.typed))
            for column in table.columns
            if (place := at.places.get(column.key)) is not None
        ]
        known = {place for _, place, _ in self.columns}
        self.width = max(
            max(at.written, default=0) + 1, 0 if at.sheet.typed else len(at.sheet.rows[at.below - 1])
        )
        self.counted = {
            p for p, name in at.written.items() if normalize_heading(name) in headings.NUMBERED
        } - known
        self.unknown = {
            place: name
            for place, name in at.written.items()
            if place not in known | self.counted and place not in at.chosen
        }
        self.constants = [
            column
            for column in table.columns
            if column.key not in at.places and at.choices.meanings.get(column.key, {}).get("")
        ]
        self.skipped = at.choices.list_skipped(at.sheet)
        self.noted: dict[tuple[str, str], list[int]] = {}
        """Row numbers by note and the text that it quotes."""
        self.above: dict[int, Value] = {}
        self.replaced: dict[tuple[str, str], str] = {}
        self.bare = set(range(self.width)) - at.written.keys()
        self.padded = self._padding()
        self.shared = self._merged()
        self.bands = {top for (top, left), (_, right) in at.sheet.merged if right - left >= 2}
        self.rows: list[Row] = []
        self.faults: list[Fault] = []
        self.passed: list[int] = []
        self.filled: dict[int, int] = {}
        self.before: dict[str, bool] = {}
        self.opened: dict[int, Value] = {}

    def _padding(self) -> int:
        """Return the row length up to which empty cells beyond the headings are just trailing delimiters.

        A stray comma also lengthens a row. That is ruled out if most rows are as long, or if the last column is
        always filled, because its value would then have been pushed beyond the headings.
        """
        if self.at.sheet.typed:
            return 0
        rows = [row for row in self.at.sheet.rows[self.at.below :] if any(row) and not is_foot(row[0])]
        lengths = Counter(map(len, rows))
        last = self.width - 1
        needed = any(at == last and one.required and not one.may_be_empty for one, at, _ in self.columns)
        if needed or (len(rows) > 2 and all(_cell(row, last) for row in rows)):
            return max(lengths, default=0)
        return next((length for length, count in lengths.items() if count > max(1, len(rows) / 2)), 0)

    def _merged(self) -> dict[tuple[int, int], Value]:
        """Return the values that vertically merged cells give to their lower rows, by (row, column)."""
        merging = {place for column, place, _ in self.columns if column.kind.merges}
        return {
            (row, left): _cell(self.at.sheet.rows[top], left)
            for (top, left), (bottom, _right) in self.at.sheet.merged
            if top >= self.at.below and left in merging
            for row in range(top + 1, min(bottom + 1, len(self.at.sheet.rows)))
        }

    def row(self, number: int, row: Sequence[Value]) -> None:
        """Parse one row and record it as data, as skipped (total, footer, repeated heading) or as faults."""
        filled = [
            place for place, cell in enumerate(row) if place not in self.counted and not _is_blank(cell)
        ]
        if not filled:
            return
        if self._is_left_out(number, filled):
            self._remember_cells(row, filled)
            return
        if self._is_heading(row) or _is_surely_foot([row[place] for place in filled]):
            self.passed.append(number)
            if len(filled) > 1 and _ONLY_TOTAL.fullmatch(str(row[filled[1]])):
                self.opened[filled[0]] = row[filled[0]]
            return
        cells, wrong = self._parse(number, row, filled)
        counts = any(place in self.counted and is_foot(row[place]) for place in range(min(2, len(row))))
        slip = len(wrong) == 1 and sum(map(bool, cells.values())) >= 3
        if counts or (wrong and self._is_beside_the_point(number, row, filled, slip)):
            self.passed.append(number)
            return
        self._remember_cells(row, filled)
        beside = list(self._beside(number, row, filled))
        if beside or wrong:
            self.faults += beside or wrong
            return
        self.before = {key: value != "" for key, value in cells.items()}
        self.opened = {}
        self.rows.append(Row(number + 1, cells))

    def _remember_cells(self, row: Sequence[Value], filled: Sequence[int]) -> None:
        """Record a record's cells, to which a ditto below it refers even if the record is left out."""
        self.above |= {place: row[place] for place in filled if row[place] != DITTO}

    def _is_left_out(self, number: int, filled: Sequence[int]) -> bool:
        """Return whether the user or the sheet's formatting excludes the row, and note it."""
        sheet = self.at.sheet
        reason, struck = sheet.hidden.get(number), set(sheet.struck.get(number, ())).intersection(filled)
        # A struck-out phone number is out of date; a struck-out name removes the person.
        naming = self.at.places.get("name", self.columns[0][1] if self.columns else 0)
        if struck and (naming in struck or 2 * len(struck) > len(filled)):
            reason = reason or STRUCK
        if number in self.skipped:
            why = SKIPPED
        elif reason and self.at.choices.hidden != READ:
            why = LEFT_OUT[reason]
        elif reason or struck:
            why = READ_ANYWAY
        else:
            return False
        self.noted.setdefault((why, ""), []).append(number + 1)
        return why != READ_ANYWAY

    def _parse(
        self, number: int, row: Sequence[Value], filled: Sequence[int]
    ) -> tuple[dict[str, Any], list[Fault]]:
        """Return a row's values by column key, and the faults of its invalid cells."""
        given: list[tuple[Column, Value, ColumnFormat]] = []
        for column, place, written in self.columns:
            cell = row[place] if place in filled else self.shared.get((number, place), _NOTHING)
            if place < filled[0] and column.may_be_empty and column.kind.merges:
                cell = self.opened.get(place, cell)  # a sub-district named only beside its subtotal
            given.append((column, cell, written))
        given += [(column, _NOTHING, ColumnFormat(column.heading)) for column in self.constants]
        cells, wrong = {}, []
        for column, cell, written in given:
            try:
                cells[column.key] = self._value(column, self._replace(column, cell), written)
            except CellError as no:
                heading = self.at.written.get(self.at.places.get(column.key, -1), column.heading)
                typed, options = kinds.as_text(cell), tuple(column.kind.words.values())
                if no.why == EMPTY_BELOW and column.kind.merges and column.kind is not kinds.NAME:
                    options = (DITTO, *options)
                key = column.key if typed or options else ""
                wrong.append(Fault(number + 1, no.why, {"column": heading, **no.facts}, key, typed, options))
        return cells, wrong

    def _replace(self, column: Column, cell: Value) -> Value:
        """Return what the user said the cell means, or else the cell; for a ditto, the cell above."""
        meanings = self.at.choices.meanings.get(column.key)
        if meanings and (typed := kinds.as_text(cell)) in meanings:
            cell = self.replaced[column.heading, typed] = meanings[typed]
        if cell == DITTO and column.kind.merges:
            return self.above.get(self.at.places.get(column.key, -1), _NOTHING)
        return cell

    def _is_beside_the_point(
        self, number: int, row: Sequence[Value], filled: Sequence[int], slip: bool
    ) -> bool:
        """Return whether a spreadsheet row that failed to parse is a total, signature, remark or merged title, and
        so can be skipped.

        `slip` means only one cell was invalid.
        """
        starts = (next(cell for cell in row if cell != ""), row[filled[0]])
        like_a_row = slip and not any(is_foot(row[place]) for place in filled[1:])
        if any(is_foot(cell, like_a_row=like_a_row) for cell in starts):
            return True
        return len(filled) == 1 and (number in self.bands or _SENTENCE.match(str(row[filled[0]])) is not None)

    def _value(self, column: Column, cell: Value, written: ColumnFormat) -> Any:
        """Parse one cell. Raises `CellError` if it is invalid, a formula error, or empty but required."""
        if cell == "" or (isinstance(cell, str) and not cell.strip()):
            if column.required and not column.may_be_empty:
                raise CellError(EMPTY_BELOW if self.before.get(column.key) else EMPTY)
            return column.kind.blank
        if cell == spreadsheet.NO_RESULT:
            raise CellError(NO_RESULT)
        if isinstance(cell, str) and cell[0] == "#" and cell.strip() in _ERRORS:
            raise CellError(SPOILT, cell)
        return column.kind.read(cell, written)

    def _is_heading(self, row: Sequence[Value]) -> bool:
        """Return whether the row repeats the headings, as at the top of each printed page."""
        return (
            self.at.first < self.at.below
            and (row == self.at.sheet.rows[self.at.first] or row == self.at.sheet.rows[self.at.below - 1])
        ) or all(
            place < len(row) and normalize_heading(row[place]) == normalize_heading(written.heading)
            for _, place, written in self.columns
        )

    def _beside(self, number: int, row: Sequence[Value], filled: Sequence[int]) -> Iterator[Fault]:
        """Yield faults for cells that have no heading, and record unknown columns that contain data."""
        if (
            not self.at.sheet.typed
            and len(row) > self.width
            and (len(row) > self.padded or any(str(cell).strip() for cell in row[self.width :]))
        ):
            yield Fault(number + 1, TOO_WIDE, {"typed": "，".join(map(str, row[self.width - 1 :]))[:40]})
            return
        for place in filled:
            if place >= self.width or place in self.bare:
                facts = {"cell": f"{letter(place)}{number + 1}", "typed": str(row[place])[:40]}
                yield Fault(number + 1, NO_HEADING if self.at.sheet.typed else TOO_WIDE, facts)
            elif place in self.unknown:
                self.filled.setdefault(place, number)
                if self.table.warn_about and (remark := self.table.warn_about.search(str(row[place]))):
                    self.noted.setdefault((REMARKED, remark[0]), []).append(number + 1)

    def result(self) -> Read:
        """Return the parsed table with its notes.

        Raises `Refused` (422) for no rows, conflicting duplicate columns, or unknown columns in a strict table.
        """
        require(self.rows or self.faults, NO_ROWS)
        for first, second in self.at.twice:
            if any(
                _cell(row, first) != _cell(row, second) != "" for row in self.at.sheet.rows[self.at.below :]
            ):
                raise Refused(TWICE, heading=self.at.written[second])
        headings = [self.unknown[place] for place in sorted(self.filled)]
        unread = "、".join(heading[:40] for heading in headings)
        require(not (self.table.strict and unread), UNKNOWN, heading=unread, headings=headings)
        notes = list_mapping_notes(self.at.layouts, self.table)
        notes += [] if self.at.sheet.formatting_known else [Note(NO_FORMATTING)]
        notes += [
            Note(why, {"rows": format_rows(numbers), "typed": typed})
            for (why, typed), numbers in self.noted.items()
        ]
        notes += [
            Note(REPLACED if typed else FILLED, {"column": column, "typed": typed, "meant": meant})
            for (column, typed), meant in self.replaced.items()
        ]
        notes += [Note(UNREAD, {"heading": unread})] if unread else []
        shared = {place for _, place in self.shared}
        notes += [Note(SHARED, {"heading": self.at.written[place]}) for place in sorted(shared)]
        if self.passed:
            notes.append(Note(PASSED, {"rows": format_rows([number + 1 for number in self.passed])}))
        written = {column.key: self.at.written[place] for column, place, _ in self.columns}
        written |= {column.key: column.heading for column in self.constants}
        return Read(self.rows, notes, self.faults, written, headings, self.at.layouts)


def _is_blank(cell: Value) -> bool:
    """Return whether a cell shows nothing."""
    return isinstance(cell, str) and not cell[:1].isalnum() and not (cell and clean_line(cell))


def _cell(row: Sequence[Value], at: int) -> Value:
    """Return the cell at a column index, or "" if the row is too short."""
    return row[at] if at < len(row) else ""


def is_foot(cell: Value, *, like_a_row: bool = False) -> bool:
    """Return whether a cell starts a footer line (total, signature or remark).

    With `like_a_row`, the line otherwise resembles data, so only unambiguous words count.
    """
    return (_SURE_FOOT if like_a_row else _FOOT).match(str(cell).strip()) is not None


def _is_surely_foot(cells: Sequence[Value]) -> bool:
    """Return whether the cells are clearly a total or a labelled signature or remark, even if they would parse as
    data.
    """
    if any(_ONLY_TOTAL.fullmatch(str(cell)) for cell in cells[:2]):
        return True
    if not _LABEL.match(str(cells[0])):
        return False
    return len(cells) <= 2 or any(_LABEL.match(str(cell)) for cell in cells[1:])


def is_total(cell: Value) -> bool:
    """Return whether a cell starts with a word for "total", such as 合计."""
    return _TOTAL.match(str(cell).strip()) is not None
