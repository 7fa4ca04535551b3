"""Pure rules for displayed counts, group summaries, the next statement and argument ranking."""

from __future__ import annotations

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.arguments import bridging
from micro_projects.deliberation.viewpoints.arguments.bridging import Marks
from micro_projects.deliberation.viewpoints.groups import diagram, group_statistics
from micro_projects.deliberation.viewpoints.groups.group_statistics import (
    AGREED,
    DISAGREED,
    ConsensusStatement,
)
from micro_projects.deliberation.viewpoints.rules import StatementTally

COUNT = st.integers(0, 5000)
MARKS = st.builds(Marks, COUNT, COUNT)


# -- bridging ------------------------------------------------------------------------------------------


@given(MARKS, st.lists(MARKS, max_size=4), COUNT)
def test_one_group_cannot_raise_rank_above_another_groups_support(
    rejecting: Marks, others: list[Marks], many: int
) -> None:
    """A product is at most its smallest factor: more friends in one's own group do not help."""
    alone = bridging.score([rejecting])
    assert bridging.score([rejecting, *others]) <= alone
    assert bridging.score([rejecting, Marks(many, 0)]) <= alone


@given(st.integers(1, 300), st.integers(1, 300), st.integers(0, 100_000))
def test_cross_group_support_outranks_single_group_majority(small: int, large: int, more: int) -> None:
    """Three quarters of both; against all of the large group, however large, and nobody of the small one."""
    both = [Marks(3 * large, large), Marks(3 * small, small)]
    one_sided = [Marks(4 * large + more, 0), Marks(0, 4 * small)]
    assert bridging.order({1: one_sided, 2: both}) == [2, 1]


def test_bridging_order_breaks_ties_deterministically() -> None:
    assert bridging.order({3: [Marks(1, 0)], 1: [Marks(), Marks()], 2: [Marks(), Marks()]}) == [3, 1, 2]
    assert bridging.order({1: [Marks(1, 1)], 2: [Marks(5, 5)]}) == [2, 1]
    assert bridging.score([]) == 1


@pytest.mark.parametrize(("for_", "against", "most"), [(0, 0, 1), (5, 0, 1), (5, 1, 1), (2, 9, 2), (7, 9, 3)])
def test_both_sides_show_equal_number_of_arguments(for_: int, against: int, most: int) -> None:
    assert bridging.count_shown_per_side({"for": for_, "against": against}) == most


# -- what groups stand for -----------------------------------------------------------------------------

TABLE = np.array(
    [
        # agree, disagree, pass of each statement; the group of 30, then the group of 20
        [[28, 1, 1], [3, 25, 2], [27, 2, 1], [15, 15, 0]],
        [[18, 1, 1], [17, 2, 1], [4, 15, 1], [10, 10, 0]],
    ]
)


def test_consensus_and_group_specific_statements_are_identified() -> None:
    joined = group_statistics.shared(TABLE)
    assert [(item.statement, item.side) for item in joined] == [(0, AGREED)]
    assert joined[0] == ConsensusStatement(0, AGREED, pytest.approx(29 / 32 * 19 / 22))
    large, small = group_statistics.typical(TABLE)
    assert [(item.statement, item.side) for item in large] == [(2, AGREED), (1, DISAGREED)]
    assert [(item.statement, item.side) for item in small] == [(1, AGREED), (2, DISAGREED)]
    assert group_statistics.typical(TABLE[:1]) == []
    assert group_statistics.spread(TABLE)[1] == max(group_statistics.spread(TABLE))


def test_proportion_significance_tests_detect_clear_differences() -> None:
    assert group_statistics.share(0, 0) == 0.5
    assert (
        group_statistics.more_than_half(9, 9) > group_statistics.SURE > group_statistics.more_than_half(5, 9)
    )
    assert group_statistics.more_than_elsewhere(9, 10, 1, 10) > group_statistics.SURE
    assert group_statistics.more_than_elsewhere(1, 10, 9, 10) < 0
    assert group_statistics.more_than_elsewhere(10, 10, 10, 10) == 0


@given(st.lists(st.integers(0, 12), min_size=1, max_size=5))
def test_small_counts_are_hidden_and_not_derivable_from_total(row: list[int]) -> None:
    shown = group_statistics.mask_small_counts(row)
    assert all(cell is None or cell >= group_statistics.FEWEST for cell in shown)
    hidden = [n for n, cell in zip(row, shown, strict=True) if cell is None]
    assert len(hidden) != 1 or len(row) == 1
    assert group_statistics.total(row) in (None, sum(row))
    assert (group_statistics.total(row) is None) == (sum(row) < group_statistics.FEWEST)


# -- what is asked next --------------------------------------------------------------------------------


def test_next_statement_is_new_then_most_informative() -> None:
    new, divided, agreed = (
        StatementTally(3, 2, 1, 0),
        StatementTally(2, 20, 20, 0),
        StatementTally(1, 40, 0, 0),
    )
    ask = rules.next_statement
    assert ask([agreed, divided, new]) == new
    assert ask([agreed, divided]) == divided
    assert ask([agreed, divided, new], skipped=[3]) == divided
    assert ask([new], skipped=[3]) == new
    assert ask([]) is None
    assert ask([StatementTally(5, 0, 0, 40), agreed]) == agreed  # neither tells anything: by number
    assert ask([StatementTally(4, 10, 10, 40), StatementTally(6, 10, 10, 0)]) == StatementTally(6, 10, 10, 0)


# -- the rest ------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("n", "of", "tenths"), [(0, 0, 0), (1, 20, 1), (17, 20, 9), (20, 20, 10), (1, 3, 3)])
def test_share_is_rounded_to_tenths(n: int, of: int, tenths: int) -> None:
    assert rules.tenths(n, of) == tenths


@given(st.lists(st.integers(5, 900), min_size=1, max_size=5))
def test_chart_areas_are_proportional(sizes: list[int]) -> None:
    drawn = diagram.picture(sizes)
    areas = [circle.r**2 / circle.size for circle in drawn.circles]
    assert max(areas) == pytest.approx(min(areas), rel=0.1)
    assert all(c.x - c.r >= 0 and c.x + c.r <= drawn.width + 0.2 for c in drawn.circles)
    assert all(2 * c.r <= diagram.TALLEST + 0.2 for c in drawn.circles)


def test_missing_participants_count_down_to_twenty() -> None:
    assert [rules.missing(n) for n in (0, 19, 20, 99)] == [20, 1, 0, 0]
