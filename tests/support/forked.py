"""Run application processes by forking the test process, which avoids seconds of start-up.

Tests of the installed application cover a cold start.
"""

from __future__ import annotations

import multiprocessing
import os
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any


class Forked:
    """A `Popen`-like forked process running `work`. Output goes to `said` or `log`; `leads` starts a new session."""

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
            """Redirect output, replace the application's environment variables and call `work`."""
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
        """Return the exit code, or None if the process is running."""
        return self._process.exitcode

    def wait(self, seconds: float | None = None) -> int | None:
        """Wait up to `seconds` and return the exit code, or None if the process is still running."""
        self._process.join(seconds)
        return self._process.exitcode

    def kill(self) -> None:
        """Send SIGKILL to the process."""
        self._process.kill()

    def terminate(self) -> None:
        """Send SIGTERM to the process."""
        self._process.terminate()


def run_cli(*words: str) -> None:
    """Run the `micro-projects` CLI in this process with the given arguments."""
    from micro_projects.cli.main import register_commands

    register_commands()(words)
