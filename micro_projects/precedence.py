"""The act that has the district's turn goes first in its process: everybody else is waiting for it.

Threads run one at a time, and an act hands over at every statement: among busy ones it would take many times as long.
So the others wait for it before their next statement, and one that asks nothing is interrupted sooner.
"""

from __future__ import annotations

import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple

from sqlalchemy import event
from sqlalchemy.engine import Engine

PATIENCE = 0.25
"""Seconds from its beginning for which an act is waited for: it may need what the other has, or be a long one."""
SWITCH = 0.0005
"""Seconds for which a thread runs meanwhile while another is ready; usually 5 ms."""
_USUAL = sys.getswitchinterval()


class _Act(NamedTuple):
    thread: int
    until: float
    over: threading.Event


_going: _Act | None = None


def give() -> None:
    """From here on, and in the processes that this one forks."""
    if not is_given():
        event.listen(Engine, "before_cursor_execute", give_way)


def is_given() -> bool:
    """Whether it is, in this process."""
    return event.contains(Engine, "before_cursor_execute", give_way)


@contextmanager
def taken() -> Iterator[None]:
    """Around an act, while it has the turn for itself alone."""
    global _going
    if not is_given():
        yield
        return
    mine = _going = _Act(threading.get_ident(), time.monotonic() + PATIENCE, threading.Event())
    sys.setswitchinterval(SWITCH)
    try:
        yield
    finally:
        if _going is mine:  # on PostgreSQL the next may have begun at our COMMIT
            _going = None
            sys.setswitchinterval(_USUAL)
        mine.over.set()


def give_way(*statement: object) -> None:
    """Wait for the act of another thread, if there is one."""
    if (act := _going) is not None and act.thread != threading.get_ident():
        act.over.wait(max(0.0, act.until - time.monotonic()))
