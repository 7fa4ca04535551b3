"""Which tests come first: nobody waits at the end for one long test, nor at the start for a state another makes.

One worker's first test makes the played year; the other begins with long tests that need none. What stands on that
year comes after those. Within each part the order is the random one, and a file's tests stay together.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import pytest

from support import ballot, seed, stations, year

PLAYED = (ballot, seed, stations, year)


def rank(item: pytest.Item) -> int:
    """0 comes first."""
    slow = item.get_closest_marker("slow") is not None
    return 2 * (not slow) + waits(item)


def waits(item: pytest.Item) -> bool:
    """Whether it stands on the played year, or on a part of it."""
    used = vars(getattr(item, "module", None) or object).values()
    marked = item.get_closest_marker("played") or item.get_closest_marker("seeded")
    return marked is not None or any(one is support for one in used for support in PLAYED)


def arranged(items: Sequence[pytest.Item]) -> list[pytest.Item]:
    """The same tests: each file where its most urgent test belongs, before all one that makes the year."""
    ranks: dict[object, int] = {}
    for item in items:
        ranks[item.path] = min(ranks.get(item.path, 9), rank(item))
    first = next((item for item in items if item.get_closest_marker("seeded")), None)
    return sorted(items, key=lambda item: (item is not first, ranks[item.path]))


def grouped(items: Iterable[pytest.Item]) -> None:
    """A file is one worker's: two would each make what it stands on, or wait for each other to make it."""
    for item in items:
        if item.get_closest_marker("xdist_group") is None:
            item.add_marker(pytest.mark.xdist_group(f"{item.path.parent.name}-{item.path.stem}"))
