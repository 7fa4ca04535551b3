"""Declarations of the hooks and events for neighbourhood services."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.places.models import Place
from micro_projects.kernel.hooks import Event
from micro_projects.neighbourhood.duty_lists.models import ListLine


@Event
def list_published(place: Place, kind: str, lines: Sequence[ListLine], now: datetime, /) -> None:
    """A new edition of a duty list or service list was published."""
