"""Progress of a count's explanations, in a file written by the scheduler and read by the round's page."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from flask import current_app

from micro_projects.kernel.jobs import pause
from micro_projects.voting.counting.explanations.explain import ProgressCallback


@contextmanager
def track(code: str) -> Iterator[ProgressCallback]:
    """Yield a callback that writes the progress file and lets other jobs run; exit removes the file."""
    file = _get_progress_path(code)

    def report_progress(done: int, many: int) -> None:
        """Write how many projects have been explained, then let other scheduled jobs run."""
        file.parent.mkdir(exist_ok=True)
        file.write_text(f"{done} {many}", encoding="utf-8")
        pause()

    try:
        yield report_progress
    finally:
        file.unlink(missing_ok=True)


def read(code: str) -> tuple[int, int] | None:
    """Return (projects explained, total) for the round, or None if no explanation is in progress."""
    try:
        done, total = map(int, _get_progress_path(code).read_text(encoding="utf-8").split())
    except OSError, ValueError:  # The file is missing or being written.
        return None
    return done, total


def _get_progress_path(code: str) -> Path:
    home: Path = current_app.extensions["settings"].common
    return home / "explaining" / code
