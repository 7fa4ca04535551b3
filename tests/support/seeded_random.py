"""Deterministic randomness, so that a rebuilt test state equals the cached one."""

from __future__ import annotations

import os
import random
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def seeded_by(name: str) -> Iterator[None]:
    """Replace `os.urandom` with a generator seeded by `name` during the block."""
    before = os.urandom
    os.urandom = random._urandom = random.Random(name).randbytes  # type: ignore[attr-defined]
    try:
        yield
    finally:
        os.urandom = random._urandom = before  # type: ignore[attr-defined]
