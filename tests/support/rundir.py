"""One temporary folder per test run, shared by its workers and in memory if possible."""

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
MIN_FREE_BYTES = 3 * 1024**3
"""Free bytes of memory that a whole run may need."""


def make(*, on_disk: bool = False) -> Path:
    """Create a run folder, first removing those of dead runs. `on_disk` avoids the memory file system."""
    fits = not on_disk and os.access(MEMORY, os.W_OK) and free_bytes(MEMORY) > MIN_FREE_BYTES
    root = MEMORY if fits else Path(tempfile.gettempdir())
    for old in root.glob(f"{PREFIX}*"):
        if _is_owner_gone(old):
            remove(old)
    folder = Path(tempfile.mkdtemp(prefix=PREFIX, dir=root))
    folder.chmod(0o755)  # PostgreSQL's user needs access
    (folder / "owner").write_text(str(os.getpid()))
    return folder


def free_bytes(folder: Path) -> int:
    """Return the free bytes for a folder, capped by available memory if it is under `MEMORY`."""
    free, meminfo = shutil.disk_usage(folder).free, Path("/proc/meminfo")
    if folder.is_relative_to(MEMORY) and (left := re.search(r"MemAvailable: +(\d+) kB", meminfo.read_text())):
        return min(free, int(left[1]) * 1024)
    return free


def enable_bytecode_cache() -> None:
    """Cache bytecode in this process and its children; containers often disable that, which slows every start."""
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    sys.dont_write_bytecode = False


def remove(folder: Path) -> None:
    """Stop the run's PostgreSQL server and delete its folder."""
    from support import postgres

    postgres.stop(folder)
    shutil.rmtree(folder, ignore_errors=True)


@contextmanager
def file_lock(folder: Path, name: str) -> Iterator[None]:
    """Hold the cross-process file lock `name` during the block."""
    with (folder / f"{name}.lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _is_owner_gone(folder: Path) -> bool:
    """Return whether the process that created a run folder no longer exists."""
    try:
        os.kill(int((folder / "owner").read_text()), 0)
    except ProcessLookupError:
        return True
    except OSError, ValueError:  # another user's, or still being created
        return False
    return False
