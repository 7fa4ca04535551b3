"""Declarations of the hooks and events for the discussion of proposals."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Protocol

from micro_projects.community.audit_trail.models import IsSubject
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook


class Motion(Protocol):
    """A decided motion, as recorded in the minutes."""

    @property
    def purpose(self) -> str:
        """What the motion was for, such as ``proposal.advance``."""

    @property
    def subject_id(self) -> int | None:
        """The id of what the council motion is about, such as a proposal; None for a member's own topic."""

    @property
    def choice(self) -> str | None:
        """The outcome of the council motion, such as ``carry``, ``lose`` or ``defer``."""

    @property
    def yes(self) -> int:
        """The number of council members who voted for the motion."""

    @property
    def no(self) -> int:
        """The number of council members who voted against the motion."""

    @property
    def abstain(self) -> int:
        """The number of council members who abstained on the motion."""

    @property
    def text(self) -> str:
        """The motion's text."""


class Argument(Protocol):
    """One argument on a card."""

    @property
    def text(self) -> str:
        """The text of a resident's argument for or against a proposal."""


class ArgumentCard(Protocol):
    """The leading arguments for and against a proposal."""

    @property
    def for_(self) -> Sequence[Argument]:
        """The leading arguments in favour of the proposal."""

    @property
    def against(self) -> Sequence[Argument]:
        """The leading arguments against the proposal."""


@Hook
def get_argument_cards(proposal_ids: Sequence[int], /) -> Mapping[int, ArgumentCard]:
    """Return each proposal's argument card, with equally many arguments on both sides."""


@Hook
def find_comments_on_card(comment_ids: Sequence[int], /) -> set[int]:
    """Return the ids of those comments that have been quoted as an argument for or against their proposal."""


@Hook
def list_hidden_card_passages(proposal_ids: Sequence[int], /) -> dict[int, list[str]]:
    """Return hidden quotations by proposal id. Public notices omit any comment that contains one."""


@Hook
def get_meeting_facts(session_id: int, /) -> Mapping[str, object]:
    """Return a meeting's day and attendance as facts for the notice of deliberation."""


@Event
def minutes_finalized(session: IsSubject, motions: Sequence[Motion], by: Actor, now: datetime, /) -> None:
    """The minutes of a council session became final."""
