"""Confidence intervals, the monthly lottery number and the threshold for a solved problem."""

from __future__ import annotations

from datetime import datetime

import pytest

from micro_projects.supervision.evaluations import rules
from micro_projects.supervision.evaluations.rules import Tally


@pytest.mark.parametrize(
    ("yes", "answers", "low", "high"),
    [(81, 263, 0.2553, 0.3662), (15, 148, 0.0624, 0.1605), (0, 20, 0.0000, 0.1611), (1, 29, 0.0061, 0.1718)],
)
def test_wilson_interval_matches_published_table(yes: int, answers: int, low: float, high: float) -> None:
    """R. G. Newcombe, Statistics in Medicine 17 (1998), table I, method 3."""
    found = rules.interval(yes, answers)
    assert found == pytest.approx((low * 10_000, high * 10_000), abs=1.5)


def test_interval_is_rounded_outwards_and_symmetric() -> None:
    for answers in range(1, 80):
        for yes in range(answers + 1):
            low, high = rules.interval(yes, answers)
            assert 0 <= low <= yes * 10_000 / answers <= high <= 10_000
            assert rules.interval(answers - yes, answers) == (10_000 - high, 10_000 - low)
            from_, to = rules.of_ten(yes, answers)
            assert 0 <= from_ < to <= 10


def test_interval_is_expressed_as_range_out_of_ten() -> None:
    assert rules.of_ten(35, 41) == (7, 9)
    assert rules.of_ten(0, 60) == (0, 1)


@pytest.mark.parametrize(
    ("now", "due"),
    [
        ("2026-03-01T21:00+08:00", "2026-03-01T21:30+08:00"),
        ("2026-03-01T21:15+08:00", "2026-04-01T21:30+08:00"),  # being drawn before everybody's eyes
        ("2026-03-01T21:30+08:00", "2026-04-01T21:30+08:00"),
        ("2026-12-15T09:00+08:00", "2027-01-01T21:30+08:00"),
    ],
)
def test_public_draw_number_is_due_on_first_of_next_month(now: str, due: str) -> None:
    assert rules.number_due(datetime.fromisoformat(now)) == datetime.fromisoformat(due)


def test_solved_threshold_uses_exact_integer_arithmetic() -> None:
    assert rules.solved(Tally(10, 6, 30), 6000, 10) is True
    assert rules.solved(Tally(15, 8, 30), 6000, 10) is False
    assert rules.solved(Tally(3, 3, 15), 6000, 10) is None
    assert rules.solved(Tally(), 6000, 0) is None
    third = Tally(30_000_000_000_000_001, 10_000_000_000_000_000, 0)
    assert rules.solved(third, 3334, 1) is False
