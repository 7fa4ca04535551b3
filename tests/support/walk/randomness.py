"""The randomness of a walk's tokens and draws, which must not depend on what the process did before."""

from __future__ import annotations

import os
import random
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache

import pytest


@contextmanager
def repeatable(name: str) -> Iterator[None]:
    """Seed `os.urandom` by `name` during the block, with a stream for each length.

    SQLAlchemy draws ten bytes for each alias that it has not cached, which would shift a single stream.
    """
    streams = cache(lambda length: random.Random(f"{name} {length}"))

    def draw(length: int) -> bytes:
        return streams(length).randbytes(length)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "urandom", draw)
        patch.setattr(random, "_urandom", draw)
        yield
