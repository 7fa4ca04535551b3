"""Pure rules for a panel's size and rotation. The independent verifier reruns them on public codes."""

from __future__ import annotations

from collections.abc import Sequence
from math import ceil
from typing import NamedTuple

MIN_SEATS = 5
FINISHED = ("settled", "evaluating", "closed", "closed_with_reservations", "terminated")
"""Project states that need no new supervisor and do not count towards a panel member's limit."""


class RotationCandidate(NamedTuple):
    """Somebody who is free to supervise a project."""

    member_code: str
    turns: int
    """How many of the batch's projects they have been given."""
    same_household: bool
    """Whether they live with the project's other supervisor."""


def count_seats(assignments: int, load: int) -> int:
    """Return the size of a panel that can take `assignments` when each member takes at most `load`."""
    return max(MIN_SEATS, ceil(assignments / load))


def choose_next(candidates: Sequence[RotationCandidate]) -> RotationCandidate:
    """Return whose turn it is: another household if possible, then the fewest turns, then the first in order."""
    return min(candidates, key=lambda candidate: (candidate.same_household, candidate.turns))
