"""Run `pg_dump` and `pg_restore` with the application's connection settings."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from sqlalchemy.engine import Engine

from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.ops.old_databases import PREFIX

NO_PROGRAM = Refusal(
    "no_program",
    N_("本机未安装 %(program)s，未执行任何操作。"),
    N_("请安装 PostgreSQL 的客户端程序（Debian：postgresql-client），版本不低于服务器。"),
)
FAILED = Refusal("program_failed", N_("%(program)s 执行失败：%(what)s"), N_("请根据错误信息处理后重试。"))
ANYBODY = ("--no-owner", "--no-privileges")
"""Restored objects belong to the restoring role, whatever the original roles were."""


def dump(engine: Engine, file: Path, empty_table: str) -> None:
    """Dump the live database, without the rows of `empty_table`. Raises `Refused` if `pg_dump` is missing or fails."""
    left_out = [f"--exclude-table-data={empty_table}", f"--exclude-schema={PREFIX}*"]
    _run_client("pg_dump", engine, [*ANYBODY, "--format=custom", *left_out, f"--file={file}"])


def read_through(file: Path) -> None:
    """Unpack a whole dump without a database. Raises `Refused` if it is cut short or damaged."""
    _run("pg_restore", [f"--file={os.devnull}", str(file)], os.environ)


def restore(engine: Engine, file: Path) -> None:
    """Restore into an empty database, in one transaction."""
    options = {"PGOPTIONS": "-c default_transaction_read_only=off"} if _is_read_only(engine) else {}
    _run_client(
        "pg_restore", engine, [*ANYBODY, "--exit-on-error", "--single-transaction", str(file)], options
    )


def _run_client(
    program: str, engine: Engine, arguments: list[str], options: dict[str, str] | None = None
) -> None:
    """Run a PostgreSQL client program against the engine's database. Raises `Refused` if it is missing or fails."""
    from psycopg.conninfo import make_conninfo

    connect_args = engine.dialect.create_connect_args(engine.url)[1]
    params: dict[str, Any] = {
        name: value for name, value in connect_args.items() if isinstance(value, str | int)
    } | _get_server_address(engine)
    environment = os.environ | {"PGCLIENTENCODING": "UTF8"} | (options or {})
    if password := params.pop("password", None):
        environment["PGPASSWORD"] = str(password)  # other users of the host can read a command line
    _run(program, [f"--dbname={make_conninfo(**params)}", *arguments], environment)


def _run(program: str, arguments: list[str], environment: Mapping[str, str]) -> None:
    try:
        subprocess.run(
            [program, *arguments],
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


def _get_server_address(engine: Engine) -> dict[str, Any]:
    """Return the host and port in use; given several, `pg_dump` takes the first, even if it lags."""
    with engine.connect() as connection:
        driver = connection.connection.driver_connection
        assert driver is not None
        return {"host": driver.info.host, "hostaddr": driver.info.hostaddr, "port": driver.info.port}


def _is_read_only(engine: Engine) -> bool:
    """Return whether transactions default to read-only.

    Poolers reject PGOPTIONS, so a read-only default is overridden only if needed.
    """
    with engine.connect() as connection:
        return connection.exec_driver_sql("SHOW default_transaction_read_only").scalar() == "on"
