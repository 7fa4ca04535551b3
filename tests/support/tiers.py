"""Sort tests into groups by folder, markers and fixtures.

fast        pure rules, guards, and database tests marked `fast`; needs only Python (`make test`, plain `pytest`)
essential   the part of the integration tier that every CI run includes
rotating    the rest of the integration tier, which CI takes in turns (rotation.py)
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parent.parent
TIERS = ("fast", "integration")
GROUPS = ("fast", "essential", "rotating")
INTEGRATION_FOLDERS = {"browser", "demo", "deploy", "faults", "journeys", "migrations"}
ESSENTIAL_FOLDERS = {"application", "invariants"}
NEVER_FAST_MARKERS = {"browser", "played", "postgres", "seeded", "slow"}
DATABASE_MARKERS = {"each_database", "founded"}
FIXTURE_MARKERS = {"browser": "browser", "databases": "integration"}
"""Markers that a fixture implies. Every application has a database."""
_FILE_MARKERS = re.compile(r"^pytestmark = (\[[^\]#]*|[^\n#]*)", re.MULTILINE)


def find_folder(path: Path) -> str:
    """Return the name of the folder directly below `tests/` that holds `path`; empty for other paths."""
    return path.relative_to(TESTS).parts[0] if TESTS in path.parents else ""


def choose_group(folder: str, markers: Sequence[str]) -> str:
    """Return the group of a test in this top-level folder. Its own markers come before its file's, and win."""
    asked_tier = next((marker for marker in markers if marker in TIERS), None)
    wants_fast = asked_tier == "fast" if asked_tier else DATABASE_MARKERS.isdisjoint(markers)
    if wants_fast and folder not in INTEGRATION_FOLDERS and NEVER_FAST_MARKERS.isdisjoint(markers):
        return "fast"
    in_essential_folder = folder in ESSENTIAL_FOLDERS and "rotating" not in markers
    is_essential = asked_tier == "fast" or "essential" in markers or in_essential_folder
    return "essential" if is_essential else "rotating"


def find_group(item: pytest.Item) -> str:
    """Return the group of a collected test."""
    fixtures = getattr(item, "fixturenames", ())
    implied = [marker for fixture, marker in FIXTURE_MARKERS.items() if fixture in fixtures]
    return choose_group(find_folder(item.path), [mark.name for mark in item.iter_markers()] + implied)


def has_no_fast_tests(path: Path) -> bool:
    """Return whether a folder's name or a file's `pytestmark` rules out fast tests, without importing anything."""
    markers: list[str] = []
    if path.match("test_*.py"):
        source = path.read_text(encoding="utf-8")
        if "mark.fast" in source:
            markers.append("fast")
        if assignment := _FILE_MARKERS.search(source):
            markers += re.findall(r"pytest\.mark\.(\w+)", assignment[1])
    return choose_group(find_folder(path), markers) != "fast"


def has_no_essential_tests(path: Path) -> bool:
    """Return whether a test file's folder and source rule out essential tests, without importing anything."""
    source = path.read_text(encoding="utf-8")
    return find_folder(path) not in ESSENTIAL_FOLDERS and not re.search(r"mark\.(essential|fast)", source)
