"""Serve a checkout's demo data as a real installation, and read what its processes use. Needs Linux."""

from __future__ import annotations

import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from math import ceil
from pathlib import Path

import httpx
from checkouts import prepare_interpreter
from page_comparison import build_environment, find_archive

from micro_projects.demo import snapshot


@dataclass(frozen=True, slots=True)
class Server:
    address: str
    pid: int

    def connect(self) -> httpx.Client:
        return httpx.Client(base_url=self.address, timeout=600, trust_env=False, verify=False)  # no TLS

    def read_cpu(self) -> float:
        """Return the CPU seconds of the supervisor, the web workers and their decoders.

        The scheduler and the signer work by the clock, so their part would depend on the machine's load.
        """
        return _read_own_cpu(self.pid) + read_cpu(_list_children(self.pid)[0])

    def read_memory(self) -> float:
        """Return the MiB of all its processes, counting shared pages once."""
        rollups = (Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in _list_family(self.pid))
        return sum(int(size) for text in rollups for size in re.findall(r"\nPss: +(\d+)", text)) / 1024


@contextmanager
def unpack_demo(checkout: Path, parent: Path | None = None) -> Iterator[dict[str, str]]:
    """Yield the variables that run a checkout on a copy of its own demo data, at the time when that was left."""
    with tempfile.TemporaryDirectory(dir=parent) as home:
        left_at = snapshot.unpack(Path(home), file=find_archive(checkout))
        hours = ceil((left_at - datetime.now(UTC)) / timedelta(hours=1))
        yield build_environment(checkout, home) | {"MICRO_PROJECTS_CLOCK": f"{hours:+d}h"}


@contextmanager
def serve(checkout: Path, environment: Mapping[str, str], workers: int = 1) -> Iterator[Server]:
    """Yield a checkout's server as soon as its home page has arrived."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    address = f"http://127.0.0.1:{port}"
    settings = {"BASE_URL": address, "PORT": str(port), "WORKERS": str(workers)}
    with subprocess.Popen(
        [prepare_interpreter(checkout, "run"), "scripts/console.py", "serve"],
        cwd=checkout,
        env={**environment, **{f"MICRO_PROJECTS_{name}": value for name, value in settings.items()}},
        stdout=subprocess.DEVNULL,
    ) as process:
        try:
            server = Server(address, process.pid)
            with server.connect() as client:
                while not _has_home_page(client):
                    if process.poll() is not None:
                        sys.exit(f"the server of {checkout} ended before it served a page")
                    time.sleep(0.1)
            yield server
        finally:
            process.terminate()


def read_cpu(pid: int) -> float:
    """Return the CPU seconds of a process and of all that it has started."""
    return sum(map(_read_own_cpu, _list_family(pid)))


def _has_home_page(client: httpx.Client) -> bool:
    try:
        client.get("/").raise_for_status()
    except httpx.ConnectError:
        return False
    return True


def _list_children(pid: int) -> list[int]:
    """Return the processes that a process's main thread has started, oldest first."""
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def _list_family(pid: int) -> list[int]:
    return [pid, *(member for child in _list_children(pid) for member in _list_family(child))]


def _read_own_cpu(pid: int) -> float:
    """Include its finished children."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
