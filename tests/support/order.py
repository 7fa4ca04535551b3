"""Order tests so that the essential ones run before any time limit, and workers stay busy.

One worker first builds the simulated year while another starts on the essential files. Slow files follow. Order within
each rank stays random, so that no file is always last, and a file's tests stay together.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from types import ModuleType

import pytest

from support.tiers import find_folder

ESSENTIAL_FOLDERS = {"compat", "invariants", "migrations"}
PLAYED = {"support.ballot", "support.seed", "support.year_snapshots", "support.year"}
"""Named rather than imported, because they import the application."""


def rank(item: pytest.Item) -> int:
    """Return a test's sort rank: essential, slow, slow and waiting for the simulated year, then the rest."""
    if find_folder(item.path) in ESSENTIAL_FOLDERS:
        return 0
    return 1 + needs_simulated_year(item) if item.get_closest_marker("slow") else 3


def needs_simulated_year(item: pytest.Item) -> bool:
    """Return whether a test depends on the simulated year or part of it."""
    used = vars(getattr(item, "module", None) or object).values()
    marked = item.get_closest_marker("played") or item.get_closest_marker("seeded")
    return marked is not None or any(type(value) is ModuleType and value.__name__ in PLAYED for value in used)


def sort_tests(items: Sequence[pytest.Item]) -> list[pytest.Item]:
    """Sort tests by the best rank in their file, with one test that builds the simulated year first."""
    ranks: dict[object, int] = {}
    for item in items:
        ranks[item.path] = min(ranks.get(item.path, 9), rank(item))
    first = next((item for item in items if item.get_closest_marker("seeded")), None)
    return sorted(items, key=lambda item: (item is not first, ranks[item.path]))


def group_by_file(items: Iterable[pytest.Item]) -> None:
    """Assign each file's tests to one xdist worker, so that its cached states are built once."""
    for item in items:
        if item.get_closest_marker("xdist_group") is None:
            item.add_marker(pytest.mark.xdist_group(f"{item.path.parent.name}-{item.path.stem}"))
