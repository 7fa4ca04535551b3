"""The `LogSource` interface, through which the checks read a bundle or a server."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple, Protocol

from micro_projects.verification.verifying.reading.files import Files
from micro_projects.verification.verifying.report import Fault

LOG_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9-]{0,63}", re.ASCII)
PART_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,63}", re.ASCII)


def succession_sort_key(log: str) -> tuple[int, str]:
    """Return a sort key that puts log ids in order of succession, so that QH-10 follows QH-9."""
    return len(log), log


class RawEntry(NamedTuple):
    """An entry's raw JSON form, or the fault from reading it. `at` is the index implied by its location."""

    at: int
    where: str
    raw: bytes | Fault


class LogSource(Protocol):
    """A source of log data for the checks. Methods raise `BrokenFile` for missing or damaged data."""

    @property
    def name(self) -> str:
        """Return the source's file name or URL, for messages."""

    @property
    def files(self) -> Files | None:
        """Return the bundle's files, or None for a server."""

    @property
    def unsigned(self) -> Sequence[str]:
        """Return the ids of logs said to have no checkpoint. They are in `logs` only if a signed log follows."""

    def logs(self) -> list[str]:
        """Return the ids of the logs to verify."""

    def where(self, log: str, path: str) -> str:
        """Return the location of a log's file as shown in the report."""

    def key(self, log: str) -> bytes:
        """Return the log's public key lines."""

    def handovers(self, log: str) -> bytes:
        """Return the JSON proofs of the log's key rotations."""

    def checkpoint(self, log: str) -> bytes:
        """Return the log's signed checkpoint note."""

    def tile(self, log: str, path: str) -> bytes:
        """Return the bytes of the log's hash tile at `path` (`tile/…`)."""

    def count(self, log: str, size: int) -> int:
        """Return about how many entries `disclosures` will yield for a log of `size`."""

    def disclosures(self, log: str, size: int) -> Iterator[RawEntry]:
        """Yield the available entries among the log's first `size`."""

    def part(self, log: str, index: int, name: str, file: str) -> bytes:
        """Return the bytes of an entry's binary part. `file` is the path that the entry gives for it."""

    def close(self) -> None:
        """Release the source's files or connections."""
