"""Send backups off the server, and move them to a new repository and recovery sheet."""

from __future__ import annotations

import json
import secrets
import shutil
import sqlite3
from contextlib import closing
from dataclasses import asdict
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path
from urllib.parse import urlsplit

from micro_projects import __version__
from micro_projects.kernel import base32
from micro_projects.kernel.clock_jump import ClockJumpDetector
from micro_projects.ops.hosting import preflight, repository, settings_file
from micro_projects.ops.hosting.machine import Machine
from micro_projects.ops.hosting.repository import Sheet
from micro_projects.ops.hosting.terminal import (
    StepError,
    ask_question,
    format_message,
    print_message,
    print_text,
)

_KEPT = timedelta(days=34)
"""No copy is 35 days old by the next night."""
SENT_FILES = ("keys/people-1.key", "withheld.jsonl", "security-log")
"""All that is sent from the data folder. Never add another key: see docs/security/threat-model.md."""
MANIFEST = "settings.json"
_CODE_TABLES = ("activation", "resident_invitation", "person_request", "sms_code")
_COPY_MARK = "last_offsite_copy"


def read_sheet(machine: Machine) -> Sheet:
    if not machine.sheet.exists():
        raise StepError("set_up_offsite")
    return Sheet(**json.loads(machine.sheet.read_text(encoding="utf-8")))


def save_sheet(machine: Machine, sheet: Sheet) -> None:
    """Make the nightly job use this sheet."""
    machine.write_file(machine.sheet, json.dumps(asdict(sheet)))


def print_sheet(machine: Machine) -> None:
    sheet = read_sheet(machine)
    if repository.parse_address(sheet.address) != sheet.address:
        raise StepError("unusable_sheet")
    print_text("=" * 72)
    print_message("sheet_heading", domain=preflight.read_domain(machine))
    for code, value in asdict(sheet).items():
        label = format_message(f"sheet_{code}").replace("\n", " / ")
        print_text(f"{label}\n   {value}")
    print_message("sheet_use")
    print_text("=" * 72)


def set_up_offsite(machine: Machine) -> None:
    """Start a new repository with a first copy, print its sheet, and only then empty the one that it replaces."""
    old_sheet = read_sheet(machine) if machine.sheet.exists() else None
    if old_sheet and ask_question("confirm_new_sheet", address=old_sheet.address).lower() != "yes":
        raise StepError("not_confirmed")
    address, account, password = repository.ask_storage()
    _check_elsewhere(machine, str(urlsplit(address).hostname))
    passphrase = base32.grouped(base32.generate_code(repository.PASSPHRASE_LENGTH), 4)
    folder = f"backup-{datetime.now(UTC):%Y%m%d}-{secrets.randbelow(10_000):04d}"
    sheet = Sheet(f"{address}/{folder}", account, password, passphrase)
    repository.run_restic(machine, sheet, "init")
    _send_backup(machine, sheet, _make_backup(machine))
    save_sheet(machine, sheet)
    mark_copied(machine, datetime.now(UTC))
    print_message("sent")
    print_sheet(machine)
    if old_sheet:
        _empty_repository(machine, old_sheet, sheet)


def _check_elsewhere(machine: Machine, host: str) -> None:
    """Refuse this server as the storage: the copy would be lost with it, and the sheet would open it."""
    own = machine.resolve_host(preflight.read_domain(machine))
    own.update(machine.try_program("hostname", "--all-ip-addresses").stdout.split())
    if any(address in own or ip_address(address).is_loopback for address in machine.resolve_host(host)):
        raise StepError("same_server", host=host)


def _empty_repository(machine: Machine, old_sheet: Sheet, sheet: Sheet) -> None:
    """Delete the old sheet's copies, once its successor is safely on paper."""
    try:
        typed = ask_question("confirm_sheet_kept")
        while base32.normalize_code(typed) != base32.normalize_code(sheet.passphrase):
            typed = ask_question("mistyped_passphrase")
        repository.delete_snapshots(machine, old_sheet, repository.list_snapshots(machine, old_sheet))
    except StepError, KeyboardInterrupt:
        raise StepError("old_copies_left", address=old_sheet.address, account=old_sheet.account) from None
    is_same_account = (old_sheet.account, old_sheet.password) == (sheet.account, sheet.password)
    print_message("same_account" if is_same_account else "old_copies_deleted", account=old_sheet.account)


def back_up_now(machine: Machine) -> None:
    """Do the nightly job's work at once."""
    sheet = read_sheet(machine)
    _send_backup(machine, sheet, _make_backup(machine))
    mark_copied(machine, datetime.now(UTC))
    _delete_expired(machine, sheet)
    print_message("sent")


def send_nightly(machine: Machine) -> None:
    """Send the newest backup. Old copies expire even if there is none, or the storage is too full for it."""
    sheet = read_sheet(machine)
    try:
        _send_backup(machine, sheet, _find_unsent_backup(machine))
        mark_copied(machine, datetime.now(UTC))
    finally:
        _delete_expired(machine, sheet)
    print_message("sent")


def mark_copied(machine: Machine, at: datetime) -> None:
    """Record the time of the last off-site copy, from which the administrator's task is computed."""
    mark = machine.home / _COPY_MARK
    machine.write_file(mark, "", 0o644)
    machine.run_program("touch", "--no-dereference", f"--date=@{at.timestamp()}", mark)


def _make_backup(machine: Machine) -> Path:
    """Run the backup unit without the off-site unit that follows it, and return the new folder."""
    print_message("backing_up")
    unit = "micro-projects-backup"
    if machine.try_program("systemctl", "start", "--job-mode=ignore-dependencies", unit).returncode:
        log = machine.try_program("journalctl", f"--unit={unit}", "--output=cat", "--lines=10").stdout
        raise StepError("no_backup", log)
    return _find_unsent_backup(machine)


def _find_unsent_backup(machine: Machine) -> Path:
    """Return the newest backup that passed its check, if it is newer than the last off-site copy."""
    copied_at = _read_time(machine.home / _COPY_MARK)
    checked_at = _read_time(machine.home / "last_backup")
    databases = machine.backups.glob("*/database.sqlite3")
    unsent = [path for path in databases if copied_at < _read_time(path) <= checked_at]
    if not unsent:
        raise StepError("no_backup")
    return max(unsent, key=_read_time).parent


def _read_time(path: Path) -> float:
    return path.stat().st_mtime if path.exists() else 0


def _send_backup(machine: Machine, sheet: Sheet, backup: Path) -> None:
    """Gather what may leave the server in one folder, and send that."""
    outgoing = machine.clear_scratch("outgoing")
    try:
        # Links are never followed: the service's account could point one at a secret that only root may read.
        machine.run_program("cp", "--archive", "--link", "--no-dereference", backup, outgoing / "backup")
        _remove_sign_in_codes(outgoing / "backup/database.sqlite3")
        names = [name for name in SENT_FILES if (machine.home / name).exists()]
        if names:
            machine.run_program("cp", "--archive", "--parents", *names, outgoing, folder=machine.home)
        settings = settings_file.select_sendable(machine.read_settings())
        machine.write_file(outgoing / MANIFEST, json.dumps({"release": __version__, "settings": settings}))
        repository.run_restic(machine, sheet, "unlock")  # the lock of a killed `prune` would refuse it
        repository.run_restic(machine, sheet, "backup", ".", folder=outgoing)
    finally:
        shutil.rmtree(outgoing)


def _remove_sign_in_codes(database: Path) -> None:
    """Replace a database by a copy from which no slip, invitation or SMS code can be recovered.

    With `people-1.key`, a queued code can be read, and the others are short enough to be found from their hashes.
    """
    copy = Path(shutil.copyfile(database, database.parents[1] / database.name))
    with closing(sqlite3.connect(copy, isolation_level=None)) as connection:
        connection.execute("PRAGMA secure_delete=ON")
        connection.execute("UPDATE dispatch SET sealed = NULL, until = at WHERE sealed IS NOT NULL")
        for table in _CODE_TABLES:
            query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND tbl_name = ?"
            triggers = connection.execute(query, (table,)).fetchall()
            drops = [f'DROP TRIGGER "{name}"' for name, _ in triggers]
            update = f"UPDATE {table} SET mac = randomblob(32) WHERE mac IS NOT NULL"  # noqa: S608 # nosec B608
            for statement in (*drops, update, *(sql for _, sql in triggers)):
                connection.execute(statement)
    copy.replace(database)


def _delete_expired(machine: Machine, sheet: Sheet) -> None:
    """Delete copies by their age, as restic's own rules count from the newest. That one, the only way back, stays."""
    if ClockJumpDetector(machine.home / "clock").leapt(datetime.now(UTC)):
        return  # a wrong date would expire them all
    older = repository.list_snapshots(machine, sheet)[:-1]
    expired = [snapshot for snapshot in older if datetime.now(UTC) - snapshot.made_at >= _KEPT]
    repository.delete_snapshots(machine, sheet, expired)
