"""Ordering keeps every test, builds the simulated year first and runs long tests before short ones."""

from __future__ import annotations

from random import Random
from types import SimpleNamespace
from typing import Any

import pytest

from support import order


def fake_item(file: str, *marks: str) -> Any:
    return SimpleNamespace(path=file, get_closest_marker=lambda name: name if name in marks else None)


TESTS = [
    fake_item("pages", "seeded", "slow"),
    fake_item("pages", "seeded", "slow"),
    fake_item("long", "slow"),
    fake_item("long"),
    fake_item("short"),
    fake_item("short"),
    fake_item("year", "played"),
]


@pytest.mark.parametrize("seed", range(5))
def test_order_starts_with_year_simulation_then_slow_tests(seed):
    shuffled = Random(seed).sample(TESTS, len(TESTS))
    arranged = order.sort_tests(shuffled)
    assert [item.path for item in arranged] == ["pages", "long", "long", "pages", "short", "short", "year"]
    assert sorted(map(id, arranged)) == sorted(map(id, TESTS))
    shorts = [item for item in shuffled if item.path == "short"]
    assert [item for item in arranged if item.path == "short"] == shorts
