"""The row of each query that the procedure's rules read. Fields have the names of the query's columns."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from typing import Protocol

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money


class _Cycle(Protocol):
    id: int

    @property
    def pack(self) -> Ruleset: ...


class _Objection(Protocol):
    code: str
    text: str
    entered_at: datetime
    ended_by_staff: bool
    state_since: datetime


@dataclass(slots=True)
class ProposalRow:
    """A proposal's current text, with the cost that was put to the vote."""

    code: str
    Cycle: _Cycle
    author_id: int
    entered_by: int | None
    organisation: str
    title: str
    problem: str
    wish: str
    location: str
    is_disowned: bool
    estimate: Money | None
    cost: Money | None


@dataclass(slots=True)
class ActRow:
    """A resident's act. `opening` and `facts` are those of the audit entry by which staff last let them in."""

    code: str
    act: str
    at: datetime
    actor_id: int
    entered_by: int | None
    asked_at: datetime | None
    has_account: bool
    opening: str | None
    facts: str | None
    opened_at: datetime | None
    opened_by: int | None


@dataclass(slots=True)
class PostRow:
    """A comment or question. `done` is when it was answered; `state` and the rest describe its moderation."""

    code: str
    kind: str
    id: int
    proposal_id: int
    author_id: int
    at: datetime
    text: str
    stance: str
    done: datetime | None
    state: str | None
    by_id: int | None
    interim_by_id: int | None


@dataclass(slots=True)
class PictureRow:
    """The code of a meeting or notice, with its scan or photo if it has one."""

    place_id: int
    code: str
    file_id: int | None
    sha256: bytes | None
    perceptual_hash: str | None
    token: str | None
    public: bool | None


@dataclass(slots=True)
class MeetingRow(PictureRow):
    """A meeting that has ended, with its confirmed paper record if it has one."""

    opened_at: datetime
    ended_at: datetime
    chair_id: int | None
    speech_seconds: int
    entered_at: datetime | None
    reviewed_by: int | None
    disputes: int
    void: int
    excused: int


@dataclass(slots=True)
class PostingRow(PictureRow):
    """A report that a notice is on its board."""

    owner_code: str
    posted_at: datetime
    by_id: int
    uploaded_at: datetime | None
    is_missing: bool


@dataclass(slots=True)
class VoteRow:
    """A member's named vote on one item of a meeting."""

    code: str
    subject_code: str
    person_id: int
    public_name: str
    ayes: int
    needed: int
    seated_on: date | None
    corrected_json: str | None


@dataclass(slots=True)
class ReentryRow:
    """An agenda item, with the results of a replaced paper record and of the confirmed one."""

    code: str
    id: int
    subject_code: str
    returned_by: int | None
    before: str
    after: str


@dataclass(slots=True)
class ObjectionRow:
    """An objection to the notice `code`. `by_id`, `at` and `answer` describe a rejection."""

    place_id: int
    code: str
    owner_code: str
    Objection: _Objection
    subject: str | None
    by_id: int | None
    at: datetime | None
    answer: str | None
    ended_by: int | None


@dataclass(slots=True)
class SubjectCodeRow:
    """One subject of a meeting or notice."""

    code: str
    subject: str


@dataclass(slots=True)
class TieRow:
    """An office holder's relative, or the name of their flat or organisation."""

    person_id: int
    kin_id: int | None
    name: str
