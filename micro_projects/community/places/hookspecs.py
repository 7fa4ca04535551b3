"""Declarations of the hooks and events for places."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from datetime import datetime

from micro_projects.community.places.models import Place
from micro_projects.kernel.hooks import Event


@Event
def calendar_created(district: Place, now: datetime, /) -> None:
    """A district's working-day calendar was set up."""
