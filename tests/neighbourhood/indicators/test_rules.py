"""Figures together, and cells that nobody can work out from the others."""

from __future__ import annotations

from itertools import pairwise

from hypothesis import given
from hypothesis import strategies as st

from micro_projects.neighbourhood.indicators import rules
from micro_projects.neighbourhood.indicators.rules import FEWEST, INDICATORS, Cell, Figures

BY_CODE = {indicator.code: indicator for indicator in INDICATORS}


def test_several_communities_add_up_and_the_median_is_over_all_projects() -> None:
    first = Figures({"turnout": 10, "of_turnout": 40, "paid": 500}, [100, 300])
    other = Figures({"turnout": 20, "of_turnout": 20, "paid": 700}, [120])
    both = rules.together([first, other])
    assert both.value(BY_CODE["turnout"]) == (30, 60)
    assert both.value(BY_CODE["paid"]) == (1200, None)
    assert both.value(BY_CODE["days_to_use"]) == (120, 3)
    assert Figures().value(BY_CODE["turnout"]) is None
    assert [rules.Value(n, 8).percent for n in range(9)] == [0, 13, 25, 38, 50, 63, 75, 88, 100]


def test_what_a_few_people_said_is_in_no_figure() -> None:
    few, more = {"services": 4, "of_services": 4, "paid": 5}, {"services": 3, "of_services": 9}
    assert rules.enough(few) == {"paid": 5}
    assert rules.together(Figures(rules.enough(counts)) for counts in (few, more)).counts == more | {
        "paid": 5
    }


def test_a_cell_of_few_is_not_shown_and_takes_another_along() -> None:
    cells = {"a": Cell(90, 40), "b": Cell(50, 2), "c": Cell(60, 20), "d": Cell(80, 78)}
    assert set(rules.hidden(cells)) == {"b", "d"}  # two voted; two did not
    assert set(rules.hidden({"a": Cell(90, 40), "b": Cell(50, 2), "c": Cell(60, 20)})) == {"b", "c"}
    assert not rules.hidden({"a": Cell(90, 40), "c": Cell(60, 20)})


@given(st.lists(st.tuples(st.integers(0, 30), st.integers(0, 30)), max_size=7))
def test_what_is_hidden_cannot_be_worked_out_from_the_total(said: list[tuple[int, int]]) -> None:
    cells = {str(n): Cell(did + did_not, did) for n, (did, did_not) in enumerate(said)}
    hidden = rules.hidden(cells)
    assert all(cell.least >= FEWEST for key, cell in cells.items() if key not in hidden)
    if hidden and len(hidden) < len(cells):  # the total less what is shown tells their sum
        together = Cell(sum(cells[key].on_roll for key in hidden), sum(cells[key].voted for key in hidden))
        assert len(hidden) > 1
        assert together.least >= FEWEST


def test_definitions_are_said_once() -> None:
    codes = sorted(indicator.code for indicator in INDICATORS)
    assert all(a != b for a, b in pairwise(codes))
