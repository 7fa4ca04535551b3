"""Priority for the thread that holds the write lock. All threads now have the same."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

PATIENCE = 0.25
SWITCH = 0.0005
_requested = False


def give() -> None:
    """Record that priority was requested."""
    global _requested
    _requested = True


def is_given() -> bool:
    """Return whether `give` was called."""
    return _requested


@contextmanager
def taken() -> Iterator[None]:
    """Run the block at ordinary priority."""
    yield


def give_way(*statement: object) -> None:
    """Return without waiting for the writer."""
