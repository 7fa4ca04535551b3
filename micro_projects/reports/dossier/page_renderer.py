"""The sandboxed script that turns photos and uploaded PDFs into small pages; `rendering.py` starts it.

Each page is a PDF around one JPEG, which Typst copies. Given the JPEG itself, it would keep all its pixels in memory.
"""

from __future__ import annotations

import sys

if __name__ == "__main__":
    sys.set_lazy_imports_filter(lambda *_: False)  # see decoder.py

import ctypes
import json
import os
from contextlib import suppress
from io import BytesIO
from pathlib import Path
from typing import Any

from PIL import Image

from micro_projects.community.files import decoder

_QUALITIES = (65, 45, 30, 15)
_PIXELS_PER_BYTE = 7
"""A page may take one byte for this many pixels of its enclosing square."""
_CHINESE_CHARSETS = (134, 136)


def encode_page(picture: Image.Image, side: int) -> bytes:
    """Return a one-page PDF of the picture, in the best quality that fits its allowance."""
    picture.thumbnail((side, side), Image.Resampling.HAMMING, reducing_gap=1)
    page = b""
    for quality in _QUALITIES:
        output = BytesIO()
        picture.save(output, "PDF", quality=quality)
        if len(page := output.getvalue()) * _PIXELS_PER_BYTE <= side * side:
            break
    return page


def render_file(body: bytes, side: int, most: int) -> tuple[list[bytes], int]:
    """Return the first `most` pages of a JPEG or PDF, and how many it has."""
    if not body.startswith(b"%PDF-"):
        return [encode_page(Image.open(BytesIO(body), formats=("JPEG",)), side)], 1
    import pypdfium2

    document = pypdfium2.PdfDocument(body)
    document.init_forms()  # an electronic seal is a form field
    pages = []
    for index in range(min(len(document), most)):
        page = document[index]
        pages.append(encode_page(decoder.render_pdf_page(page, side), side))
        page.close()
    return pages, len(document)


def _prepare_pdfium(font: bytes) -> None:
    """Load PDFium with a Chinese font: electronic invoices often embed none, and the sandbox cannot open one."""
    import pypdfium2

    class Fonts(pypdfium2.PdfSysfontBase):  # type: ignore[misc]
        def MapFont(self, _info: Any, _weight: int, _italic: int, charset: int, *_rest: Any) -> int | None:  # noqa: N802
            return 1 if charset in _CHINESE_CHARSETS else None

        def GetFontData(self, _info: Any, _font: int, table: int, buffer: Any, size: int) -> int:  # noqa: N802
            if not table and size >= len(font):
                ctypes.memmove(buffer, font, len(font))
            return 0 if table else len(font)

        def _ignore(self, *_arguments: Any) -> int:
            return 0

        EnumFonts = GetFont = GetFaceName = GetFontCharset = DeleteFont = _ignore

    Fonts().setup()
    blank, output = pypdfium2.PdfDocument.new(), BytesIO()
    blank.new_page(8, 8)
    blank.save(output)
    render_file(output.getvalue(), 8, 1)  # the libraries import some modules on first use


def main() -> None:
    """Read the job's files from stdin. Write each one's page sizes and page count as a JSON line, then the pages."""
    job = json.loads(sys.argv[1])
    decoder.load_plugins("JPEG")
    encode_page(Image.new("RGB", (8, 8)), 8)
    if job["font"]:
        _prepare_pdfium(Path(job["font"]).read_bytes())
    decoder.confine_process(job["cpu_seconds"], job["memory_bytes"], job["share_bytes"])
    results = []
    for body in [sys.stdin.buffer.read(length) for length in job["lengths"]]:
        result: tuple[list[bytes], int] = ([], 0)
        with suppress(Exception):  # the folder says which file it could not show
            result = render_file(body, job["side"], job["most"])
        results.append(result)
    header = [[list(map(len, pages)), count] for pages, count in results]
    sys.stdout.buffer.write(json.dumps(header).encode() + b"\n")
    sys.stdout.buffer.writelines(page for pages, _count in results for page in pages)
    sys.stdout.buffer.flush()


if __name__ == "__main__":
    main()
    os._exit(0)
