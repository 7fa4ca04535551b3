"""Find what calamine does not report about cells: formula errors, number formats, comments, ODS merged cells."""

from __future__ import annotations

import html
import re
from collections.abc import Iterator, Mapping

from micro_projects.tables import number_formats
from micro_projects.tables.choices import parse_letter
from micro_projects.tables.hidden_rows import RowMarks, get_element_content, iter_elements
from micro_projects.tables.workbook import FORMULA_ERRORS, NumberFormat

_REFERENCE = re.compile(rb"([A-Z]{1,3})(\d{1,7})")
_FORMAT = re.compile(rb"<(?:\w+:)?numFmt\s((?:[^<>\"]|\"[^\"<]*\")*)>")
_MOST_COPIES = 100_000
_COMMENT_BYTES = 8000
_TEXT_END = re.compile(rb"</(?:\w+:)?text>")
_TAG = re.compile(rb"<[^<>]*>")


def find_number_formats(styles: bytes) -> dict[bytes, NumberFormat]:
    """Return an XLSX file's number formats by the number of the cell style."""
    codes = {}
    for element in _FORMAT.findall(get_element_content(styles, b"numFmts")):
        attributes = dict(re.findall(rb'(numFmtId|formatCode)="([^"]*)', element))
        codes[attributes.get(b"numFmtId")] = _decode(attributes.get(b"formatCode", b""))
    formats = {}
    for index, (style, _) in enumerate(iter_elements(get_element_content(styles, b"cellXfs"), b"xf")):
        number = style.get(b"numFmtId", b"0")
        if number_format := number_formats.parse_code(codes.get(number, ""), int(number)):
            formats[b"%d" % index] = number_format
    return formats


def add_xlsx_details(marks: RowMarks, body: bytes, formats: Mapping[bytes, NumberFormat]) -> None:
    """Add to `marks` an XLSX worksheet's errors, and the cells that have one of the `formats`."""
    if not (formats or b't="e"' in body or b"t='e'" in body):
        return
    for cell, content in iter_elements(body, b"c"):
        if reference := _REFERENCE.fullmatch(cell.get(b"r", b"")):
            position = int(reference[2]) - 1, parse_letter(reference[1].decode())
            if cell.get(b"t") == b"e":
                marks.errors[position] = _name_error(get_element_content(content, b"v"))
            elif content and (number_format := formats.get(cell.get(b"s", b"0"))):
                marks.formats[position] = number_format


def iter_xlsx_comments(body: bytes) -> Iterator[tuple[int, int, str]]:
    """Yield the row, column and text of each note or threaded comment in a part of an XLSX file."""
    for comment, content in iter_elements(body, b"(?:threadedC|c)omment"):
        # A thread is repeated as a note for older programs, behind a long notice.
        is_copy = b"linkid=870924" in content
        if not is_copy and (reference := _REFERENCE.fullmatch(comment.get(b"ref", b""))):
            text = _TEXT_END.split(content[:_COMMENT_BYTES])[0]  # the note's position may follow
            yield int(reference[2]) - 1, parse_letter(reference[1].decode()), _read_comment(text)


def iter_ods_comments(table: bytes) -> Iterator[tuple[int, int, str]]:
    """Yield the row, column and text of each comment in an ODS sheet."""
    if b"<office:annotation" in table:
        for position, _cell, content in _iter_ods_cells(table, commented=True):
            comment = content[:_COMMENT_BYTES].partition(b"</office:annotation>")[0]
            yield *position, _read_comment(comment[comment.find(b"<text:") :])


def _read_comment(content: bytes) -> str:
    return _decode(_TAG.sub(b"", content.replace(b"</text:p>", b" ")))


def add_ods_details(marks: RowMarks, table: bytes, *, with_formats: bool) -> None:
    """Add to `marks` an ODS sheet's merged cells and errors, and optionally its number formats."""
    if not (with_formats or b"-spanned" in table or b"formula=" in table):
        return
    for (row, column), cell, content in _iter_ods_cells(table):
        height, width = (int(cell.get(b"number-%b-spanned" % side, 1)) for side in (b"rows", b"columns"))
        if height > 1 or width > 1:
            marks.merged.append(((row, column), (row + height - 1, column + width - 1)))
        shown = _decode(_TAG.sub(b"", content.rpartition(b"</office:annotation>")[2])).strip()
        if cell.get(b"value-type") == b"error" or shown in FORMULA_ERRORS:
            marks.errors[row, column] = _name_error(content)
        elif with_formats and (number_format := _infer_ods_format(cell, shown)):
            marks.formats[row, column] = number_format


def _iter_ods_cells(
    table: bytes, *, commented: bool = False
) -> Iterator[tuple[tuple[int, int], Mapping[bytes, bytes], bytes]]:
    """Yield cells with text; raise `ValueError` if repetition makes far too many for the file's size."""
    top = count = 0
    for row, cells in iter_elements(table, b"table-row"):
        bottom = top + int(row.get(b"number-rows-repeated", 1))
        left = 0
        for cell, content in iter_elements(cells, b"(?:covered-)?table-cell"):
            right = left + int(cell.get(b"number-columns-repeated", 1))
            if (
                b"<office:annotation" in content if commented else b"value-type" in cell
            ) and b"<text:" in content:
                count += max(bottom - top, 1) * max(right - left, 1)
                if count > len(table) + _MOST_COPIES:
                    raise ValueError("too many repeated cells")
                for index in range(top, bottom):
                    yield from (((index, column), cell, content) for column in range(left, right))
            left = right
        top = bottom


def _infer_ods_format(cell: Mapping[bytes, bytes], shown: str) -> NumberFormat | None:
    """Return a cell's format from its value and its text, both of which ODS stores."""
    if day := cell.get(b"date-value"):
        return number_formats.infer_from_date(_decode(day[:4]), shown)
    return number_formats.infer_from_number(float(cell[b"value"]), shown) if cell.get(b"value") else None


def _name_error(content: bytes) -> str:
    """Return the formula error in a cell's XML; rarer ones count as ``#VALUE!``."""
    return min((error for error in FORMULA_ERRORS if error.encode() in content), default="#VALUE!")


def _decode(text: bytes) -> str:
    return html.unescape(text.decode(errors="replace"))
