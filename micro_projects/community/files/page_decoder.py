"""The sandboxed script that decodes a photographed sheet, or some pages of a PDF, and reads their QR codes.

`pages.py` starts it. Of the application it imports only the image decoder, whose confinement it shares.
"""

from __future__ import annotations

import sys

if __name__ == "__main__":
    sys.set_lazy_imports_filter(lambda *_: False)  # see decoder.py

import os
import re
from collections.abc import Iterator
from io import BytesIO
from typing import IO, Any

import zxingcpp
from PIL import Image, ImageFilter, ImageOps

from micro_projects.community.files import decoder

PAGE_PIXELS = 2340
"""The long side of a PDF's page: A4 at 200 dpi."""
_MOST_CODES, _LONGEST_CODE = 10, 200


def _decode(stream: IO[bytes], job: dict[str, Any]) -> tuple[dict[str, Any], list[bytes]]:
    if job["format"] != "PDF":
        pictures = iter([decoder.open_upright(stream, job)[0]])
    elif "search_pages" in job:
        return _find_first_code(_open_pdf(stream), job), []
    elif "pages" in job:
        document = _open_pdf(stream)
        pictures = (_render(document[number]) for number in job["pages"])
    else:
        return _survey(_open_pdf(stream), job), []
    headers, files = [], []
    for picture in pictures:
        codes, turns, others = _read_codes(picture, job["pattern"])
        header, encoded = decoder.encode_picture(picture.rotate(90 * turns, expand=True), job["widths"], {})
        header |= {"code": codes[0] if len(codes) == 1 else "", "has_code": bool(codes)}
        headers.append(header | {"other_codes": [text[:_LONGEST_CODE] for text in others[:_MOST_CODES]]})
        files += encoded
    return {"pages": headers}, files


def _open_pdf(stream: IO[bytes]) -> Any:
    import pypdfium2

    document = pypdfium2.PdfDocument(stream.read())
    document.init_forms()  # or signatures and stamps that are form fields would not be drawn
    return document


def _survey(document: Any, job: dict[str, Any]) -> dict[str, Any]:
    """Count a PDF's pages, and say whether it is a pile of sheets rather than one electronic document."""
    is_pile = len(document) <= job["most_pages"] and (
        all(map(_is_scanned, document))
        or any(_read_codes(_render(page), job["pattern"])[0] for page in document)
    )
    return {"count": len(document), "is_pile": is_pile}


def _find_first_code(document: Any, job: dict[str, Any]) -> dict[str, Any]:
    pages = (document[number] for number in range(min(len(document), job["search_pages"])))
    codes = (code for page in pages for code in _read_codes(_render(page), job["pattern"])[0])
    return {"code": next(codes, "")}


def _is_scanned(page: Any) -> bool:
    """Return whether a page shows no text of its own, or is mostly a picture. Fonts cannot be loaded here."""
    from pypdfium2 import raw

    width, height = page.get_size()
    boxes = (image.get_bounds() for image in page.get_objects(filter=[raw.FPDF_PAGEOBJ_IMAGE]))
    covered = sum((right - left) * (top - bottom) for left, bottom, right, top in boxes)
    return bool(covered > width * height / 2) or not any(page.get_objects(filter=[raw.FPDF_PAGEOBJ_TEXT]))


def _render(page: Any) -> Image.Image:
    picture = decoder.render_pdf_page(page, PAGE_PIXELS).convert("RGB")
    page.close()
    return picture


def _read_codes(picture: Image.Image, pattern: str) -> tuple[list[str], int, list[str]]:
    """Return the distinct codes that match, the quarter turns to the left that put them upright, and other codes."""
    others: set[str] = set()
    for view in _iter_views(picture.convert("L")):
        pixels = memoryview(view.tobytes()).cast("B", (view.height, view.width))
        found = zxingcpp.read_barcodes(pixels, formats=zxingcpp.BarcodeFormats(zxingcpp.BarcodeFormat.QRCode))
        codes = [code for code in found if re.fullmatch(pattern, code.text)]
        others |= {code.text for code in found} - {code.text for code in codes}
        if codes:
            return sorted({code.text for code in codes}), round(codes[0].orientation / 90) % 4, sorted(others)
    return [], 0, sorted(others)


def _iter_views(grey: Image.Image) -> Iterator[Image.Image]:
    """Yield the picture, then versions in which a dim, grainy or blurred code may show."""
    yield grey
    clear = ImageOps.autocontrast(grey.reduce(2) if min(grey.size) > 2400 else grey)
    yield clear.filter(ImageFilter.BoxBlur(1))
    yield clear.filter(ImageFilter.UnsharpMask(4, 200, 0))


def _load_libraries(file_format: str) -> None:
    if file_format != "PDF":
        return decoder.load_plugins(file_format)
    import pypdfium2

    decoder.load_plugins("JPEG")
    blank, buffer = pypdfium2.PdfDocument.new(), BytesIO()
    blank.new_page(PAGE_PIXELS, 8)
    blank.save(buffer)
    _render(_open_pdf(BytesIO(buffer.getvalue()))[0])  # the library imports some modules on first use
    return None


if __name__ == "__main__":
    decoder.answer_job(_load_libraries, _decode)
    os._exit(0)
