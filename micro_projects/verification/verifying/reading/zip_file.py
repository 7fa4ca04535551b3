"""A strict ZIP reader (PKWARE APPNOTE 6.3): stored or deflated files, one disk and no hidden data.

It parses the central directory itself, so that its length and every name and size are validated before anything is
unpacked.
"""

from __future__ import annotations

import os
import struct
import zlib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import BinaryIO, NamedTuple

from micro_projects.verification.verifying.limits import (
    MOST_ARCHIVE,
    MOST_DIRECTORY,
    MOST_FILE,
    MOST_FILES,
    MOST_RATIO,
)
from micro_projects.verification.verifying.reading.files import FileInventory
from micro_projects.verification.verifying.report import BrokenFile, Unreadable

_END = struct.Struct("<4s4H2LH")
_LOCATOR = struct.Struct("<4sLQL")
_END64 = struct.Struct("<4sQ2H2L4Q")
_CENTRAL = struct.Struct("<4s6H3L5H2L")
_LOCAL = struct.Struct("<4s5H3L2H")
_STORED = 0
_DEFLATED = 8
_ENCRYPTED = 0x0001 | 0x0040 | 0x2000
_UNIX = 3
_KIND = 0o170000
_REGULAR = 0o100000
_FULL16 = 0xFFFF
_FULL32 = 0xFFFFFFFF


class _CentralDirectory(NamedTuple):
    files: int
    size: int
    offset: int


class _Member(NamedTuple):
    name: bytes
    method: int
    crc: int
    packed: int
    size: int
    offset: int


class ZipFiles:
    """The files of the ZIP at `path`. Construction raises `Unreadable` if it is invalid or malicious."""

    def __init__(self, path: Path) -> None:
        """List the ZIP file's members. Raises `Unreadable` if it is invalid or too large."""
        self.name = path.name
        self._file: BinaryIO = path.open("rb")
        try:
            length = os.fstat(self._file.fileno()).st_size
            if length > MOST_ARCHIVE:
                raise Unreadable(self.name, "too_large", most=MOST_ARCHIVE)
            self._members = self._read_list(length)
        except BaseException:
            self._file.close()
            raise

    @property
    def sizes(self) -> Mapping[str, int]:
        return self._sizes

    def close(self) -> None:
        self._file.close()

    def read(self, path: str, most: int = MOST_FILE) -> bytes:
        """Return a file's unpacked bytes. Raises `BrokenFile` if it is missing, larger than `most` or fails its CRC."""
        member = self._members.get(path)
        if member is None:
            raise BrokenFile(path, "missing")
        if member.size > most:
            raise BrokenFile(path, "file_too_large", size=member.size, most=most)
        data = self._unpacked(path, member)
        if len(data) != member.size or zlib.crc32(data) != member.crc:
            raise BrokenFile(path, "damaged")
        return data

    def _unpacked(self, path: str, member: _Member) -> bytes:
        self._file.seek(member.offset)
        header = self._file.read(_LOCAL.size)
        if len(header) < _LOCAL.size or header[:4] != b"PK\x03\x04":
            raise BrokenFile(path, "damaged")
        _, _, flags, method, _, _, _, _, _, name_length, extra_length = _LOCAL.unpack(header)
        if self._file.read(name_length) != member.name or method != member.method or flags & _ENCRYPTED:
            raise BrokenFile(path, "damaged")  # the local header contradicts the central directory
        self._file.seek(extra_length, os.SEEK_CUR)
        compressed = self._file.read(member.packed)
        if member.method == _STORED:
            return compressed
        decompressor = zlib.decompressobj(-zlib.MAX_WBITS)
        try:
            data = decompressor.decompress(compressed, member.size + 1)
        except zlib.error:
            raise BrokenFile(path, "damaged") from None
        if not decompressor.eof or decompressor.unused_data:
            raise BrokenFile(path, "damaged")
        return data

    def _read_list(self, length: int) -> dict[str, _Member]:
        """Read and validate the central directory; return the members by path. Raises `Unreadable`."""
        directory = self._find_list(length)
        if directory.files > MOST_FILES:
            raise Unreadable(self.name, "too_many_files", most=MOST_FILES)
        if directory.size > MOST_DIRECTORY:
            raise Unreadable(self.name, "list_too_long", most=MOST_DIRECTORY)
        self._file.seek(directory.offset)
        inventory = FileInventory(self.name)
        members = dict[str, _Member]()
        member_count = compressed_total = 0
        for member in self._walk(self._file.read(directory.size), directory.files):
            member_count = member_count + 1
            compressed_total = compressed_total + member.packed + _LOCAL.size
            if compressed_total > length:  # overlapping files: a ZIP bomb with a normal ratio
                raise Unreadable(self.name, "bomb")
            path = self._path(member)
            if path:
                members[inventory.add(path, member.size)] = member
        if member_count != directory.files:
            raise Unreadable(self.name, "not_a_zip")
        self._sizes = inventory.sizes
        return members

    def _find_list(self, length: int) -> _CentralDirectory:
        """Locate the central directory from the end record of a ZIP of `length` bytes. Raises `Unreadable`."""
        start = max(0, length - _END.size - _FULL16)
        self._file.seek(start)
        tail = self._file.read(length - start)
        position = tail.rfind(b"PK\x05\x06")
        if position < 0 or len(tail) - position < _END.size:
            raise Unreadable(self.name, "not_a_zip")
        _, disk, directory_disk, count_on_disk, count, size, offset, comment_length = _END.unpack_from(
            tail, position
        )
        end = start + position
        if (
            disk
            or directory_disk
            or count_on_disk != count
            or position + _END.size + comment_length != len(tail)
        ):
            raise Unreadable(self.name, "not_a_zip")
        if count == _FULL16 or _FULL32 in (size, offset):
            return self._find_list64(end)
        if offset + size != end:
            raise Unreadable(self.name, "not_a_zip")
        return _CentralDirectory(count, size, offset)

    def _find_list64(self, end: int) -> _CentralDirectory:
        self._file.seek(max(0, end - _LOCATOR.size))
        locator = self._file.read(_LOCATOR.size)
        if len(locator) < _LOCATOR.size or locator[:4] != b"PK\x06\x07":
            raise Unreadable(self.name, "not_a_zip")
        _, _, position, disks = _LOCATOR.unpack(locator)
        if disks != 1 or position + _END64.size != end - _LOCATOR.size:
            raise Unreadable(self.name, "not_a_zip")
        self._file.seek(position)
        record = _END64.unpack(self._file.read(_END64.size))
        _, _, _, _, disk, directory_disk, count_on_disk, count, size, offset = record
        if (
            record[0] != b"PK\x06\x06"
            or disk
            or directory_disk
            or count_on_disk != count
            or offset + size != position
        ):
            raise Unreadable(self.name, "not_a_zip")
        return _CentralDirectory(count, size, offset)

    def _walk(self, listing: bytes, count: int) -> Iterator[_Member]:
        """Yield the `count` validated members in the central directory's bytes. Raises `Unreadable`."""
        position = 0
        for _ in range(count):
            if len(listing) - position < _CENTRAL.size or listing[position : position + 4] != b"PK\x01\x02":
                raise Unreadable(self.name, "not_a_zip")
            header = _CENTRAL.unpack_from(listing, position)
            (
                _,
                made_by,
                _,
                flags,
                method,
                _,
                _,
                crc,
                compressed_size,
                size,
                name_length,
                extra_length,
                comment_length,
                disk,
            ) = header[:14]
            attributes, offset = header[15:]
            start = position + _CENTRAL.size
            member = _Member(listing[start : start + name_length], method, crc, compressed_size, size, offset)
            self._refuse(member, flags, made_by, attributes, disk)
            yield member
            position = start + name_length + extra_length + comment_length
        if position != len(listing):
            raise Unreadable(self.name, "not_a_zip")

    def _refuse(self, member: _Member, flags: int, made_by: int, attributes: int, disk: int) -> None:
        """Raise `Unreadable` if a ZIP member is encrypted, a link, unsupported or suspiciously compressed."""
        name = member.name.decode("utf-8", "replace")
        if flags & _ENCRYPTED:
            raise Unreadable(name, "encrypted")
        if disk or _FULL32 in (member.packed, member.size, member.offset):
            raise Unreadable(name, "not_a_zip")
        if made_by >> 8 == _UNIX and (attributes >> 16) & _KIND not in (0, _REGULAR, 0o040000):
            raise Unreadable(name, "link")
        if member.method not in (_STORED, _DEFLATED):
            raise Unreadable(name, "method", method=member.method)
        if member.method == _STORED and member.packed != member.size:
            raise Unreadable(name, "not_a_zip")
        if member.size > MOST_RATIO * member.packed + 1024:
            raise Unreadable(name, "bomb")

    def _path(self, member: _Member) -> str:
        """Return a ZIP member's decoded path, or an empty string for a folder. Raises `Unreadable` if invalid."""
        try:
            name = member.name.decode("utf-8")
        except UnicodeDecodeError:
            raise Unreadable(member.name.decode("utf-8", "replace"), "path_signs") from None
        if not name.endswith("/"):
            return name
        if member.size:
            raise Unreadable(name, "not_a_zip")
        return ""
