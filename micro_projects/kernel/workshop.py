"""One process does for web workers and clockwork what needs a large library: each would keep 60 MiB for it.

It has no address: only who inherited its door can ask. Without one, or when it does not answer, the work is done here.
"""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from multiprocessing.connection import Connection
from typing import ParamSpec, TypeVar

P = ParamSpec("P")
T = TypeVar("T")

door: socket.socket | None = None
"""One of a pair of sockets, in whoever asks; the workshop has the other."""
_thread = threading.local()


def done_there(work: Callable[P, T]) -> Callable[P, T]:
    """Mark a function whose answer follows from its arguments alone; both are plain data."""

    @wraps(work)
    def asked(*args: P.args, **kwargs: P.kwargs) -> T:
        if door is not None:
            with suppress(OSError, EOFError):
                line = vars(_thread).pop("line", None) or _line(door)
                line.send((asked, args, kwargs))
                answer: T = line.recv()
                _thread.line = line  # one that was broken off is not used again
                return answer
        return work(*args, **kwargs)

    return asked


def _line(through: socket.socket) -> Connection:
    ours, theirs = socket.socketpair()
    with ours, theirs:
        socket.send_fds(through, [b"."], [theirs.fileno()])
        return Connection(ours.detach())


def run(inside: socket.socket) -> None:
    """Answer everybody who comes through the other socket of the pair, side by side, until nobody has it any more."""
    while True:
        said, lines, _flags, _address = socket.recv_fds(inside, 1, 1)
        if not said:
            return
        for line in lines:
            threading.Thread(target=_answer, args=(Connection(line),), daemon=True).start()


def _answer(line: Connection) -> None:
    """What fails is left to whoever asked: there it fails again, and is told with the request."""
    with line, suppress(Exception):
        while True:
            work, args, kwargs = line.recv()
            line.send(work(*args, **kwargs))
