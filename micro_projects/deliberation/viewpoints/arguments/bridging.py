"""Pure bridging-based ranking: arguments are ordered by agreement across groups, not by vote count.

An argument's score is the product of each group's smoothed share of agreement. A product never exceeds its smallest
factor, so an argument that one group rejects stays low however many of another agree.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from fractions import Fraction
from math import prod

Side = str
FOR = "for"
AGAINST = "against"
SHOWN = 3
"""Maximum arguments shown on each side; the rest are collapsed."""


@dataclass(frozen=True, slots=True)
class Marks:
    """Numbers of one group's members who agree (`right`) and disagree (`wrong`) with an argument."""

    right: int = 0
    wrong: int = 0


def score(marks: Iterable[Marks]) -> Fraction:
    """Return an argument's score: the product of each group's smoothed agreement share, which is ½ without ratings."""
    return prod(
        (Fraction(group_marks.right + 1, group_marks.right + group_marks.wrong + 2) for group_marks in marks),
        start=Fraction(1),
    )


def order(arguments: Mapping[int, Iterable[Marks]]) -> list[int]:
    """Return the keys by descending score; ties go to more ratings, then to the older."""
    marks_by_argument = {number: tuple(marks) for number, marks in arguments.items()}
    return sorted(
        marks_by_argument,
        key=lambda number: (
            -score(marks_by_argument[number]),
            -sum(group_marks.right + group_marks.wrong for group_marks in marks_by_argument[number]),
            number,
        ),
    )


def count_shown_per_side(on_each_side: Mapping[Side, int]) -> int:
    """Show as many as the smaller side has, but from one to three."""
    return min(SHOWN, max(1, min(on_each_side.get(FOR, 0), on_each_side.get(AGAINST, 0))))
