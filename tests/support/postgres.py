"""A throw-away PostgreSQL: no service, no port, no durability; one cluster per test run, on a socket of its own.

The server refuses to run as root, so it then runs as an unprivileged user that the machine already has.
"""

from __future__ import annotations

import json
import os
import pwd
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

import psycopg

from support import rundir

OWNER = "tests"
SPEED = {
    "fsync": "off",
    "synchronous_commit": "off",
    "full_page_writes": "off",
    "autovacuum": "off",
    "wal_level": "minimal",
    "max_wal_senders": "0",
    "max_connections": "200",
    "shared_buffers": "64MB",
    "listen_addresses": "",
    "timezone": "UTC",
    "lc_messages": "C",
}


def binaries() -> Path | None:
    """Return the folder of `initdb` and `postgres`, from PATH or else Debian's newest; None if not installed."""
    found = sorted(
        Path("/usr/lib/postgresql").glob("*/bin/initdb"),
        key=lambda p: [int(n) for n in re.findall(r"\d+", str(p))],
        reverse=True,
    )
    if on_path := shutil.which("initdb"):
        found.insert(0, Path(on_path).resolve())
    return next((p.parent for p in found if (p.parent / "postgres").exists()), None)


def as_user() -> dict[str, Any]:
    """Return `subprocess` arguments that switch to an unprivileged user; empty unless running as root."""
    if os.geteuid() != 0:
        return {}
    for name in ("postgres", "nobody"):
        try:
            user = pwd.getpwnam(name)
        except KeyError:
            continue
        return {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
    raise RuntimeError("the machine has no unprivileged user to run PostgreSQL as")


def start(folder: Path) -> Path:
    """Start the run's PostgreSQL cluster if it is not running, and return its socket folder."""
    with rundir.file_lock(folder, "postgres"):
        home = folder / "postgres"
        note = folder / "postgres.json"
        if not note.exists():
            _init_cluster(home)
            note.write_text(json.dumps({"pid": _serve(home)}))
        return home


def standby(folder: Path) -> Path:
    """Start a read-only standby cluster with no primary, and return its socket folder."""
    home = folder / "postgres"
    _init_cluster(home)
    (home / "data" / "standby.signal").touch()
    (folder / "postgres.json").write_text(
        json.dumps({"pid": _serve(home, max_wal_senders="10", wal_level="replica")})
    )
    return home


def restart(folder: Path) -> None:
    """Restart a stopped cluster with its existing data."""
    pid = _serve(folder / "postgres")
    (folder / "postgres.json").write_text(json.dumps({"pid": pid}))


def _init_cluster(home: Path) -> None:
    """Initialise a new cluster in `home` with initdb."""
    user = as_user()
    home.mkdir()
    if user:
        os.chown(home, user["user"], user["group"])
    initdb = [_program("initdb"), "-D", home / "data", "-U", OWNER, "--auth=trust", "--no-sync"]
    with (home.parent / "postgres.log").open("wb") as log:
        result = subprocess.run(
            [*initdb, "--encoding=UTF8", "--locale=C"],
            stdout=log,
            stderr=log,
            check=False,
            **_subprocess_options(home),
        )
    if result.returncode:
        raise RuntimeError("initdb failed:\n" + (home.parent / "postgres.log").read_text())


def _serve(home: Path, **other: str) -> int:
    """Start the cluster in `home` with extra settings, wait until it is ready and return its process id."""
    options = [part for key, value in (SPEED | other).items() for part in ("-c", f"{key}={value}")]
    with (home.parent / "postgres.log").open("ab") as log:
        server = subprocess.Popen(
            [_program("postgres"), "-D", home / "data", "-k", home, *options],
            stdout=log,
            stderr=log,
            start_new_session=True,  # keep Ctrl-C from reaching the server
            **_subprocess_options(home),
        )
    _wait(home, server)
    return server.pid


def _program(name: str) -> Path:
    """Return the path of a PostgreSQL executable."""
    folder = binaries()
    assert folder is not None
    return folder / name


def _subprocess_options(home: Path) -> dict[str, Any]:
    """Return `subprocess` arguments for PostgreSQL programs: minimal environment, no input, unprivileged user."""
    env = {"PATH": str(binaries()), "LC_ALL": "C", "TZ": "UTC", "HOME": str(home)}
    if (more := home.parent / "environment.json").exists():  # set by a test with its own cluster
        env |= json.loads(more.read_text())
    return {"stdin": subprocess.DEVNULL, "cwd": home, "env": env, **as_user()}


def _wait(home: Path, server: subprocess.Popen[bytes]) -> None:
    """Wait until the server accepts connections, or raise `RuntimeError` with its log."""
    for _ in range(600):
        if server.poll() is not None:
            break
        try:
            connect(home).close()
        except psycopg.OperationalError:
            time.sleep(0.05)
        else:
            return
    raise RuntimeError("PostgreSQL did not start:\n" + (home.parent / "postgres.log").read_text())


def connect(home: Path, database: str = "postgres") -> psycopg.Connection[Any]:
    """Return an autocommit connection, for creating and dropping databases."""
    return psycopg.connect(host=str(home), user=OWNER, dbname=database, autocommit=True)


def url(home: Path, database: str) -> str:
    """Return the SQLAlchemy URL of a database in the cluster."""
    return f"postgresql+psycopg://{OWNER}@/{database}?host={home}"


def stop(folder: Path, how: signal.Signals = signal.SIGQUIT) -> None:
    """Stop the run's cluster, after checking that its process id matches.

    The default is an immediate shutdown; ``SIGINT`` shuts down cleanly.
    """
    note, data = folder / "postgres.json", folder / "postgres" / "data"
    if not note.exists():
        return
    pid = json.loads(note.read_text())["pid"]
    pidfile = data / "postmaster.pid"
    if not pidfile.exists() or int(pidfile.read_text().split()[0]) != pid:
        return
    try:
        os.kill(pid, how)
        for _ in range(200):
            if not pidfile.exists() or not _alive(pid):
                return
            time.sleep(0.02)
        os.kill(pid, signal.SIGKILL)
    except ProcessLookupError:
        return


def _alive(pid: int) -> bool:
    """Return whether a process still exists, reaping it if it is our child."""
    try:
        os.waitpid(pid, os.WNOHANG)
    except ChildProcessError:
        pass  # another worker started it
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True
