"""What a package states about a record so that it can be corrected."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, ClassVar, Literal, NamedTuple

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.rules import STAFF
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.web.i18n.messages import Sentence

TEXT_TYPES = ("line", "text", "code")
FILE_TYPES = ("photo", "file")


@dataclass(frozen=True, slots=True)
class Field:
    """A correctable value: a string, `Money`, a count, a date, a time, a bool or a file's id."""

    name: str
    """What follows a colon is not published."""
    label: str
    """A message id."""
    type: Literal["line", "text", "code", "money", "count", "date", "time", "flag", "choice", "photo", "file"]
    value: Any
    about: str = ""
    """Whose value it is, where several fields share a label."""
    max_length: int = 200
    optional: bool = False
    names: Collection[str] = ()
    """Names in the text; changing one is never clerical."""
    derived: bool = False
    """Whether it only follows from other fields, and so is not on the form."""
    input_class: Callable[[str], object] | None = None
    """The form field for a file that needs more than an ordinary upload."""
    choices: tuple[tuple[str, str], ...] = ()
    """Each option's value and message id."""


class Difference(NamedTuple):
    """A published field, and the value that its builder gives now."""

    field: Field
    new: Any


@dataclass(frozen=True, slots=True)
class Edit:
    """The changed values by field name, and who asked for them."""

    values: Mapping[str, Any]
    reason: str
    requester: Actor
    is_clerical: bool
    rebuilt: Sequence[Field] = ()
    """The fields that a builder changed, if nobody typed the values."""


@dataclass(frozen=True, slots=True)
class Assessment:
    """What an edit would bring about."""

    effects: Sequence[Sentence] = ()
    """Shown beforehand and published; they hold no user text."""
    derived: Mapping[str, Any] = field(default_factory=dict)
    """Further fields that change with it."""
    confirmers: frozenset[str] = STAFF
    """The roles of the second person, if one is needed."""
    concerned: Collection[int] = ()
    """The people whose own record the edit changes. Neither they nor their households confirm it."""


@dataclass
class Correctable(ABC):
    """A record that can be corrected. Creating one is cheap; its methods run the queries."""

    kind: ClassVar[str]
    roles: ClassVar[frozenset[str]]
    """Who may ask for a correction."""
    hint: ClassVar[str] = ""
    heading: ClassVar[str] = N_("更正%(record)s")
    """The message id of its form's title and of the links to it."""
    needs_reason: ClassVar[bool] = True
    announcement: ClassVar[str] = ""
    """The message id of its log entry, if "was wrong and is corrected" would mislead."""
    allows_clerical: ClassVar[bool] = True
    """Whether one person may mend a typo or replace a photo."""

    subject: SubjectRow
    code: str
    """The public code under which its history is kept."""
    record_id: int
    label: Sentence
    page: Link
    number: int = field(default=1, kw_only=True)
    """Tells apart the records of one kind and code."""
    is_offered: bool = field(default=True, kw_only=True)
    """False once a later record has replaced it."""

    @abstractmethod
    def list_fields(self) -> Sequence[Field]:
        """Return the fields with their current values."""

    @abstractmethod
    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store the new values and what follows from them. `by` is the second person, if there is one."""

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Validate an edit without writing; it runs when the edit is requested and again when it is confirmed."""
        return Assessment()

    def find_obstacle(self) -> Refusal | None:
        """Return why it is too late for a correction, and what to do instead."""
        return None

    def is_own_draft(self, by: Actor) -> bool:
        """Return whether `by` entered it and nothing has published it or relied on it."""
        return False

    def list_interested(self) -> Collection[int]:
        """Return the people who may not confirm a correction."""
        return ()

    def list_findings(self) -> Sequence[Sequence[str]]:
        """Return what examiners have found wrong and is still to be corrected: for each, a heading and its lines."""
        return ()

    def list_dependents(self) -> Mapping[str, Sequence[str]]:
        """Return, by the name of a flag, the fields that apply only once it is ticked."""
        return {}

    def list_related(self) -> Sequence[tuple[str, str]]:
        """Return (code, title) of the records that it quotes, which are corrected at their source."""
        return ()

    def list_quoting(self) -> Sequence[Correctable]:
        """Return the records that may quote it, besides those that quote its subject."""
        return ()

    def find_entry(self) -> LogEntry | None:
        """Return the log entry that a correction supersedes; it must be filed under the same code."""
        return None

    def rebuild(self) -> Sequence[Difference]:
        """Build it again from its sources, as of its own date but with their corrections, and return what differs."""
        return ()

    def follow_redaction(self, now: datetime) -> None:
        """Refresh text stored outside the log, after a correction's entry was redacted or restored."""
        return
