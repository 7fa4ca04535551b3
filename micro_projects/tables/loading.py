"""Detect a file's format and load it as sheets of cells."""

from __future__ import annotations

from micro_projects.kernel import memory_budget
from micro_projects.kernel.refusal import Refused, require
from micro_projects.tables.workbook import (
    EMPTY,
    KINDS,
    LARGEST,
    OTHER_KIND,
    TOO_BIG,
    Workbook,
    remove_code_fences,
)
lazy from micro_projects.tables import delimited, html_tables, spreadsheet

_BASE_BYTES = 64 * memory_budget.MEBIBYTE
_GROWTH = 80
"""The bytes of memory that previewing a roll, the dearest import, takes for each byte of its file."""


def read_workbook(data: bytes, *, with_formats: bool = False) -> Workbook:
    """Load XLSX, XLS, ODS, CSV, TSV or an HTML table, detected by content.

    `with_formats` also loads number formats, which is slower.
    The memory for the rows, and for what is made of them, stays reserved until the request ends.
    Raises `Refused` if the file is empty, too big or of another type, or if the host is too busy.
    """
    require(len(data) <= LARGEST, TOO_BIG, most=LARGEST // 1024 // 1024)
    start = data[:512].lstrip(b"\xef\xbb\xbf\r\n\t ")
    require(start, EMPTY)
    for sign, kind in KINDS.items():
        if start.startswith(sign):
            raise Refused(OTHER_KIND, kind=kind)
    share = _BASE_BYTES + _GROWTH * len(data)
    memory_budget.hold(share)
    if spreadsheet.is_spreadsheet(data):
        return Workbook(spreadsheet.sheets(data, share, with_formats=with_formats))
    text = delimited.decoded(data)
    if html_tables.is_markup(text):
        return Workbook(html_tables.sheets(text))
    return Workbook(text=remove_code_fences(text))
