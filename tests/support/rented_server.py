"""A rented server in a folder. Files are real, as are `REAL_PROGRAMS`; Debian's other programs are played.

scripts/check_server.py runs the same commands against the real ones.
"""

from __future__ import annotations

import io
import json
import shutil
import sqlite3
import subprocess
import sys
import tomllib
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from micro_projects.ops.hosting.command import run_command
from micro_projects.ops.hosting.machine import Machine
from micro_projects.ops.hosting.terminal import StepError
from support.code import ROOT

DOMAIN = "council.example.cn"
REAL_PROGRAMS = {"cp", "restic", "rm", "touch"}


class RentedServer(Machine):
    """A fresh Debian with 2 GB, and the software's source beside it."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder / "disk")
        self.source = folder / "source"
        self.python = self.pythons / "first/cpython/bin/python3"
        self.calls: list[str] = []
        self.fails: Callable[[str], bool] = lambda call: False
        self.refuses: Callable[[str, dict], str] = lambda call, variables: ""
        """The words with which a call fails, if it does."""
        self.pip_config = ""
        self.effects: dict[str, Callable[[], object]] = {}
        """What happens when a call ends with these words."""
        self.findings: list[dict[str, str]] = []
        self.addresses = {DOMAIN: "192.0.2.2", "moved.example.cn": "192.0.2.2", "127.0.0.1": "192.0.2.1"}
        (self.root / "run/systemd/system").mkdir(parents=True)
        self.write_file(self.root / "proc/meminfo", "MemTotal:        1720000 kB\n")
        self.write_file(self.source / "requirements/run.txt", "first")

    def resolve_host(self, host):
        return {self.addresses[host]} if host in self.addresses else set()

    def check_reachable(self, host, port):
        if not host.endswith(".invalid"):  # a stand-in's name
            super().check_reachable(host, port)

    def try_program(self, *command, **options):
        call = " ".join(map(str, command))
        self.calls.append(call)
        if self.fails(call):
            return subprocess.CompletedProcess(command, 1, "", "it broke")
        if refusal := self.refuses(call, options.get("variables") or {}):
            return subprocess.CompletedProcess(command, 1, "", refusal)
        if command[0] in REAL_PROGRAMS:
            return super().try_program(*command, **options)
        for ending, effect in list(self.effects.items()):
            if call.endswith(ending):
                effect()
        return subprocess.CompletedProcess(command, 0, self._play(call, command), "")

    def _play(self, call, command):
        if " -m venv " in call:
            release = command[-1]
            shutil.rmtree(release, ignore_errors=True)
            self.write_file(self.python, "")
            (release / "bin").mkdir(parents=True)
            (release / "bin/python").symlink_to(self.python)
            shutil.copytree(ROOT / "deploy", release / "share/micro-projects")
            files = "micro_projects/ops/hosting/files"
            shutil.copytree(ROOT / files, release / "lib/python3.15/site-packages" / files)
            extras = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["optional-dependencies"]
            lines = [f"Requires-Dist: {wanted[0]}; extra == '{name}'\n" for name, wanted in extras.items()]
            metadata = release / "lib/python3.15/site-packages/micro_projects-0.dist-info/METADATA"
            self.write_file(metadata, "".join(lines))
        elif call.endswith("pip config list"):
            return self.pip_config
        elif call.startswith("certbot certonly"):
            live = self.root / "etc/letsencrypt/live" / command[-1].removeprefix("--domain=")
            for name in ("fullchain.pem", "privkey.pem"):
                self.write_file(live / name, name)
        elif call.endswith("ignore-dependencies micro-projects-backup"):
            self.make_backup()
        elif call.startswith("micro-projects restore"):
            shutil.copy(command[-1] / "database.sqlite3", self.database)
        elif call.endswith("doctor --json"):
            return json.dumps(self.findings)
        elif call.startswith("journalctl"):
            return "请打开 https://x/start，输入初始化码 OLD0-OLD0\n请打开 https://x/start，输入初始化码 VS9N-K4RN\n"
        return ""

    def make_backup(self) -> None:
        """Do what the backup unit does."""
        folder = self.backups / str(len(list(self.backups.glob("*"))))
        self.write_file(folder / "files/photo", "a photo")
        shutil.copy(self.database, folder / "database.sqlite3")
        (self.home / "last_backup").touch()

    def found_council(self) -> None:
        """Give the site a database with a council in it."""
        with closing(sqlite3.connect(self.database)) as connection:
            connection.executescript("CREATE TABLE log (id); CREATE TABLE place AS SELECT 1 AS id")

    def run(self, line: str, *answers: str, typist: io.TextIOBase | None = None) -> str:
        """Run a command, typing `answers`; return the code of the message with which it fails, or ""."""
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(sys, "stdin", typist or io.StringIO("".join(f"{answer}\n" for answer in answers)))
            try:
                run_command(self, self.source, line.split())
            except StepError as error:
                return error.code
        return ""

    def read_tree(self) -> dict[str, bytes]:
        """Return every file but the commands' lock."""
        paths = [path for path in self.root.rglob("*") if path.is_file() and path.suffix != ".lock"]
        return {str(path.relative_to(self.root)): path.read_bytes() for path in paths}


def install_server(folder: Path) -> RentedServer:
    """Return a server on which the installer has run."""
    server = RentedServer(folder)
    assert server.run(f"install {DOMAIN}") == ""
    server.calls.clear()
    return server
