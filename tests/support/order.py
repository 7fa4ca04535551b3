"""Order tests so that workers stay busy.

One worker first builds the simulated year while another starts on slow tests that do not need it. Order within each
group stays random, and a file's tests stay together.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from types import ModuleType

import pytest

PLAYED = {"support.ballot", "support.seed", "support.year_snapshots", "support.year"}
"""Named rather than imported, because they import the application."""


def rank(item: pytest.Item) -> int:
    """Return a test's sort rank: slow tests first, and among equals those that do not need the simulated year."""
    slow = item.get_closest_marker("slow") is not None
    return 2 * (not slow) + needs_simulated_year(item)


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
