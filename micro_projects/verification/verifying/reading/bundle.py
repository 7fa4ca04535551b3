"""Read an evidence bundle's files as a `LogSource` (docs/reference/evidence-bundle.md)."""

from __future__ import annotations

import re
from collections.abc import Iterator

from micro_projects.verification.verifying.limits import (
    MOST_DISCLOSURE,
    MOST_FILE,
    MOST_KEYS,
    MOST_LOGS,
    MOST_NOTE,
)
from micro_projects.verification.verifying.reading.files import Files, list_child_names
from micro_projects.verification.verifying.reading.folder import FolderFiles
from micro_projects.verification.verifying.reading.record import LOG_NAME, RawEntry, succession_sort_key
from micro_projects.verification.verifying.reading.zip_file import ZipFiles
from micro_projects.verification.verifying.report import BrokenFile, Unreadable

_INDEX = re.compile(r"(0|[1-9][0-9]{0,15})\.json", re.ASCII)
_OS_METADATA_FILE = re.compile(r"(?:^|/)(?:\.DS_Store|\._[^/]*|Thumbs\.db|desktop\.ini)$")
"""Files that macOS and Windows add to folders when browsing, copying or zipping."""


class Bundle:
    """A `LogSource` backed by a bundle's files. Construction raises `Unreadable` if the layout is invalid."""

    def __init__(self, files: ZipFiles | FolderFiles) -> None:
        """Index the bundle's logs and disclosures. Raises `Unreadable` if the layout is invalid."""
        self._files = files
        self.name = files.name
        if "manifest.json" not in files.sizes:
            raise Unreadable(files.name, "no_manifest")
        if stray_path := min(filter(_OS_METADATA_FILE.search, files.sizes), default=""):
            raise Unreadable(stray_path, "file_added")
        self._logs = list_child_names(files.sizes, "logs/")
        if not self._logs or len(self._logs) > MOST_LOGS:
            raise Unreadable(files.name, "no_logs", most=MOST_LOGS)
        for log in self._logs:
            if not LOG_NAME.fullmatch(log):
                raise Unreadable(f"logs/{log}", "log_name")
        self.unsigned = [
            log
            for log in sorted(self._logs, key=succession_sort_key)[:-1]
            if not any(self.where(log, name) in files.sizes for name in ("checkpoint", "key"))
        ]
        self._disclosures: dict[str, list[tuple[int, str]]] = {log: [] for log in self._logs}
        for path in files.sizes:
            parts = path.split("/")
            if len(parts) == 4 and parts[0] == "logs" and parts[2] == "disclosures":
                match = _INDEX.fullmatch(parts[3])
                if match is None:
                    raise Unreadable(path, "index_name")
                self._disclosures[parts[1]].append((int(match[1]), path))

    @property
    def files(self) -> Files:
        return self._files

    def logs(self) -> list[str]:
        return self._logs

    def where(self, log: str, path: str) -> str:
        return f"logs/{log}/{path}"

    def key(self, log: str) -> bytes:
        return self._files.read(self.where(log, "key"), MOST_KEYS)

    def handovers(self, log: str) -> bytes:
        return self._files.read(self.where(log, "handovers.json"), MOST_DISCLOSURE)

    def checkpoint(self, log: str) -> bytes:
        return self._files.read(self.where(log, "checkpoint"), MOST_NOTE)

    def tile(self, log: str, path: str) -> bytes:
        return self._files.read(self.where(log, path), 256 * 32)

    def count(self, log: str, size: int) -> int:
        return len(self._disclosures[log])

    def disclosures(self, log: str, size: int) -> Iterator[RawEntry]:
        """Yield each of the log's entries in the bundle, in index order; an unreadable one carries its fault."""
        for index, path in sorted(self._disclosures[log]):
            try:
                yield RawEntry(index, path, self._files.read(path, MOST_DISCLOSURE))
            except BrokenFile as broken:
                yield RawEntry(index, path, broken.fault)

    def part(self, log: str, index: int, name: str, file: str) -> bytes:
        """Read `logs/<log>/parts/<index>/<name>`. Raises `BrokenFile` if `file` points elsewhere."""
        path = f"parts/{index}/{name}"
        if file != path:
            raise BrokenFile(self.where(log, path), "part_elsewhere", file=file)
        return self._files.read(self.where(log, path), MOST_FILE)

    def close(self) -> None:
        self._files.close()
