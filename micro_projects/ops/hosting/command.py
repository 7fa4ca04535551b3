"""The commands of ``installers/server.sh`` and ``micro-projects-server``. Exit codes: 0 done, 1 failed, 2 bad usage."""

from __future__ import annotations

import argparse
import fcntl
import os
import signal
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import date
from pathlib import Path
from typing import NoReturn

from micro_projects import paths
from micro_projects.ops.hosting import install, local_restore, offsite, preflight, restore, upgrade
from micro_projects.ops.hosting.machine import Machine
from micro_projects.ops.hosting.terminal import StepError, print_message, print_text

_OFFSITE_COMMANDS = {
    "offsite": offsite.set_up_offsite,
    "backup": offsite.back_up_now,
    "sheet": offsite.print_sheet,
    "send": offsite.send_nightly,
}


class _Parser(argparse.ArgumentParser):
    """Answers every mistake with the usage in both languages."""

    def error(self, message: str) -> NoReturn:
        raise StepError("usage")


def _parse_arguments(arguments: Sequence[str]) -> argparse.Namespace:
    parser = _Parser(add_help=False)
    commands = parser.add_subparsers(dest="command", required=True)
    names = ("install", "restore", "upgrade", *_OFFSITE_COMMANDS)
    parsers = {name: commands.add_parser(name, add_help=False) for name in names}
    parsers["install"].add_argument("domain")
    parsers["restore"].add_argument("domain", nargs="?", default="")
    parsers["restore"].add_argument("--day", type=date.fromisoformat)
    parsers["restore"].add_argument("--ended-roles", default="")
    parsers["restore"].add_argument("--replace", action="store_true")
    parsers["upgrade"].add_argument("--accept", action="append", default=[])
    return parser.parse_args(arguments)


@contextmanager
def _take_turn(machine: Machine) -> Iterator[None]:
    """Wait for any other of these commands, such as the nightly job, to end."""
    with (machine.root / "run/micro-projects-server.lock").open("w", encoding="utf-8") as lock:
        os.fchmod(lock.fileno(), 0o600)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print_message("waiting")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def run_command(machine: Machine, source: Path, arguments: Sequence[str]) -> None:
    """Run one command on `machine`. Raises `StepError` if it cannot finish."""
    asked = _parse_arguments(arguments)
    with _take_turn(machine):
        if asked.command == "install":
            install.install_site(machine, source, asked.domain)
        elif asked.command == "restore" and local_restore.has_site(machine):
            if not asked.replace or asked.domain:
                raise StepError("has_data")
            local_restore.restore_in_place(machine, asked.day, asked.ended_roles)
        elif asked.command == "restore":
            restore.restore_site(machine, source, asked.domain, asked.day, asked.ended_roles)
        elif asked.command == "upgrade":
            upgrade.upgrade_site(machine, source, asked.accept)
        else:
            preflight.check_installed(machine)
            preflight.check_finished(machine)
            _OFFSITE_COMMANDS[asked.command](machine)


def main(arguments: Sequence[str]) -> int:
    """Run a command on this server, and return the exit code."""
    os.umask(0o022)  # hardened servers default to 027, and the service runs under another account
    os.environ["PATH"] = (
        "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"  # `su` keeps the user's
    )
    signal.signal(signal.SIGHUP, signal.SIG_IGN)  # a dropped connection must not leave the site stopped
    try:
        if os.geteuid():
            raise StepError("not_root")
        run_command(Machine(), paths.top(), arguments)
    except StepError as error:
        print_text(str(error))
        return 2 if error.code == "usage" else 1
    except (OSError, KeyboardInterrupt) as error:
        print_text(str(StepError("interrupted", str(error))))
        return 1
    return 0
