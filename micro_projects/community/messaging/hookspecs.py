"""Declarations of the hooks and events for message delivery."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Iterable, Sequence

from micro_projects.kernel.hooks import KindHook


@KindHook
def find_excluded_recipients(subject_id: int, entry_ids: Sequence[int], /) -> Iterable[int]:
    """Return the roll entries that an announcement skips. The kind is the value of `Announcement.but`."""
