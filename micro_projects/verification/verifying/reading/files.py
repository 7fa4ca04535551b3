"""The interface to a bundle's files, and validation of their paths and sizes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Protocol

from micro_projects.verification.verifying.limits import (
    MOST_ARCHIVE,
    MOST_DEPTH,
    MOST_FILE,
    MOST_FILES,
    MOST_PATH,
)
from micro_projects.verification.verifying.report import Unreadable


class Files(Protocol):
    """A read-only collection of files that does not change while it is read."""

    @property
    def name(self) -> str:
        """Return the name of the ZIP or folder, for messages."""

    @property
    def sizes(self) -> Mapping[str, int]:
        """Return each file's size by path, without reading the files."""

    def read(self, path: str, most: int = MOST_FILE) -> bytes:
        """Return a file's bytes. Raises `BrokenFile` if it is missing, damaged or larger than `most`."""


def checked_path(path: str) -> str:
    """Return `path` if it is relative, portable and stays inside the bundle; otherwise raise `Unreadable`."""
    parts = path.split("/")
    if not path or len(path) > MOST_PATH or len(parts) > MOST_DEPTH:
        raise Unreadable(path, "path_long")
    if any(char < " " or char == "\x7f" or char in '\\:*?"<>|' for char in path) or not path.isprintable():
        raise Unreadable(path, "path_signs")
    if path.startswith("/") or any(part in ("", ".", "..") for part in parts):
        raise Unreadable(path, "path_outside")
    return path


class FileInventory:
    """A running list of a bundle's files that enforces the limits on count and size and rejects duplicates."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.sizes: dict[str, int] = {}
        self._folded: set[str] = set()
        self._total = 0

    def add(self, path: str, size: int) -> str:
        """Return the file's path. Raises `Unreadable` if it is unsafe, a duplicate or over a limit."""
        path = checked_path(path)
        folded = path.casefold()
        if folded in self._folded:
            raise Unreadable(path, "path_twice")
        self._folded.add(folded)
        self.sizes[path] = size
        self._total += size
        if len(self.sizes) > MOST_FILES:
            raise Unreadable(self.name, "too_many_files", most=MOST_FILES)
        if size > MOST_FILE:
            raise Unreadable(path, "file_too_large", size=size, most=MOST_FILE)
        if self._total > MOST_ARCHIVE:
            raise Unreadable(self.name, "too_large", most=MOST_ARCHIVE)
        return path


def list_child_names(sizes: Iterable[str], folder: str) -> list[str]:
    """Return the sorted names directly inside `folder`, which ends in a slash, given all file paths."""
    return sorted({path[len(folder) :].split("/", 1)[0] for path in sizes if path.startswith(folder)})
