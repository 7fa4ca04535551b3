"""Group commit: concurrent short writes share one transaction and one disk sync.

The first thread to queue waits for the batch in progress, then writes for all threads queued by then. A caller gets
its result only after the commit, so a crash never loses an acknowledged write.
"""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from flask import current_app, has_request_context, request

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import ACTED, begin_write

LINGER = 0.001
"""Seconds to wait for another request to join a batch. Batches are bounded by the small number of threads."""


@dataclass(eq=False, slots=True)
class _QueuedWrite:
    sent: Any
    answer: Any = None
    at: datetime | None = None
    answered: threading.Event = field(default_factory=threading.Event)


@dataclass(slots=True)
class WriteQueue:
    """A process's queue for one batch function. Only the holder of the `turn` lock removes requests."""

    turn: threading.Lock = field(default_factory=threading.Lock)
    wishes: deque[_QueuedWrite] = field(default_factory=deque)
    _counting: threading.Lock = field(default_factory=threading.Lock)
    _crowded: bool = False

    def join(self, wish: _QueuedWrite) -> bool:
        """Queue a write; return whether it is first, which makes its thread commit the batch."""
        with self._counting:
            self.wishes.append(wish)
            return len(self.wishes) == 1

    def take(self) -> list[_QueuedWrite]:
        """Take all queued writes. After a batch of several, first wait until no more are arriving."""
        queue_length = 0
        while self._crowded and queue_length < len(self.wishes):
            queue_length = len(self.wishes)
            time.sleep(LINGER)
        with self._counting:
            batch = [self.wishes.popleft() for _ in range(len(self.wishes))]
        self._crowded = len(batch) > 1
        return batch


def get_queue(do: Callable[..., Any]) -> WriteQueue:
    queues: dict[Callable[..., Any], WriteQueue] = current_app.extensions.setdefault("together", {})
    return queues.setdefault(do, WriteQueue())


def write_in_group[S, T](
    sent: S, do: Callable[[Sequence[S], datetime], Sequence[T | Refused]]
) -> tuple[T, datetime]:
    """Write `sent` in a group commit with concurrent callers; return its result and the transaction's time.

    `do` takes the batch and returns one result per item, or a `Refused` for an item it wrote nothing for, which is
    raised here. It may run in another caller's thread.
    """
    if db.session.registry.has():
        db.session.rollback()  # do not hold a read transaction while waiting
    write = _QueuedWrite(sent)
    queue = get_queue(do)
    if queue.join(write):
        with queue.turn:
            _commit_batch(queue.take(), do)
    write.answered.wait()
    refused = isinstance(write.answer, BaseException)
    if has_request_context():
        request.environ.pop(ACTED, None)  # the leader's flag may reflect other requests' writes
        if not refused:
            request.environ[ACTED] = True
    if refused:
        raise write.answer
    assert write.at is not None
    return write.answer, write.at


def _commit_batch(
    writes: list[_QueuedWrite], write_batch: Callable[[Sequence[Any], datetime], Sequence[Any]]
) -> None:
    """Write a batch in one transaction, and wake its callers.

    If `write_batch` raises, retry each request alone to isolate the failure.
    """
    is_writing = False
    try:
        with begin_write(shared=True) as at:
            is_writing = True
            results = write_batch([write.sent for write in writes], at)
            is_writing = False
    except BaseException as error:
        if is_writing and len(writes) > 1:
            for write in writes:
                _commit_batch([write], write_batch)
        else:
            for write in writes:
                write.answer = error
    else:
        for write, result in zip(writes, results, strict=True):
            write.answer = result
            write.at = at
    finally:
        for write in writes:
            write.answered.set()
