"""A terminal progress bar for runs longer than a second."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterable, Iterator, Sized
from typing import TextIO

_AFTER = 1.0
_EVERY = 0.1
_WIDTH = 30


class Progress:
    """A progress bar on the stream `to`, shown only if it is a terminal."""

    def __init__(self, to: TextIO = sys.stderr) -> None:
        self._to = to
        self._shown = to.isatty()
        self._began = self._drawn = time.monotonic()

    def over[T](self, name: str, items: Iterable[T], count: int = 0) -> Iterator[T]:
        """Yield `items` while drawing a bar labelled `name`. `count` estimates the total if they have no length."""
        if not self._shown:
            yield from items
            return
        total = len(items) if isinstance(items, Sized) else count
        for done, item in enumerate(items):
            yield item
            self._draw(name, done + 1, total)
        self._clear()

    def _draw(self, name: str, done: int, total: int) -> None:
        """Redraw the terminal progress bar, at most ten times a second and not during the first second."""
        now = time.monotonic()
        if now - self._began < _AFTER or now - self._drawn < _EVERY:
            return
        self._drawn = now
        filled_width = _WIDTH * min(done, total) // total if total else 0
        self._to.write(
            f"\r{name:<12} [{'█' * filled_width}{' ' * (_WIDTH - filled_width)}] {done:,}/{total:,} "
        )
        self._to.flush()

    def _clear(self) -> None:
        self._to.write("\r" + " " * 72 + "\r")
        self._to.flush()
