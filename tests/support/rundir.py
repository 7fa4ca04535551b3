"""One folder per test run, in memory where the machine has it, shared by the run's workers, gone at its end."""

from __future__ import annotations

import fcntl
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

PREFIX = "micro-projects-tests-"
MEMORY = Path("/dev/shm")
ROOMY = 3 * 1024**3
"""Free bytes of memory that a whole run may need."""


def make(*, on_disk: bool = False) -> Path:
    """A new run's folder; folders of runs that died are swept first. `on_disk`: where durable writes are measured."""
    fits = not on_disk and os.access(MEMORY, os.W_OK) and room(MEMORY) > ROOMY
    root = MEMORY if fits else Path(tempfile.gettempdir())
    for old in root.glob(f"{PREFIX}*"):
        if _dead(old):
            remove(old)
    folder = Path(tempfile.mkdtemp(prefix=PREFIX, dir=root))
    folder.chmod(0o755)  # the database's own user passes through
    (folder / "owner").write_text(str(os.getpid()))
    return folder


def room(folder: Path) -> int:
    """Bytes that still fit. `MEMORY` may be as large as the machine's, and does not count what processes hold."""
    free, told = shutil.disk_usage(folder).free, Path("/proc/meminfo")
    if folder.is_relative_to(MEMORY) and (left := re.search(r"MemAvailable: +(\d+) kB", told.read_text())):
        return min(free, int(left[1]) * 1024)
    return free


def compile_once(folder: Path) -> None:
    """Where Python may leave nothing beside the code, what a run's many processes compile is kept in its folder."""
    if os.environ.pop("PYTHONDONTWRITEBYTECODE", None):
        os.environ["PYTHONPYCACHEPREFIX"] = sys.pycache_prefix = str(folder / "bytecode")
        sys.dont_write_bytecode = False


def remove(folder: Path) -> None:
    """End what the run started, then take its folder away."""
    from support import postgres

    postgres.stop(folder)
    shutil.rmtree(folder, ignore_errors=True)


@contextmanager
def turn(folder: Path, name: str) -> Iterator[None]:
    """One worker at a time for `name`."""
    with (folder / f"{name}.lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _dead(folder: Path) -> bool:
    try:
        os.kill(int((folder / "owner").read_text()), 0)
    except ProcessLookupError:
        return True
    except (OSError, ValueError):  # somebody else's, or being made at this moment
        return False
    return False
