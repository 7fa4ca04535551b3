"""PostgreSQL's own programs for back-ups, told where the database is as the application is told."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path
from typing import Any

from sqlalchemy.engine import Engine

from micro_projects.kernel.refusal import N_, Refusal, Refused

NO_PROGRAM = Refusal(
    "no_program",
    N_("这台机器上没有 %(program)s，什么也没有做。"),
    N_("请安装 PostgreSQL 的客户端程序（Debian：postgresql-client），版本不低于服务器。"),
)
FAILED = Refusal("program_failed", N_("%(program)s 没有做成：%(what)s"), N_("请按它说的原因处理，再做一次。"))
ANYBODY = ("--no-owner", "--no-privileges")
"""What is restored belongs to whoever restores it, whatever the roles were called where it came from."""


def dump(engine: Engine, file: Path) -> None:
    """Copy a database into a file, consistent while everything runs."""
    _run("pg_dump", engine, [*ANYBODY, "--format=custom", f"--file={file}"])


def restore(engine: Engine, file: Path) -> None:
    """Bring a dump into an empty database: all of it, or nothing."""
    options = {"PGOPTIONS": "-c default_transaction_read_only=off"} if _reads_only(engine) else {}
    _run("pg_restore", engine, [*ANYBODY, "--exit-on-error", "--single-transaction", str(file)], options)


def _run(program: str, engine: Engine, arguments: list[str], options: dict[str, str] | None = None) -> None:
    from psycopg.conninfo import make_conninfo

    given = engine.dialect.create_connect_args(engine.url)[1]
    known: dict[str, Any] = {
        name: value for name, value in given.items() if isinstance(value, str | int)
    } | _server(engine)
    environment = os.environ | {"PGCLIENTENCODING": "UTF8"} | (options or {})
    if password := known.pop("password", None):
        environment["PGPASSWORD"] = str(password)  # a command line is read by everybody on the machine
    try:
        subprocess.run(
            [program, f"--dbname={make_conninfo(**known)}", *arguments],
            env=environment,
            check=True,
            stdin=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
            errors="replace",
        )
    except FileNotFoundError as missing:
        raise Refused(NO_PROGRAM, program=program) from missing
    except subprocess.CalledProcessError as failed:
        lines = [
            line for line in failed.stderr.splitlines() if "error:" in line
        ] or failed.stderr.splitlines()
        raise Refused(FAILED, program=program, what=lines[0] if lines else str(failed.returncode)) from failed


def _server(engine: Engine) -> dict[str, Any]:
    """Of several that are named, the one in use: the programs would take the first, be it a standby that lags."""
    with engine.connect() as connection:
        driver = connection.connection.driver_connection
        assert driver is not None
        return {"host": driver.info.host, "hostaddr": driver.info.hostaddr, "port": driver.info.port}


def _reads_only(engine: Engine) -> bool:
    """Whether the server would let its programs only read. A pooler takes no options: they are given where needed."""
    with engine.connect() as connection:
        return connection.exec_driver_sql("SHOW default_transaction_read_only").scalar() == "on"
