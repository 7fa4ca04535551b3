"""Read a project ledger into lines, without a database.

The steps: `sheet_tables` finds the tables, `outline` sorts their rows, `amounts` reads the money, `payment_rows`
joins the rows of one project, and `totals` compares the result with the sheet.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, NamedTuple

from micro_projects.execution.imported import amounts, payment_rows
from micro_projects.execution.imported.amounts import AmountCell, AmountReader
from micro_projects.execution.imported.outline import Outline, Record
from micro_projects.execution.imported.rules import RUNNING, UNDER_CONTRACT, ImportedLine
from micro_projects.execution.imported.sheet_tables import SheetTable, find_tables
from micro_projects.execution.imported.subheadings import TITLE_YEAR
from micro_projects.execution.imported.table import AMOUNT_KEYS, LEDGER, NOTHING, YEAR
from micro_projects.execution.imported.totals import Total, compute_total
from micro_projects.kernel import pii
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.tables import Choices, Note, ParsedTable, Table, Workbook, headings, read_workbook
from micro_projects.tables.reading import NO_ROWS, PASSED, list_mapping_notes, read_records
from micro_projects.tables.rows import Fault, Row, format_rows

AMOUNTS = ("budget", "contracted", "paid")
MOST = Money.yuan(100_000_000)
LONGEST_TEXT = 120

WHICH_UNIT = N_("无法确定金额单位是元还是万元，请选择。")
OTHER_UNIT = N_("此行金额单位与全表不一致，请统一单位或分两次导入。")
NO_YEAR = N_("无法确定项目所属年度，请填写。")
NO_BUDGET = N_("缺少预算金额，请补填或忽略此行。")
WRONG_AMOUNT = N_("金额为负数或超过一亿元，请核对金额和单位。")
OVERPAID = N_("项目尚未办结，但已支付金额超过合同金额或预算金额，请核对。如有变更，请填写变更后的合同金额。")
NO_PAID = N_("在办项目须提供已付金额，请指定“已支付”对应的列。如均未支付，请填 0。")
NOT_PUBLISHABLE = N_("“%(column)s”超过 120 字，或含银行卡号、手机号、证件号码。该内容将公开，请修改。")
REPEATED = N_("与第%(other)d行完全相同，请忽略此行。如确为两个项目，请在名称中加以区分。")
INCOMPLETE_TABLE = N_("第 %(row)d 行起的表格缺少“%(column)s”，请指定对应的列。如这些行不是项目，请忽略。")

YEAR_ABOVE = N_("第 %(rows)s 行未填年度，已沿用上一行的年度。")
ABOVE_BUDGET = N_("第 %(rows)s 行的合同或已付金额超过预算，请核对是否为多个项目共用的金额。")
KIND_GUESSED = N_("第 %(rows)s 行未填类别，已按项目名称归类，请核对。")
COMMUNITY_ABOVE = N_("第 %(rows)s 行未填社区，已沿用上一行的社区。")
BUDGET_ASSUMED = N_("第 %(rows)s 行未填预算金额，按合同金额或已付金额登记。")
UNPAID = N_(
    "第 %(rows)s 行的项目已完成但尚未付清，导入后仅作记录。如需在本系统支付尾款，请将进展填为“完工待验收”。"
)
FORMATS_UNREAD = N_(
    "无法识别此类文件（如 XLSB）中的公式错误、百分比和“万元”格式，金额可能有误。请另存为 XLSX 后上传，或逐项核对。"
)
TOTAL_DIFFERS = N_("“%(column)s”的表内合计为%(stated)s，已读取各行之和为%(sum)s，请核对。")

_WORKS = re.compile("工程|改造|修|建设|[新增扩改]建|[加安]装|铺设|翻新|整治|硬化|坡道")  # zh only
_GOODS = re.compile("采购|购[置买]|添置|配[置备]|更换|器材|设备|物资")  # zh only
_WITHOUT_AMOUNTS = Table(tuple(column for column in LEDGER.columns if column.key not in AMOUNT_KEYS))


class Entry(NamedTuple):
    """A line with its row number and its community as written."""

    row: int
    community: str
    line: ImportedLine


@dataclass(frozen=True, slots=True)
class Ledger:
    """A parsed ledger. `read` holds all notes and faults; `title` is the sheet's name and the text above the table."""

    entries: Sequence[Entry]
    read: ParsedTable
    title: str
    totals: Mapping[str, Total] = field(default_factory=dict)
    """By column key; empty while there are faults."""
    cells: Mapping[int, Sequence[AmountCell]] = field(default_factory=dict)
    """The amounts as written, by row number."""
    subheadings: Mapping[int, str] = field(default_factory=dict)
    """By row number, a subheading that was not understood; it may be a community's short name."""


def read_ledger(data: bytes, choices: Choices) -> Ledger:
    """Parse a ledger file. Raises `Refused` if it has no recognisable table."""
    return parse_ledger(read_workbook(data, with_formats=True), choices)


def parse_ledger(book: Workbook, choices: Choices) -> Ledger:
    tables, layouts = find_tables(book, choices)
    first = tables[0].header
    title = " ".join(
        [first.sheet.name, *(str(cell) for row in first.sheet.rows[: first.first] for cell in row)]
    )
    with headings.offer_layouts(layouts):
        sheet = _SheetReader(tables)
        require(sheet.rows or sheet.faults, NO_ROWS)
    joined = payment_rows.join_rows(sheet.rows, sheet.records)
    lines = _LineReader(title)
    for row in joined.rows:
        lines.add(row)
    faults = sorted([*sheet.faults, *joined.faults, *lines.faults], key=lambda fault: fault.line)
    totals = {} if faults else sheet.add_up(joined.rows)
    notes = [
        *([] if first.sheet.formatting_known else [Note(FORMATS_UNREAD)]),
        *(
            Note(TOTAL_DIFFERS, {"column": sheet.written[key], "stated": total.stated, "sum": total.added})
            for key, total in totals.items()
            if total.differs
        ),
        *list_mapping_notes(layouts, LEDGER),
        *{repr(note): note for note in sheet.notes}.values(),
        *joined.notes,
        *list_notes(sheet.noted | lines.noted),
    ]
    rows = [Row(row.line, dict.fromkeys(sheet.written) | dict(row.cells)) for row in joined.rows]
    read = ParsedTable(rows, notes, faults, sheet.written, sheet.unread, layouts)
    subheadings = {line: record.subheading for line, record in sheet.records.items() if record.subheading}
    return Ledger(lines.entries, read, title, totals, sheet.cells, subheadings)


def list_notes(rows: Mapping[str, Sequence[int]]) -> list[Note]:
    """Return one note for each message and its row numbers."""
    return [Note(message, {"rows": format_rows(numbers)}) for message, numbers in rows.items() if numbers]


class _SheetReader:
    """Parses the project rows of all the tables on a sheet."""

    def __init__(self, tables: Sequence[SheetTable]) -> None:
        self.outline = Outline(tables)
        self.records = {record.index + 1: record for record in self.outline.records}
        self.rows: list[Row] = []
        self.faults: list[Fault] = []
        self.notes = list(self.outline.notes)
        self.noted: defaultdict[str, list[int]] = defaultdict(list, {PASSED: self.outline.passed})
        self.written: dict[str, str] = {}
        self.unread: list[str] = []
        self.cells: dict[int, list[AmountCell]] = {}
        self.above: dict[str, Any] = {}
        self.readers = [AmountReader(table, self._list_records(table)) for table in tables]
        for reader in [reader for reader in self.readers if reader.is_unit_doubtful()] or self.readers:
            reader.unit = reader.table.header.choices.meanings.get("unit", {}).get("", "")
        for reader in self.readers:
            self._read_table(reader)
        self.faults += amounts.question_outliers(list(self.cells.values()))
        self._drop_incomplete_projects()

    def _list_records(self, table: SheetTable) -> list[Record]:
        return [
            self.records[line]
            for line in range(table.header.below + 1, table.end + 1)
            if line in self.records
        ]

    def _read_table(self, reader: AmountReader) -> None:
        """Parse one table's rows, or record what must be settled first."""
        table = reader.table
        header = reader.table.header
        read = read_records(
            replace(
                header,
                layouts=(),
                chosen={**header.chosen, **reader.columns, **dict.fromkeys(table.requested, "")},
            ),
            _WITHOUT_AMOUNTS,
            {record.index: record.defaults for record in self._list_records(table)},
        )
        self.notes += [*table.notes, *read.notes]
        self.unread += read.unread
        lines = sorted({row.line for row in read.rows} | {fault.line for fault in read.faults})
        if not lines:
            return
        headings.require_no_doubts(header, LEDGER)
        keys = {
            *header.places,
            *(key for key, meanings in header.choices.meanings.items() if meanings.get("")),
        }
        self.written = {
            key: header.written[position] for key, position in header.places.items()
        } | self.written
        if blockers := list(self._check_table(reader, keys, lines)):
            self.faults += blockers
            return
        self.cells |= {line: reader.read_row(self.records[line]) for line in lines}
        self.faults += [*read.faults, *reader.faults]
        self.notes += reader.notes
        for row in read.rows:
            cells = {**row.cells, **dict.fromkeys(keys.intersection(AMOUNT_KEYS))}
            for cell in self.cells[row.line]:
                cells[cell.key] = (cells.get(cell.key) or ZERO) + cell.amount
            self._fill_from_above(row.line, cells)
            self.rows.append(Row(row.line, cells))
            unit = str(table.get_cell(row.line - 1, "unit"))
            units = (reader.find_unit(self.records[row.line], position) for position in reader.columns)
            if unit and any(("万" in unit) != ("万" in other) for other in units):  # zh only
                self.faults.append(Fault(row.line, OTHER_UNIT))

    def _check_table(self, reader: AmountReader, keys: set[str], lines: Sequence[int]) -> Iterator[Fault]:
        """Yield the faults of a table that lacks a required column or a unit."""
        header = reader.table.header
        for column in (LEDGER.by_key[key] for key in LEDGER.needed if key not in keys):
            options = tuple(column.kind.words.values())
            facts = {"row": header.first + 1, "column": column.heading}
            for line in lines:
                if column.key not in self.records[line].defaults:
                    yield Fault(line, INCOMPLETE_TABLE, facts, column.key if options else "", options=options)
        if reader.is_unit_doubtful():
            yield Fault(header.below, WHICH_UNIT, key="unit", options=tuple(LEDGER.by_key["unit"].kind.words))

    def _fill_from_above(self, line: int, cells: dict[str, Any]) -> None:
        """Fill in a community or year that is written only in the first of its rows."""
        for key, message in (("community", COMMUNITY_ABOVE), ("year", YEAR_ABOVE)):
            is_empty = key in cells and not cells[key] and not (key == "year" and _find_dated_year(cells))
            if is_empty and self.above.get(key):
                cells[key] = self.above[key]
                self.noted[message].append(line)
        self.above = cells

    def _drop_incomplete_projects(self) -> None:
        """Keep only the projects whose rows were all read, so that no part passes for the whole."""
        firsts = {
            line: line if record.continues is None else record.continues + 1
            for line, record in self.records.items()
        }
        self.faults += [
            Fault(row.line, payment_rows.FIRST_ROW_LEFT_OUT, {"other": firsts[row.line]})
            for row in self.rows
            if firsts[row.line] not in self.cells and not row.cells["budget"]
        ]
        faulty = {firsts.get(fault.line) for fault in self.faults}
        self.rows = [row for row in self.rows if firsts[row.line] not in faulty]

    def add_up(self, rows: Sequence[Row]) -> dict[str, Total]:
        """Return the totals of the sheet's columns of amounts."""
        readers = {reader.table.end: reader for reader in self.readers}
        totals = {}
        for key in (key for key in AMOUNT_KEYS if key in self.written):
            stated = [
                (record, readers[record.table.end].read_total(record, key)) for record in self.outline.totals
            ]
            totals[key] = compute_total(key, rows, [(record, amount) for record, amount in stated if amount])
        return totals


class _LineReader:
    """Turns parsed rows into lines, noting whatever it fills in."""

    def __init__(self, title: str) -> None:
        years = set(TITLE_YEAR.findall(title))
        self.year = int(years.pop()) if len(years) == 1 else 0
        self.entries: list[Entry] = []
        self.faults: list[Fault] = []
        self.noted: defaultdict[str, list[int]] = defaultdict(list)
        self.seen: dict[tuple[str, ImportedLine], int] = {}

    def add(self, row: Row) -> None:
        line = self._build_line(row)
        if faults := list(self._check(row, line)):
            self.faults += faults
            return
        for message, applies in (
            (KIND_GUESSED, not row.cells.get("kind")),
            (ABOVE_BUDGET, max(line.contracted or ZERO, line.paid or ZERO) > line.budget),
            (BUDGET_ASSUMED, not row.cells["budget"]),
            (
                UNPAID,
                line.stage == "finished" and line.paid is not None and line.paid < (line.contracted or ZERO),
            ),
        ):
            if applies:
                self.noted[message].append(row.line)
        self.entries.append(Entry(row.line, row.cells.get("community", ""), line))

    def _build_line(self, row: Row) -> ImportedLine:
        cells = row.cells
        title = row.cells["title"]
        contracted = cells.get("varied") or cells.get("contracted") or None
        paid = cells.get("paid")
        stage = cells["stage"]
        return ImportedLine(
            year=cells.get("year") or _find_dated_year(cells) or self.year,
            batch=_get_text(cells, "batch"),
            title=title,
            kind=cells.get("kind")
            or ("works" if _WORKS.search(title) else "goods" if _GOODS.search(title) else "service"),
            stage="contracted" if stage == "approved" and (contracted or paid) else stage,
            budget=cells["budget"] or contracted or paid or ZERO,
            contracted=contracted,
            paid=paid,
            contractor=_get_text(cells, "contractor"),
            location=_get_text(cells, "location"),
            approved_on=_get_date(cells, "approved_on"),
            finished_on=None if stage in RUNNING else _get_date(cells, "finished_on"),
        )

    def _check(self, row: Row, line: ImportedLine) -> Iterator[Fault]:
        """Yield what keeps a line from being imported."""
        if not line.year:
            yield Fault(row.line, NO_YEAR, key="year")
        if not line.budget:
            yield Fault(row.line, NO_BUDGET)
        if not all(ZERO <= (row.cells.get(key) or ZERO) <= MOST for key in AMOUNT_KEYS):
            yield Fault(row.line, WRONG_AMOUNT)
        elif line.stage in RUNNING and (line.paid or ZERO) > (line.contracted or line.budget):
            yield Fault(row.line, OVERPAID)
        if line.stage in UNDER_CONTRACT and "paid" not in row.cells:
            yield Fault(row.line, NO_PAID, key="paid")
        for key in ("title", "batch", "contractor", "location"):
            if not _is_publishable(text := row.cells.get(key, "")):
                yield Fault(row.line, NOT_PUBLISHABLE, {"column": LEDGER.by_key[key].heading}, key, text)
        if (first := self.seen.setdefault((row.cells.get("community", ""), line), row.line)) != row.line:
            yield Fault(row.line, REPEATED, {"other": first})


def _find_dated_year(cells: Mapping[str, Any]) -> int:
    """Return the year in a row's batch or approval date, or 0."""
    match = YEAR.search(f"{cells.get('batch')} {cells.get('approved_on')}")
    return int(match[0]) if match else 0


def _get_text(cells: Mapping[str, Any], key: str) -> str:
    """Return a text cell, or "" for a placeholder such as a dash."""
    text: str = cells.get(key, "")
    return "" if NOTHING.fullmatch(text) else text


def _get_date(cells: Mapping[str, Any], key: str) -> date | None:
    """Return a date cell, or None if it names no day."""
    value = cells.get(key)
    return value if isinstance(value, date) else None


def _is_publishable(text: str) -> bool:
    """Return whether a text is short and free of personal numbers."""
    try:
        pii.require_no_personal_numbers(text[: LONGEST_TEXT + 1])
    except Refused:
        return False
    return len(text) <= LONGEST_TEXT
