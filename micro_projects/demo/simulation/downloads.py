"""Read the text of whatever a page offers: PDFs, office documents, archives and feeds."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Iterator
from contextlib import closing

import pypdfium2


def iter_texts(name: str, body: bytes) -> Iterator[tuple[str, str]]:
    """Yield (name, text) for a file, or for each file in an archive, whose name follows a "!"."""
    if body.startswith(b"PK\x03\x04"):
        with zipfile.ZipFile(io.BytesIO(body)) as archive:
            for member in archive.namelist():
                yield from iter_texts(f"{name}!{member}", archive.read(member))
    elif body.startswith(b"%PDF"):
        with closing(pypdfium2.PdfDocument(body)) as document:
            text = "".join(page.get_textpage().get_text_bounded() for page in document)
        yield name, "".join(text.split())
    else:
        yield name, body.decode(errors="replace").replace("\r\n ", "")  # calendars fold long lines
