"""The server's paths and programs."""

from __future__ import annotations

import os
import shutil
import socket
import sqlite3
import subprocess
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path

from micro_projects.kernel.atomic_file import write_atomically
from micro_projects.ops.hosting import settings_file
from micro_projects.ops.hosting.terminal import StepError

ACCOUNT = "micro-projects"
_SHOWN_LINES = 15


class Machine:
    """A Debian server whose file system starts at `root`."""

    def __init__(self, root: Path = Path("/")) -> None:
        self.root = root
        self.home = root / "var/lib/micro-projects"
        self.database = self.home / "micro-projects.sqlite3"
        self.installed_mark = self.home / "installed_by_script"
        self.backups = root / "var/lib/micro-projects-backups"
        self.scratch = root / "var/lib/micro-projects-server"
        self.config = root / "etc/micro-projects"
        self.environment = self.config / "environment"
        self.unfinished = self.config / "unfinished"
        self.sheet = self.config / "offsite.json"
        self.releases = root / "opt/micro-projects-releases"
        self.pythons = root / "opt/micro-projects-pythons"
        self.current = root / "opt/micro-projects"

    def try_program(
        self,
        *command: str | Path,
        variables: Mapping[str, str] | None = None,
        folder: Path | None = None,
        timeout: float | None = None,
        attached: bool = False,
    ) -> subprocess.CompletedProcess[str]:
        """Run a program and return its exit code and output. If `attached`, it has the terminal instead."""
        # The caller's own settings, repository or credentials must not redirect a command.
        foreign = (settings_file.PREFIX, "RESTIC_", "AWS_")
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(foreign)}
        try:
            return subprocess.run(
                command,
                env=inherited | dict(variables or {}),
                cwd=folder or self.root,
                stdin=None if attached else subprocess.DEVNULL,
                capture_output=not attached,
                encoding="utf-8",
                errors="replace",
                timeout=timeout,
                check=False,
            )
        except (FileNotFoundError, subprocess.TimeoutExpired) as error:
            return subprocess.CompletedProcess(command, 127, "", str(error))

    def run_program(
        self,
        *command: str | Path,
        failure: str = "program_failed",
        variables: Mapping[str, str] | None = None,
        folder: Path | None = None,
        timeout: float | None = None,
    ) -> str:
        """Return a program's output. If it fails, raises `StepError` with the message `failure`."""
        result = self.try_program(*command, variables=variables, folder=folder, timeout=timeout)
        if result.returncode:
            lines = (result.stdout + result.stderr).strip().splitlines()
            raise StepError(failure, "\n".join(lines[-_SHOWN_LINES:]), program=command[0])
        return result.stdout

    def resolve_host(self, host: str) -> set[str]:
        try:
            return {str(found[4][0]) for found in socket.getaddrinfo(host, None)}
        except OSError, UnicodeError:
            return set()

    def check_reachable(self, host: str, port: int) -> None:
        socket.create_connection((host, port), timeout=20).close()

    def write_file(self, path: Path, text: str, mode: int = 0o600) -> None:
        """Replace a file atomically, creating its folder."""
        path.parent.mkdir(parents=True, exist_ok=True)
        write_atomically(path, text.encode(), mode)

    def point_link(self, link: Path, target: Path) -> None:
        """Create or replace a symbolic link atomically."""
        fresh = link.with_name(f"{link.name}.new")
        fresh.unlink(missing_ok=True)
        fresh.symlink_to(target)
        fresh.replace(link)

    def clear_scratch(self, name: str) -> Path:
        """Return an empty folder that only root can enter."""
        self.scratch.mkdir(mode=0o700, parents=True, exist_ok=True)
        folder = self.scratch / name
        if folder.exists():
            shutil.rmtree(folder)
        folder.mkdir()
        return folder

    def read_settings(self) -> dict[str, str]:
        """Return the service's settings, by their names without the prefix."""
        text = self.environment.read_text(encoding="utf-8") if self.environment.exists() else ""
        return settings_file.parse_settings(text)

    def read_unfinished(self) -> str:
        """Return the command that was interrupted, "upgrade" or "restore", or else ""."""
        return self.unfinished.read_text(encoding="utf-8") if self.unfinished.exists() else ""

    def has_row(self, query: str, database: Path | None = None) -> bool:
        """Return whether a query finds anything in a database, by default the site's, which may not exist yet."""
        database = database or self.database
        if not database.exists():
            return False
        with closing(sqlite3.connect(database, timeout=30)) as connection:
            is_migrated = connection.execute("SELECT 1 FROM sqlite_master WHERE name = 'log'").fetchone()
            return bool(is_migrated and connection.execute(query).fetchone())

    def is_founded(self, database: Path | None = None) -> bool:
        return self.has_row("SELECT 1 FROM place", database)
