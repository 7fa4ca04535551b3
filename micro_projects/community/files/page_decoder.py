"""The sandboxed script that decodes a photographed sheet, or some pages of a PDF or TIFF, and reads their QR codes.

`pages.py` starts it. Of the application it imports only its helpers and the image decoder, whose sandbox it shares.
"""

from __future__ import annotations

import sys

if __name__ == "__main__":
    sys.set_lazy_imports_filter(lambda _by, name, _names: name in {"_colorize", "inspect"})  # see decoder.py

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from functools import reduce
from typing import IO, Any, NamedTuple

import zxingcpp
from PIL import Image, ImageChops, ImageFilter, ImageOps

from micro_projects.community.files import decoder, pdf_fonts

PAGE_PIXELS = 2340
"""The long side of a PDF's page: A4 at 200 dpi."""
_MOST_CODES, _LONGEST_CODE = 10, 200
_SHEET_VERSION = "2"
"""The size of a form's code. An invoice's is larger."""
_CHECK_PIXELS = 600
_Answer = tuple[dict[str, Any], list[bytes]]


class _Codes(NamedTuple):
    matching: list[str]
    turns: int
    """The quarter turns to the left that put the matching codes upright."""
    others: list[str]
    is_sheet: bool
    """Whether any matches, or one of their size cannot be read."""


def _decode(stream: IO[bytes], job: dict[str, Any]) -> _Answer:
    document = decoder.open_pdf(stream.read()) if job["format"] == "PDF" else None
    if "search_pages" in job:
        return _find_first_code(document, job), []
    if "pages" not in job:
        return _survey_pdf(document, job) if document else _survey_tiff(stream, job), []
    headers, files = [], []
    for number in job["pages"]:
        if document:
            picture = _render(decoder.load_pdf_page(document, number))
        elif job["format"] == "TIFF":
            picture = decoder.load_frame(stream, number, job["max_pixels"]).convert("RGB")
        else:
            picture = decoder.open_upright(stream, job)[0]
        codes = _read_codes(picture, job["pattern"])
        if codes.turns:
            picture = picture.rotate(90 * codes.turns, expand=True)
        header, encoded = decoder.encode_picture(picture, job["widths"], {})
        pdf = _cut_page(document, number, codes.turns, job) if document else b""
        header |= {
            "code": codes.matching[0] if len(codes.matching) == 1 else "",
            "has_code": codes.is_sheet,
            "other_codes": [text[:_LONGEST_CODE] for text in codes.others[:_MOST_CODES]],
            "pdf_length": len(pdf),
        }
        headers.append(header)
        files += [*encoded, pdf]
    return {"pages": headers}, files


def _cut_page(document: Any, number: int, turns: int, job: dict[str, Any]) -> bytes:
    """Return a page as a PDF of its own; nothing unless that is sure to show just what its picture shows."""
    from micro_projects.community.files import page_cutter

    if number in job["font_sharers"]:
        return b""
    with suppress(Exception):  # the picture is kept in any case
        pdf = page_cutter.cut_page(document, number, turns)
        original, cut = document[number], decoder.open_pdf(pdf)[0]
        cut.set_rotation(original.get_rotation())
        pictures = [decoder.render_pdf_page(page, _CHECK_PIXELS, grayscale=True) for page in (original, cut)]
        original.close()
        is_alike = pictures[0].size == pictures[1].size and not any(
            ImageChops.difference(*pictures).histogram()[64:256]
        )
        if is_alike and len(pdf) <= job["most_pdf_bytes"]:
            return pdf
    return b""


def _survey_tiff(stream: IO[bytes], job: dict[str, Any]) -> dict[str, Any]:
    frames = decoder.list_frames(stream)
    return {"count": len(frames), "pages": frames[: job["most_pages"]]}


def _survey_pdf(document: Any, job: dict[str, Any]) -> dict[str, Any]:
    """Count a PDF's pages, and list them if it is a pile of sheets rather than one electronic document."""
    is_pile = len(document) <= job["most_pages"] and (
        all(map(_is_scanned, document))
        or any(_read_codes(_render(page), job["pattern"]).is_sheet for page in document)
    )
    if not is_pile:
        return {"count": len(document), "pages": []}
    sharers = pdf_fonts.list_font_sharers(document)
    return {"count": len(document), "pages": list(range(len(document))), "font_sharers": sharers}


def _find_first_code(document: Any, job: dict[str, Any]) -> dict[str, Any]:
    pages = (document[number] for number in range(min(len(document), job["search_pages"])))
    codes = (code for page in pages for code in _read_codes(_render(page), job["pattern"]).matching)
    return {"code": next(codes, "")}


def _is_scanned(page: Any) -> bool:
    """Return whether a page shows no text of its own, or is mostly a picture."""
    from pypdfium2 import raw

    width, height = page.get_size()
    boxes = (image.get_bounds() for image in page.get_objects(filter=[raw.FPDF_PAGEOBJ_IMAGE]))
    covered = sum((right - left) * (top - bottom) for left, bottom, right, top in boxes)
    return bool(covered > width * height / 2) or not any(page.get_objects(filter=[raw.FPDF_PAGEOBJ_TEXT]))


def _render(page: Any) -> Image.Image:
    picture = decoder.render_pdf_page(page, PAGE_PIXELS).convert("RGB")
    page.close()
    return picture


def _read_codes(picture: Image.Image, pattern: str) -> _Codes:
    others: set[str] = set()
    is_damaged = False
    for view in _iter_views(picture):
        pixels = memoryview(view.tobytes()).cast("B", (view.height, view.width))
        formats = zxingcpp.BarcodeFormats(zxingcpp.BarcodeFormat.QRCode)
        found = zxingcpp.read_barcodes(pixels, formats=formats, return_errors=True)
        is_damaged |= any(map(_is_damaged_sheet_code, found))
        codes = [code for code in found if code.valid and re.fullmatch(pattern, code.text)]
        others |= {code.text for code in found if code.valid} - {code.text for code in codes}
        if codes:
            turns = round(codes[0].rotation / 90) % 4
            return _Codes(sorted({code.text for code in codes}), turns, sorted(others), True)
    return _Codes([], 0, sorted(others), is_damaged and not others)


def _is_damaged_sheet_code(code: Any) -> bool:
    return not code.valid and (code.extra or {}).get("Version") == _SHEET_VERSION


def _iter_views(picture: Image.Image) -> Iterator[Image.Image]:
    """Yield the picture in grey, then versions in which a dim, grainy, blurred or stamped code may show."""
    yield (grey := picture.convert("L"))
    factor = 2 if min(grey.size) > 2400 else 1
    clear = ImageOps.autocontrast(grey := grey.reduce(factor))
    yield clear.filter(ImageFilter.BoxBlur(1))
    yield clear.filter(ImageFilter.UnsharpMask(4, 200, 0))
    # Red, blue, violet and green ink are each bright in one channel, and print in none.
    brightest = reduce(ImageChops.lighter, picture.reduce(factor).split())
    if any(ImageChops.subtract(brightest, grey).histogram()[24:]):
        yield (brightest := ImageOps.autocontrast(brightest))
        yield brightest.point(lambda shade: min(255, 2 * shade))  # dark ink becomes as white as the paper


def _load_libraries(job: dict[str, Any]) -> None:
    if job["format"] != "PDF":
        return decoder.load_plugins(job["format"])
    decoder.load_plugins("JPEG")
    blank = pdf_fonts.load_pdfium()
    if "pages" in job:
        from micro_projects.community.files import page_cutter

        page_cutter.cut_page(decoder.open_pdf(blank), 0, 0)
    return None


if __name__ == "__main__":
    decoder.answer_job(_load_libraries, _decode)
    os._exit(0)
