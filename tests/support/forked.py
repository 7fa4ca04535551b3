"""Processes of the program that need no second start: forked from the test's, which has it loaded.

Starting one anew takes seconds, which a test of what happens when processes die has no use for. That a start from
nothing works is what the tests of the installed program show.
"""

from __future__ import annotations

import multiprocessing
import os
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any


class Forked:
    """`work` in a process of its own, with its settings and its output in files; it is used like a `Popen`."""

    def __init__(
        self,
        work: Callable[[], Any],
        environment: Mapping[str, str],
        *,
        log: Path,
        said: Path | None = None,
        leads: bool = False,
    ) -> None:
        def run() -> None:
            if leads:
                os.setsid()
            for file, number in ((said or log, 1), (log, 2)):
                with file.open("ab") as out:
                    os.dup2(out.fileno(), number)
            sys.stdout, sys.stderr = os.fdopen(1, "w", closefd=False), os.fdopen(2, "w", closefd=False)
            for name in [name for name in os.environ if name.startswith("MICRO_PROJECTS_")]:
                del os.environ[name]
            os.environ.update(environment)
            work()

        self._process = multiprocessing.get_context("fork").Process(target=run)
        self._process.start()
        assert self._process.pid
        self.pid = self._process.pid

    def poll(self) -> int | None:
        """Its exit code, once it has ended."""
        return self._process.exitcode

    def wait(self, seconds: float | None = None) -> int | None:
        """Its exit code; none when it still runs after `seconds`."""
        self._process.join(seconds)
        return self._process.exitcode

    def kill(self) -> None:
        """At once and without a word."""
        self._process.kill()

    def terminate(self) -> None:
        """Ask it to end."""
        self._process.terminate()


def command(*words: str) -> None:
    """What `micro-projects WORDS` does."""
    from micro_projects.cli.main import attach

    attach()(words)
