"""Detect jumps of the system clock by comparing it with a monotonic clock.

A jump (set by hand, a resumed VM, a bad time server) would irreversibly close periods at the wrong time. The
scheduler records both clocks in a file on each pass, and every write compares them first.
"""

from __future__ import annotations

import ctypes
import os
import time
from collections.abc import Callable
from datetime import datetime, timedelta
from pathlib import Path
from typing import NamedTuple

MOST = timedelta(minutes=5)
"""Largest tolerated difference; normal corrections are seconds, and periods end at midnight."""
MOST_AT_BOOT = timedelta(days=14)
"""The longest time for which a server is believed to have been off. It counts as an outage, which extends periods."""
_BOOT = Path("/proc/sys/kernel/random/boot_id")
_MONOTONIC_CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
"""A monotonic clock that keeps running during suspend (on macOS, CLOCK_MONOTONIC does)."""
_NOT_SYNCHRONISED = 5


class ClockReading(NamedTuple):
    """Simultaneous readings of the wall clock and the monotonic clock, with the boot id."""

    at: float
    counted: float
    boot: str


def read_monotonic_seconds() -> float:
    return time.clock_gettime(_MONOTONIC_CLOCK)


def measure_jump(before: ClockReading, now: ClockReading) -> timedelta:
    """Return how far the wall clock jumped between two readings.

    A server may be off across a reboot, so a forward jump then counts only beyond `MOST_AT_BOOT`.
    """
    elapsed = now.at - before.at
    if before.boot == now.boot and now.counted >= before.counted:
        return timedelta(seconds=elapsed - (now.counted - before.counted))
    # Only Linux, which has a boot id, can report that its clock is synchronised.
    is_far_ahead = now.boot != "-" and elapsed - now.counted > MOST_AT_BOOT.total_seconds()
    return timedelta(seconds=elapsed if is_far_ahead else min(elapsed, 0))


def is_synchronised() -> bool:
    """Return whether the kernel reports its clock as NTP-synchronised; setting it by hand clears this."""
    try:
        return ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512)) not in (-1, _NOT_SYNCHRONISED)
    except AttributeError, OSError:
        return False  # not Linux


class ClockJumpDetector:
    """Clock jump detector; its last reading is in a file shared by all processes of an installation."""

    def __init__(self, file: Path, synchronised: Callable[[], bool] = is_synchronised) -> None:
        """`file` keeps the last reading. Jumps are ignored while `synchronised` reports NTP time."""
        self._file = file
        self._synchronised = synchronised

    def leapt(self, now: datetime) -> timedelta | None:
        """Return the jump since the last reading; None if it is small, NTP is in sync or there is none."""
        before = self._read()
        if before is None:
            return None
        jump = measure_jump(before, _take_reading(now))
        return jump if abs(jump) > MOST and not self._synchronised() else None

    def note(self, now: datetime) -> None:
        """Record the trusted baseline, on a scheduler pass or when an operator confirms the time."""
        temp_file = self._file.with_name(f"{self._file.name}.{os.getpid()}")
        temp_file.write_text(" ".join(map(str, _take_reading(now))), encoding="utf-8")
        temp_file.replace(self._file)

    def _read(self) -> ClockReading | None:
        try:
            at, count, boot = self._file.read_text(encoding="utf-8").split()
            return ClockReading(float(at), float(count), boot)
        except OSError, ValueError:
            return None  # no reading before the scheduler's first pass


def _take_reading(now: datetime) -> ClockReading:
    boot = _BOOT.read_text(encoding="utf-8").strip() if _BOOT.exists() else "-"
    return ClockReading(now.timestamp(), read_monotonic_seconds(), boot)
