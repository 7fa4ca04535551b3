"""Declarations of the hooks and events for the whole application."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook, KindHook
from micro_projects.kernel.tasks import TaskItem
from micro_projects.web import site_identity, sole_community
from micro_projects.web.pending_disclosure import WouldPublish


@KindHook
def list_desk_items(actor: Actor, now: datetime, /) -> list[TaskItem]:
    """Return the actor's open tasks in at most three queries. The kind names a section of the desk."""


@Hook
def render_disclosure_preview(
    disclosures: Sequence[WouldPublish], changed: bool, fields: Sequence[tuple[str, str]], /
) -> str:
    """Render the page that shows what an action would publish and resubmits `fields` on confirmation."""


@Event
def backup_restored(backup_time: datetime, now: datetime, /) -> None:
    """A backup was restored, so everything that happened after `backup_time` is lost."""


# Declared beside their callers, because the translation code that this module imports depends on them.
find_sole_community = sole_community.find_sole_community
load_site_identity = site_identity.load_site_identity
