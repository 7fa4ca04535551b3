"""Reproducible XLSX and DOCX output: the same content always gives the same bytes."""

from __future__ import annotations

import re
from datetime import UTC, datetime
from io import BytesIO
from typing import TYPE_CHECKING
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

if TYPE_CHECKING:
    from openpyxl import Workbook

_TIMESTAMPS = re.compile(rb"(<dcterms:(?:created|modified)[^>]*>)[^<]*")
_DEFAULT_TIME = datetime(2026, 1, 1, tzinfo=UTC)


def to_xlsx_bytes(book: Workbook) -> bytes:
    buffer = BytesIO()
    book.save(buffer)
    return pin_timestamps(buffer)


def pin_timestamps(written: BytesIO, at: datetime = _DEFAULT_TIME) -> bytes:
    """Return an Office file dated `at`, with no trace of the system clock."""
    output = BytesIO()
    stamp = f"{at.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}".encode()
    with ZipFile(written) as parts, ZipFile(output, "w", ZIP_DEFLATED) as archive:
        for name in parts.namelist():
            part = parts.read(name)
            if name == "docProps/core.xml":
                part = _TIMESTAMPS.sub(rb"\g<1>" + stamp, part)
            archive.writestr(ZipInfo(name), part, ZIP_DEFLATED)
    return output.getvalue()
