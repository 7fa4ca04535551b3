"""Whether the machine's clock can be believed: it is held against another, which only counts and cannot be set.

A clock that leaps (set by hand, by a host that wakes a guest, by a wrong time server) would close periods early or
late, and for good. After each tick both clocks are noted in a file; whoever acts compares them first.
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
"""A smaller difference is believed: clocks are put right by seconds, and periods end at midnight."""
_BOOT = Path("/proc/sys/kernel/random/boot_id")
_COUNTS = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
"""Goes on while the machine sleeps; on a Mac the other does."""
_NOT_SYNCHRONISED = 5


class Noted(NamedTuple):
    """What both clocks said at the same moment; `boot` names the start since when the second counts."""

    at: float
    counted: float
    boot: str


def counted() -> float:
    """Seconds since the machine started, whatever its clock is set to."""
    return time.clock_gettime(_COUNTS)


def leap(before: Noted, now: Noted) -> timedelta:
    """How far the clock went beyond what the other counted. Over a restart only a step back is known."""
    went = now.at - before.at
    if before.boot == now.boot and now.counted >= before.counted:
        return timedelta(seconds=went - (now.counted - before.counted))
    return timedelta(seconds=min(went, 0))


def is_synchronised() -> bool:
    """Whether the kernel knows from a time server that its clock is right; setting it by hand ends that."""
    try:
        return ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512)) not in (-1, _NOT_SYNCHRONISED)
    except (AttributeError, OSError):
        return False  # no Linux


class Steady:
    """The two clocks as a file remembers them: all processes of an installation share it."""

    def __init__(self, file: Path, synchronised: Callable[[], bool] = is_synchronised) -> None:
        self._file, self._synchronised = file, synchronised

    def leapt(self, now: datetime) -> timedelta | None:
        """By how much the clock has leapt and nobody said yet that it is right; None when it is believed."""
        before = self._read()
        if before is None:
            return None
        by = leap(before, _noted(now))
        return by if abs(by) > MOST and not self._synchronised() else None

    def note(self, now: datetime) -> None:
        """Both clocks belong together: after a tick, or because somebody looked at another clock."""
        beside = self._file.with_name(f"{self._file.name}.{os.getpid()}")
        beside.write_text(" ".join(map(str, _noted(now))), encoding="utf-8")
        beside.replace(self._file)

    def _read(self) -> Noted | None:
        try:
            at, count, boot = self._file.read_text(encoding="utf-8").split()
            return Noted(float(at), float(count), boot)
        except (OSError, ValueError):
            return None  # before the first tick


def _noted(now: datetime) -> Noted:
    boot = _BOOT.read_text(encoding="utf-8").strip() if _BOOT.exists() else "-"
    return Noted(now.timestamp(), counted(), boot)
