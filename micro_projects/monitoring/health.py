"""The server's health, from which `doctor`, staff's tasks and the health page all report.

Ages are measured in real time, because the files that record them ignore a rehearsal's clock.
"""

from __future__ import annotations

import shutil
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path

lazy from cryptography import x509

from micro_projects.community.people.vault import MASTER_VERSION
from micro_projects.disclosure.extensions.uptime_watch import INSTALLER_MARK
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.monitoring.gauges import BACKUP_MARK
from micro_projects.settings import Settings
from micro_projects.web.formatting import ZONE

ENGLISH = "monitoring.po"
"""The catalogue in which `doctor` finds these messages."""
LEAST_FREE = 512 * 1024 * 1024
_MEBIBYTE = 1024 * 1024
_STALE_AFTER = timedelta(days=2)
"""One nightly run may fail before anybody is asked to act."""
_CERTIFICATE_MARGIN = timedelta(days=14)
# Files in HOME that the server installer writes.
_OFFSITE_MARK = "last_offsite_copy"
_CERTIFICATE = "certificate.pem"

LABELS = {
    "backup": N_("本机备份"),
    "offsite": N_("异地备份"),
    "certificate": N_("HTTPS 证书"),
    "disk": N_("磁盘空间"),
}
"""The names of the checks, by their names in `doctor`."""
REMEDIES = {
    "backup": N_("请在服务器上运行 journalctl -u micro-projects-backup 查看原因，排除后重新备份。"),
    "offsite": N_(
        "请在服务器上运行 micro-projects-server offsite 进行设置；已设置的，请运行 micro-projects-server backup。"
    ),
    "certificate": N_(
        "请确认域名未过期、80 端口已开放，再在服务器上运行 micro-projects-server install 加域名。"
    ),
    "disk": N_("请清理或扩容磁盘，并确认服务账号有写入权限。磁盘写满后，所有人都无法登录或提交。"),
}


@dataclass(frozen=True, slots=True)
class Reading:
    """The result of one check: `what` is a message id, filled with `facts`."""

    check: str
    what: str
    facts: Mapping[str, str] = field(default_factory=dict)
    failed: bool = False
    pending: bool = False
    """Whether it has not happened yet, and is not overdue."""


def check_health(settings: Settings, now: datetime | None = None) -> list[Reading]:
    """Return the readings that apply to this installation. It reads only files, and writes nothing."""
    now = now or datetime.now(UTC)
    readings = []
    if not settings.demo:
        # of several hosts, only one makes the backups
        is_expected = settings.base_url.startswith("https://") and not settings.shared
        readings.append(_check_copy("backup", settings.home / BACKUP_MARK, settings, now, is_expected))
        if (settings.home / INSTALLER_MARK).exists():
            readings.append(_check_copy("offsite", settings.home / _OFFSITE_MARK, settings, now, True))
            readings.append(_check_certificate(settings.home / _CERTIFICATE, now))
    return readings + [_check_disk(path, free) for path, free in _measure_free_space(settings).items()]


def is_disk_full(settings: Settings) -> bool:
    """Return whether a disk with data is full. Small writes may still succeed, in space that SQLite already has."""
    return min(_measure_free_space(settings).values()) < _MEBIBYTE


def list_data_locations(settings: Settings) -> list[Path]:
    """Return the local paths that hold data; for one that does not exist yet, its nearest existing parent."""
    locations = [settings.home, settings.common]
    if not settings.storage_url.startswith("s3://"):
        locations.append(Path(settings.storage_url).absolute())
    if db.engine.dialect.name == "sqlite":
        locations.append(Path(str(db.engine.url.database)))
    return list(dict.fromkeys(next(filter(Path.exists, (path, *path.parents))) for path in locations))


def _measure_free_space(settings: Settings) -> dict[Path, int]:
    """Return the free bytes of each disk with data, by its first location."""
    disks: dict[int, Path] = {}
    for location in list_data_locations(settings):
        disks.setdefault(location.stat().st_dev, location)
    return {location: shutil.disk_usage(location).free for location in disks.values()}


def _check_disk(location: Path, free: int) -> Reading:
    if free < LEAST_FREE:
        facts = {"free": str(free // _MEBIBYTE), "path": str(location)}
        return Reading("disk", N_("%(path)s 所在磁盘仅剩 %(free)s MiB"), facts, failed=True)
    return Reading("disk", N_("剩余 %(free)s GiB"), {"free": f"{free / _MEBIBYTE / 1024:.1f}"})


def _check_copy(check: str, mark: Path, settings: Settings, now: datetime, is_expected: bool) -> Reading:
    """Check the age of a backup's marker. A host without one has as long for its first as for any other."""
    if mark.exists():
        made_at = datetime.fromtimestamp(mark.stat().st_mtime, UTC)
        is_stale = now - made_at > _STALE_AFTER
        return Reading(check, N_("上次成功备份：%(time)s"), {"time": _format_time(made_at)}, failed=is_stale)
    # a restore may keep the key's modification time, but not its change time
    key = settings.keys / f"people-{MASTER_VERSION}.key"
    is_late = (
        is_expected and key.exists() and now.timestamp() - key.stat().st_ctime > _STALE_AFTER.total_seconds()
    )
    return Reading(check, N_("这台服务器尚无成功的备份记录"), failed=is_late, pending=not is_late)


def _check_certificate(path: Path, now: datetime) -> Reading:
    try:
        certificate = x509.load_pem_x509_certificates(path.read_bytes())[0]
    except OSError, ValueError:
        return Reading("certificate", N_("无法读取 %(path)s"), {"path": str(path)}, failed=True)
    ends_at = certificate.not_valid_after_utc
    # certbot renews with a third of the lifetime left, which is under two weeks for a short-lived certificate
    margin = min(_CERTIFICATE_MARGIN, (ends_at - certificate.not_valid_before_utc) / 4)
    what = N_("已于 %(time)s 过期") if ends_at <= now else N_("有效期至 %(time)s")
    return Reading("certificate", what, {"time": _format_time(ends_at)}, failed=ends_at - now < margin)


def _format_time(at: datetime) -> str:
    return f"{at.astimezone(ZONE):%Y-%m-%d %H:%M}"
