"""Read a bundle from a folder, accepting only regular files and following no links."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator, Mapping
from pathlib import Path

from micro_projects.verification.verifying.limits import MOST_DEPTH, MOST_FILE, MOST_FILES
from micro_projects.verification.verifying.reading.files import FileInventory
from micro_projects.verification.verifying.report import BrokenFile, Unreadable

_OPEN_FLAGS = (
    os.O_RDONLY | getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_NONBLOCK", 0)
)  # Windows has neither flag


class FolderFiles:
    """The files under `folder`. Construction raises `Unreadable` if any is a link, pipe or device."""

    def __init__(self, folder: Path) -> None:
        """List the unpacked bundle's files. Raises `Unreadable` if any is unsafe or too large."""
        self.name = folder.name or str(folder)
        self._folder = folder
        inventory = FileInventory(self.name)
        for path, size in self._walk(folder, "", 1):
            inventory.add(path, size)
        self._census = inventory

    @property
    def sizes(self) -> Mapping[str, int]:
        return self._census.sizes

    def close(self) -> None:
        """Do nothing, since no files are held open."""

    def read(self, path: str, most: int = MOST_FILE) -> bytes:
        """Return a file's bytes. Raises `BrokenFile` if it is missing, has become a link or is larger than `most`."""
        if path not in self._census.sizes:
            raise BrokenFile(path, "missing")
        try:
            handle = os.open(self._folder / path, _OPEN_FLAGS)
            with os.fdopen(handle, "rb") as file:
                data = file.read(most + 1)
        except OSError:
            raise BrokenFile(path, "damaged") from None
        if len(data) > most:
            raise BrokenFile(path, "file_too_large", size=self._census.sizes[path], most=most)
        return data

    def _walk(self, folder: Path, prefix: str, depth: int) -> Iterator[tuple[str, int]]:
        """Yield (path, size) pairs. Raises `Unreadable` for links, devices or exceeded limits."""
        if depth > MOST_DEPTH:
            raise Unreadable(prefix, "path_long")
        try:
            entries = os.scandir(folder)
        except OSError:
            raise Unreadable(prefix or self.name, "cannot_open") from None
        with entries:
            for count, entry in enumerate(entries):
                if count > MOST_FILES:
                    raise Unreadable(self.name, "too_many_files", most=MOST_FILES)
                path = prefix + _require_utf8_name(entry.name)
                file_stat = entry.stat(follow_symlinks=False)
                if stat.S_ISDIR(file_stat.st_mode):
                    yield from self._walk(Path(entry.path), path + "/", depth + 1)
                elif stat.S_ISREG(file_stat.st_mode):
                    yield path, file_stat.st_size
                else:
                    raise Unreadable(path, "link")


def _require_utf8_name(name: str) -> str:
    try:
        name.encode("utf-8")
    except UnicodeEncodeError:
        raise Unreadable(name.encode("utf-8", "replace").decode(), "path_signs") from None
    return name
