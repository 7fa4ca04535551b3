"""Reading of XLSX, XLS and ODS with calamine. Files are untrusted, so size limits are checked before parsing."""

from __future__ import annotations

import io
import os
import pickle  # nosec B403
import re
import subprocess  # nosec B404
import sys
import zipfile
import zlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import count
from pathlib import Path

from micro_projects.kernel import memory_budget
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import cell_details, hidden_rows
from micro_projects.tables.choices import parse_letter
from micro_projects.tables.hidden_rows import RowMarks
from micro_projects.tables.workbook import MOST_CELLS, MOST_COMMENTS, OTHER_KIND, TOO_MUCH, Sheet

UNPACKED = 256 * 1024 * 1024
# Unpacked size limit: `SMALL` bytes plus `DENSEST` times the file size. Real spreadsheets compress about tenfold.
SMALL = 8 * 1024 * 1024
DENSEST = 50
MEMBERS = 2000
MOST_MEMORY = memory_budget.LARGEST
MOST_SECONDS = 60
_TRIAL = Path(__file__).with_name("trial_load.py")
_LARGE_LOAD = Path(__file__).with_name("large_load.py")

BROKEN = Refusal(
    "not_a_table",
    N_("无法打开该表格文件，可能是下载不完整或格式过旧。"),
    N_("请重新下载。如能用表格软件打开，请另存为 XLSX 后上传。"),
    422,
)
LOCKED = Refusal(
    "table_locked",
    N_("该表格设有打开密码，无法读取。"),
    N_("请在表格软件中取消密码，另存后重新上传。"),
    422,
)
_LOAD_REFUSALS = {refusal: refusal for refusal in (BROKEN, LOCKED, TOO_MUCH)}
"""Turns an unpickled refusal into the original, since callers compare by identity."""
_Positions = list[list[tuple[int, int]]]
NO_RESULT = "#=?"
"""Placeholder for a formula without a cached result: ignored in a total row, an error in a data row."""
_ZIP = b"PK\x03\x04"
_OLE = b"\xd0\xcf\x11\xe0"
_ALLOWED_COMPRESSION = (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)
_SHEET = re.compile(r"xl/worksheets/[^/]+\.xml", re.IGNORECASE)
_COMMENTS = re.compile(rb"Target=[\"'](?:\.\.|/xl)/((?:threaded)?comments[^\"'<>]*)", re.IGNORECASE)
_UNCACHED_FORMULA = re.compile(
    rb"<c ([^>]*)>\s*<f\b(?:[^>]*/>|[^>]*>[^<]*</f>)\s*(?:<v\s*/>|<v>\s*</v>)?\s*</c>"
)


def is_spreadsheet(data: bytes) -> bool:
    """Return whether the data starts with a ZIP or OLE signature, as spreadsheets do."""
    return data.startswith((_ZIP, _OLE))


def sheets(data: bytes, share: int, *, with_formats: bool = False) -> tuple[Sheet, ...]:
    """Return the visible worksheets. Raises `Refused` if the file is damaged, password-protected or too big.

    Only a small file that proves to fit into `share` bytes is loaded in this process.
    """
    uncached_formulas: _Positions = []
    if data.startswith(_ZIP):
        uncached_formulas = _validate_archive(data)
    elif "EncryptedPackage".encode("utf-16-le") in data:
        raise Refused(LOCKED)
    if share <= memory_budget.SMALL and _fits(data, share):
        return load_sheets(data, uncached_formulas, with_formats)
    memory_budget.hold(MOST_MEMORY)
    loader = subprocess.run(  # nosec B603
        [sys.executable, "-P", _LARGE_LOAD],
        input=pickle.dumps((data, uncached_formulas, with_formats)),
        capture_output=True,
        env={**os.environ, "PYTHONPATH": str(Path(__file__).parents[2])},
        check=False,
    )
    require(loader.returncode == 0, TOO_MUCH)
    answer: tuple[Sheet, ...] | Refusal = pickle.loads(loader.stdout)  # noqa: S301 # nosec B301 - our own script
    if isinstance(answer, Refusal):
        raise Refused(_LOAD_REFUSALS[answer])
    return answer


def _fits(data: bytes, memory_bytes: int) -> bool:
    """Return whether a separate process loads the file within the limits on cells, memory and time."""
    import python_calamine as calamine

    trial = subprocess.run(  # nosec B603
        [sys.executable, "-S", "-P", _TRIAL, *map(str, (MOST_CELLS, memory_bytes, MOST_SECONDS))],
        input=data,
        capture_output=True,
        env={**os.environ, "PYTHONPATH": str(Path(calamine.__file__).parents[1])},
        check=False,
    )
    return trial.returncode == 0


def load_sheets(data: bytes, uncached_formulas: _Positions, with_formats: bool) -> tuple[Sheet, ...]:
    """Load a checked file. Call it after a trial, or in a process whose memory is limited."""
    import python_calamine as calamine

    try:
        book = calamine.load_workbook(io.BytesIO(data))
        names = [metadata.name for metadata in book.sheets_metadata]
        marks = (  # first, so that the unpacked file and the cells are not in memory together
            _scan_archive(data, names, with_formats)
            if data.startswith(_ZIP)
            else hidden_rows.scan_xls(data, with_formats=with_formats)
        )
        loaded, room = [], MOST_CELLS
        for number, metadata in enumerate(book.sheets_metadata):
            if (metadata.visible, metadata.typ) == (
                calamine.SheetVisibleEnum.Visible,
                calamine.SheetTypeEnum.WorkSheet,
            ):
                formulas = uncached_formulas[number] if number < len(uncached_formulas) else []
                sheet = _load_sheet(book, metadata.name, formulas, room)
                room -= sum(map(len, sheet.rows))
                loaded.append(_add_marks(sheet, marks))
        return tuple(loaded)
    except Refused:
        raise
    except calamine.PasswordError as error:
        raise Refused(LOCKED) from error
    except KeyboardInterrupt, SystemExit, MemoryError:
        raise
    except BaseException as error:  # a damaged file can cause a Rust panic, which is not an Exception
        raise Refused(TOO_MUCH if "limit exceeded" in str(error) else BROKEN) from error


def _scan_archive(data: bytes, names: Sequence[str], with_formats: bool) -> Mapping[str, RowMarks] | None:
    """Return the marks of a checked XLSX or ODS file by sheet name; None for XLSB."""
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        paths = {path.lower(): path for path in archive.namelist()}
        comment_count = count()

        def read_member(path: str) -> bytes:
            return archive.read(paths[path.lower()]) if path.lower() in paths else b""

        def add_comments(sheet_marks: RowMarks, comments: Iterable[tuple[int, int, str]]) -> None:
            for comment in comments:
                require(next(comment_count) < MOST_COMMENTS, TOO_MUCH)
                sheet_marks.add_comment(*comment)

        if "content.xml" in paths:
            body = read_member("content.xml")
            marks = dict(zip(names, hidden_rows.scan_ods(body), strict=False))
            for name, (_, table) in zip(names, hidden_rows.iter_elements(body, b"table"), strict=False):
                cell_details.add_ods_details(
                    marks.setdefault(name, RowMarks()), table, with_formats=with_formats
                )
                add_comments(marks[name], cell_details.iter_ods_comments(table))
            return marks
        styles = hidden_rows.find_struck_styles(read_member("xl/styles.xml"))
        strings = hidden_rows.find_struck_strings(read_member("xl/sharedStrings.xml"))
        files = _list_worksheet_files(
            read_member("xl/workbook.xml"), read_member("xl/_rels/workbook.xml.rels")
        )
        formats = cell_details.find_number_formats(read_member("xl/styles.xml")) if with_formats else {}
        marks = {}
        for name, file in zip(names, files, strict=False):
            body = read_member(f"xl/worksheets/{file}")
            marks[name] = hidden_rows.scan_xlsx(body, styles, strings)
            cell_details.add_xlsx_details(marks[name], body, formats)
            for target in _COMMENTS.findall(read_member(f"xl/worksheets/_rels/{file}.rels")):
                # Popped, so that a part is unpacked once however often it is referred to.
                path = paths.pop(f"xl/{target.decode().lower()}", None)
                add_comments(
                    marks[name], cell_details.iter_xlsx_comments(archive.read(path) if path else b"")
                )
        return marks or None


def _add_marks(sheet: Sheet, marks: Mapping[str, RowMarks] | None) -> Sheet:
    sheet_marks = (marks or {}).get(sheet.name, RowMarks())
    rows = sheet.rows
    if errors := sheet_marks.errors:
        rows = [
            [errors.get((index, position), cell) for position, cell in enumerate(row)]
            # Row numbers and formulas are often filled down beyond the last record.
            if any(row[1:]) or any(isinstance(cell, str) and cell for cell in row[:1])
            else row
            for index, row in enumerate(rows)
        ]
    return replace(
        sheet,
        rows=rows,
        merged=sheet.merged or tuple(sheet_marks.merged),
        hidden=sheet_marks.hidden,
        struck=sheet_marks.struck,
        formats=sheet_marks.formats,
        comments=sheet_marks.comments,
        formatting_known=marks is not None,
    )


def _load_sheet(
    book: object, name: str, uncached_formulas: Sequence[tuple[int, int]], most_cells: int
) -> Sheet:
    import python_calamine as calamine

    assert isinstance(book, calamine.CalamineWorkbook)
    # From 0.12, merged cells must be asked for, and asking fails for ODS. Version 0.11 has no such argument.
    unsupported = getattr(calamine, "MergedCellsNotSupported", ())
    options = {"load_merged_cells": True} if unsupported else {}
    try:
        sheet = book.get_sheet_by_name(name, **options)
        merged = tuple(sheet.merged_cell_ranges or ())
    except unsupported:
        sheet = book.get_sheet_by_name(name, **dict.fromkeys(options, False))
        merged = ()
    last_row, last_column = sheet.end or (0, 0)
    require((last_row + 1) * (last_column + 1) <= most_cells, TOO_MUCH)
    rows = sheet.to_python(skip_empty_area=False)
    del sheet
    texts: dict[str, str] = {}  # most columns repeat a few words, which then take memory once
    for cells in rows:  # older systems pad cells with NUL
        cells[:] = [
            texts.setdefault(cell, cell.replace("\0", "")) if isinstance(cell, str) else cell
            for cell in cells
        ]
    for row, column in uncached_formulas:
        if row < len(rows) and column < len(rows[row]) and rows[row][column] == "":
            rows[row][column] = NO_RESULT
    return Sheet(name, rows, merged, typed=True)


def _validate_archive(data: bytes) -> _Positions:
    """Check a ZIP-based spreadsheet and return, per sheet, the positions of formulas without a cached result.

    Raises `Refused` if the archive is not a spreadsheet, misstates its sizes or unpacks too large.
    """
    uncached_formulas: dict[str, list[tuple[int, int]]] = {}
    order: list[str] = []
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            members = archive.infolist()
            names = {member.filename for member in members}
            require("word/document.xml" not in names, OTHER_KIND, kind=N_("Word 文档"))
            require("ppt/presentation.xml" not in names, OTHER_KIND, kind=N_("演示文稿"))
            require(
                names & {"xl/workbook.xml", "xl/workbook.bin", "content.xml"}, OTHER_KIND, kind=N_("压缩包")
            )
            unpacked_size = sum(member.file_size for member in members)
            require(unpacked_size <= min(UNPACKED, SMALL + DENSEST * len(data)), TOO_MUCH)
            require(len(members) <= MEMBERS, TOO_MUCH)
            for member in members:
                require(member.compress_type in _ALLOWED_COMPRESSION, BROKEN)
                declared_size = member.file_size
                member.file_size += (
                    1  # zipfile stops at the declared size; one extra byte exposes a false one
                )
                body = archive.read(member)
                require(len(body) == declared_size and b"<!DOCTYPE" not in body, BROKEN)
                if _SHEET.fullmatch(member.filename):
                    uncached_formulas[member.filename.rpartition("/")[2]] = [*_find_uncached_formulas(body)]
            if uncached_formulas:
                order = _list_worksheet_files(
                    archive.read("xl/workbook.xml"), archive.read("xl/_rels/workbook.xml.rels")
                )
    except (zipfile.BadZipFile, zlib.error, OSError, RuntimeError, EOFError, ValueError, KeyError) as error:
        raise Refused(BROKEN) from error
    return [uncached_formulas.get(file, []) for file in order]


def _list_worksheet_files(workbook: bytes, relations: bytes) -> list[str]:
    """Return the worksheet file names in display order."""
    files = {}
    for relation in re.findall(rb"<(?:\w+:)?Relationship\b[^>]*", relations):
        attributes = dict(re.findall(rb"\b(Id|Target)=[\"']([^\"']*)", relation))
        files[attributes.get(b"Id")] = attributes.get(b"Target", b"").rpartition(b"/")[2].decode()
    return [
        files.get(name, "") for name in re.findall(rb"<(?:\w+:)?sheet\b[^>]*?:id=[\"']([^\"']*)", workbook)
    ]


def _find_uncached_formulas(body: bytes) -> Iterator[tuple[int, int]]:
    """Yield the zero-based (row, column) of each formula without a cached result."""
    for match in _UNCACHED_FORMULA.finditer(body):
        cell = re.search(rb"\br=[\"']([A-Z]+)(\d+)", match[1])
        if cell and b't="str"' not in match[1]:
            yield int(cell[2]) - 1, parse_letter(cell[1].decode())
