"""Read a table from a workbook into typed rows, notes and errors, numbered as in a spreadsheet."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.kernel.text import clean_line
from micro_projects.tables import cell_types
from micro_projects.tables.choices import READ, Choices, Layout, letter
from micro_projects.tables.columns import CellError, Column, ColumnFormat, Table, normalize_heading
from micro_projects.tables.row_kinds import LEAVE_OUT, UNSORTED_BLANK, LeftOut
from micro_projects.tables.rows import Fault, Row, format_rows
from micro_projects.tables.workbook import FILTERED, FORMULA_ERRORS, HIDDEN, STRUCK, Value, Workbook
lazy from micro_projects.tables import headings, spreadsheet
lazy from micro_projects.tables.headings import Headings

TOO_MANY_ROWS = Refusal(
    "too_many_rows",
    N_("该文件有 %(rows)d 行，超过 %(most)d 行的上限，未能读取。"),
    N_("请拆分为多个文件，分次上传。"),
    413,
)
NO_ROWS = Refusal("no_lines", N_("文件中没有数据行。"), N_("请确认所选文件是否正确。"), 422)
UNKNOWN = Refusal(
    "unknown_column",
    N_("“%(heading)s”列含有内容，但列名无法识别，文件未读取。"),
    N_("请指定该列对应的内容，或选择不读取该列。"),
    422,
)
TWICE = Refusal(
    "column_twice",
    N_("列名“%(heading)s”出现两次且内容不同，文件未读取。"),
    N_("请选择读取其中一列，忽略另一列。"),
    422,
)

EMPTY = N_("“%(column)s”未填写。")
EMPTY_BELOW = N_("“%(column)s”未填写。如原为合并单元格，请取消合并后逐行填写。")
TOO_WIDE = N_(
    "该行的单元格数超过表头列数：“%(typed)s”。内容中的逗号会导致单元格被拆分，请直接上传原表格文件（XLSX）。"
)
NO_HEADING = N_("单元格 %(cell)s 的内容为“%(typed)s”，但该列没有列名。请补充列名，或清空该单元格。")
NO_RESULT = N_(
    "“%(column)s”为公式，但文件中未保存计算结果。请用表格软件打开并保存后重新上传，或直接输入内容。"
)
SPOILT = N_("“%(column)s”的公式出错（“%(typed)s”），请直接输入内容。")

UNREAD = N_("以下列的列名无法识别，未读取：%(heading)s。")
PASSED = N_("第 %(rows)s 行为合计、签名、说明或重复的列名，未读取。")
SHARED = N_("“%(heading)s”含合并单元格，其内容已填入对应各行。")
GUESSED = N_("已根据列名和内容将“%(heading)s”识别为“%(column)s”，请核对。")
RECALLED = N_("该表格的列名与此前导入的相同，已沿用当时的设置。")
REPLACED = N_("已将“%(column)s”中的“%(typed)s”识别为“%(meant)s”。")
FILLED = N_("未填写“%(column)s”的行均按“%(meant)s”读取。")
OTHER_SHEETS = N_("仅读取了工作表“%(sheet)s”，未读取：%(sheets)s。")
SKIPPED = N_("已按您的选择跳过第 %(rows)s 行。")
SORTED_OUT = N_("第 %(rows)s 行的“%(column)s”为“%(typed)s”，未计入。")
BLANK_SORTED_OUT = N_("第 %(rows)s 行的“%(column)s”未填写，未计入。")
LEFT_OUT = {
    HIDDEN: N_("第 %(rows)s 行在表格中已隐藏，未读取。"),
    FILTERED: N_("第 %(rows)s 行在表格中被筛选隐藏，未读取。"),
    STRUCK: N_("第 %(rows)s 行带有删除线，未读取。"),
}
READ_ANYWAY = N_("第 %(rows)s 行已隐藏或带有删除线，系统已照常读取，请核对。")
NO_FORMATTING = N_("无法判断该文件是否有隐藏或带删除线的行，已全部读取，请核对。")
COMMENTED = N_("第 %(rows)s 行带有批注，请在原表格中核对。")
REMARKED = N_("第 %(rows)s 行标有“%(typed)s”，系统已照常读取。如不应导入，请选择跳过这些行。")

_SIGNER_SUFFIX = "(?:[人员处栏]|单位|部门|机关|日期|时间|意见|说明|事项|须知|盖章|签[字名章])"  # zh only
_WORD_END = r"(?![^\W\d_])"
"""Word boundary, so that 打印机 (printer) does not match 打印 (printed by)."""
_TOTAL = re.compile(
    r"(?:本[页月年日]|全[年月]|当[年月日])?(?:合\s*计|总\s*计|小\s*计|累\s*计|共\s*计|共\s*\d+|total\b)",  # zh only
    re.IGNORECASE,
)
_CERTAIN_FOOTER = re.compile(
    rf"{_TOTAL.pattern}|(?:制表|填表|填报|经办|审核|复核)人(?!员)|备注|以上|[（(]?以下空白|注\s*\d"  # zh only
    rf"|(?:统计|录入|打印)(?:{_SIGNER_SUFFIX}+{_WORD_END}|\s*[:：])"  # zh only
    r"|(?:制表|填表|填报|经办|审核|复核|负责|审批|[（(]?[公盖]章|签[字名章]|说明|注[意释]?)"  # zh only
    rf"{_SIGNER_SUFFIX}*{_WORD_END}",
    re.IGNORECASE,
)
_FOOTER = re.compile(
    rf"{_CERTAIN_FOOTER.pattern}|制表|填表|填报|经办|审核|复核|负责|审批|统计|录入|打印"  # zh only
    r"|[（(]?[公盖]章|签[字名章]|说明|注",  # zh only
    re.IGNORECASE,
)
_ONLY_TOTAL = re.compile(rf"\s*(?!共\s*\d){_TOTAL.pattern}[\s:：]*", re.IGNORECASE)  # zh only
_LABEL = re.compile(rf"\s*(?:{_CERTAIN_FOOTER.pattern})\s*[:：]", re.IGNORECASE)
_SENTENCE = re.compile(r"(?:本|此|该|数据|[*※])\D{7}|\D{8,}。$|第\s*\d+\s*页")  # zh only
_NOTHING = ""
DITTO = N_("同上")
_DITTO_MARKS = frozenset((DITTO, *"同前 〃 〃〃 々 ″ ′′ \" ＂ “ ” 〞 '' ditto".split()))  # zh only


@dataclass(frozen=True, slots=True)
class Note:
    """A warning to show before the import is confirmed: a message id and its values."""

    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class ParsedTable:
    """The result of parsing a table. If there are any faults, nothing should be imported."""

    rows: list[Row]
    notes: list[Note]
    faults: list[Fault]
    written: Mapping[str, str] = field(default_factory=dict)
    """Each column's heading as written in the file, by column key."""
    unread: Sequence[str] = ()
    """Unrecognised headings that have data below them."""
    layouts: Sequence[Layout] = ()
    left_out: Sequence[LeftOut] = ()
    """The rows that a column of kinds keeps out of `rows`."""

    @property
    def sheet(self) -> str:
        return next((layout.sheet for layout in self.layouts if layout.kind), "")


def read(book: Workbook, table: Table, told: Mapping[str, str] | None = None) -> ParsedTable:
    """Parse the sheet that has the table's headings; `told` holds the user's `Choices`.

    Cell errors are returned in `faults`. Raises `Refused` for missing or conflicting headings, or for no rows or
    too many.
    """
    return read_below(headings.find(book, table, Choices.of(told)), table)


def read_below(
    at: Headings, table: Table, defaults: Mapping[int, Mapping[str, Value] | None] | None = None
) -> ParsedTable:
    """Parse the rows below located headings.

    `defaults` gives zero-based rows values for empty cells by key, or None if the caller reads one.
    """
    defaults = defaults or {}
    last = len(at.sheet.rows)
    while last > at.below and not any(at.sheet.rows[last - 1]):
        last -= 1
    require(last - at.below <= table.most, TOO_MANY_ROWS, rows=last - at.below, most=table.most)
    with headings.offer_layouts(at.layouts):
        reader = _RowParser(at, table)
        for number in range(at.below, last):
            if (row_defaults := defaults.get(number, {})) is not None:
                reader.row(number, at.sheet.rows[number], row_defaults)
        require(reader.rows or reader.faults or reader.left_out or defaults, NO_ROWS)
        return reader.result()


def read_records(at: Headings, table: Table, records: Mapping[int, Mapping[str, Value]]) -> ParsedTable:
    """Parse rows that the caller knows to be records.

    No row is taken for a total or remark; `records` gives zero-based rows their default values.
    """
    reader = _RowParser(at, table)
    for number, defaults in records.items():
        reader.add_record(number, at.sheet.rows[number], defaults)
    return reader.result()


def list_mapping_notes(layouts: Sequence[Layout], table: Table) -> list[Note]:
    """Return the notes on guessed columns, remembered choices and unread sheets."""
    notes = []
    unread_sheets = "、".join(sheet_layout.sheet for sheet_layout in layouts if not sheet_layout.kind)
    for layout in (sheet_layout for sheet_layout in layouts if sheet_layout.kind):
        notes += [Note(RECALLED)] if layout.choices.recalled else []
        notes += (
            [Note(OTHER_SHEETS, {"sheet": layout.sheet, "sheets": unread_sheets})] if unread_sheets else []
        )
        notes += [
            Note(
                GUESSED,
                {"heading": column.heading or column.label, "column": table.by_key[column.key].heading},
            )
            for column in layout.columns
            if column.guessed or (column.chosen and column.key and layout.choices.recalled)
        ]
    return notes


class _RowParser:
    """Single-pass row parser that accumulates rows, faults and skipped lines."""

    def __init__(self, at: Headings, table: Table) -> None:
        self.at = at
        self.table = table
        self.columns = [
            (column, position, ColumnFormat(headings.with_unit(at, position), at.sheet.typed))
            for column in table.columns
            if (position := at.places.get(column.key)) is not None
        ]
        mapped_positions = {position for _, position, _ in self.columns}
        self.width = max(
            max(at.written, default=0) + 1, 0 if at.sheet.typed else len(at.sheet.rows[at.below - 1])
        )
        self.counted = {
            position for position, name in at.written.items() if normalize_heading(name) in headings.NUMBERED
        } - mapped_positions
        self.unknown = {
            position: name
            for position, name in at.written.items()
            if position not in mapped_positions | self.counted and position not in at.chosen
        }
        self.constants = [
            column
            for column in table.columns
            if column.key not in at.places and at.choices.meanings.get(column.key, {}).get("")
        ]
        self.sorters = {
            column.key: position
            for column, position, _ in self.columns
            if column.kind.sorts and any(_get_cell(row, position) != "" for row in at.sheet.rows[at.below :])
        }
        self.left_out: list[LeftOut] = []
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
        last_is_required = any(
            position == last and column.required and not column.may_be_empty
            for column, position, _ in self.columns
        )
        if last_is_required or (len(rows) > 2 and all(_get_cell(row, last) for row in rows)):
            return max(lengths, default=0)
        return next((length for length, count in lengths.items() if count > max(1, len(rows) / 2)), 0)

    def _merged(self) -> dict[tuple[int, int], Value]:
        """Return the values that vertically merged cells give to their lower rows, by (row, column)."""
        mergeable_positions = {position for column, position, _ in self.columns if column.kind.merges}
        return {
            (row, left): _get_cell(self.at.sheet.rows[top], left)
            for (top, left), (bottom, _right) in self.at.sheet.merged
            if top >= self.at.below and left in mergeable_positions
            for row in range(top + 1, min(bottom + 1, len(self.at.sheet.rows)))
        }

    def row(self, number: int, row: Sequence[Value], defaults: Mapping[str, Value]) -> None:
        """Parse one row and record it as data, as skipped (total, footer, repeated heading) or as faults."""
        filled = [
            position
            for position, cell in enumerate(row)
            if position not in self.counted and not _is_blank(cell)
        ]
        if not filled:
            return
        if self._is_left_out(number, filled):
            self._remember_cells(row, filled)
            return
        if self._is_heading(row) or _is_certain_footer([row[position] for position in filled]):
            self.passed.append(number)
            if len(filled) > 1 and _ONLY_TOTAL.fullmatch(str(row[filled[1]])):
                self.opened[filled[0]] = row[filled[0]]
            return
        cells, faults = self._parse(number, row, filled, defaults)
        is_footer = any(
            position in self.counted and is_foot(row[position]) for position in range(min(2, len(row)))
        )
        has_single_error = len(faults) == 1 and sum(map(bool, cells.values())) >= 3
        if is_footer or (faults and self._is_beside_the_point(number, row, filled, has_single_error)):
            self.passed.append(number)
            return
        self._store(number, row, filled, cells, faults)

    def add_record(self, number: int, row: Sequence[Value], defaults: Mapping[str, Value]) -> None:
        """Parse a row that is known to be a record."""
        filled = [position for position, cell in enumerate(row) if not _is_blank(cell)]
        if not filled or self._is_left_out(number, filled):
            self._remember_cells(row, filled)
        else:
            self._store(number, row, filled, *self._parse(number, row, filled, defaults))

    def _store(
        self,
        number: int,
        row: Sequence[Value],
        filled: Sequence[int],
        cells: dict[str, Any],
        faults: list[Fault],
    ) -> None:
        self._remember_cells(row, filled)
        stray_faults = list(self._beside(number, row, filled))
        # The other cells of a row that is left out need not be valid.
        if (key := next((key for key in self.sorters if cells.get(key) is False), "")) and not stray_faults:
            position = self.sorters[key]
            cell = row[position] if position in filled else self.shared.get((number, position), _NOTHING)
            typed = cell_types.as_text(self.above.get(position, cell) if is_ditto(cell) else cell)
            self.left_out.append(LeftOut(number + 1, key, typed))
            return
        if comments := self.at.sheet.comments.get(number):
            self.noted.setdefault((COMMENTED, ""), []).append(number + 1)
            self._note_remark(number, " ".join(comments.values()))
        if stray_faults or faults:
            self.faults += stray_faults or faults
            return
        self.before = {key: value != "" for key, value in cells.items()}
        self.opened = {}
        self.rows.append(Row(number + 1, cells))

    def _remember_cells(self, row: Sequence[Value], filled: Sequence[int]) -> None:
        """Record a record's cells, to which a ditto below it refers even if the record is left out."""
        self.above |= {position: row[position] for position in filled if not is_ditto(row[position])}

    def _is_left_out(self, number: int, filled: Sequence[int]) -> bool:
        """Return whether the user or the sheet's formatting excludes the row, and note it."""
        sheet = self.at.sheet
        reason = sheet.hidden.get(number)
        struck = set(sheet.struck.get(number, ())).intersection(filled)
        # A struck-out phone number is out of date; a struck-out name removes the person.
        name_position = self.at.places.get("name", self.columns[0][1] if self.columns else 0)
        if struck and (name_position in struck or 2 * len(struck) > len(filled)):
            reason = reason or STRUCK
        if number in self.skipped:
            message = SKIPPED
        elif reason and self.at.choices.hidden != READ:
            message = LEFT_OUT[reason]
        elif reason or struck:
            message = READ_ANYWAY
        else:
            return False
        self.noted.setdefault((message, ""), []).append(number + 1)
        return message != READ_ANYWAY

    def _parse(
        self, number: int, row: Sequence[Value], filled: Sequence[int], defaults: Mapping[str, Value]
    ) -> tuple[dict[str, Any], list[Fault]]:
        """Return a row's values by column key, and the faults of its invalid cells."""
        inputs: list[tuple[Column, Value, ColumnFormat]] = []
        for column, position, column_format in self.columns:
            cell = row[position] if position in filled else self.shared.get((number, position), _NOTHING)
            if column.kind.sorts and is_ditto(cell):  # the question is about the kind, not the mark
                cell = self.above.get(position, _NOTHING)
            if position < filled[0] and column.may_be_empty and column.kind.merges:
                cell = self.opened.get(position, cell)  # a sub-district named only beside its subtotal
            inputs.append((column, cell, column_format))
        inputs += [(column, _NOTHING, ColumnFormat(column.heading)) for column in self.constants]
        if defaults:
            absent = sorted(defaults.keys() - {column.key for column, _, _ in inputs})
            inputs += [(self.table.by_key[key], _NOTHING, ColumnFormat("")) for key in absent]
            inputs = [
                (column, defaults.get(column.key, cell) if cell == _NOTHING else cell, column_format)
                for column, cell, column_format in inputs
            ]
        cells = {}
        faults = []
        for column, cell, column_format in inputs:
            try:
                cells[column.key] = self._value(column, self._replace(column, cell), column_format)
            except CellError as error:
                heading = self.at.written.get(self.at.places.get(column.key, -1), column.heading)
                cell_text = cell_types.as_text(cell)
                options = tuple(column.kind.words.values())
                if error.why == EMPTY_BELOW and column.kind.merges and column.kind is not cell_types.NAME:
                    options = (DITTO, *options)
                key = column.key if cell_text or options else ""
                faults.append(
                    Fault(number + 1, error.why, {"column": heading, **error.facts}, key, cell_text, options)
                )
        return cells, faults

    def _replace(self, column: Column, cell: Value) -> Value:
        """Return what the user said the cell means, or else the cell; for a ditto, the cell above."""
        meanings = self.at.choices.meanings.get(column.key)
        if meanings and (cell_text := cell_types.as_text(cell)) in meanings:
            cell = meanings[cell_text]
            if cell != LEAVE_OUT:  # such rows have a note of their own
                self.replaced[column.heading, cell_text] = cell
        if is_ditto(cell) and column.kind.merges:
            return self.above.get(self.at.places.get(column.key, -1), _NOTHING)
        return cell

    def _is_beside_the_point(
        self, number: int, row: Sequence[Value], filled: Sequence[int], has_single_error: bool
    ) -> bool:
        """Return whether a failed row is a total, signature, remark or merged title, and can be skipped."""
        first_cells = (next(cell for cell in row if cell != ""), row[filled[0]])
        like_a_row = has_single_error and not any(is_foot(row[position]) for position in filled[1:])
        if any(is_foot(cell, like_a_row=like_a_row) for cell in first_cells):
            return True
        return len(filled) == 1 and (number in self.bands or _SENTENCE.match(str(row[filled[0]])) is not None)

    def _value(self, column: Column, cell: Value, column_format: ColumnFormat) -> Any:
        """Parse one cell. Raises `CellError` if it is invalid, a formula error, or empty but required."""
        if cell == "" or (isinstance(cell, str) and not cell.strip()):
            if column.required and not column.may_be_empty:
                raise CellError(EMPTY_BELOW if self.before.get(column.key) else EMPTY)
            if column.key in self.sorters and column.kind.blank is None:
                raise CellError(UNSORTED_BLANK)
            return column.kind.blank
        if cell == spreadsheet.NO_RESULT:
            raise CellError(NO_RESULT)
        if isinstance(cell, str) and cell[0] == "#" and cell.strip() in FORMULA_ERRORS:
            raise CellError(SPOILT, cell)
        return column.kind.read(cell, column_format)

    def _is_heading(self, row: Sequence[Value]) -> bool:
        """Return whether the row repeats the headings, as at the top of each printed page."""
        return (
            self.at.first < self.at.below
            and (row == self.at.sheet.rows[self.at.first] or row == self.at.sheet.rows[self.at.below - 1])
        ) or all(
            position < len(row)
            and normalize_heading(row[position]) == normalize_heading(column_format.heading)
            for _, position, column_format in self.columns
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
        for position in filled:
            if position >= self.width or position in self.bare:
                facts = {"cell": f"{letter(position)}{number + 1}", "typed": str(row[position])[:40]}
                yield Fault(number + 1, NO_HEADING if self.at.sheet.typed else TOO_WIDE, facts)
            elif position in self.unknown:
                self.filled.setdefault(position, number)
                self._note_remark(number, str(row[position]))

    def _note_remark(self, number: int, text: str) -> None:
        if self.table.warn_about and (remark := self.table.warn_about.search(text)):
            self.noted.setdefault((REMARKED, remark[0]), []).append(number + 1)

    def result(self) -> ParsedTable:
        """Return the parsed table with its notes.

        Refuse conflicting duplicate columns, and unknown columns in a strict table.
        """
        for first, second in self.at.twice:
            if any(
                _get_cell(row, first) != _get_cell(row, second) != ""
                for row in self.at.sheet.rows[self.at.below :]
            ):
                raise Refused(TWICE, heading=self.at.written[second])
        headings = [self.unknown[position] for position in sorted(self.filled)]
        unread = "、".join(heading[:40] for heading in headings)
        require(not (self.table.strict and unread), UNKNOWN, heading=unread, headings=headings)
        notes = list_mapping_notes(self.at.layouts, self.table)
        notes += [] if self.at.sheet.formatting_known else [Note(NO_FORMATTING)]
        notes += [
            Note(message, {"rows": format_rows(numbers), "typed": cell_text})
            for (message, cell_text), numbers in self.noted.items()
        ]
        notes += [
            Note(
                REPLACED if cell_text else FILLED,
                {"column": column, "typed": cell_text, "meant": replacement},
            )
            for (column, cell_text), replacement in self.replaced.items()
        ]
        notes += self._note_left_out()
        notes += [Note(UNREAD, {"heading": unread})] if unread else []
        merged_positions = {position for _, position in self.shared}
        notes += [
            Note(SHARED, {"heading": self.at.written[position]}) for position in sorted(merged_positions)
        ]
        if self.passed:
            notes.append(Note(PASSED, {"rows": format_rows([number + 1 for number in self.passed])}))
        heading_texts = {column.key: self.at.written[position] for column, position, _ in self.columns}
        heading_texts |= {column.key: column.heading for column in self.constants}
        return ParsedTable(
            self.rows, notes, self.faults, heading_texts, headings, self.at.layouts, self.left_out
        )

    def _note_left_out(self) -> Iterator[Note]:
        lines: dict[tuple[str, str], list[int]] = {}
        for row in self.left_out:
            lines.setdefault((self.at.written[self.sorters[row.key]], row.value), []).append(row.line)
        for (heading, typed), numbers in lines.items():
            facts = {"rows": format_rows(numbers), "column": heading, "typed": typed[:40]}
            yield Note(SORTED_OUT if typed else BLANK_SORTED_OUT, facts)


def _is_blank(cell: Value) -> bool:
    return isinstance(cell, str) and not cell[:1].isalnum() and not (cell and clean_line(cell))


def _get_cell(row: Sequence[Value], position: int) -> Value:
    return row[position] if position < len(row) else ""


def is_foot(cell: Value, *, like_a_row: bool = False) -> bool:
    """Detect a total, signature or remark; with `like_a_row`, only unambiguous words count."""
    return (_CERTAIN_FOOTER if like_a_row else _FOOTER).match(str(cell).strip()) is not None


def _is_certain_footer(cells: Sequence[Value]) -> bool:
    """Detect a clear total or a labelled signature or remark, even if it would parse as data."""
    if any(_ONLY_TOTAL.fullmatch(str(cell)) for cell in cells[:2]):
        return True
    if not _LABEL.match(str(cells[0])):
        return False
    return len(cells) <= 2 or any(_LABEL.match(str(cell)) for cell in cells[1:])


def is_total(cell: Value) -> bool:
    return _TOTAL.match(str(cell).strip()) is not None


def is_ditto(cell: Value) -> bool:
    """Return whether a cell stands for the one above it."""
    return isinstance(cell, str) and cell.strip() in _DITTO_MARKS
