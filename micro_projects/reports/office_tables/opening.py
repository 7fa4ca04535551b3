"""Open an uploaded workbook within limits, leaving behind whatever is not cells, formats and print set-up."""

import re
import zlib
from collections.abc import Iterator
from io import BytesIO
from typing import Any, NamedTuple
from zipfile import ZIP_DEFLATED, ZIP_STORED, BadZipFile, ZipFile

from lxml import etree

from micro_projects.kernel.refusal import Refused, require
from micro_projects.reports.office_tables import refusals

MOST_BYTES = 2 * 2**20
MOST_ROWS = 2_000
MOST_COLUMNS = 60
MEMORY = 192 * 2**20
"""What openpyxl needs for the largest workbook that is admitted."""
_MOST_UNPACKED = 8 * 2**20
_MOST_PARTS = 300
_MOST_MERGED_CELLS = 30_000
"""openpyxl makes and styles an object for each."""
_ACTIVE_PART = re.compile(r"vbaProject|macrosheets/|embeddings/|activeX/|connections\.xml", re.IGNORECASE)
_SHEET_PART = re.compile(r"xl/worksheets/[^/]+\.xml")
_KEPT_IN_SHEET = frozenset(
    "sheetPr sheetViews sheetFormatPr cols sheetData mergeCells conditionalFormatting dataValidations "
    "printOptions pageMargins pageSetup headerFooter colBreaks".split()
)
_DRAWING = "http://schemas.openxmlformats.org/officeDocument/2006/relationships/drawing"
_UNREADABLE = (
    *(BadZipFile, zlib.error, etree.LxmlError, EOFError, OSError, RuntimeError),
    *(LookupError, ValueError, TypeError, AttributeError, OverflowError),  # openpyxl's answers to odd XML
)


class Opened(NamedTuple):
    """An openpyxl workbook, with what its drawings hold by sheet name."""

    book: Any
    pictures: dict[str, list[Any]]
    has_shapes: dict[str, bool]


def open_workbook(body: bytes) -> Opened:
    """Raises `Refused` for a file that is no plain .xlsx workbook, or is too large."""
    from openpyxl import load_workbook  # large, and rarely needed

    require(len(body) <= MOST_BYTES, refusals.TOO_BIG)
    try:
        with ZipFile(BytesIO(body)) as archive:
            book = load_workbook(_reduce(archive), keep_links=False, rich_text=True)
            opened = Opened(book, {name: [] for name in book.sheetnames}, {})
            for name, drawing in _list_drawings(archive):
                opened.pictures[name] = _list_pictures(archive, drawing)
                opened.has_shapes[name] = bool(
                    re.search(rb"[<:](sp|graphicFrame)[ >]", archive.read(drawing))
                )
            return opened
    except _UNREADABLE as error:
        raise Refused(refusals.NOT_XLSX) from error


def _reduce(archive: ZipFile) -> BytesIO:
    members = archive.infolist()
    require(not any(_ACTIVE_PART.search(member.filename) for member in members), refusals.ACTIVE)
    require("xl/workbook.xml" in archive.namelist(), refusals.NOT_XLSX)
    require(all(member.compress_type in (ZIP_STORED, ZIP_DEFLATED) for member in members), refusals.NOT_XLSX)
    unpacked = sum(member.file_size for member in members)
    require(len(members) <= _MOST_PARTS and unpacked <= _MOST_UNPACKED, refusals.TOO_BIG)
    output, merged_cells = BytesIO(), 0
    with ZipFile(output, "w") as reduced:
        for member in members:
            with archive.open(member) as stream:  # never inflate more than the size that was checked
                content = stream.read(member.file_size)
            require(b"<!DOCTYPE" not in content, refusals.NOT_XLSX)
            if _SHEET_PART.fullmatch(member.filename):
                sheet = _reduce_sheet(_parse(content))
                merged_cells += _count_merged_cells(sheet)
                content = etree.tostring(sheet)
            elif member.filename == "xl/styles.xml":
                content = etree.tostring(_drop_style_names(_parse(content)))
            if not member.filename.startswith("xl/worksheets/_rels/"):  # comments, links, charts and pivots
                reduced.writestr(member.filename, content)
    require(merged_cells <= _MOST_MERGED_CELLS, refusals.TOO_BIG)
    return output


def _parse(content: bytes) -> Any:
    return etree.fromstring(
        content, etree.XMLParser(resolve_entities=False, remove_comments=True, remove_pis=True)
    )


def _reduce_sheet(sheet: Any) -> Any:
    for child in [child for child in sheet if etree.QName(child).localname not in _KEPT_IN_SHEET]:
        child.clear()  # lxml takes quadratic time to detach a large element
        sheet.remove(child)
    for margin_text in sheet.iterfind("{*}headerFooter/*"):
        # Excel centres a footer that names no section, and openpyxl loses it.
        if margin_text.text and not margin_text.text.startswith(("&L", "&C", "&R")):
            margin_text.text = f"&C{margin_text.text}"
    return sheet


def _count_merged_cells(sheet: Any) -> int:
    from openpyxl.worksheet.cell_range import CellRange

    sizes = (CellRange(merge.get("ref")).size for merge in sheet.iterfind("{*}mergeCells/*"))
    return sum(size["rows"] * size["columns"] for size in sizes)


def _drop_style_names(styles: Any) -> Any:
    """Keep only the Normal style, whose font is the measure of column widths. Excel names others after old files."""
    for style in styles.findall("{*}cellStyles/*"):
        if style.get("xfId") == "0":
            style.set("name", "Normal")
        else:
            style.getparent().remove(style)
    for cell_format in styles.iterfind("{*}cellXfs/*"):
        cell_format.set("xfId", "0")
    return styles


def _list_drawings(archive: ZipFile) -> Iterator[tuple[str, str]]:
    """Yield the name of each sheet that has a drawing, with its path."""
    from openpyxl.packaging.relationship import get_dependents, get_rels_path
    from openpyxl.reader.workbook import WorkbookParser

    parser = WorkbookParser(archive, "xl/workbook.xml", keep_links=False)
    parser.parse()
    for sheet, relation in parser.find_sheets():
        if (path := get_rels_path(relation.target)) in archive.namelist():
            yield from ((sheet.name, link.target) for link in get_dependents(archive, path).find(_DRAWING))


def _list_pictures(archive: ZipFile, drawing: str) -> list[Any]:
    """Return the pictures that are anchored to a cell and that openpyxl stores again without decoding them."""
    from openpyxl.reader.drawings import find_images
    from PIL.Image import DecompressionBombError

    try:
        _charts, pictures = find_images(archive, drawing)
    except DecompressionBombError as error:
        raise Refused(refusals.TOO_BIG) from error
    return [picture for picture in pictures if picture.format in ("png", "jpeg") and locate(picture)]


def locate(picture: Any) -> tuple[int, int] | None:
    """Return the row and column in which a picture begins."""
    corner = picture.anchor.to_tree().find("from")
    return None if corner is None else (int(corner.findtext("row")) + 1, int(corner.findtext("col")) + 1)
