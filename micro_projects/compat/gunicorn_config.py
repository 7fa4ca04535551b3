"""A Gunicorn configuration, so that ``gunicorn -c python:micro_projects.cores wsgi:app`` still starts.

Workers are no longer pinned to CPUs.
"""

from collections.abc import Collection, Sequence
from typing import Any


def core_for(cores: Collection[int], workers: int, taken: Sequence[int | None]) -> int | None:
    """Return the CPU with the fewest workers, or None if the workers cannot be spread evenly."""
    return min(sorted(cores), key=taken.count) if cores and workers % len(cores) == 0 else None


def pre_fork(server: Any, worker: Any) -> None:
    """Mark the worker as having no CPU of its own."""
    worker.core = None


def post_fork(server: Any, worker: Any) -> None:
    """Leave the worker's scheduling to the operating system."""
