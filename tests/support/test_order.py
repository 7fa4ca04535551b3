"""Ordering keeps every test, builds the simulated year first and runs long files early."""

from random import Random
from types import SimpleNamespace

import pytest

from support import order, tiers

DURATIONS = {"pages": {"rotating": 90}, "long": {"fast": 20}, "longer": {"fast": 30}, "short": {"fast": 1}}


def fake_item(file, *marks):
    return SimpleNamespace(
        path=tiers.TESTS / file,
        get_closest_marker=lambda name: name if name in marks else None,
        iter_markers=lambda: [SimpleNamespace(name=name) for name in marks],
    )


@pytest.mark.parametrize("seed", range(5))
def test_the_simulated_year_starts_first_and_its_other_tests_follow_the_long_files(seed):
    items = [fake_item("pages", "seeded"), fake_item("pages", "seeded")]
    items += [fake_item(file) for file in ("long", "long", "longer", "short")]
    arranged = order.sort_tests(Random(seed).sample(items, len(items)), DURATIONS)
    assert [item.path.name for item in arranged] == ["pages", "longer", "long", "long", "pages", "short"]
    assert sorted(map(id, arranged)) == sorted(map(id, items))


def test_short_and_new_files_keep_their_shuffled_order():
    items = [fake_item("short"), fake_item("new")]
    assert order.sort_tests(items, DURATIONS) == items
    assert order.sort_tests(items[::-1], DURATIONS) == items[::-1]
