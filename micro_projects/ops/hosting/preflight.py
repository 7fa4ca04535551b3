"""What the installer checks before it changes anything."""

from __future__ import annotations

import re
import shutil
import unicodedata
from urllib.parse import urlsplit

from micro_projects.ops.hosting.machine import Machine
from micro_projects.ops.hosting.terminal import StepError

_LEAST_MEMORY = 1400 * 2**20
"""A server sold with 2 GB reports as little as 1.6."""
_LEAST_DISK = 2 * 2**30
_PORTS = {"80", "443", "8000"}
_SITE_FILES = (
    "etc/nginx/sites-enabled/*",
    "etc/nginx/conf.d/*.conf",
    "etc/apache2/sites-enabled/*",
    "etc/caddy/Caddyfile",
    "www/server/panel",
    "opt/1panel",
    "opt/micro-projects",
    "etc/micro-projects/environment",
    "var/lib/micro-projects/*.sqlite3",
)


def parse_domain(typed: str) -> str:
    """Return a domain name in ASCII. It may be typed as a URL, in Chinese or in full-width letters."""
    text = re.sub(r"^https?://", "", unicodedata.normalize("NFKC", typed).strip().lower()).rstrip("/.")
    try:
        domain = text.encode("idna").decode("ascii")
    except UnicodeError:
        domain = ""
    if not re.fullmatch(r"([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]", domain):
        raise StepError("bad_domain", typed=typed)
    return domain


def read_domain(machine: Machine) -> str:
    return urlsplit(machine.read_settings().get("BASE_URL", "")).hostname or ""


def check_server(machine: Machine) -> None:
    """Raise `StepError` unless the server can hold the site and, if it is not yet ours, holds no other."""
    if not (machine.root / "run/systemd/system").is_dir():
        raise StepError("no_systemd")
    if machine.installed_mark.exists():
        return
    if found := _list_other_sites(machine):
        raise StepError("other_site", found=", ".join(found))
    memory = int((machine.root / "proc/meminfo").read_text(encoding="utf-8").split()[1]) * 1024
    if memory < _LEAST_MEMORY:
        raise StepError("little_memory", megabytes=memory // 2**20)
    check_disk(machine)


def _list_other_sites(machine: Machine) -> list[str]:
    """Return the files and listening ports that show another site, running or stopped."""
    paths = [path for pattern in _SITE_FILES for path in sorted(machine.root.glob(pattern))]
    tables = sorted((machine.root / "proc/net").glob("tcp*"))
    sockets = [
        line.split() for table in tables for line in table.read_text(encoding="utf-8").splitlines()[1:]
    ]
    listening = {str(int(row[1].rpartition(":")[2], 16)) for row in sockets if row[3] == "0A"}
    return [*map(str, paths), *(f"TCP {port}" for port in sorted(listening & _PORTS))]


def check_disk(machine: Machine, extra_bytes: int = 0) -> None:
    """Raise `StepError` unless there is room for a release and `extra_bytes` more."""
    if shutil.disk_usage(machine.root).free < _LEAST_DISK + extra_bytes:
        raise StepError("little_disk", gigabytes=round((_LEAST_DISK + extra_bytes) / 2**30, 1))


def check_dns(machine: Machine, domain: str) -> None:
    """Only check that the domain resolves, as a cloud server does not see its own public address."""
    if not machine.resolve_host(domain):
        raise StepError("no_dns", domain=domain)


def check_installed(machine: Machine) -> None:
    """Raise `StepError` unless the installer made this site, and it still has SQLite and its own signer."""
    if not (machine.installed_mark.exists() and machine.current.is_symlink() and read_domain(machine)):
        raise StepError("not_installed")
    settings = machine.read_settings()
    if settings.get("DATABASE_URL") or settings.get("SHARED") or settings.get("SIGNER") == "0":
        raise StepError("rearranged")


def check_finished(machine: Machine, command: str = "") -> None:
    """Raise `StepError` if an upgrade or restore was interrupted, unless `command` is the one that resumes it."""
    if (unfinished := machine.read_unfinished()) not in ("", command):
        raise StepError("unfinished", command=unfinished)
