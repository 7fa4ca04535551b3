"""Time sources. The time is read at the start of a request, transaction or scheduler pass, and then passed down.

`MICRO_PROJECTS_CLOCK` selects a demo clock: an ISO time to run from, or an offset such as ``+40d``. It is not
allowed in production.
"""

from __future__ import annotations

import re
from datetime import UTC, date, datetime, time, timedelta, tzinfo
from pathlib import Path
from typing import Protocol

from micro_projects.kernel import atomic_file

YEARS = range(1900, 2200)
"""Years accepted in dates that users enter."""


class Clock(Protocol):
    def now(self) -> datetime:
        """Return the current time as an aware UTC datetime."""
        ...


class SystemClock:
    def __init__(self, offset: timedelta = timedelta()) -> None:
        self.offset = offset

    def now(self) -> datetime:
        return datetime.now(UTC) + self.offset


class ManualClock:
    """A clock that changes only when advanced, for tests, the demo and the tour."""

    def __init__(self, at: datetime) -> None:
        self.at = _to_utc(at)

    def now(self) -> datetime:
        return self.at

    def move_to(self, at: datetime) -> None:
        """Advance the clock to `at`; an earlier time is ignored."""
        self.at = max(self.at, _to_utc(at))

    def forward(self, by: timedelta) -> None:
        if by < timedelta():
            raise ValueError("this clock does not go back")
        self.at += by


class StoredOffsetClock:
    """The offset is kept in a file, so that all demo processes agree; without the file it is zero."""

    def __init__(self, file: Path) -> None:
        """Create a clock that shifts the system time by an offset stored in `file`, shared by all demo processes."""
        self.file = file
        self._read: tuple[tuple[int, int], timedelta] = ((0, 0), timedelta())

    @property
    def offset(self) -> timedelta:
        """Return the offset from the system clock, rereading the file if it has changed."""
        try:
            stat = self.file.stat()
        except FileNotFoundError, NotADirectoryError, PermissionError:  # `init` needs no usable HOME
            return timedelta()
        file_version = (stat.st_ino, stat.st_mtime_ns)
        if file_version != self._read[0]:
            self._read = (file_version, timedelta(seconds=float(self.file.read_text(encoding="utf-8"))))
        return self._read[1]

    def now(self) -> datetime:
        return datetime.now(UTC) + self.offset

    at = property(now)
    """Alias of `now`, matching `ManualClock.at`."""

    def set(self, at: datetime) -> None:
        """Set the clock to `at`, earlier or later, by storing a new offset; used when loading or resuming a demo."""
        self.set_offset(_to_utc(at) - datetime.now(UTC))

    def set_offset(self, offset: timedelta) -> None:
        atomic_file.write_atomically(self.file, f"{offset.total_seconds()}\n".encode(), 0o644)

    def move_to(self, at: datetime) -> None:
        """Advance the clock to `at`; an earlier time is ignored."""
        if at > self.now():
            self.set(at)

    def forward(self, by: timedelta) -> None:
        self.move_to(self.now() + by)


class RehearsalClock(SystemClock):
    """The clock outside production and the demo: the system clock, until a rehearsal stores an offset in `file`."""

    def __init__(self, file: Path) -> None:
        """Create a clock that follows `file`, which need not exist yet."""
        super().__init__()
        self.kept = StoredOffsetClock(file)

    def now(self) -> datetime:
        return self.unmoved() + self.kept.offset

    def unmoved(self) -> datetime:
        """Return the time without the rehearsal's offset."""
        return super().now()


def is_rehearsal(clock: Clock) -> bool:
    """Return whether a rehearsal has moved `clock`."""
    return isinstance(clock, RehearsalClock) and bool(clock.kept.offset)


def read_unmoved_time(clock: Clock) -> datetime:
    """Return the time to check for clock jumps. It leaves out a rehearsal's moves, which are deliberate."""
    return clock.unmoved() if isinstance(clock, RehearsalClock) else clock.now()


def real_time(clock: Clock) -> datetime:
    """Return the real time, ignoring `clock`'s offset. A manual clock's time is returned as is."""
    return datetime.now(UTC) if isinstance(clock, SystemClock | StoredOffsetClock) else clock.now()


# Five digits of days are 273 years; more could overflow the date range.
_OFFSET = re.compile(r"([+-])([0-9]{1,5})([dhm])")
_UNIT = {"d": "days", "h": "hours", "m": "minutes"}


def clock_from(setting: str) -> Clock:
    """Return the clock for a CLOCK setting, or the system clock if it is empty."""
    if not setting:
        return SystemClock()
    if match := _OFFSET.fullmatch(setting):
        offset = timedelta(**{_UNIT[match[3]]: int(match[2])})
        return SystemClock(-offset if match[1] == "-" else offset)
    return SystemClock(_to_utc(datetime.fromisoformat(setting)) - datetime.now(UTC))


def _to_utc(at: datetime) -> datetime:
    if at.tzinfo is None:
        raise ValueError("an instant needs its zone, as in 2026-03-02T09:00+08:00")
    return at.astimezone(UTC)


def midnight(day: date, zone: tzinfo, later: int = 0) -> datetime:
    """Return local midnight at the start of `day` plus `later` days; ``later=1`` gives the end of `day`."""
    return datetime.combine(day + timedelta(days=later), time.min, zone)


def end_of_day(day: date, zone: tzinfo) -> datetime:
    """Return the last second of `day`, by which anything known only by its day had happened."""
    return midnight(day, zone, 1) - timedelta(seconds=1)


def rounded_up(at: datetime, minutes: int = 1) -> datetime:
    """Round `at` up to a multiple of `minutes`, since pages show no seconds."""
    return at + (datetime.fromtimestamp(0, UTC) - at) % timedelta(minutes=minutes)


def days_ahead(now: datetime, days: int) -> datetime:
    """Add at least 15 minutes for filling in the form, and land on a quarter hour."""
    return rounded_up(now + timedelta(days=days, minutes=15), 15)
