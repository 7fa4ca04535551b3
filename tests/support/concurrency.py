"""Run work concurrently in threads or processes that start together."""

from __future__ import annotations

import multiprocessing
import threading
from collections.abc import Callable, Sequence
from typing import Any

from flask import Flask

TIMEOUT = 600
"""Timeout in seconds, generous enough for a busy host."""
Work = Callable[[], Any]


def run_concurrently(app: Flask, works: Sequence[Work]) -> list[Any]:
    """Run each function simultaneously in its own thread and app context; return their results or exceptions in
    order.

    Needs an app context, whose session is expired afterwards.
    """
    from micro_projects.extensions import db

    signal = threading.Barrier(len(works))
    answers: list[Any] = [None] * len(works)

    def run(n: int) -> None:
        """Wait for the barrier, run function `n` and store its result or exception."""
        with app.app_context():
            try:
                signal.wait(TIMEOUT)
                answers[n] = works[n]()
            except Exception as fault:
                answers[n] = fault
            finally:
                db.session.remove()

    threads = [threading.Thread(target=run, args=(n,)) for n in range(len(works))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(TIMEOUT)
    assert not any(thread.is_alive() for thread in threads), "somebody still waits for a lock"
    reset_session()
    return answers


def run_in_processes(app: Flask, works: Sequence[Sequence[Work]]) -> list[Any]:
    """Run each group of functions concurrently in its own process; return all results, unordered.

    Results must be picklable; an exception is returned as its `repr`.
    """
    from micro_projects.extensions import db

    reset_session()
    db.engine.dispose()  # no connection crosses a fork
    fork = multiprocessing.get_context("fork")
    signal, answers = fork.Barrier(len(works)), fork.Queue()

    def run(mine: Sequence[Work]) -> None:
        """Wait for the barrier, run this process's functions and queue their results."""
        signal.wait(TIMEOUT)
        for answer in run_concurrently(app, mine):
            answers.put(f"{answer!r}" if isinstance(answer, Exception) else answer)

    children = [fork.Process(target=run, args=(group,), daemon=True) for group in works]
    for child in children:
        child.start()
    found = [answers.get(timeout=TIMEOUT) for group in works for _ in group]
    for child in children:
        child.join(TIMEOUT)
    reset_session()
    return found


def outcome_codes(answers: Sequence[Any]) -> list[str]:
    """Map each result to ``done`` or its `Refused` code; fail on any other exception."""
    from micro_projects.kernel.refusal import Refused

    faults = [a for a in answers if isinstance(a, Exception) and not isinstance(a, Refused)]
    assert not faults, faults
    return [a.refusal.code if isinstance(a, Refused) else "done" for a in answers]


def reset_session() -> None:
    """Roll back and expire the current database session."""
    from micro_projects.extensions import db

    db.session.rollback()
    db.session.expire_all()
