"""Declarations of the hooks and events for the discussion of proposals."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Protocol

from micro_projects.community.journal.models import IsSubject
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook


class Motion(Protocol):
    """A decided motion, as recorded in the minutes."""

    @property
    def purpose(self) -> str:
        """What the motion was for, such as ``proposal.advance``."""

    @property
    def subject_id(self) -> int | None:
        """None for a motion about no subject."""

    @property
    def choice(self) -> str | None:
        """The decision, such as ``carry``."""

    @property
    def yes(self) -> int:
        """Votes in favour."""

    @property
    def no(self) -> int:
        """Votes against."""

    @property
    def abstain(self) -> int:
        """Abstentions."""

    @property
    def text(self) -> str:
        """The motion's text."""


class Argument(Protocol):
    """One argument on a card."""

    @property
    def text(self) -> str:
        """The argument's text."""


class ArgumentCard(Protocol):
    """The leading arguments for and against a proposal."""

    @property
    def for_(self) -> Sequence[Argument]:
        """The arguments in favour."""

    @property
    def against(self) -> Sequence[Argument]:
        """The arguments against."""


@Hook
def get_argument_cards(proposal_ids: Sequence[int], /) -> Mapping[int, ArgumentCard]:
    """Return each proposal's argument card, with equally many arguments on both sides."""


@Hook
def find_comments_on_card(comment_ids: Sequence[int], /) -> set[int]:
    """Return those of the comments that appear on an argument card."""


@Hook
def list_hidden_card_passages(proposal_ids: Sequence[int], /) -> dict[int, list[str]]:
    """Return passages hidden from each argument card. Notices quote no comment that contains one."""


@Hook
def get_opinion_groups(place_id: int, person_ids: Sequence[int], /) -> dict[int, int]:
    """Return each person's group in the newest open conversation.

    For external programs; never show it on a page.
    """


@Event
def minutes_finalized(session: IsSubject, motions: Sequence[Motion], by: Actor, now: datetime, /) -> None:
    """The minutes of a council session became final."""
