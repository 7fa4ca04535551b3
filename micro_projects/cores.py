"""A core for each web worker: Gunicorn's hooks, also for ``gunicorn -c python:micro_projects.cores wsgi:app``.

A worker's threads run one at a time and hand over at every statement. Spread over several cores they spend a third of
their time waking each other.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Sequence
from contextlib import suppress
from typing import Any


def core_for(cores: Collection[int], workers: int, taken: Sequence[int | None]) -> int | None:
    """The one that has the fewest workers. None unless all get as many: then the system spreads them better."""
    return min(sorted(cores), key=taken.count) if cores and workers % len(cores) == 0 else None


def pre_fork(server: Any, worker: Any) -> None:
    """Choose; a worker that takes another's place gets its core."""
    cores = os.sched_getaffinity(0) if hasattr(os, "sched_getaffinity") else set()
    worker.core = core_for(cores, server.num_workers, [other.core for other in server.WORKERS.values()])


def post_fork(server: Any, worker: Any) -> None:
    """Stay there, and let no thread that wakes push aside the one that runs; where the system allows it."""
    if worker.core is not None:
        with suppress(OSError):
            os.sched_setaffinity(0, {worker.core})
            os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))
