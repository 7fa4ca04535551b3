"""Reproducible XLSX output: the same content always gives the same bytes."""

from __future__ import annotations

import re
from io import BytesIO
from typing import TYPE_CHECKING
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

if TYPE_CHECKING:
    from openpyxl import Workbook

_MOMENTS = re.compile(rb"(<dcterms:(?:created|modified)[^>]*>)[^<]*")
_ONE = b"2026-01-01T00:00:00Z"


def saved(book: Workbook) -> bytes:
    """Return the workbook as XLSX bytes with fixed timestamps."""
    written, steady = BytesIO(), BytesIO()
    book.save(written)
    with ZipFile(written) as parts, ZipFile(steady, "w", ZIP_DEFLATED) as kept:
        for name in parts.namelist():
            part = parts.read(name)
            if name == "docProps/core.xml":
                part = _MOMENTS.sub(rb"\g<1>" + _ONE, part)
            kept.writestr(ZipInfo(name), part, ZIP_DEFLATED)
    return steady.getvalue()
