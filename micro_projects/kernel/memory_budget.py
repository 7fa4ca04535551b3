"""The memory that a host's heavy jobs share: decoding uploads, reading spreadsheets and building dossiers.

Each job holds a ticket: an empty file, named for the job's size, that it keeps locked. The system unlocks the tickets
of a killed process. No thread waits for memory while it holds some, so nested jobs cannot deadlock.
"""

from __future__ import annotations

import fcntl
import gc
import math
import os
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, nullcontext
from contextvars import Context, ContextVar
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, NamedTuple

from blinker import Signal

from micro_projects.kernel.refusal import N_, Refusal, require

MEBIBYTE = 1024**2
BUDGET = 1024 * MEBIBYTE
"""Half of the smallest supported host. The server's own processes and the system need the rest."""
SMALL = 256 * MEBIBYTE
"""The most that a small job takes, and the part of the budget that large jobs leave free."""
LARGEST = BUDGET - SMALL
REQUEST_SECONDS = 240
"""A request waits no longer, so that it can answer within the 300 seconds for which nginx waits."""
MOST_REQUESTS = 8
"""Of a web worker's twelve or more threads, so many may do or await heavy jobs. The others go on serving pages."""
MOST_SLOW_REQUESTS = 4
"""Of those, so many may do or await a large job."""
BUSY = Refusal(
    "busy",
    N_("正在处理的照片、表格和档案较多，本次未能处理。"),
    N_("请过一两分钟再试，其他页面可正常浏览。"),
    503,
)
_POLL_SECONDS = 0.1

queueing = Signal()
"""Sent before a thread waits for its turn, even if that comes at once."""


class Ticket(NamedTuple):
    size: int
    is_running: bool = False


def may_start(size: int, earlier: Sequence[Ticket], later: Sequence[Ticket]) -> bool:
    """Small and large jobs each start in order of arrival, and neither kind takes the room that the other needs."""
    is_large = size > SMALL
    waiting = [ticket.size for ticket in earlier if not ticket.is_running]
    if any((other > SMALL) == is_large for other in waiting):
        return False
    running = [ticket.size for ticket in (*earlier, *later) if ticket.is_running]
    large = sum(other for other in running if other > SMALL)
    small = sum(running) - large
    if is_large:
        return large + size <= LARGEST and large + small + size <= BUDGET
    next_large = waiting[0] if waiting else 0
    return max(large, next_large) + small + size <= BUDGET


@dataclass(slots=True)
class _Task:
    """A request or a background import."""

    is_request: bool
    deadline: float
    places: list[threading.Semaphore] = field(default_factory=list)
    lock: threading.Lock = field(default_factory=threading.Lock)
    """A request may run jobs in several threads."""


class _Share(threading.local):
    """What the current thread holds."""

    size = 0
    ticket: IO[bytes] | None = None


_folder: Path | None = None
_task: ContextVar[_Task | None] = ContextVar("memory_task", default=None)
_share = _Share()
_places = threading.BoundedSemaphore(MOST_REQUESTS)
_slow_places = threading.BoundedSemaphore(MOST_SLOW_REQUESTS)
_heavy_task_ids: set[int] = set()
_has_run_large_job = threading.Event()


def init(home: Path | None) -> None:
    """Share the budget of this data folder. Only the server does: a command may run as another user."""
    global _folder
    _folder = home / "cache" / "memory" if home else None


@contextmanager
def run_task(*, is_request: bool) -> Iterator[None]:
    """Give back what `hold` took when the block ends. Only a request is ever refused; other work waits."""
    task = _Task(is_request, time.monotonic() + REQUEST_SECONDS if is_request else math.inf)
    token, before = _task.set(task), _share.size
    try:
        yield
    finally:
        _task.reset(token)
        for places in task.places:
            places.release()
        _heavy_task_ids.discard(id(task))
        if _share.size > max(before, SMALL):
            _has_run_large_job.set()
            gc.collect()  # a refusal's traceback keeps the rows in a cycle
        _resize(before)


def share_task() -> Context:
    """Return a context in which another thread's jobs count as this task's. It lacks the database session."""
    context = Context()
    context.run(_task.set, _task.get())
    return context


def should_restart_worker() -> bool:
    """Return whether this process has held a large job's data itself, and no heavy request is using it now.

    Much of that memory stays with the process after it is freed, where the budget cannot count it.
    """
    return _has_run_large_job.is_set() and not _heavy_task_ids


@contextmanager
def reserve(size: int) -> Iterator[None]:
    """Wait until `size` more bytes are free, and hold them within the block. Raises `Refused` (503)."""
    before = _share.size
    _resize(before + size)
    try:
        yield
    finally:
        _resize(before)


def hold(size: int) -> None:
    """Like `reserve`, until the task ends: for what its caller goes on using. Asking twice takes it once."""
    if _task.get():
        _resize(max(_share.size, size))


def admit(*, is_slow: bool = False) -> None:
    """Count the request among those with heavy jobs. Raises `Refused` (503) if this worker has too many."""
    task = _task.get()
    if task is None or not task.is_request:
        return
    _heavy_task_ids.add(id(task))
    with task.lock:
        for places in (_slow_places, _places) if is_slow else (_places,):
            if places not in task.places:
                require(places.acquire(blocking=False), BUSY)
                task.places.append(places)


def wait_until(is_ready: Callable[[], bool]) -> None:
    """Raises `Refused` (503) once the request has waited too long."""
    task = _task.get()
    with task.lock if task else nullcontext():
        queueing.send()
    while not is_ready():
        require(task is None or time.monotonic() < task.deadline, BUSY)
        time.sleep(_POLL_SECONDS)


def try_lock(file: IO[bytes]) -> bool:
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def _resize(size: int) -> None:
    """Change this thread's share. To grow, it gives up its ticket and queues again."""
    size = min(size, LARGEST)
    if _folder is None or size == _share.size:
        return
    is_growing, previous = size > _share.size, _share.ticket
    if is_growing:
        admit(is_slow=size > SMALL)
    _share.size, _share.ticket = 0, None
    if previous:
        previous.close()  # the next job deletes its file
    if size:
        _share.ticket = _take_ticket(_folder, size, must_queue=is_growing)
        _share.size = size


def _take_ticket(folder: Path, size: int, *, must_queue: bool) -> IO[bytes]:
    with ExitStack() as on_failure:
        with _lock_folder(folder):
            path = folder / f"{time.monotonic_ns():020}-{size}.{'waiting' if must_queue else 'running'}"
            ticket = on_failure.enter_context(path.open("wb"))
            fcntl.flock(ticket, fcntl.LOCK_EX)
        if must_queue:
            wait_until(lambda: _try_start(path, size))
        on_failure.pop_all()
    return ticket


def _try_start(own: Path, size: int) -> bool:
    earlier: list[Ticket] = []
    later: list[Ticket] = []
    with _lock_folder(own.parent):
        for path in sorted(set(own.parent.iterdir()) - {own}):
            with path.open("ab") as file:  # NFS locks only what is open for writing
                if try_lock(file):  # its job has ended, or was killed
                    path.unlink()
                    continue
            ticket = Ticket(int(path.stem.partition("-")[2]), path.suffix == ".running")
            (earlier if path < own else later).append(ticket)
        if is_due := may_start(size, earlier, later):
            own.rename(own.with_suffix(".running"))
    return is_due


@contextmanager
def _lock_folder(folder: Path) -> Iterator[None]:
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)
