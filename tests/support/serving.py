"""Run `micro-projects serve` as real processes that a test can kill and restart."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import time
from datetime import UTC, datetime, timedelta
from functools import partial
from math import ceil
from pathlib import Path

import httpx

from support.code import ROOT
from support.forked import Forked, run_cli

TIMEOUT = 300
"""Timeout in seconds, generous enough for a busy host."""
COMMAND = "from micro_projects.cli.main import register_commands; register_commands()()"
"""Code for `python -c` that runs the CLI in a new process."""


class ServerProcess:
    """A `serve` process group on a free port, with the settings `environment` and its clock near `at`."""

    command: tuple[str, ...] = ()
    """The command that starts the application; if empty, this process is forked."""
    folder = ROOT

    def __init__(self, environment: dict[str, str], log: Path, at: datetime | None = None) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        self.address = f"http://127.0.0.1:{port}"
        self.environment = {
            **{k: v for k, v in os.environ.items() if not k.startswith("MICRO_PROJECTS_")},
            **environment,
            "MICRO_PROJECTS_BASE_URL": self.address,
            "MICRO_PROJECTS_PORT": str(port),
        }
        self.offset = timedelta()
        if at is not None:
            hours = ceil((at - datetime.now(UTC)) / timedelta(hours=1))
            self.offset = timedelta(hours=hours)
            self.environment["MICRO_PROJECTS_CLOCK"] = f"{hours:+d}h"
        self.log = log
        self._process: subprocess.Popen[bytes] | Forked | None = None

    def now(self) -> datetime:
        """Return the server's current time."""
        return datetime.now(UTC) + self.offset

    def start(self) -> None:
        """Start the server and wait until it responds."""
        self._process = self._anew() if self.command else self._forked()
        if not self.answers(TIMEOUT):
            raise RuntimeError("serve did not start:\n" + self.log.read_text()[-4000:])

    def _anew(self) -> subprocess.Popen[bytes]:
        """Start the server as a new process with `run_cli`."""
        with self.log.open("ab") as log:
            return subprocess.Popen(
                [*self.command, "serve"],
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def _forked(self) -> Forked:
        """Start the server by forking this process."""
        return Forked(partial(run_cli, "serve"), self.environment, log=self.log, leads=True)

    def answers(self, seconds: float) -> bool:
        """Return whether the health check succeeds within `seconds`."""
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            try:
                asked = httpx.get(
                    f"{self.address}/healthz", headers={"Host": "127.0.0.1"}, timeout=2, verify=False
                )
                if asked.status_code == 200:
                    return True
            except httpx.TransportError:
                time.sleep(0.02)
        return False

    def kill(self) -> None:
        """Kill all of the server's processes, simulating a power cut."""
        self._end(signal.SIGKILL)

    def stop(self) -> int:
        """Stop the server gracefully and return its exit code."""
        return self._end(signal.SIGTERM, only_first=True)

    def _end(self, how: signal.Signals, *, only_first: bool = False) -> int:
        """Signal the server's process group, or only its leader, and return the exit code."""
        process = self._process
        if process is None:
            return 0
        self._process = None
        if process.poll() is None:
            # the leader is not reaped yet, so the group's number is still ours
            (os.kill if only_first else os.killpg)(process.pid, how)
        return process.wait(TIMEOUT)
