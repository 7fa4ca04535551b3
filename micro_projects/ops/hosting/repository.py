"""A restic repository on S3-compatible storage or SFTP, as its recovery sheet describes it."""

from __future__ import annotations

import json
import re
import unicodedata
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from urllib.parse import urlsplit

from micro_projects.kernel import base32
from micro_projects.ops.hosting.machine import Machine
from micro_projects.ops.hosting.terminal import StepError, ask_question

PASSPHRASE_LENGTH = 24
"""Characters, of which the last is a check: nearly 115 bits."""
_ADDRESS = re.compile(
    r"(https?|sftp)://[a-z0-9][a-z0-9.-]*(:[1-9]\d{0,3}|:[1-5]\d{4})?(/[\w.-]+)*", re.A | re.I
)
_BUCKET_IN_HOST = re.compile(r"(https?://)(?!s3\.)([\w-]+)\.((?:oss-|cos\.|obs\.|s3[.-])[^/]+)(.*)")
_HOST_STYLE_ONLY = (".aliyuncs.com", ".myqcloud.com", ".myhuaweicloud.com")
_REGION_IN_HOST = re.compile(r"(?:cos\.|obs\.|(?:s3\.)?(?=oss-))((?:oss-)?[a-z]{2}-[\w-]+?)(?:-internal)?\.")
_REFUSALS = {
    "wrong_credentials": r"signature we calculated|access key id you provided|permission denied \(",
    "public_host_forbidden": r"PublicEndpointForbidden|use CNAME",
}
_PORTS = {"http": 80, "https": 443, "sftp": 22}


@dataclass(frozen=True)
class Sheet:
    """All that is needed to read and write one repository."""

    address: str
    account: str
    password: str = field(repr=False)
    passphrase: str = field(repr=False)


@dataclass(frozen=True)
class Snapshot:
    """One night's copy."""

    id: str
    made_at: datetime


def parse_address(typed: str) -> str:
    """Return ``https://HOST/BUCKET[/FOLDER]`` or ``sftp://HOST[/FOLDER]``.

    Providers' consoles show the bucket in the host name, and without a scheme. The result goes on the recovery sheet,
    so one that would be read differently when it is typed back is refused.
    """
    address = unicodedata.normalize("NFKC", typed).strip().rstrip("/")
    address = address if "://" in address else f"https://{address}"
    if match := _BUCKET_IN_HOST.fullmatch(address):
        address = f"{match[1]}{match[3]}/{match[2]}{match[4]}"
    if not _ADDRESS.fullmatch(address) or not (address.startswith("sftp:") or urlsplit(address).path):
        raise StepError("bad_address")
    if _BUCKET_IN_HOST.fullmatch(address):
        raise StepError("bad_address")
    return address


def ask_storage() -> tuple[str, str, str]:
    address = parse_address(ask_question("ask_address"))
    account = ask_question("ask_account")
    if not re.fullmatch(r"\w[\w.@+-]*", account, re.A):
        raise StepError("bad_account")
    return address, account, ask_question("ask_password")


def ask_sheet() -> Sheet:
    """Ask for the four lines of a recovery sheet, and again for a passphrase that fails its check character."""
    storage = ask_storage()
    passphrase = base32.normalize_code(ask_question("ask_passphrase"))
    while not base32.is_valid_code(passphrase, PASSPHRASE_LENGTH):
        passphrase = base32.normalize_code(ask_question("mistyped_passphrase"))
    return Sheet(*storage, base32.grouped(passphrase, 4))


def run_restic(machine: Machine, sheet: Sheet, *arguments: str | Path, folder: Path | None = None) -> str:
    """Run restic on the sheet's repository. Secrets go in the environment, which other accounts cannot read."""
    url = urlsplit(sheet.address)
    host, port = str(url.hostname), url.port or _PORTS[url.scheme]
    try:  # restic would retry for many minutes
        machine.check_reachable(host, port)
    except OSError as error:
        raise StepError("unreachable", str(error), host=url.netloc) from None
    variables = {"RESTIC_PASSWORD": sheet.passphrase}
    ssh = ""
    if url.scheme == "sftp":
        ssh = (
            f"ssh -F none -p {port} -l {sheet.account} -o StrictHostKeyChecking=accept-new "
            f"-o UserKnownHostsFile={machine.scratch / 'known_hosts'} -o PubkeyAuthentication=no "
            f"-o NumberOfPasswordPrompts=1 -o ServerAliveInterval=60 {host}"
        )
        options = [f"--repo=sftp:{host}:{url.path.lstrip('/')}", f"--option=sftp.command={ssh} -s sftp"]
        variables["SSH_ASKPASS"] = str(_write_askpass(machine))
        variables |= {"SSH_ASKPASS_REQUIRE": "force", "OFFSITE_SFTP_PASSWORD": sheet.password}
    else:
        options = [f"--repo=s3:{sheet.address}", *_list_s3_options(host)]
        variables |= {"AWS_ACCESS_KEY_ID": sheet.account, "AWS_SECRET_ACCESS_KEY": sheet.password}
    try:
        return machine.run_program(
            *("restic", "--quiet", "--no-cache", *options, *arguments),
            failure="storage_failed",
            variables=variables,
            folder=folder,
            timeout=120 if arguments[0] in ("init", "unlock", "snapshots") else None,
        )
    except StepError as error:
        for code, pattern in _REFUSALS.items():
            if re.search(pattern, str(error), re.I):
                raise StepError(code) from error
        if not ssh or not _forget_changed_key(machine, ssh, host, port):
            raise
    return run_restic(machine, sheet, *arguments, folder=folder)


def _list_s3_options(host: str) -> list[str]:
    """Say how to address the bucket. Without a region, restic 0.14 asks for it in the path style that COS refuses."""
    if region := _REGION_IN_HOST.match(host):
        return ["--option=s3.bucket-lookup=dns", f"--option=s3.region={region[1]}"]
    return [f"--option=s3.bucket-lookup={'dns' if host.endswith(_HOST_STYLE_ONLY) else 'auto'}"]


def _forget_changed_key(machine: Machine, ssh: str, host: str, port: int) -> bool:
    """Return whether the host has a new key, which the operator accepts. restic sometimes drops what ssh said."""
    said = machine.try_program(*ssh.split(), "-oBatchMode=yes", "-s", "sftp", timeout=60).stderr
    if not (changed := re.search(r"IDENTIFICATION HAS CHANGED.*?(SHA256:[\w+/]+)", said, re.S)):
        return False
    if ask_question("confirm_host_key", host=host, fingerprint=changed[1]).lower() != "yes":
        raise StepError("not_confirmed")
    name = host if port == _PORTS["sftp"] else f"[{host}]:{port}"
    machine.run_program("ssh-keygen", "-f", machine.scratch / "known_hosts", "-R", name)
    return True


def _write_askpass(machine: Machine) -> Path:
    """Write the program from which ssh takes the password; a restore needs it before any release is installed."""
    path = machine.clear_scratch("ssh") / "askpass"
    machine.write_file(path, '#!/bin/sh\nprintf "%s\\n" "$OFFSITE_SFTP_PASSWORD"\n', 0o700)
    return path


def list_snapshots(machine: Machine, sheet: Sheet) -> list[Snapshot]:
    run_restic(machine, sheet, "unlock")  # only the locks of processes that have died
    listed = json.loads(run_restic(machine, sheet, "snapshots", "--json")) or []
    snapshots = [Snapshot(entry["id"], datetime.fromisoformat(entry["time"])) for entry in listed]
    return sorted(snapshots, key=lambda snapshot: snapshot.made_at)


def delete_snapshots(machine: Machine, sheet: Sheet, snapshots: list[Snapshot]) -> None:
    """Delete copies, and every byte that no other copy needs: restic's default would leave some."""
    if snapshots:
        run_restic(machine, sheet, "forget", *(snapshot.id for snapshot in snapshots))
    run_restic(machine, sheet, "prune", "--max-unused=0")
