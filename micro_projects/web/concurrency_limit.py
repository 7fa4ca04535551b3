"""Concurrency limit for slow work (bundles, PDFs, open data), so that ordinary pages stay fast.

At most `SEATS` threads per process do such work; further requests get a 503. Cached responses need no slot.
"""

from __future__ import annotations

import threading
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from contextvars import Context

from flask import Response, request

from micro_projects.kernel.refusal import N_, Refusal, require

SEATS = 2
"""Slots per process. Uploads, spreadsheets and dossiers wait for `kernel/memory_budget.py` instead."""
PATIENCE = 1.0
"""Seconds to wait for a slot."""
AGAIN_SECONDS = 10
BUSY = Refusal(
    "busy",
    N_("当前生成文件的请求较多，暂时无法处理。"),
    N_("请十几秒后重试，其他页面可正常浏览。"),
    503,
)

_slots = threading.BoundedSemaphore(SEATS)
_thread_state = threading.local()


@contextmanager
def acquire_slot() -> Iterator[None]:
    """Hold a slot for slow work; reentrant within a thread. Raises `Refused` (503) if none frees up in time."""
    if getattr(_thread_state, "seated", False):
        yield
        return
    _acquire_or_refuse()
    _thread_state.seated = True
    try:
        yield
    finally:
        _thread_state.seated = False
        _slots.release()


def _acquire_or_refuse() -> None:
    require(_slots.acquire(timeout=PATIENCE), BUSY)


class SlotHoldingStream:
    """A streamed response body that holds a slot until it is exhausted or the client disconnects.

    Set ``implicit_sequence_conversion = False`` on the response, or Werkzeug buffers the body to compute its
    length.
    """

    def __init__(self, pieces: Generator[bytes]) -> None:
        self._pieces = pieces
        self._seated = False
        self._own = Context()  # isolates the generator's context variables from whoever iterates or closes it

    def sit(self) -> None:
        """Acquire a slot before the response starts streaming, or raise `Refused` (503)."""
        _acquire_or_refuse()
        self._seated = True

    def sit_for(self, answer: Response) -> None:
        """Take a slot for streaming `answer`, or raise `Refused` (503).

        Only a 200 to a GET takes a slot. Other statuses lose their body, since a 412 would stream it.
        """
        if answer.status_code != 200:
            answer.set_data(b"")
        elif request.method == "GET":
            self.sit()

    def __iter__(self) -> Iterator[bytes]:
        return self

    def __next__(self) -> bytes:
        try:
            return self._own.run(next, self._pieces)
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Close the response body's generator and release its concurrency slot; safe to call repeatedly."""
        self._own.run(self._pieces.close)
        if self._seated:
            self._seated = False
            _slots.release()

    def __del__(self) -> None:
        self.close()
