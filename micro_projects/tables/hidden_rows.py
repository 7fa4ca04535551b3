"""Find the rows that a spreadsheet hides, filters out or strikes through, which calamine does not report."""

from __future__ import annotations

import io
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from micro_projects.tables.choices import parse_letter
from micro_projects.tables.number_formats import parse_code
from micro_projects.tables.workbook import FILTERED, HIDDEN, LONGEST_COMMENT, Merged, NumberFormat

_HIDDEN_ROW = re.compile(rb"<(?:\w+:)?row\b([^<>]*\b(?:hidden=[\"'](?:1|true)|ht=[\"']0)[\"'][^<>]*)>")
_LONGEST_TAG = 100_000
_ATTRIBUTE = re.compile(rb"\b(\w[\w-]{0,40})=[\"']([^\"']*)")
_STRIKE = re.compile(rb"<(?:\w+:)?strike\b(?!\s+val=[\"'](?:0|false))")
_CELL = re.compile(rb"([A-Z]{1,3})(\d{1,7})")
_VALUE = re.compile(rb"<(?:\w+:)?v>(\d{1,9})<")
_LINE_THROUGH = re.compile(rb'text-line-through-style="(?!none)')
LAST_ROW = 1_048_576


@dataclass(slots=True)
class RowMarks:
    """One sheet's hidden rows with the reason, struck-out columns by row, and details by cell. All zero-based."""

    hidden: dict[int, str] = field(default_factory=dict)
    struck: dict[int, list[int]] = field(default_factory=dict)
    errors: dict[tuple[int, int], str] = field(default_factory=dict)
    formats: dict[tuple[int, int], NumberFormat] = field(default_factory=dict)
    merged: list[Merged] = field(default_factory=list)
    comments: dict[int, dict[int, str]] = field(default_factory=dict)

    def add_comment(self, row: int, column: int, text: str) -> None:
        """Keep the beginning of a cell's comment, after any earlier one."""
        if words := text.split():
            cells = self.comments.setdefault(row, {})
            cells[column] = " ".join([cells.get(column, ""), *words]).strip()[:LONGEST_COMMENT]


def iter_elements(body: bytes, tag: bytes) -> Iterator[tuple[Mapping[bytes, bytes], bytes]]:
    """Yield the attributes of each `tag` element, and the XML from there to the next one."""
    starts = re.finditer(rb"<(?:\w+:)?" + tag + rb"(?=[\s/>])([^<>]*)>", body)
    current = next(starts, None)
    while current:
        following = next(starts, None)
        end = following.start() if following else len(body)
        yield dict(_ATTRIBUTE.findall(current[1], 0, _LONGEST_TAG)), body[current.end() : end]
        current = following


def get_element_content(body: bytes, tag: bytes) -> bytes:
    """Return the content of the first `tag` element."""
    return next((content.partition(tag + b">")[0] for _, content in iter_elements(body, tag)), b"")


def find_struck_styles(styles: bytes) -> set[bytes]:
    """Return the numbers of an XLSX file's cell styles whose font is struck through."""
    if not _STRIKE.search(styles):
        return set()
    fonts = iter_elements(get_element_content(styles, b"fonts"), b"font")
    struck = {b"%d" % index for index, (_, font) in enumerate(fonts) if _STRIKE.search(font)}
    formats = iter_elements(get_element_content(styles, b"cellXfs"), b"xf")
    return {b"%d" % index for index, (style, _) in enumerate(formats) if style.get(b"fontId") in struck}


def find_struck_strings(strings: bytes) -> set[bytes]:
    """Return the numbers of an XLSX file's shared strings that contain struck-out text."""
    if b"strike" not in strings:
        return set()
    return {
        b"%d" % index for index, (_, text) in enumerate(iter_elements(strings, b"si")) if _STRIKE.search(text)
    }


def scan_xlsx(body: bytes, styles: set[bytes], strings: set[bytes]) -> RowMarks:
    """Return the marks of an XLSX worksheet, given the workbook's struck-out styles and strings."""
    marks = RowMarks()
    reason = FILTERED if b"autoFilter" in body else HIDDEN
    if b"hidden=" in body or b'ht="0"' in body:
        for row in _HIDDEN_ROW.finditer(body):
            if number := dict(_ATTRIBUTE.findall(row[1])).get(b"r"):
                marks.hidden[int(number) - 1] = reason
    if styles or strings or b"strike" in body:
        for cell, content in iter_elements(body, b"c"):
            shared_string = _VALUE.search(content) if strings and cell.get(b"t") == b"s" else None
            struck = (
                cell.get(b"s") in styles
                or (shared_string and shared_string[1] in strings)
                or _STRIKE.search(content)
            )
            if struck and (reference := _CELL.fullmatch(cell.get(b"r", b""))):
                marks.struck.setdefault(int(reference[2]) - 1, []).append(parse_letter(reference[1].decode()))
    return marks


def scan_ods(body: bytes) -> Iterator[RowMarks]:
    """Yield the marks of each sheet in an ODS file's content."""
    if b"visibility=" not in body and not _LINE_THROUGH.search(body):
        return
    styles = {
        style.get(b"name", b"") for style, rest in iter_elements(body, b"style") if _LINE_THROUGH.search(rest)
    }
    reasons = {b"collapse": HIDDEN, b"filter": FILTERED}
    for _, table in iter_elements(body, b"table"):
        marks = RowMarks()
        number = 0
        for row, cells in iter_elements(table, b"table-row"):
            end = min(number + int(row.get(b"number-rows-repeated", 1)), LAST_ROW)
            if b"<text:" in cells:
                if reason := reasons.get(row.get(b"visibility", b"")):
                    marks.hidden |= dict.fromkeys(range(number, end), reason)
                if styles and (struck := list(_find_struck_ods_cells(cells, styles))):
                    marks.struck |= dict.fromkeys(range(number, end), struck)
            number = end
        yield marks


def _find_struck_ods_cells(row: bytes, styles: set[bytes]) -> Iterator[int]:
    """Yield the indexes of an ODS row's cells that have, or contain text in, one of the styles."""
    position = 0
    for cell, content in iter_elements(row, b"(?:covered-)?table-cell"):
        if styles & {cell.get(b"style-name"), *re.findall(rb'style-name="([^"]*)', content)}:
            yield position
        position += int(cell.get(b"number-columns-repeated", 1))


def scan_xls(data: bytes, *, with_formats: bool = False) -> Mapping[str, RowMarks] | None:
    """Return the marks of an XLS file by sheet name, or None if its formatting cannot be read."""
    import xlrd

    try:
        book = xlrd.open_workbook(
            file_contents=data, formatting_info=True, ragged_rows=True, logfile=io.StringIO()
        )
        styles = {
            index for index, style in enumerate(book.xf_list) if book.font_list[style.font_index].struck_out
        }
        codes = {key: entry.format_str or "" for key, entry in book.format_map.items()}
        formats = [parse_code(codes.get(style.format_key, ""), style.format_key) for style in book.xf_list]
        marks_by_sheet = {}
        for sheet in book.sheets():
            marks = RowMarks({index: HIDDEN for index, row in sheet.rowinfo_map.items() if row.hidden})
            for index in range(sheet.nrows if styles else 0):
                if struck := [
                    position for position, cell in enumerate(sheet.row(index)) if cell.xf_index in styles
                ]:
                    marks.struck[index] = struck
            for index in range(sheet.nrows):
                for position, cell_type in enumerate(sheet.row_types(index)):
                    if cell_type == xlrd.XL_CELL_ERROR:
                        marks.errors[index, position] = xlrd.error_text_from_code[
                            sheet.cell_value(index, position)
                        ]
                    elif with_formats and (number_format := formats[sheet.cell_xf_index(index, position)]):
                        marks.formats[index, position] = number_format
            for (index, position), note in sheet.cell_note_map.items():
                marks.add_comment(index, position, note.text)
            marks_by_sheet[sheet.name] = marks
    except Exception:  # xlrd raises all kinds of errors on exports whose values calamine reads well
        return None
    return marks_by_sheet
