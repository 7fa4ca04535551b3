"""What time it is. Read only where a request or an act begins, and by the clockwork; everything else is told.

`MICRO_PROJECTS_CLOCK` names a demo clock: an ISO instant to start from (then it runs), or an offset
such as ``+40d``. Production refuses any.
"""

from __future__ import annotations

import re
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from typing import Protocol
from zoneinfo import ZoneInfo

from micro_projects.kernel import atomic_file

YEARS = range(1900, 2200)
"""What a date that somebody types may lie in."""


class Clock(Protocol):
    """Anything that tells the time, as an aware UTC instant."""

    def now(self) -> datetime:
        """The present instant."""
        ...


class SystemClock:
    """The machine's clock, moved by `offset`."""

    def __init__(self, offset: timedelta = timedelta()) -> None:
        self.offset = offset

    def now(self) -> datetime:
        """The present instant."""
        return datetime.now(UTC) + self.offset


class ManualClock:
    """Stands still until it is moved: for tests, the demo and the tour. It never goes back by itself."""

    def __init__(self, at: datetime) -> None:
        self.at = _utc(at)

    def now(self) -> datetime:
        """The instant it stands at."""
        return self.at

    def move_to(self, at: datetime) -> None:
        """Go to `at`, if that is later than now."""
        self.at = max(self.at, _utc(at))

    def forward(self, by: timedelta) -> None:
        """Go `by` further; ValueError for a step back."""
        if by < timedelta():
            raise ValueError("this clock does not go back")
        self.at += by


class KeptClock:
    """The machine's clock, moved by the seconds a file holds; all processes that read the file live at one time.

    Without the file it is the machine's clock. Like a manual one it only goes forward.
    """

    def __init__(self, file: Path) -> None:
        self.file = file
        self._read: tuple[tuple[int, int], timedelta] = ((0, 0), timedelta())

    @property
    def offset(self) -> timedelta:
        """How far it is from the machine's clock."""
        try:
            found = self.file.stat()
        except FileNotFoundError:
            return timedelta()
        written = (found.st_ino, found.st_mtime_ns)
        if written != self._read[0]:
            self._read = (written, timedelta(seconds=float(self.file.read_text(encoding="utf-8"))))
        return self._read[1]

    def now(self) -> datetime:
        """The present instant."""
        return datetime.now(UTC) + self.offset

    at = property(now)
    """As a manual clock calls it."""

    def set(self, at: datetime) -> None:
        """It is `at` now, earlier or later: for a story that is loaded or goes on."""
        offset = _utc(at) - datetime.now(UTC)
        atomic_file.write_atomically(self.file, f"{offset.total_seconds()}\n".encode(), 0o644)

    def move_to(self, at: datetime) -> None:
        """Go to `at`, if that is later than now."""
        if at > self.now():
            self.set(at)

    def forward(self, by: timedelta) -> None:
        """Go `by` further."""
        self.move_to(self.now() + by)


def real_time(clock: Clock) -> datetime:
    """The time that other machines tell: `clock` without what moves it. A manual one stands for theirs too."""
    return datetime.now(UTC) if isinstance(clock, SystemClock | KeptClock) else clock.now()


# Five digits of days are 273 years: further and the calendar itself would end.
_OFFSET = re.compile(r"([+-])([0-9]{1,5})([dhm])")
_UNIT = {"d": "days", "h": "hours", "m": "minutes"}


def clock_from(setting: str) -> Clock:
    """The clock a setting names; empty is the machine's own. Raises ValueError on a wrong one."""
    if not setting:
        return SystemClock()
    if match := _OFFSET.fullmatch(setting):
        offset = timedelta(**{_UNIT[match[3]]: int(match[2])})
        return SystemClock(-offset if match[1] == "-" else offset)
    return SystemClock(_utc(datetime.fromisoformat(setting)) - datetime.now(UTC))


def _utc(at: datetime) -> datetime:
    """`at` in UTC. A naive instant would be read in the machine's own zone, whatever that is: ValueError."""
    if at.tzinfo is None:
        raise ValueError("an instant needs its zone, as in 2026-03-02T09:00+08:00")
    return at.astimezone(UTC)


def midnight(day: date, zone: ZoneInfo, later: int = 0) -> datetime:
    """0:00 local of a day, or of the one `later` days after it: 24:00 of a day is ``later=1``."""
    return datetime.combine(day + timedelta(days=later), time.min, zone)


def rounded_up(at: datetime, minutes: int = 1) -> datetime:
    """The first instant from `at` on that is a whole number of so many minutes: pages show no seconds."""
    return at + (datetime.fromtimestamp(0, UTC) - at) % timedelta(minutes=minutes)


def days_ahead(now: datetime, days: int) -> datetime:
    """A time to name as so many whole days ahead, with a quarter of an hour or more to spare for typing it."""
    return rounded_up(now + timedelta(days=days, minutes=15), 15)
