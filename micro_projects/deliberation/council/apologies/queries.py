"""Reading who will not come, and what that means for the quorum."""

from __future__ import annotations

from typing import NamedTuple

from micro_projects.deliberation.council.sessions.hall import SessionState
from micro_projects.deliberation.council.sessions.queries import Member


class Expected(NamedTuple):
    """Who is to be expected, as far as members have said anything."""

    excused: list[Member]
    come: int
    needed: int

    @property
    def enough(self) -> bool:
        """Whether there will be a quorum when all others come."""
        return self.come >= self.needed

    @property
    def spare(self) -> int:
        """How many more may stay away."""
        return self.come - self.needed


def expected(hall: SessionState) -> Expected:
    """How many will come when everybody else does."""
    away = [m for m in hall.members if m.person_id in hall.excused and m.person_id not in hall.here]
    return Expected(away, len(hall.members) - len(away), hall.count().needed)
