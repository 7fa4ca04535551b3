"""Upgrade with a way back: the old release and a copy of its data stay until the new one has started."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Collection
from pathlib import Path

from micro_projects.ops.hosting import install, preflight, releases
from micro_projects.ops.hosting.machine import ACCOUNT, Machine
from micro_projects.ops.hosting.terminal import StepError, print_message, print_text

_NOT_ABOUT_DATA = frozenset("backup offsite certificate disk channels holidays settings stuck uptime".split())
_OPEN_PAGES = """
from micro_projects.app import create_app
import micro_projects.server.supervisor
app = create_app()
for path in ("/", "/sign-in"):
    page = app.test_client().get(path, base_url=app.extensions["settings"].base_url, follow_redirects=True)
    assert page.status_code == 200, f"{path}: {page.status}"
"""
"""Renders pages without starting the scheduler or the signer."""


def upgrade_site(machine: Machine, source: Path, accepted: Collection[str] = ()) -> None:
    """Upgrade to the source, or put back the release and the data. Checks in `accepted` may have new findings."""
    preflight.check_installed(machine)
    preflight.check_finished(machine, "upgrade")
    if machine.read_unfinished():
        _roll_back(machine)
    old_release = machine.current.readlink()
    if releases.name_release(source) == old_release.name:
        machine.run_program("systemctl", "start", "micro-projects", "nginx")
        _clean_up(machine)
        print_message("up_to_date", release=old_release.name)
        return
    releases.check_not_older(old_release.name)
    preflight.check_disk(machine, 2 * sum(path.stat().st_size for path in _list_data_files(machine)))
    install.install_packages(machine)
    release = releases.build_release(machine, source)
    releases.add_sms_package(machine, release, machine.read_settings())
    print_message("upgrading")
    try:
        machine.run_program("systemctl", "stop", "micro-projects", "micro-projects-backup")
        _save_way_back(machine)
        earlier_findings = _run_doctor(machine) or []  # the old release may be the broken one
        releases.activate_release(machine, release)
        machine.run_program("micro-projects", "init")
        _check_findings(earlier_findings, _run_doctor(machine), accepted)
        _check_pages(machine)
        _start_unseen(machine)
    except (StepError, OSError, KeyboardInterrupt) as error:
        if not machine.read_unfinished():
            machine.try_program("systemctl", "start", "micro-projects", "nginx")
            machine.clear_scratch("way-back")
            raise
        print_text(str(error))
        _roll_back(machine)
        raise StepError("not_upgraded") from error
    _clean_up(machine)
    print_message("upgraded", release=release.name)


def _list_data_files(machine: Machine) -> list[Path]:
    """Return the database and the files beside it. Keys are never copied, and an upgrade only adds to uploads."""
    return [path for path in machine.home.iterdir() if path.is_file()]


def _save_way_back(machine: Machine) -> None:
    """Copy the stopped site's data. From here until the start, an interruption leads to a rollback."""
    saved = machine.clear_scratch("way-back")
    (saved / "release").symlink_to(machine.current.readlink())
    (saved / "data").mkdir()
    machine.run_program("cp", "--archive", *_list_data_files(machine), saved / "data")
    machine.run_program("sync", "--file-system", saved)
    machine.write_file(machine.unfinished, "upgrade", 0o644)


def _run_doctor(machine: Machine) -> list[dict[str, str]] | None:
    """Return the findings of the release in use, or None if `doctor` did not finish."""
    result = machine.try_program("micro-projects", "doctor", "--json")
    try:
        return list(json.loads(result.stdout))
    except ValueError:
        print_text(result.stderr[-2000:])
        return None


def _check_findings(
    earlier: list[dict[str, str]], later: list[dict[str, str]] | None, accepted: Collection[str]
) -> None:
    """Raise `StepError` if a check of the data has more findings. They are counted, as a release may reword them."""
    if later is None:
        raise StepError("program_failed", program="micro-projects doctor")
    growth = Counter(finding["check"] for finding in later) - Counter(finding["check"] for finding in earlier)
    if checks := growth.keys() - _NOT_ABOUT_DATA - set(accepted):
        lines = [f"{finding['check']}: {finding['what']}" for finding in later if finding["check"] in checks]
        flags = " ".join(f"--accept '{check}'" for check in sorted(checks))
        raise StepError("new_findings", "\n".join(lines), flags=flags)


def _check_pages(machine: Machine) -> None:
    machine.run_program("nginx", "-t")
    machine.run_program(
        *("systemd-run", "--quiet", "--wait", "--pipe", "--collect", f"--uid={ACCOUNT}"),
        *(f"--property=EnvironmentFile={machine.environment}", "--property=UMask=0077"),
        *(machine.current / "bin/python", "-c", _OPEN_PAGES),
        failure="pages_fail",
    )


def _start_unseen(machine: Machine) -> None:
    """Start the new release while nobody can reach it. The way back closes once it answers, signs or ends a key."""
    keys = _read_keys(machine)
    machine.run_program("systemctl", "stop", "nginx")
    machine.unfinished.unlink()
    try:
        install.start_service(machine)
    except (StepError, KeyboardInterrupt) as error:
        machine.run_program("systemctl", "stop", "micro-projects")
        if not keys.items() <= _read_keys(machine).items():
            raise StepError("no_way_back", str(error)) from error
        machine.write_file(machine.unfinished, "upgrade", 0o644)
        raise
    machine.run_program("systemctl", "start", "nginx")


def _read_keys(machine: Machine) -> dict[Path, bytes]:
    """Return the keys, and the signer's record of what it has signed."""
    return {path: path.read_bytes() for path in (machine.home / "keys").rglob("*") if path.is_file()}


def _roll_back(machine: Machine) -> None:
    """Put back the saved release and data, and start them. It can be repeated if it is interrupted itself."""
    saved = machine.scratch / "way-back"
    saved_files = list((saved / "data").iterdir())
    machine.run_program("systemctl", "stop", "micro-projects")
    for path in _list_data_files(machine):
        if path != machine.installed_mark:
            path.unlink()
    machine.run_program("cp", "--archive", *saved_files, machine.home)
    releases.activate_release(machine, (saved / "release").readlink())
    machine.run_program("sync", "--file-system", machine.home)
    machine.unfinished.unlink()
    machine.run_program("systemctl", "restart", "nginx")
    install.start_service(machine)
    machine.clear_scratch("way-back")
    print_message("rolled_back", release=machine.current.readlink().name)


def _clean_up(machine: Machine) -> None:
    """Delete the copy, which must not outlive the limit on backups, and the other releases."""
    machine.clear_scratch("way-back")
    releases.remove_unused(machine)
