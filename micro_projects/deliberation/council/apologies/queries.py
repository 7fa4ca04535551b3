"""Attendance forecast for a session, based on apologies for absence."""

from __future__ import annotations

from typing import NamedTuple

from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.deliberation.council.sessions.state import SessionState


class AttendanceForecast(NamedTuple):
    """Attendance forecast: the excused members, how many are expected, and how many the quorum needs."""

    excused: list[Member]
    come: int
    needed: int

    @property
    def enough(self) -> bool:
        """Whether the quorum is met if every member who is not excused attends."""
        return self.come >= self.needed

    @property
    def spare(self) -> int:
        """How many more members can be absent without losing the quorum; negative if it is already lost."""
        return self.come - self.needed


def expected(hall: SessionState) -> AttendanceForecast:
    """Return the attendance forecast, assuming that every member who is not excused attends."""
    away = [
        member
        for member in hall.members
        if member.person_id in hall.excused and member.person_id not in hall.here
    ]
    return AttendanceForecast(away, len(hall.members) - len(away), hall.count().needed)
