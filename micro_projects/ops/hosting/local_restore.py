"""Replace a site's damaged data on its own server, where its keys, open votes and later protections survive."""

from __future__ import annotations

import shutil
import sqlite3
from datetime import UTC, date, datetime
from pathlib import Path

from micro_projects.ops.hosting import install, offsite, preflight, repository, restore
from micro_projects.ops.hosting.machine import ACCOUNT, Machine
from micro_projects.ops.hosting.repository import Snapshot
from micro_projects.ops.hosting.terminal import StepError, print_message


def has_site(machine: Machine) -> bool:
    """Return whether a council has used this server. Its database may be ruined or gone, and its keys must stay."""
    if machine.read_unfinished():
        return False
    databases = [machine.database, *machine.backups.glob("*/database.sqlite3")]
    try:
        return any(machine.home.glob("keys/log-*")) or any(map(machine.is_founded, databases))
    except sqlite3.DatabaseError:
        return True


def restore_in_place(machine: Machine, day: date | None, ended_roles: str) -> None:
    """Restore the newest backup, or that of `day`. An off-site copy is fetched only if this server has none."""
    preflight.check_installed(machine)
    local = _list_backups(machine)
    copies = list(local)
    if machine.sheet.exists() and not any(day in (None, _get_day(copy)) for copy in local):
        copies = [*repository.list_snapshots(machine, offsite.read_sheet(machine)), *local]
    if not copies:
        raise StepError("no_local_backup")
    chosen = restore.choose_snapshot(copies, day)
    fetched = machine.home / "restoring"
    shutil.rmtree(fetched, ignore_errors=True)
    try:
        if chosen not in local:
            _fetch(machine, chosen, fetched)
        print_message("replacing", time=restore.format_time(chosen))
        machine.run_program("systemctl", "stop", "micro-projects", "micro-projects-backup")
        try:
            restore.run_restore(
                machine, Path(chosen.id) if chosen in local else fetched, ended_roles, "--replace"
            )
        except StepError, KeyboardInterrupt:
            machine.try_program("systemctl", "start", "micro-projects")
            days = sorted({str(_get_day(copy)) for copy in copies})
            raise StepError("not_replaced", days=" ".join(days)) from None
    finally:
        shutil.rmtree(fetched, ignore_errors=True)
    install.start_service(machine)
    print_message("replaced", domain=preflight.read_domain(machine))


def _list_backups(machine: Machine) -> list[Snapshot]:
    """Return this server's backups up to the last that passed its check, oldest first, with their folders as ids."""
    mark = machine.home / "last_backup"
    times = {path.parent: path.stat().st_mtime for path in machine.backups.glob("*/database.sqlite3")}
    return [
        Snapshot(str(folder), datetime.fromtimestamp(made_at, UTC))
        for folder, made_at in sorted(times.items(), key=lambda item: item[1])
        if not mark.exists() or made_at <= mark.stat().st_mtime
    ]


def _get_day(copy: Snapshot) -> date:
    return copy.made_at.astimezone(restore.BEIJING).date()


def _fetch(machine: Machine, copy: Snapshot, folder: Path) -> None:
    print_message("fetching", time=restore.format_time(copy))
    incoming = machine.clear_scratch("incoming")
    try:
        sheet = offsite.read_sheet(machine)
        repository.run_restic(machine, sheet, "restore", copy.id, "-t", incoming, "--include=/backup")
        shutil.move(incoming / "backup", folder)
    finally:
        shutil.rmtree(incoming)
    machine.run_program("chown", "-R", f"{ACCOUNT}:", folder)
