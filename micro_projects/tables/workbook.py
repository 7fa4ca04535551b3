"""Workbooks and sheets of raw cells, independent of the file format."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, time, timedelta
from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal, require

_FENCE = re.compile(r"^[ \t]*```[^\r\n]*", re.MULTILINE)
LARGEST = 32 * 1024 * 1024
MOST_CELLS = 6_000_000
"""In all sheets together. Empty cells before the last filled one count, because they also use memory."""
_MOST_LINES = 1_048_576  # as in a worksheet
MOST_COMMENTS = 200_000
LONGEST_COMMENT = 200
TOP_ROWS = 40
HIDDEN = "hidden"
FILTERED = "filtered"
STRUCK = "struck"
FORMULA_ERRORS = frozenset("#N/A #REF! #VALUE! #DIV/0! #NAME? #NUM! #NULL!".split())

Value = str | int | float | bool | date | time | timedelta
"""A raw cell value; an empty cell is ""."""
Merged = tuple[tuple[int, int], tuple[int, int]]
"""Zero-based first and last (row, column) of a merged range."""

TOO_BIG = Refusal(
    "file_too_big",
    N_("文件超过 %(most)d MB 的上限，未能读取。"),
    N_("请拆分为多个较小的文件，分次上传。"),
    413,
)
TOO_MUCH = Refusal(
    "table_too_big",
    N_("表格过大，未能读取。"),
    N_("请仅将需导入的行和列复制到新表格后上传。如行数较多，请分次上传。"),
    413,
)
EMPTY = Refusal("no_lines", N_("文件内容为空。"), N_("请确认所选文件是否正确。"), 422)
OTHER_KIND = Refusal(
    "not_a_table",
    N_("该文件是%(kind)s，不是表格，无法读取。"),
    N_("请用表格软件打开原表格，另存为 XLSX 后上传。"),
    422,
)
KINDS = {
    b"%PDF": N_("PDF 文件"),
    b"\x89PNG": N_("图片"),
    b"\xff\xd8\xff": N_("图片"),
    b"Rar!": N_("压缩包"),
    b"7z\xbc\xaf": N_("压缩包"),
    b"{\\rtf": N_("Word 文档"),
    b"MIME-Version": N_("网页存档"),
}
"""Names of file types uploaded by mistake, by their leading bytes."""


class NumberFormat(NamedTuple):
    """How a cell shows its number or date."""

    suffix: str = ""
    """A percent sign or a unit of money."""
    exponent: int = 0
    """The power of ten by which the number is multiplied."""
    decimals: int | None = None
    period: str = ""
    """For a date shown without its day: "month" or "year"."""


@dataclass(frozen=True, slots=True)
class Sheet:
    """A worksheet. `rows[0]` is the spreadsheet's row 1."""

    name: str
    rows: Sequence[Sequence[Value]]
    merged: Sequence[Merged] = ()
    typed: bool = False
    """Whether the format distinguishes text, numbers and dates (spreadsheets do, text files do not)."""
    hidden: Mapping[int, str] = field(default_factory=dict)
    """`HIDDEN` or `FILTERED`, by zero-based row."""
    struck: Mapping[int, Sequence[int]] = field(default_factory=dict)
    """The indexes of struck-out cells, by zero-based row."""
    formatting_known: bool = True
    formats: Mapping[tuple[int, int], NumberFormat] = field(default_factory=dict)
    """Number formats by zero-based (row, column), if they were loaded."""
    comments: Mapping[int, Mapping[int, str]] = field(default_factory=dict)
    """The beginning of each cell's comment, by zero-based row and then column."""

    @property
    def top_rows(self) -> range:
        """The indexes of the rows that are searched for headings."""
        first = next((index for index, row in enumerate(self.rows) if any(row)), len(self.rows))
        return range(first, min(first + TOP_ROWS, len(self.rows)))


@dataclass(frozen=True, slots=True)
class Workbook:
    """A loaded file: either sheets, or delimited text whose delimiter is chosen later by matching headings."""

    sheets: tuple[Sheet, ...] = ()
    text: str = field(default="", repr=False)

    def ways(self) -> Iterator[tuple[Sheet, ...]]:
        """Yield candidate readings: the sheets, or the text split at each possible delimiter, likeliest first."""
        from micro_projects.tables import delimited

        if self.sheets:
            yield self.sheets
            return
        require(max(map(self.text.count, "\r\n")) <= _MOST_LINES, TOO_MUCH)
        for delimiter in delimited.detect_delimiters(self.text):
            require(self.text.count(delimiter) <= MOST_CELLS, TOO_MUCH)
            yield (Sheet("", delimited.split_rows(self.text, delimiter)),)


def pasted(text: str) -> Workbook:
    """Return pasted or typed rows as a workbook. Raises `Refused` (422) if the text is blank."""
    require(text.strip(), EMPTY)
    return Workbook(text=remove_code_fences(text))


def remove_code_fences(text: str) -> str:
    """Remove Markdown code fences around rows pasted from a chat, preserving line numbers."""
    return _FENCE.sub("", text) if text.lstrip().startswith("```") else text
