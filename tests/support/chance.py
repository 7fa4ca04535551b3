"""Chance that falls the same way whoever makes a state: one that is made again equals the one that was kept."""

from __future__ import annotations

import os
import random
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def of(name: str) -> Iterator[None]:
    """While this lasts what the program takes from the system's chance is told by `name` alone."""
    before = os.urandom
    os.urandom = random._urandom = random.Random(name).randbytes  # type: ignore[attr-defined]
    try:
        yield
    finally:
        os.urandom = random._urandom = before  # type: ignore[attr-defined]
