"""Short acts that many do in the same minute, done together: one transaction and one wait for the disk.

The first who comes while another's is being written waits for that, and then acts for all who came meanwhile. Each
is answered when their own is on the disk; a process that is killed has answered nobody whose act is lost.
"""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, TypeVar

from flask import current_app, has_request_context, request

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import ACTED, begin_write

S = TypeVar("S")
T = TypeVar("T")
LINGER = 0.001
"""Seconds in which another must come to be waited for. Each has a thread, and those are few."""


@dataclass(eq=False, slots=True)
class _Wish:
    """What one thread asks for, and what became of it."""

    sent: Any
    answer: Any = None
    at: datetime | None = None
    answered: threading.Event = field(default_factory=threading.Event)


@dataclass(slots=True)
class Waiting:
    """Those of one process. Only who has the turn takes wishes out."""

    turn: threading.Lock = field(default_factory=threading.Lock)
    wishes: deque[_Wish] = field(default_factory=deque)
    _counting: threading.Lock = field(default_factory=threading.Lock)
    _crowded: bool = False

    def join(self, wish: _Wish) -> bool:
        """Whether it is the first that waits."""
        with self._counting:
            self.wishes.append(wish)
            return len(self.wishes) == 1

    def take(self) -> list[_Wish]:
        """All of them; after an act of several, not before those have come who are nearly there."""
        there = 0
        while self._crowded and there < len(self.wishes):
            there = len(self.wishes)
            time.sleep(LINGER)
        with self._counting:
            taken = [self.wishes.popleft() for _ in range(len(self.wishes))]
        self._crowded = len(taken) > 1
        return taken


def waiting(do: Callable[..., Any]) -> Waiting:
    """Who waits in this process for the same to be done."""
    kinds: dict[Callable[..., Any], Waiting] = current_app.extensions.setdefault("together", {})
    return kinds.setdefault(do, Waiting())


def together(sent: S, do: Callable[[Sequence[S], datetime], Sequence[T | Refused]]) -> tuple[T, datetime]:
    """`do` what is sent, in one shared act with what others have sent: one's own answer, and when it was.

    `do` answers each in turn, a refusal included, of which it has written nothing. It may run in another's thread.
    """
    if db.session.registry.has():
        db.session.rollback()  # nobody waits with a question open
    mine, others = _Wish(sent), waiting(do)
    if others.join(mine):
        with others.turn:
            _act(others.take(), do)
    mine.answered.wait()
    refused = isinstance(mine.answer, BaseException)
    if has_request_context():
        request.environ.pop(ACTED, None)  # another's act is not ours
        if not refused:
            request.environ[ACTED] = True
    if refused:
        raise mine.answer
    assert mine.at is not None
    return mine.answer, mine.at


def _act(wishes: list[_Wish], do: Callable[[Sequence[Any], datetime], Sequence[Any]]) -> None:
    """All in one; when that fails before it is written, each alone, so that nobody fails for another's sake."""
    doing = False
    try:
        with begin_write(shared=True) as at:
            doing = True
            answers = do([one.sent for one in wishes], at)
            doing = False
    except BaseException as error:
        if doing and len(wishes) > 1:
            for one in wishes:
                _act([one], do)
        else:
            for one in wishes:
                one.answer = error
    else:
        for one, answer in zip(wishes, answers, strict=True):
            one.answer, one.at = answer, at
    finally:
        for one in wishes:
            one.answered.set()
