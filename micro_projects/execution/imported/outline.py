"""Sort a ledger's rows into projects, subheadings, totals and remarks. A doubtful row is a project. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from micro_projects.execution.imported.sheet_tables import SheetTable
from micro_projects.execution.imported.subheadings import (
    SECTION_NUMBERING,
    Subheading,
    nest_subheading,
    parse_subheading,
)
from micro_projects.execution.imported.table import AMOUNT_KEYS, NOTHING, YEAR, is_stage
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Note, cell_types, headings
from micro_projects.tables.columns import MONEY_UNIT, normalize_heading
from micro_projects.tables.reading import is_ditto, is_foot, is_total
from micro_projects.tables.workbook import Value

SUBHEADING_READ = N_("第 %(row)d 行为小标题，其下项目按“%(meant)s”读取。")
SUBHEADING_UNREAD = N_("第 %(row)d 行“%(typed)s”按小标题处理，不计为项目。")

_TOTAL = re.compile(
    r"(?:.{0,20}([合小总]计)|(?:本[页月年])?[共累]计|共(?=\d)|total)"  # zh only
    r"(?:金额|\(.*\)|:.*|共?\d+[个项].*)?",  # zh only
    re.IGNORECASE,
)
_UNIT_LINE = re.compile(rf"单位[:为(](?:人民币)?({MONEY_UNIT})(?!\w)|\(({MONEY_UNIT})\)$")  # zh only
_FIGURE = re.compile(r"[^\d:]{0,3}\d[\d,.]*[^\d:年]{0,4}|#.+")  # zh only
_REMARK = re.compile(
    r"[本此该]表|数据(?:来源|截)|[*※]|.{8,}[。;]$|第\d+页|附件\d*$|20\d\d[年./-]\d+[月./-]"  # zh only
    r"|\w{0,6}(?:人|电话|方式|日期|时间|单位|领导)(?:\(\w+\))?:"  # zh only
)
_COLUMN_CAPTION = re.compile("[栏列行序][次号目]|[*—]+")  # zh only
_COLUMN_NUMBER = re.compile(r"[第栏列]?(\d\d?|[A-Za-z甲乙丙丁戊己庚辛])[栏列]?(?:[=≥≤/].+)?")  # zh only
_SENDER = re.compile(r"(?:填报|填表|申报)?单位(?:名称)?(?:\(\w+\))?:")  # zh only


@dataclass(frozen=True, slots=True)
class Record:
    """A row of figures, with what the rows above say about it."""

    table: SheetTable
    index: int
    """The zero-based row."""
    defaults: Mapping[str, Value] = field(default_factory=dict)
    """Values for its empty cells, by column key."""
    units: Mapping[int, str] = field(default_factory=dict)
    """Units declared below the headings, by column."""
    table_unit: str = ""
    subheading: str = ""
    continues: int | None = None
    """The row whose title it shares through a merged or empty cell."""
    total: str = ""
    """The word that marks it as a total."""


class Outline:
    """A sheet's rows by what they are."""

    def __init__(self, tables: Sequence[SheetTable]) -> None:
        """Sort the rows of a sheet's tables. Raises `Refused` if the rows to skip are invalid."""
        self.records: list[Record] = []
        self.totals: list[Record] = []
        self.passed: list[int] = []
        """Row numbers of totals, remarks and further headings."""
        self.notes: list[Note] = []
        first = tables[0].header
        self._skipped = first.choices.list_skipped(first.sheet)
        self._titles = [_list_texts(row) for row in first.sheet.rows[: first.first]]
        self._open: list[Subheading] = []
        self._units: dict[int, str] = {}
        self._next_unit = self._table_unit = ""
        for index, texts in enumerate(self._titles):
            self._next_unit = _find_unit(texts) or self._next_unit
            subheading = parse_subheading("、".join(texts.values()))
            is_title = re.search("台账|表|清单|实事", subheading.text)  # zh only
            if subheading.is_plain and not is_title and not any(map(_SENDER.match, texts.values())):
                self._open_subheading(index, subheading)
        for table in tables:
            self.passed += [] if table is tables[0] else [table.header.first + 1]
            self._sort_rows(table)

    def _sort_rows(self, table: SheetTable) -> None:
        header = table.header
        self._table_unit = self._next_unit or self._table_unit
        self._next_unit = ""
        self._units = {}
        title = header.places.get("title")
        self._wide = {top for (top, left), (_, right) in header.sheet.merged if right - left >= 2}
        self._title_rows = {
            index: top
            for (top, left), (bottom, _) in header.sheet.merged
            if left == title and top >= header.below
            for index in range(top + 1, bottom + 1)
        }
        self._serials = {
            position
            for position, name in header.written.items()
            if normalize_heading(name) in headings.NUMBERED
        }
        for index in range(header.below, table.end):
            texts = _list_texts(header.sheet.rows[index])
            if any(
                position not in self._serials
                or re.search(r"[^\d.…]", text)
                or _is_year(table, index, position)
                for position, text in texts.items()
            ):
                self._sort_row(table, index, texts)

    def _sort_row(self, table: SheetTable, index: int, texts: Mapping[int, str]) -> None:
        """Sort a row, given its filled cells by column."""
        record = Record(
            table, index, units=self._units, table_unit=self._table_unit, total=_find_total(table, texts)
        )
        if _numbers_columns(texts) or texts in self._titles:
            self._read_remark(record, texts)
        elif self._is_project(record, texts) or index in self._skipped:
            self._add_record(record)
        elif record.total:
            self._add_total(record, texts)
        elif index in self._title_rows:
            self._add_record(record)
        elif _is_remark(record, texts):
            self._read_remark(record, texts)
        elif subheading := self._find_subheading(record, texts):
            self._declare_unit(record, texts)
            self._open_subheading(index, subheading)
        else:
            self._add_record(record)

    def _is_project(self, record: Record, texts: Mapping[int, str]) -> bool:
        """Return whether a row has a title together with a stage or a serial number."""
        places = record.table.header.places
        title, stage = (texts.get(places.get(key, -1), "") for key in ("title", "stage"))
        if is_stage(stage) and not (
            record.total and stage.endswith("%")
        ):  # a total may state overall progress
            return bool(title) and not (is_total(title) and _TOTAL.fullmatch(title))
        is_numbered = any(texts.get(position, "").isdecimal() for position in self._serials)
        return bool(title) and is_numbered and not _TOTAL.fullmatch(title)

    def _add_total(self, record: Record, texts: Mapping[int, str]) -> None:
        """Record a total. One that is numbered, or precedes all projects, may be a subheading too."""
        self.totals.append(record)
        self.passed.append(record.index + 1)
        subheading = _parse_labels(record, texts)
        is_sibling = any(
            old.values.keys() == subheading.values.keys() and old.values != subheading.values
            for old in self._open
        )
        if subheading.is_plain and (subheading.numbering or is_sibling or not self.records):
            self._open_subheading(record.index, subheading)

    def _read_remark(self, record: Record, texts: Mapping[int, str]) -> None:
        """Pass over a remark, keeping a unit or a reporting community that it declares."""
        self.passed.append(record.index + 1)
        self._declare_unit(record, texts)
        for text in filter(_SENDER.match, texts.values()):
            subheading = parse_subheading(text)
            if "community" in subheading.values and _is_caption(record):
                self._open_subheading(record.index, subheading)

    def _declare_unit(self, record: Record, texts: Mapping[int, str]) -> None:
        """Apply the unit that a row declares to the rows, or the table, below it."""
        if headings.is_units(list(texts.values())) and not (len(texts) == 1 and _find_unit(texts)):
            self._units = {
                position: match[0]
                for position, text in texts.items()
                if (match := re.search(MONEY_UNIT, text))
            }
        elif unit := _find_unit(texts):
            self._next_unit = unit
            self._units = dict.fromkeys(record.table.header.written, unit)

    def _find_subheading(self, record: Record, texts: Mapping[int, str]) -> Subheading | None:
        """Return the subheading that a row is, unless it may be a project or a payment."""
        places = record.table.header.places
        subheading = _parse_labels(record, texts)
        if _has_figures(record, texts):
            is_group = subheading.is_plain and (subheading.numbering or min(texts) in self._serials)
            return subheading if is_group and places.get("stage") not in texts else None
        if record.index in self._wide and len(texts) == 1:
            return subheading
        if places.get("title") not in texts:
            is_label = len(texts) == 1 and min(texts) < places.get("title", 1)
            if is_label and min(texts) == places.get("community") and not subheading.values:
                return subheading._replace(values={"community": subheading.text})
            return subheading if is_label or subheading.is_plain or _is_caption(record) else None
        if subheading.numbering in SECTION_NUMBERING and len(texts.keys() - self._serials) == 1:
            return subheading
        # 平安社区 may be a project, if communities have a column or nothing follows.
        is_last = not any(map(any, record.table.header.sheet.rows[record.index + 1 : record.table.end]))
        may_be_title = subheading.text == subheading.values.get("community") and (
            "community" in places or is_last
        )
        if _is_caption(record) and (
            subheading.is_plain or re.search("台账|表$|清单", subheading.text)
        ):  # zh only
            return subheading
        return subheading if subheading.is_plain and not may_be_title else None

    def _open_subheading(self, index: int, subheading: Subheading) -> None:
        """Put a subheading in force and note how it was understood."""
        self._open = nest_subheading(self._open, subheading)
        meant = "、".join(dict.fromkeys(self._open[-1].values.values()))
        facts = {"row": index + 1, "typed": subheading.text[:40], "meant": meant[:40]}
        self.notes.append(Note(SUBHEADING_READ if meant else SUBHEADING_UNREAD, facts))

    def _add_record(self, record: Record) -> None:
        """Record a project's row, or a further row of the project above."""
        table = record.table
        defaults: dict[str, Value] = {
            key: value for outer in self._open for key, value in outer.values.items()
        }
        unexplained = next((outer.text for outer in reversed(self._open) if not outer.values), "")
        if unexplained and unexplained in table.header.choices.meanings.get("community", {}):
            defaults["community"] = unexplained
        first = self._title_rows.get(record.index, self._find_continued_row(record))
        if first is not None:
            cells = {key: table.get_cell(first, key) for key in table.header.places if key not in AMOUNT_KEYS}
            defaults |= {key: cell for key, cell in cells.items() if cell != ""}
        self.records.append(replace(record, defaults=defaults, subheading=unexplained, continues=first))

    def _find_continued_row(self, record: Record) -> int | None:
        """Return the project's first row, if this one is directly below it with no number, title or budget."""
        table = record.table
        index = record.index
        if not self.records or self.records[-1].index != index - 1:
            return None
        columns: list[str | int] = ["title", "budget", *self._serials]
        cells = (table.get_cell(index, column) for column in columns)
        if any(cell != "" and not is_ditto(cell) for cell in cells):
            return None
        return index - 1 if self.records[-1].continues is None else self.records[-1].continues


def _list_texts(row: Sequence[Value]) -> dict[int, str]:
    texts = {position: cell_types.compact(cell)[:200] for position, cell in enumerate(row) if cell != ""}
    return {position: text for position, text in texts.items() if text.strip("-/\\")}


def _is_year(table: SheetTable, index: int, position: int) -> bool:
    """Return whether a cell among the serial numbers is a year and not just the next number."""
    above, text = (cell_types.compact(table.get_cell(row, position)) for row in (index - 1, index))
    return YEAR.fullmatch(text) is not None and above != str(int(text) - 1)


def _parse_labels(record: Record, texts: Mapping[int, str]) -> Subheading:
    """Parse a row's cells, apart from amounts and units, as a subheading."""
    amounts = {record.table.header.places.get(key) for key in AMOUNT_KEYS}
    labels = [
        text
        for position, text in texts.items()
        if (position not in amounts or len(texts) == 1)
        and not _UNIT_LINE.match(text)
        and not NOTHING.fullmatch(text)
    ]
    return parse_subheading("、".join(labels))


def _find_unit(texts: Mapping[int, str]) -> str:
    """Return the unit of money that a line declares, or ""."""
    matches = filter(None, map(_UNIT_LINE.search, texts.values()))
    return next((match[1] or match[2] for match in matches if match[1] or len(texts) == 1), "")


def _find_total(table: SheetTable, texts: Mapping[int, str]) -> str:
    """Return 总计, 合计 or 小计 if the row is labelled as a total, else ""."""
    title = table.header.places.get("title", -1)
    leading = min(texts)
    for position, text in texts.items():
        match = _TOTAL.fullmatch(text)
        # A remark such as 共3项 beside a title does not make the row a total.
        if match and (position <= title or title not in texts or text == match[1]):
            return match[1] or "合计"  # zh only
    return "合计" if leading != title and is_total(texts[leading]) else ""  # zh only


def _has_figures(record: Record, texts: Mapping[int, str]) -> bool:
    """Return whether a row has something like an amount in a column of amounts."""
    positions = [*(record.table.header.places.get(key, -1) for key in AMOUNT_KEYS), *record.table.instalments]
    return any(_FIGURE.fullmatch(texts.get(position, "")) for position in positions)


def _numbers_columns(texts: Mapping[int, str]) -> bool:
    """Return whether a row only numbers or letters the columns, as official forms do: 甲, 乙, 1, 2, 3=1+2."""
    cells = (re.sub("[()]", "", text) for text in texts.values())
    matches = [_COLUMN_NUMBER.fullmatch(cell) for cell in cells if not _COLUMN_CAPTION.fullmatch(cell)]
    labels = [match[1] for match in matches if match]
    numbers = [int(label) for label in labels if label.isdecimal()]
    return (
        len(labels) == len(matches) > 2 and numbers == sorted(set(numbers)) and min(numbers, default=1) <= 2
    )


def _is_remark(record: Record, texts: Mapping[int, str]) -> bool:
    """Return whether a row is a signature, a remark or a line of units."""
    position, text = min(texts.items())
    in_title = position == record.table.header.places.get("title")
    is_label = is_foot(text, like_a_row=in_title) and not is_total(text)
    if _has_figures(record, texts):
        return is_label and ":" in text
    if in_title and len(texts) > 1 and len(text) > 4 and ":" not in text:
        return False  # too long for a label such as 制表人
    if YEAR.match(text) and parse_subheading(text).is_plain:
        return False
    return is_label or _REMARK.match(text) is not None or headings.is_units(list(texts.values()))


def _is_caption(record: Record) -> bool:
    """Return whether a row stands above a further table, with no figures in between."""
    rows = record.table.header.sheet.rows
    end = record.table.end
    return (
        end < len(rows)
        and end - record.index <= 5
        and not any(_has_figures(record, _list_texts(row)) for row in rows[record.index : end])
    )
