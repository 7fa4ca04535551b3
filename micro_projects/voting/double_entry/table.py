"""Parse a worker's spreadsheet of paper ballots into rows of text. No database access.

A ballot must never be accepted with a choice lost to a comma or to spreadsheet formatting. An unrecognised column
therefore rejects the file, and a cell converted to a date or a decimal is an error in its row.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import date, time, timedelta

from micro_projects.kernel import text
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import Column, Kind, ParsedTable, Table, cell_types, read, read_workbook
from micro_projects.tables.columns import CellError, ColumnFormat
from micro_projects.tables.reading import TOO_MANY_ROWS
from micro_projects.tables.workbook import Value
from micro_projects.voting.paper.rules import BY_KEY, WRONG_SERIAL

LARGEST = 2 * 1024 * 1024
ROWS = 5000
LONGEST = 2000
TOO_BIG = Refusal(
    "table_too_big",
    N_("文件超过 2 MB 或 5000 行的上限，未能读取。"),
    N_("请拆分为多个较小的文件，分次上传。"),
    413,
)
FOR_EACH = Refusal(
    "column_for_each_project",
    N_("该表格每个项目各占一列，无法读取各张选票所选的号码。"),
    N_("请将所选号码填入“选择”列的同一单元格，用空格分隔，例如 3 7。"),
    422,
)
FORMULA = N_("单元格含有公式，无法读取。请直接输入数字。")
NOT_TEXT = N_("单元格内容已被转为日期、时间或小数。请将该列设为“文本”后重新输入。")

JOINED = N_(
    "“%(column)s”为数字 %(typed)s。表格软件会将“1,2”转为 12，因此无法判断所选项目。请将该列设为“文本”后重新输入。"
)
IN_DOUBT = N_(
    "“选择”列未设为“文本”时，表格软件会将代码 01 至 04 转为 1 至 4。第 %(lines)s 行已按仅选该号项目读取，"
    "请对照选票核对。如为无效票，请将该列设为“文本”后重新输入。"
)


class AmbiguousMark(str):
    """A lone 1 to 4 in a non-text cell may be a project number, or an invalid-ballot code 01 to 04."""

    __slots__ = ()


def _parse_serial(value: Value, column_format: ColumnFormat) -> str:
    """Parse a cell as a ballot serial number; raises `CellError` if it is malformed or in scientific notation."""
    cell_text = _read_cell_text(value)
    if cell_types.EXPONENT.fullmatch(cell_text):
        raise CellError(cell_types.LOST, cell_text)
    cell_text = re.sub(r"(?<=\d)\.0+$", "", cell_text)  # The spreadsheet treated it as a number.
    if cell_text and not re.fullmatch(r"[\d\s\-‐–—－]+", cell_text):
        raise CellError(WRONG_SERIAL.why, cell_text)
    return cell_text


def _parse_marks(value: Value, column_format: ColumnFormat) -> str:
    """Parse a cell as a ballot's marks; raises `CellError` if the spreadsheet turned them into a number or date.

    Returns `AmbiguousMark` for a value that may be an invalid-ballot code stripped of its leading zero.
    """
    cell_text = _read_cell_text(value)
    if isinstance(value, int | float) and value >= 10:
        raise CellError(JOINED, cell_text)
    if cell_types.is_like_date(cell_text):
        raise CellError(cell_types.BECAME_DATE, cell_text)
    stored_as_text = isinstance(value, str) and (column_format.typed or value.lstrip().startswith("'"))
    return (
        AmbiguousMark(cell_text)
        if f"0{cell_text}" in BY_KEY and cell_text and not stored_as_text
        else cell_text
    )


def _read_cell_text(value: Value) -> str:
    """Return a cell's value as text. Raises `CellError` for a date, a decimal, a boolean or a formula."""
    if isinstance(value, date | time | timedelta):
        raise CellError(cell_types.BECAME_DATE, value)
    if isinstance(value, bool) or (isinstance(value, float) and not (value.is_integer() and value < 1e9)):
        raise CellError(NOT_TEXT, value)
    cell_text = text.clean_line(cell_types.compact(value) if isinstance(value, float) else str(value)).lstrip(
        "'"
    )
    if cell_text.startswith(("=", "@")):
        raise CellError(FORMULA, cell_text)
    return cell_text[:LONGEST]


BALLOTS = Table(
    (
        Column("serial", "票号", Kind(_parse_serial, merges=False), required=True, may_be_empty=True),
        Column(
            "marks",
            "选择",
            Kind(_parse_marks, merges=False),
            "选了哪几号 选了 选的项目 选项",
            required=True,
            may_be_empty=True,
        ),
    ),
    most=ROWS,
    strict=True,
)
SAMPLE = BALLOTS.sample


def table(data: bytes, told: Mapping[str, str] | None = None) -> ParsedTable:
    """Parse an uploaded table of ballots. `told` holds the user's mapping of headings to columns."""
    require(len(data) <= LARGEST, TOO_BIG)
    try:
        return read(read_workbook(data), BALLOTS, told)
    except Refused as refused:
        require(refused.refusal is not TOO_MANY_ROWS, TOO_BIG)
        numbered_headings = [name for name in refused.facts.get("headings", ()) if re.search(r"\d", name)]
        require(len(numbered_headings) < 2, FOR_EACH)
        raise
