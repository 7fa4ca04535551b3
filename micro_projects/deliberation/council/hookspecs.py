"""Declarations of the hooks and events for the council."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence

from micro_projects.kernel.hooks import KindHook
from micro_projects.kernel.money import Money


@KindHook
def get_motion_amounts(subject_ids: Sequence[int], /) -> dict[int, Money]:
    """Return how much money each motion moves, to check the committee's limits.

    The kind is the motion's purpose.
    """


@KindHook
def list_involved_firms(subject_id: int, /) -> set[str]:
    """Return the credit codes of contractors whose staff must recuse themselves."""
