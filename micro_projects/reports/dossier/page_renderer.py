"""The sandboxed script that turns photos and uploaded PDFs into small pages; `rendering.py` starts it.

Each page is a PDF around one JPEG, which Typst copies. Given the JPEG itself, it would keep all its pixels in memory.
"""

from __future__ import annotations

import sys

if __name__ == "__main__":
    sys.set_lazy_imports_filter(lambda _by, name, _names: name in {"_colorize", "inspect"})  # see decoder.py

import json
import math
import os
from contextlib import suppress
from io import BytesIO

from PIL import Image, PdfImagePlugin  # noqa: F401 - or Pillow loads every plugin to find it

from micro_projects.community.files import decoder, pdf_fonts

_QUALITIES = (65, 45, 30, 15)
_PIXELS_PER_BYTE = 7
"""A page may take one byte for this many pixels of its enclosing square."""
_SHEET_ASPECT = 1.43
_OVERLAP = 0.05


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
        picture: Image.Image = Image.open(BytesIO(body), formats=("JPEG",))
        if picture.height > decoder.TALL * picture.width:
            picture = decoder.load_picture(BytesIO(body), "JPEG", picture.width)
        boxes = _list_slices(*picture.size, side)
        parts = [picture] if len(boxes) == 1 else map(picture.crop, boxes[:most])
        return [encode_page(part, side) for part in parts], len(boxes)
    document = decoder.open_pdf(body)
    pages: list[bytes] = []
    count = len(document)
    for number in range(len(document)):
        if len(pages) >= most:
            break
        page = decoder.load_pdf_page(document, number)
        drawn = decoder.render_pdf_page(page, side)
        boxes = _list_slices(*drawn.size, side)
        pages += [encode_page(drawn.crop(box), side) for box in boxes]
        count += len(boxes) - 1
        page.close()
    return pages[:most], count


def _list_slices(width: int, height: int, side: int) -> list[tuple[int, int, int, int]]:
    """Divide a tall picture into equal sheets. They overlap, so that a line cut on one is whole on the next."""
    if height <= max(decoder.TALL * width, side):
        return [(0, 0, width, height)]
    sheet = max(round(width * _SHEET_ASPECT), side // 2)
    steps = math.ceil((height - sheet) / (sheet * (1 - _OVERLAP)))
    tops = (step * (height - sheet) // steps for step in range(steps + 1))
    return [(0, top, width, top + sheet) for top in tops]


def main() -> None:
    """Read the job's files from stdin. Write each one's page sizes and page count as a JSON line, then the pages."""
    job = json.loads(sys.argv[1])
    decoder.load_plugins("JPEG")
    encode_page(Image.new("RGB", (8, 8)), 8)
    if job["is_document"]:
        render_file(pdf_fonts.load_pdfium(), 8, 1)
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
