"""Requests per minute, counted in each worker's memory so that reading never takes the write lock."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable
from threading import Lock

from flask import abort, current_app, request

from micro_projects.api.errors import RATE_LIMITED
from micro_projects.web.context import get_actor_or_none, real_now
from micro_projects.web.errors import build_problem

READS_PER_WRITE = 10


class MinuteCounter:
    """Counts by caller, forgotten when the minute changes."""

    def __init__(self) -> None:
        """Start with no counts."""
        self._lock = Lock()
        self._minute = 0
        self._counts: Counter[Hashable] = Counter()

    def add(self, caller: Hashable, minute: int) -> int:
        """Count one request and return the caller's total in this minute."""
        with self._lock:
            if minute != self._minute:
                self._minute = minute
                self._counts.clear()
            self._counts[caller] += 1
            return self._counts[caller]


def enforce_rate_limit() -> None:
    """Abort with 429 if the resident, or without a token the IP address, has used up this minute's requests."""
    limit = current_app.extensions["settings"].api_rate_limit
    actor = get_actor_or_none()
    writes = request.method == "POST"
    minute, second = divmod(int(real_now().timestamp()), 60)
    counter = current_app.extensions.setdefault("api_requests", MinuteCounter())
    count = counter.add((actor.id if actor else request.remote_addr, writes), minute)
    if count > (limit // READS_PER_WRITE if writes else limit):
        response = build_problem(RATE_LIMITED)
        response.headers["Retry-After"] = str(60 - second)
        abort(response)
