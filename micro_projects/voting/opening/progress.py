"""How far the explanations of a count are: written by the clockwork outside any act, read by the round's page."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from flask import current_app

from micro_projects.kernel.jobs import pause
from micro_projects.voting.counting.why.explain import Report


@contextmanager
def of(code: str) -> Iterator[Report]:
    """Tell it as each project is begun, and let the clock go on meanwhile; gone when all are explained."""
    file = _file(code)

    def report(done: int, many: int) -> None:
        file.parent.mkdir(exist_ok=True)
        file.write_text(f"{done} {many}", encoding="utf-8")
        pause()

    try:
        yield report
    finally:
        file.unlink(missing_ok=True)


def read(code: str) -> tuple[int, int] | None:
    """How many are explained, and of how many; None when nobody is at it."""
    try:
        done, many = map(int, _file(code).read_text(encoding="utf-8").split())
    except (OSError, ValueError):  # no such file, or just being written
        return None
    return done, many


def _file(code: str) -> Path:
    home: Path = current_app.extensions["settings"].common
    return home / "explaining" / code
