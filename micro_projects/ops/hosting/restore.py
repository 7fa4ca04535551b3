"""Bring a site back on a fresh server from its recovery sheet."""

from __future__ import annotations

import json
import shutil
from datetime import date, timedelta, timezone
from pathlib import Path

from micro_projects.ops.hosting import install, offsite, preflight, releases, repository, settings_file
from micro_projects.ops.hosting.machine import ACCOUNT, Machine
from micro_projects.ops.hosting.repository import Snapshot
from micro_projects.ops.hosting.terminal import StepError, print_message

BEIJING = timezone(timedelta(hours=8))


def restore_site(
    machine: Machine, source: Path, typed_domain: str = "", day: date | None = None, ended_roles: str = ""
) -> None:
    """Install the software and the newest copy, or that of `day`, under its own domain unless another is given."""
    new_domain = preflight.parse_domain(typed_domain) if typed_domain else ""
    preflight.check_server(machine)
    preflight.check_finished(machine, "restore")
    print_message("stop_old_server")
    sheet = repository.ask_sheet()
    install.install_packages(machine)
    snapshots = repository.list_snapshots(machine, sheet)
    chosen = choose_snapshot(snapshots, day)
    print_message("fetching", time=format_time(chosen))
    incoming = machine.clear_scratch("incoming")
    try:
        # Redactions, settings and the security log come from the newest copy, whichever database is wanted.
        repository.run_restic(
            machine, sheet, "restore", snapshots[-1].id, "-t", incoming, "--exclude=/backup"
        )
        repository.run_restic(machine, sheet, "restore", chosen.id, "-t", incoming, "--include=/backup")
        manifest = json.loads((incoming / offsite.MANIFEST).read_text(encoding="utf-8"))
        releases.check_not_older(manifest["release"])
        domain = new_domain or preflight.parse_domain(manifest["settings"]["BASE_URL"])
        preflight.check_dns(machine, domain)
        install.install_software(machine, source, domain, manifest["settings"])
        machine.write_file(machine.unfinished, "restore", 0o644)
        machine.run_program("systemctl", "stop", "micro-projects", "micro-projects-backup")
        _restore_settings(machine, manifest["settings"] | {"BASE_URL": f"https://{domain}"}, domain)
        _restore_data(machine, incoming, ended_roles)
    finally:
        shutil.rmtree(incoming)
    offsite.save_sheet(machine, sheet)
    offsite.mark_copied(machine, snapshots[-1].made_at)
    machine.unfinished.unlink()
    install.start_site(machine, domain)
    print_message("restored", domain=domain)
    if names := settings_file.list_incomplete(manifest["settings"]):
        print_message("complete_settings", names=" ".join(names), domain=domain)


def choose_snapshot(snapshots: list[Snapshot], day: date | None) -> Snapshot:
    """Return the newest copy, or the newest of a day in Beijing time."""
    by_day = {snapshot.made_at.astimezone(BEIJING).date(): snapshot for snapshot in snapshots}
    if not by_day:
        raise StepError("no_copies")
    if day and day not in by_day:
        raise StepError("no_such_day", days=" ".join(map(str, by_day)))
    return by_day[day or max(by_day)]


def format_time(snapshot: Snapshot) -> str:
    return f"{snapshot.made_at.astimezone(BEIJING):%Y-%m-%d %H:%M}"


def run_restore(machine: Machine, backup: Path, ended_roles: str, *flags: str) -> None:
    """Run the application's `restore`, which may ask questions."""
    answer = [f"--ended-roles={ended_roles}"] if ended_roles else []
    if machine.try_program("micro-projects", "restore", *flags, *answer, backup, attached=True).returncode:
        raise StepError("program_failed", program="micro-projects restore")


def _restore_settings(machine: Machine, sent: dict[str, str], domain: str) -> None:
    install.write_settings(machine, domain)
    text = machine.environment.read_text(encoding="utf-8")
    machine.write_file(machine.environment, settings_file.restore_settings(text, sent))


def _restore_data(machine: Machine, incoming: Path, ended_roles: str) -> None:
    """Replace the data of an empty site or of an interrupted restore, and begin a log with a new key."""
    backup = machine.home / "restoring"
    kept_paths = (machine.installed_mark, machine.home / "certificate.pem")
    machine.run_program("rm", "-rf", *(path for path in machine.home.iterdir() if path not in kept_paths))
    (machine.home / "keys").mkdir(mode=0o700)
    for name in offsite.SENT_FILES:
        if (incoming / name).exists():
            shutil.move(incoming / name, machine.home / name)
    shutil.move(incoming / "backup", backup)
    machine.run_program("chown", "-R", f"{ACCOUNT}:", machine.home)
    run_restore(machine, backup, ended_roles)
    if machine.has_row("SELECT 1 FROM log_checkpoint WHERE log_id = (SELECT max(id) FROM log) AND size > 0"):
        machine.run_program("micro-projects", "log", "succeed", "--lost-key")
    shutil.rmtree(backup)
