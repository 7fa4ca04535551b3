"""Streaming ZIP writers with fixed timestamps, so that the same files give the same bytes."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Iterable, Iterator
from typing import IO

BEGINNING = (1980, 1, 1, 0, 0, 0)
"""The earliest timestamp that ZIP supports."""
A_FILE = 0o100644 << 16
UNIX = 3


class _DrainableBuffer(io.RawIOBase):
    """A non-seekable write buffer that is drained as the archive is streamed."""

    def __init__(self) -> None:
        self._pending: list[bytes] = []

    def writable(self) -> bool:
        return True

    def write(self, data: object) -> int:
        chunk = bytes(data)  # type: ignore[call-overload]  # any buffer
        self._pending.append(chunk)
        return len(chunk)

    def emptied(self) -> bytes:
        chunk = b"".join(self._pending)
        self._pending = []
        return chunk


def zipped(files: Iterable[tuple[str, bytes]]) -> Iterator[bytes]:
    """Stream an uncompressed ZIP of (path, content) pairs in the given order, one chunk per file."""
    buffer = _DrainableBuffer()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_STORED, allowZip64=True) as archive:
        for path, body in files:
            archive.writestr(_build_zip_info(path), body)
            yield buffer.emptied()
    yield buffer.emptied()


def _build_zip_info(path: str) -> zipfile.ZipInfo:
    """Return a ZIP entry with a fixed timestamp and permissions."""
    member = zipfile.ZipInfo(path, BEGINNING)
    member.create_system = UNIX
    member.external_attr = A_FILE
    return member


class StreamingZip:
    """A compressed ZIP that is written and streamed incrementally, so that no file has to fit in memory."""

    def __init__(self) -> None:
        self._outlet = _DrainableBuffer()
        self._archive = zipfile.ZipFile(self._outlet, "w", allowZip64=True)

    def begin(self, path: str, compression: int = zipfile.ZIP_DEFLATED) -> IO[bytes]:
        """Open the next member for writing; the previous one must be closed first."""
        member = _build_zip_info(path)
        member.compress_type = compression
        return self._archive.open(member, "w", force_zip64=True)

    def emptied(self) -> bytes:
        """Return the archive bytes produced since the last call."""
        return self._outlet.emptied()

    def ended(self) -> bytes:
        """Close the archive and return its remaining bytes."""
        self._archive.close()
        return self._outlet.emptied()
