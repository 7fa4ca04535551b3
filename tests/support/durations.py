"""Read and record `tests/durations.txt`: the seconds that each file's tests take on the reference machine."""

from __future__ import annotations

import difflib
from collections import deque
from collections.abc import Iterator
from pathlib import Path
from statistics import fmean
from time import perf_counter

import pytest

from support.tiers import GROUPS, TESTS, find_group

Durations = dict[str, dict[str, float]]
"""Seconds by file, then by group."""

FILE = TESTS / "durations.txt"
HEADING = f"# Written by `pytest --record-durations`. Seconds on the reference machine: {', '.join(GROUPS)}\n"
REFERENCE_SECONDS = 0.018
"""How long `_time_fixed_work` takes on the reference machine."""
SAMPLE_INTERVAL_SECONDS = 2


def name_file(path: Path) -> str:
    """Return the name under which a test file is recorded."""
    return (path.relative_to(TESTS) if TESTS in path.parents else path).as_posix()


def read_durations(path: Path = FILE) -> Durations:
    """Return the recorded durations."""
    rows = [line.split() for line in path.read_text(encoding="utf-8").splitlines()[1:]]
    return {file: dict(zip(GROUPS, map(float, seconds), strict=True)) for file, *seconds in rows}


def update_durations(measurements: Path, path: Path = FILE) -> None:
    """Replace the durations of the measured files, and forget files that no longer exist."""
    measured: Durations = {}
    for file, group, seconds in map(str.split, measurements.read_text(encoding="utf-8").splitlines()):
        measured.setdefault(file, dict.fromkeys(GROUPS, 0.0))[group] += float(seconds)
    lines = [
        " ".join([file, *(f"{round(seconds[group], 1):g}" for group in GROUPS)]) + "\n"
        for file, seconds in sorted((read_durations(path) | measured).items())
        if (path.parent / file).exists()
    ]
    path.write_text(HEADING + "".join(lines), encoding="utf-8")


def _time_fixed_work() -> float:
    """Return the seconds that a fixed piece of Python takes now, which shows the machine's speed and load."""
    words = [str(number * number % 997) for number in range(8000)]
    started = perf_counter()
    difflib.SequenceMatcher(None, words, words[::-1], autojunk=False).ratio()
    return perf_counter() - started


class Recorder:
    """A pytest plugin that appends each test's duration to `measurements`, scaled to the reference machine."""

    def __init__(self, measurements: Path) -> None:
        self.measurements = measurements
        self.samples: deque[float] = deque(maxlen=6)
        self.sampled_at = float("-inf")

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Iterator[None]:
        started = perf_counter()
        result = yield
        ended = perf_counter()
        if ended - self.sampled_at > SAMPLE_INTERVAL_SECONDS:
            self.samples.append(_time_fixed_work())
            self.sampled_at = ended
        seconds = (ended - started) * REFERENCE_SECONDS / fmean(self.samples)
        with self.measurements.open("a", encoding="utf-8") as file:
            file.write(f"{name_file(item.path)} {find_group(item)} {seconds:.4f}\n")
        return result
