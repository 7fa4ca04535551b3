"""What happens next to an open record: what, who can really do it, and when (invariant 14)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any


@dataclass(frozen=True, slots=True)
class Link:
    """A page: its endpoint and the arguments for `url_for`, which may include ``_anchor``."""

    endpoint: str
    args: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class OpenRecord:
    """An unfinished batch, proposal, notice, objection, session, round, project, payment or service request."""

    kind: str
    code: str
    title: str
    stage: str
    """Where it stands, as a message id."""
    place_id: int
    page: Link
    cycle_id: int | None = None
    concerns: tuple[str, ...] = ()
    """Codes of the proposals or projects that wait for this record; its steps appear in their rows of the board."""
    confidential: bool = False
    """Whether only the people who act on it may see its title; it never appears on a public page."""


@dataclass(frozen=True, slots=True)
class Remedy:
    """The way out of a step that nobody can take, and who can apply it."""

    what: str
    page: Link
    roles: frozenset[str]
    people: frozenset[int]


@dataclass(frozen=True, slots=True)
class NextStep:
    """Something that a person must do to a record or, without `roles`, something that the record waits for."""

    name: str
    """A stable identifier, such as ``payment.release``."""
    record: OpenRecord
    what: str
    """A message id, filled with `facts`. It does not repeat the record's title."""
    page: Link | None = None
    """The page with the form; by default the record's own."""
    facts: Mapping[str, Any] = field(default_factory=dict)
    roles: frozenset[str] = frozenset()
    """Who is responsible, as the public is told: staff roles, or ``author``, ``objector``, ``panel``, ``trustee``."""
    people: frozenset[int] = frozenset()
    """Who can really take it, after roles, leave, recusal and separation of duties."""
    due: datetime | None = None
    missed: datetime | None = None
    """The first deadline that passed before `due` was extended."""
    not_before: datetime | None = None
    """The date that it waits for."""
    blocked: tuple[str, ...] = ()
    """Unmet conditions that some other step will meet, as message ids."""
    optional: bool = False
    """Whether the record goes on without it, as without an appeal. Such a step is never stuck or late."""
    begins: bool = False
    """Whether `due` is the start of a meeting; the step is then late only after that day."""
    remedy: Remedy | None = None
    """Its own way out if nobody can take it; by default, naming a substitute for `roles`."""
    wait_reason: str = ""
    """Why it waits for `not_before`, as a message id, where `what` does not say."""

    def is_ready(self, now: datetime) -> bool:
        """Return whether the step waits only for a person."""
        return bool(self.roles) and not self.blocked and (self.not_before is None or self.not_before <= now)

    def is_stuck(self, now: datetime) -> bool:
        """Return whether the record needs this step now and nobody can take it."""
        return self.is_ready(now) and not self.people and not self.optional

    def get_form(self, now: datetime) -> Link:
        return self.remedy.page if self.remedy and self.is_stuck(now) else self.page or self.record.page
