"""Sort tests into tiers by folder and marker.

fast          rules and main paths; needs only Python (`make test`, plain `pytest`)
integration   long scenarios, browser, faults, migrations, deployment, PostgreSQL where it matters
postgres      the remaining business scenarios repeated on PostgreSQL (part of `make test-all`)
"""

from __future__ import annotations

import re
import zlib
from argparse import ArgumentTypeError
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
TIERS = ("fast", "integration", "postgres")
INTEGRATION_FOLDERS = {"browser", "demo", "deploy", "faults", "journeys", "migrations"}
DATABASE_SPECIFIC_FOLDERS = {"deploy", "faults", "migrations"}
NEVER_FAST_MARKERS = {"browser", "played", "postgres", "seeded", "slow"}
CROSS_CUTTING_FOLDERS = INTEGRATION_FOLDERS | {"application", "compat"}
CROSS_CUTTING_MARKERS = {"browser", "postgres"}
_FILE_MARKERS = re.compile(r"^pytestmark = (\[[^\]#]*|[^\n#]*)", re.MULTILINE)


def find_folder(path: Path) -> str:
    """Return the name of the folder directly below `tests/` that holds `path`; empty for other paths."""
    return path.relative_to(TESTS).parts[0] if TESTS in path.parents else ""


def choose_tier(folder: str, markers: Collection[str]) -> str:
    """Return the tier of a test with these markers in this top-level folder."""
    repeated_on_postgres = "each_database" in markers and "postgres" in markers
    if (
        repeated_on_postgres
        and "database_specific" not in markers
        and folder not in DATABASE_SPECIFIC_FOLDERS
    ):
        return "postgres"
    if folder in INTEGRATION_FOLDERS or NEVER_FAST_MARKERS.intersection(markers):
        return "integration"
    return "integration" if "integration" in markers and "fast" not in markers else "fast"


def has_no_fast_tests(path: Path) -> bool:
    """Return whether a folder's name or a file's `pytestmark` rules out fast tests, without importing anything."""
    markers: set[str] = set()
    if path.match("test_*.py"):
        source = path.read_text(encoding="utf-8")
        if assignment := _FILE_MARKERS.search(source):
            markers.update(re.findall(r"pytest\.mark\.(\w+)", assignment[1]))
        if "mark.fast" in source:
            markers.add("fast")
    return choose_tier(find_folder(path), markers) != "fast"


@dataclass(frozen=True)
class Shard:
    """Share `number` of `count` of the integration tier's plain scenarios. Other tests belong to every shard."""

    number: int
    count: int

    def includes(self, path: Path, markers: Collection[str]) -> bool:
        """Return whether a test runs in this shard. A file's scenarios stay together, as they share cached states."""
        folder = find_folder(path)
        cross_cutting = folder in CROSS_CUTTING_FOLDERS or CROSS_CUTTING_MARKERS.intersection(markers)
        if cross_cutting or choose_tier(folder, markers) != "integration":
            return True
        return zlib.crc32(path.relative_to(TESTS).as_posix().encode()) % self.count == self.number - 1

    def choose_repetitions(self, test_ids: Iterable[str]) -> set[str]:
        """Return this share of the tests marked `repetition`. They are dealt in turn, which spreads costly neighbours."""
        return set(sorted(test_ids)[self.number - 1 :: self.count])


def parse_shard(text: str) -> Shard:
    """Parse the value of ``--shard``, such as ``1/2``."""
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise ArgumentTypeError(f"{text!r} is not a shard; give N/COUNT with N from 1 to COUNT, such as 1/2")
    return Shard(int(match[1]), int(match[2]))
