"""A file as sheets of cells, whatever program saved it. Rows are counted as a spreadsheet shows them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from datetime import date, time, timedelta

from micro_projects.kernel.refusal import N_, Refusal, Refused, require

_FENCE = re.compile(r"^[ \t]*```[^\r\n]*", re.MULTILINE)
LARGEST = 32 * 1024 * 1024

Value = str | int | float | bool | date | time | timedelta
"""A cell as it was kept; an empty one is an empty text."""
Merged = tuple[tuple[int, int], tuple[int, int]]
"""First and last (row, column) of merged cells, both counted from 0."""

TOO_BIG = Refusal(
    "file_too_big",
    N_("文件太大，没有读取：最多 %(most)d MB。"),
    N_("请拆成几个小一点的文件，分几次上传。"),
    413,
)
EMPTY = Refusal("no_lines", N_("文件是空的。"), N_("请核对是不是选错了文件。"), 422)
OTHER_KIND = Refusal(
    "not_a_table",
    N_("这是%(kind)s，不是表格，读不出来。"),
    N_("请在表格软件里打开原来的表格，另存为 XLSX，再上传。"),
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
"""What people send by mistake, by its first bytes."""


@dataclass(frozen=True, slots=True)
class Sheet:
    """One sheet. `rows[0]` is what the spreadsheet shows as row 1."""

    name: str
    rows: Sequence[Sequence[Value]]
    merged: Sequence[Merged] = ()
    typed: bool = False
    """Whether texts, numbers and dates are told apart, as spreadsheets do and text files do not."""


@dataclass(frozen=True, slots=True)
class Workbook:
    """What a file holds: sheets, or a text that its headings show how to cut."""

    sheets: tuple[Sheet, ...] = ()
    text: str = field(default="", repr=False)

    def ways(self) -> Iterator[tuple[Sheet, ...]]:
        """The sheets; of a text, cut at each mark it may have been written with, the likeliest first."""
        from micro_projects.tables import delimited

        if self.sheets:
            yield self.sheets
            return
        for mark in delimited.marks(self.text):
            yield (Sheet("", delimited.cut(self.text, mark)),)


def read_workbook(data: bytes, name: str = "") -> Workbook:
    """The cells of XLSX, XLS, ODS, CSV, TSV or a web page called .xls; `name` helps to say what it was instead."""
    from micro_projects.tables import delimited, marked_up, spreadsheet

    require(len(data) <= LARGEST, TOO_BIG, most=LARGEST // 1024 // 1024)
    start = data[:512].lstrip(b"\xef\xbb\xbf\r\n\t ")
    require(start, EMPTY)
    for sign, kind in KINDS.items():
        if start.startswith(sign):
            raise Refused(OTHER_KIND, kind=kind)
    if spreadsheet.is_one(data):
        return Workbook(spreadsheet.sheets(data))
    text = delimited.decoded(data)
    if marked_up.is_one(text):
        return Workbook(marked_up.sheets(text))
    return Workbook(text=_unfenced(text))


def pasted(text: str) -> Workbook:
    """Rows copied out of a spreadsheet or typed."""
    require(text.strip(), EMPTY)
    return Workbook(text=_unfenced(text))


def _unfenced(text: str) -> str:
    """Rows copied out of a chat, without the marks around them; their lines still count."""
    return _FENCE.sub("", text) if text.lstrip().startswith("```") else text
