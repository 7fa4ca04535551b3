"""Declarations of the hooks and events for the whole application."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import TYPE_CHECKING

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.hooks import Event, Hook, KindHook

if TYPE_CHECKING:
    from micro_projects.web.preview import WouldPublish
    from micro_projects.web.sole_community import SoleCommunity


@KindHook
def list_desk_items(actor: Actor, now: datetime, /) -> list[DeskItem]:
    """Return the actor's open tasks, in at most three SQL statements.

    The kind names a section of the desk.
    """


@Hook
def render_disclosure_preview(
    disclosures: Sequence[WouldPublish], changed: bool, fields: Sequence[tuple[str, str]], /
) -> str:
    """Render the page that shows what an action would publish and resubmits `fields` on confirmation."""


@Event
def backup_restored(backup_time: datetime, now: datetime, /) -> None:
    """A backup was restored, so everything that happened after `backup_time` is lost."""


@Hook
def find_sole_community() -> SoleCommunity | None:
    """Return whether the installation serves one community without a district; None before setup."""
