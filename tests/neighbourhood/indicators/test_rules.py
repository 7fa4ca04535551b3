"""Aggregating indicators, and suppressing cells so that they cannot be inferred."""

from __future__ import annotations

from itertools import pairwise

from hypothesis import given
from hypothesis import strategies as st

from micro_projects.neighbourhood.indicators import rules
from micro_projects.neighbourhood.indicators.rules import FEWEST, INDICATORS, Cell, Figures

BY_CODE = {indicator.code: indicator for indicator in INDICATORS}


def test_combined_indicators_sum_counts_and_take_overall_median() -> None:
    first = Figures({"turnout": 10, "of_turnout": 40, "paid": 500}, [100, 300])
    other = Figures({"turnout": 20, "of_turnout": 20, "paid": 700}, [120])
    both = rules.combine_figures([first, other])
    assert both.value(BY_CODE["turnout"]) == (30, 60)
    assert both.value(BY_CODE["paid"]) == (1200, None)
    assert both.value(BY_CODE["days_to_use"]) == (120, 3)
    assert Figures().value(BY_CODE["turnout"]) is None
    assert [rules.Value(n, 8).percent for n in range(9)] == [0, 13, 25, 38, 50, 63, 75, 88, 100]


def test_indicators_with_too_few_responses_are_omitted() -> None:
    few, more = {"services": 4, "of_services": 4, "paid": 5}, {"services": 3, "of_services": 9}
    assert rules.drop_small_samples(few) == {"paid": 5}
    assert rules.combine_figures(
        Figures(rules.drop_small_samples(counts)) for counts in (few, more)
    ).counts == more | {"paid": 5}


def test_small_turnout_cell_is_suppressed_with_second_cell() -> None:
    cells = {"a": Cell(90, 40), "b": Cell(50, 2), "c": Cell(60, 20), "d": Cell(80, 78)}
    assert set(rules.find_suppressed_keys(cells)) == {"b", "d"}  # two voted; two did not
    assert set(rules.find_suppressed_keys({"a": Cell(90, 40), "b": Cell(50, 2), "c": Cell(60, 20)})) == {
        "b",
        "c",
    }
    assert not rules.find_suppressed_keys({"a": Cell(90, 40), "c": Cell(60, 20)})


@given(st.lists(st.tuples(st.integers(0, 30), st.integers(0, 30)), max_size=7))
def test_suppressed_cells_cannot_be_derived_from_total(said: list[tuple[int, int]]) -> None:
    cells = {str(n): Cell(did + did_not, did) for n, (did, did_not) in enumerate(said)}
    hidden = rules.find_suppressed_keys(cells)
    assert all(cell.least >= FEWEST for key, cell in cells.items() if key not in hidden)
    if hidden and len(hidden) < len(cells):  # the total less what is shown tells their sum
        together = Cell(sum(cells[key].on_roll for key in hidden), sum(cells[key].voted for key in hidden))
        assert len(hidden) > 1
        assert together.least >= FEWEST


def test_indicator_codes_are_unique() -> None:
    codes = sorted(indicator.code for indicator in INDICATORS)
    assert all(a != b for a, b in pairwise(codes))
