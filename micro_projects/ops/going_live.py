"""What `doctor` says about an installation's fitness for the public (docs/admin/going-live.md)."""

from __future__ import annotations

import os
from collections.abc import Iterator

from micro_projects.community.site.queries import list_unset
from micro_projects.kernel.check_result import Finding
from micro_projects.monitoring import security_log_files
from micro_projects.monitoring.gauges import BACKUP_MARK
from micro_projects.settings import Settings


def list_identity_notes() -> Iterator[str]:
    """Yield the operator's missing details. They do not fail `doctor`: an intranet has no filing, for example."""
    for name in list_unset():
        yield f"the {name} is not set: the administrator enters it at /admin/site"


def check_security_log(settings: Settings) -> Iterator[Finding]:
    folder = security_log_files.get_folder(settings)
    if os.path.lexists(folder) and not os.path.isdir(folder):
        yield Finding("security log", f"{folder} is not a folder")
        return
    for path in (folder, *sorted(folder.glob("*.jsonl"))):
        if os.path.exists(path) and not os.access(path, os.W_OK, effective_ids=True):
            yield Finding("security log", f"this account may not write to {path}")


def list_notes(settings: Settings, landlock_version: int) -> Iterator[str]:
    """Yield the weaknesses that an operator may choose to accept, and that therefore do not fail `doctor`."""
    if not landlock_version:
        yield (
            "the image decoder runs unconfined, with resource limits only: it needs Landlock, in Linux 5.13 or later "
            "and allowed by any container (docs/security/threat-model.md)"
        )
    if not settings.production:
        return
    for is_met, note in (
        (settings.two_step, "MICRO_PROJECTS_TWO_STEP is 0: a password alone opens a staff account"),
        (
            settings.staff_idle_minutes,
            "MICRO_PROJECTS_STAFF_IDLE_MINUTES is not set: idle staff stay signed in",
        ),
        (
            settings.staff_networks,
            "MICRO_PROJECTS_STAFF_NETWORKS is not set: staff can work from any address",
        ),
        (
            settings.security_log_days >= 365,
            "MICRO_PROJECTS_SECURITY_LOG_DAYS is less than the year that government sites need",
        ),
        ("sms" in settings.channels, "SMS is not set up: residents need staff to open or recover an account"),
        (os.path.exists(settings.home / BACKUP_MARK), "no backup has been made on this host"),
    ):
        if not is_met:
            yield f"{note} (docs/admin/going-live.md)"
