"""Declarations of the hooks and events for the audit trail."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence

from micro_projects.kernel.hooks import KindHook


@KindHook
def find_interested_people(subject_id: int, /) -> set[int]:
    """Return the ids of people with a conflict of interest in a subject, such as its author or contractor."""


@KindHook
def find_interested_people_in_bulk(subject_ids: Sequence[int], /) -> dict[int, set[int]]:
    """Optionally return, in one query, the ids of people with a conflict of interest, by subject id."""
