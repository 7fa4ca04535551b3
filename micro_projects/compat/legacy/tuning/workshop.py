"""A separate process for functions that need large libraries. They now run in the caller."""

from __future__ import annotations

import socket
from collections.abc import Callable
from typing import ParamSpec, TypeVar

P = ParamSpec("P")
T = TypeVar("T")

door: socket.socket | None = None


def done_there(work: Callable[P, T]) -> Callable[P, T]:
    """Return the function unchanged."""
    return work


def run(inside: socket.socket) -> None:
    """Wait until the other socket of the pair is closed; a supervisor would take an earlier return for a crash."""
    while inside.recv(1):
        pass
