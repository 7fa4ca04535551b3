"""Run PgBouncer in transaction mode in front of the test PostgreSQL server."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from support.postgres import OWNER, as_user

PORT = 6432
SETTINGS = """
[databases]
* = host={server} user={owner}
[pgbouncer]
listen_addr =
listen_port = {port}
unix_socket_dir = {folder}
auth_type = any
pool_mode = transaction
default_pool_size = {size}
logfile = {folder}/pgbouncer.log
"""


def program() -> str | None:
    """Return the path of the PgBouncer executable, or None."""
    return shutil.which("pgbouncer", path=f"{os.environ.get('PATH', '')}:/usr/sbin")


@contextmanager
def running(run_folder: Path, server: Path, size: int = 2) -> Iterator[Path]:
    """Run PgBouncer with `size` server connections during the block and yield its socket path."""
    binary = program()
    assert binary
    folder = Path(tempfile.mkdtemp(prefix="pooler-", dir=run_folder))
    folder.chmod(0o755)
    user = as_user()
    if user:
        os.chown(folder, user["user"], user["group"])
    settings = folder / "pgbouncer.ini"
    settings.write_text(SETTINGS.format(server=server, owner=OWNER, port=PORT, folder=folder, size=size))
    process = subprocess.Popen(
        [binary, "-q", settings], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, cwd=folder, **user
    )
    socket = folder / f".s.PGSQL.{PORT}"
    try:
        for _ in range(400):
            if socket.exists() or process.poll() is not None:
                break
            time.sleep(0.05)
        assert socket.exists(), (folder / "pgbouncer.log").read_text()
        yield socket
    finally:
        process.kill()
        process.wait()
