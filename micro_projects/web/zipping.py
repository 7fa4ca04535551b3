"""A ZIP written as it goes: fixed time stamps, so that the same files are the same bytes."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Iterable, Iterator
from typing import IO

BEGINNING = (1980, 1, 1, 0, 0, 0)
"""The earliest time a ZIP can say."""
A_FILE = 0o100644 << 16
UNIX = 3


class _Outlet(io.RawIOBase):
    """What was written since it was last emptied; cannot be gone back in, as a connection cannot."""

    def __init__(self) -> None:
        self._pending: list[bytes] = []

    def writable(self) -> bool:
        """It is."""
        return True

    def write(self, data: object) -> int:
        """Hold some bytes."""
        written = bytes(data)  # type: ignore[call-overload]  # any buffer
        self._pending.append(written)
        return len(written)

    def emptied(self) -> bytes:
        """What was held."""
        written, self._pending = b"".join(self._pending), []
        return written


def zipped(files: Iterable[tuple[str, bytes]]) -> Iterator[bytes]:
    """The archive of `files` (path, bytes) in the order given, uncompressed, in pieces of a file each."""
    outlet = _Outlet()
    with zipfile.ZipFile(outlet, "w", zipfile.ZIP_STORED, allowZip64=True) as archive:
        for path, body in files:
            archive.writestr(_member(path), body)
            yield outlet.emptied()
    yield outlet.emptied()


def _member(path: str) -> zipfile.ZipInfo:
    member = zipfile.ZipInfo(path, BEGINNING)
    member.create_system, member.external_attr = UNIX, A_FILE
    return member


class Growing:
    """A compressed archive whose files grow piece by piece, one after the other; none need fit into memory."""

    def __init__(self) -> None:
        self._outlet = _Outlet()
        self._archive = zipfile.ZipFile(self._outlet, "w", allowZip64=True)

    def begin(self, path: str) -> IO[bytes]:
        """The next file; the one before is closed."""
        member = _member(path)
        member.compress_type = zipfile.ZIP_DEFLATED
        return self._archive.open(member, "w", force_zip64=True)

    def emptied(self) -> bytes:
        """What was written since it was last asked for."""
        return self._outlet.emptied()

    def ended(self) -> bytes:
        """The last piece."""
        self._archive.close()
        return self._outlet.emptied()
