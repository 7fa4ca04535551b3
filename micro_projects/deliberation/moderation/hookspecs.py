"""Declarations of the hooks and events for moderation."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.files.models import File
from micro_projects.deliberation.moderation.rules import ContributionText, Oversight, PostKey
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Hook, KindHook


@KindHook
def get_contributions(contribution_ids: Sequence[int], /) -> dict[int, ContributionText]:
    """Return the author, current text and location of contributions, such as comments or questions."""


@KindHook
def get_contribution_photo(contribution_id: int, /) -> File | None:
    """Return the photo attached to a contribution, if any."""


@KindHook
def find_confidants(contribution_id: int, /) -> set[int | None] | None:
    """Return the only people who may learn who wrote a contribution, or None if every worker may."""


@KindHook
def list_contribution_versions(contribution_id: int, since_edition: int, /) -> list[str]:
    """Return a contribution's texts from that edition on, and earlier ones still shown struck through."""


@KindHook
def list_card_quotations(contribution_id: int, /) -> list[str]:
    """Return the passages of a contribution that were put on the argument card."""


@Hook
def find_oversight(key: PostKey, now: datetime, /) -> Oversight | None:
    """Return whom a finding, supervisor's report or audit is about, or None for any other post."""


@KindHook
def check_post_handler(contribution_id: int, reader: Actor, /) -> bool:
    """Return whether somebody has to act on a post, and so may read it while the public cannot."""


@Hook
def check_audit_covers_place(auditor: Actor, place_path: str, now: datetime, /) -> bool:
    """Return whether one of the auditor's current audits covers a place."""
