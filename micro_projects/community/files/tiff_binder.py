"""The sandboxed script that re-encodes a TIFF of several pages as one PDF; `uploads.py` starts it."""

from __future__ import annotations

import sys

if __name__ == "__main__":
    sys.set_lazy_imports_filter(lambda _by, name, _names: name in {"_colorize", "inspect"})  # see decoder.py

import os
from io import BytesIO
from typing import IO, Any

from PIL import Image
from pypdf import PdfWriter

from micro_projects.community.files import decoder

_PAGE_PIXELS = 1654
"""The shorter side of a page in grey or colour: A4 at 200 dpi."""
_PAGE_INCHES = 8.27


def _bind(stream: IO[bytes], job: dict[str, Any]) -> tuple[dict[str, Any], list[bytes]]:
    """Answer with the count of pages, and no PDF if there is one or too many. Stop once the PDF is too large."""
    frames = decoder.list_frames(stream)
    if not 1 < len(frames) <= job["most_pages"]:
        return {"count": len(frames)}, []
    pages: list[bytes] = []
    for number in frames:
        if sum(map(len, pages)) <= job["most_bytes"]:
            pages.append(_encode_page(decoder.load_frame(stream, number, job["max_pixels"])))
    return {"count": len(frames)}, [_join(pages)]


def _encode_page(picture: Image.Image) -> bytes:
    if picture.mode == "L":  # it was black and white, which a fax's compression keeps small and sharp
        picture = picture.convert("1", dither=Image.Dither.NONE)
    elif (excess := min(picture.size) / _PAGE_PIXELS) > 1:
        picture.thumbnail((picture.width / excess, picture.height / excess), Image.Resampling.HAMMING)
    picture.save(output := BytesIO(), "PDF", resolution=min(picture.size) / _PAGE_INCHES)
    return output.getvalue()


def _join(pages: list[bytes]) -> bytes:
    writer = PdfWriter()
    for page in pages:
        writer.append(BytesIO(page))
    writer.metadata = None
    writer.write(output := BytesIO())
    return output.getvalue()


def _load_libraries(_job: dict[str, Any]) -> None:
    decoder.load_plugins("TIFF")
    _join(
        [_encode_page(Image.new(mode, (8, 8))) for mode in ("L", "RGB")]
    )  # they import modules on first use


if __name__ == "__main__":
    decoder.answer_job(_load_libraries, _bind)
    os._exit(0)
