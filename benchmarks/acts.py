"""How long each write of a played year held the lock. Target: 98 % under 100 ms."""

from __future__ import annotations

import gc
import statistics
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any

from sqlalchemy import event
from sqlalchemy.orm import Session

from machine import format_duration, progress, table
from micro_projects import registry
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.server.supervisor import GARBAGE
from micro_projects.web import transactions
from support import rundir, year
from support.databases import Databases

TARGET = 0.100
IMPORT_TARGET = 2.0
TOP = 10


def _clocks() -> tuple[float, float]:
    return time.perf_counter(), time.thread_time()


class LockTimes:
    """Seconds of the lock, and of the CPU in them, by the first that each act journalled."""

    def __init__(self) -> None:
        self.held: dict[str, list[float]] = defaultdict(list)
        self.cpu: dict[str, list[float]] = defaultdict(list)

    def keep(self, kinds: list[str], held: float, cpu: float) -> None:
        """One act."""
        name = next(iter(kinds), "(nothing journalled)")
        self.held[name].append(held)
        self.cpu[name].append(cpu)


class LockTimer(LockTimes):
    """Stands in for `write_transaction`: from the lock held until committed or undone."""

    def __init__(self, kind: str = "sqlite") -> None:
        super().__init__()
        self.kind = kind
        """Of the database that is watched."""
        self._acts: list[str] = []
        self._jobs: list[str] = []
        self._ends: list[tuple[float, float]] = []
        self._away = False
        self._inner = transactions.write_transaction
        self._row = audit_trail._build_entry_values
        audit_trail._build_entry_values = self.row
        event.listen(DueWork, "before_insert", lambda mapper, connection, row: self._jobs.append(row.job))
        event.listen(Session, "after_commit", lambda session: self._ends.append(_clocks()))
        transactions.write_transaction = self.write_transaction
        list(registry.blueprints())
        gc.freeze()  # as `serve` does with all that it has loaded
        gc.set_threshold(*GARBAGE)

    def row(self, by: Any, act: str, *more: Any, **named: Any) -> Any:
        """Stands in for what makes each row of the journal."""
        self._acts.append(act)
        return self._row(by, act, *more, **named)

    @contextmanager
    def write_transaction(self, session: Session, **how: Any) -> Iterator[None]:
        """The same, timed; an act that is refused counts too."""
        self._acts.clear()
        self._jobs.clear()
        self._ends.clear()
        start = cpu = 0.0
        try:
            with self._inner(session, **how):
                start, cpu = _clocks()
                yield
        finally:
            if start and not self._away:
                end, used = self._ends[-1] if self._ends else _clocks()
                self.keep([*dict.fromkeys([*self._acts, *self._jobs])], end - start, used - cpu)

    @contextmanager
    def away(self) -> Iterator[None]:
        """What is done meanwhile only prepares what is measured."""
        self._away = True
        yield
        self._away = False


def main() -> None:
    """Play the year on SQLite (its file in memory: no disk is measured) and say how long each kind of act took."""
    watch = LockTimer()
    folder = rundir.make()
    try:
        progress("playing a year")
        Databases(folder).fresh("sqlite", "year", partial(year.play, folder))
    finally:
        rundir.remove(folder)
    print_report(watch)
    print("\nThe founding is one act too: 324 people and their accounts at once, before anybody is served.")


def print_report(watch: LockTimes, why: Mapping[str, str] | None = None) -> None:
    """How many acts were over the target, and the longest kinds; `why` it is so, where that is known."""
    every = [seconds for times in watch.held.values() for seconds in times]
    over = sum(seconds > TARGET for seconds in every)
    figures = (
        f"{format_duration(min(every))} / "
        f"{format_duration(statistics.median(every))} / {format_duration(max(every))}"
    )
    print(
        f"{len(every)} writes of {len(watch.held)} kinds held the lock {figures}; "
        f"{1 - over / len(every):.1%} under {format_duration(TARGET)}, "
        f"{sum(duration > IMPORT_TARGET for duration in every)} over "
        f"{format_duration(IMPORT_TARGET)}.\n"
    )
    worst = sorted(watch.held.items(), key=lambda kind: max(kind[1]), reverse=True)[:TOP]
    rows = [
        [
            name,
            len(times),
            format_duration(min(times)),
            format_duration(statistics.median(times)),
            format_duration(max(times)),
            format_duration(max(watch.cpu[name])),
            *([why.get(name, "") if max(times) > TARGET else ""] if why else []),
        ]
        for name, times in worst
    ]
    heads = ["act (the first one journalled)", "times", "least", "median", "most", "most CPU"]
    print(table([*heads, "why"] if why else heads, rows))


if __name__ == "__main__":
    main()
