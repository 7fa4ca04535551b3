"""The chapters of a dossier, and which papers it must have."""

from __future__ import annotations

import re

from micro_projects.kernel.refusal import N_

CHAPTERS = {
    "application": N_("申报"),
    "meetings": N_("会议记录"),
    "notices": N_("公示和张贴记录"),
    "papers": N_("单据"),
    "inspections": N_("检查和整改"),
    "photos": N_("照片"),
    "rating": N_("评价"),
}
PROGRESS = (
    *("approved", "funded", "procuring", "contracted", "executing", "suspended", "acceptance", "rectifying"),
    *("accepted", "settling", "settled", "evaluating", "closed", "closed_with_reservations"),
)
"""Project states in the order in which records accumulate."""
MAX_NAME_BYTES = 150
"""Keeps an unpacked attachment's name within what file systems allow."""


def has_reached(state: str, stage: str) -> bool:
    """Return whether a project in `state` has come as far as `stage`. Nothing more is due from a terminated one."""
    return PROGRESS.index(stage) <= (PROGRESS.index(state) if state in PROGRESS else 0)


def build_file_name(number: int, description: str, suffix: str) -> str:
    """Return an attachment's name in the archive. Of its description, only letters and digits are kept."""
    words = re.sub(r"\W+", "-", description).encode()[:MAX_NAME_BYTES].decode(errors="ignore").strip("-")
    return f"{number:03}-{words}".rstrip("-") + f".{suffix}"
