"""Ordering keeps every test, builds the simulated year first and runs essential and long tests early."""

from __future__ import annotations

from random import Random
from types import SimpleNamespace
from typing import Any

import pytest

from support import order, tiers


def fake_item(file: str, *marks: str) -> Any:
    return SimpleNamespace(
        path=tiers.TESTS / file, get_closest_marker=lambda name: name if name in marks else None
    )


TESTS = [
    fake_item("pages", "seeded", "slow"),
    fake_item("pages", "seeded", "slow"),
    fake_item("long", "slow"),
    fake_item("long"),
    fake_item("short"),
    fake_item("short"),
    fake_item("invariants/ledger"),
]


@pytest.mark.parametrize("seed", range(5))
def test_order_starts_with_year_simulation_then_essential_and_slow_tests(seed):
    shuffled = Random(seed).sample(TESTS, len(TESTS))
    arranged = order.sort_tests(shuffled)
    assert [item.path.name for item in arranged] == [
        "pages",
        "ledger",
        "long",
        "long",
        "pages",
        "short",
        "short",
    ]
    assert sorted(map(id, arranged)) == sorted(map(id, TESTS))
    shorts = [item for item in shuffled if item.path.name == "short"]
    assert [item for item in arranged if item.path.name == "short"] == shorts


def test_other_files_keep_their_shuffled_order_so_that_none_is_always_last():
    items = [fake_item("year", "played"), fake_item("short")]
    assert order.sort_tests(items) == items
    assert order.sort_tests(items[::-1]) == items[::-1]
