"""Declarations of the hooks and events for the council."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from micro_projects.kernel.hooks import Event, Hook, KindHook
from micro_projects.kernel.money import Money


@KindHook
def get_motion_amounts(subject_ids: Sequence[int], /) -> dict[int, Money]:
    """Return amounts by subject id, to check the committee's limit. Register per motion purpose."""


@KindHook
def list_involved_firms(subject_id: int, /) -> set[str]:
    """Return the contractors' credit codes; members tied to them must recuse themselves."""


@Hook
def describe_backgrounds(codes: Collection[str], /) -> dict[str, list[str]]:
    """Return what those who vote should know about each proposal, by code."""


@Event
def interest_declared(place_id: int, person_id: int, now: datetime, /) -> None:
    """Announce that a member has declared an interest in an organisation or a relative."""
