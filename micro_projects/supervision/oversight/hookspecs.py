"""Declarations of the hooks and events for supervision."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from datetime import datetime
from typing import NamedTuple, Protocol

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook
from micro_projects.supervision.oversight.findings.models import Finding


class Task(NamedTuple):
    """One thing to do, with where, what to bring, until when."""

    what: str
    url: str
    project: str
    where: str
    bring: str
    due_at: datetime | None
    must: bool
    """Late is late; otherwise the date is only a good one."""
    kept: bool
    """The phone opens it without a connection."""


class UnmaskingCount(Protocol):
    """Statistics on auditors revealing masked data."""

    @property
    def total(self) -> int:
        """How often it happened."""

    @property
    def last_at(self) -> datetime | None:
        """When it last happened."""


@Hook
def count_unmaskings(place_path: str, /) -> UnmaskingCount:
    """Return how often auditors revealed masked personal data in a place, and when they last did."""


@Hook
def get_service_request_url(turn_id: int, /) -> str:
    """Return the URL at which a message in a service request can be read."""


@Event
def finding_raised(finding: Finding, by: Actor, now: datetime, /) -> None:
    """A finding was raised."""


@Event
def collect_phone_tasks(actor: Actor, now: datetime, /) -> list[Task]:
    """Return the actor's tasks for today's round, for the page that their phone keeps offline."""
