"""`SessionState`: one session's members, attendance, agenda, motions and votes, loaded in a fixed number of
queries.

Variables that hold one are conventionally named `hall`.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any, NamedTuple

from sqlalchemy import CompoundSelect, Select, literal, select, union_all

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.apologies.models import Apology
from micro_projects.deliberation.council.motions import vote_rules
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    CouncilSession,
    CouncilVote,
    Motion,
    Recusal,
    RollPass,
    SecretMark,
)
from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.deliberation.council.sessions.rules import Count
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.extensions import db
from micro_projects.web.i18n.messages import format_message

PENDING = ("moved", "seconded", "voting")
DECISIVE = ("main", "defer", "refer")
"""Kinds of motion that decide their item; amendments, tabling and recusal motions do not."""


class RecusedMember(NamedTuple):
    person_id: int
    name: str
    source: str
    reason: str


class Vote(NamedTuple):
    person_id: int
    name: str
    choice: str
    entered_by: int


class SpeechSummary(NamedTuple):
    """A speech on the current item, with the chair's summary of it."""

    number: int
    name: str
    said: str


@dataclass(frozen=True, slots=True)
class SessionState:
    """One session with its members, attendance, items, recusals, motions, votes."""

    session: CouncilSession
    members: list[Member]
    attendance: list[Attendance]
    items: list[AgendaItem]
    recusals: dict[int, list[RecusedMember]]
    motions: list[Motion]
    votes: dict[int, list[Vote]]
    """Named votes by motion id; a secret vote has none."""
    marks: dict[int, set[int]] = field(default_factory=dict)
    """Person ids of those who cast a secret ballot, by motion id."""
    passes: dict[int, dict[int, int]] = field(default_factory=dict)
    """Number of unanswered roll calls, by motion id and person id."""
    excused: set[int] = field(default_factory=set)
    """Person ids of members who sent apologies for absence."""
    spoke: list[SpeechSummary] = field(default_factory=list)
    former: dict[int, str] = field(default_factory=dict)
    """Names of attendees whose term ended during the session, by person id."""

    @property
    def here(self) -> dict[int, Attendance]:
        """Attendance rows of the members present now, by person id."""
        in_office = {member.person_id for member in self.members}
        return {
            record.person_id: record
            for record in self.attendance
            if record.left_at is None and record.person_id in in_office
        }

    @property
    def came(self) -> dict[int, Attendance]:
        """The latest attendance row of everyone who ever checked in, by person id."""
        return {record.person_id: record for record in self.attendance}

    @property
    def there(self) -> set[int]:
        """Person ids of attendees, excluding those who left before the session opened."""
        opened = self.session.opened_at
        return {
            record.person_id
            for record in self.attendance
            if opened is None or record.left_at is None or record.left_at > opened
        }

    def load_attendees(self) -> set[int]:
        """Return `there` as corrected. Only a corrected session costs a query."""
        subject = self.session.subject
        corrected = {
            name: new
            for published in (list_published(subject.code, "attendance") if subject.is_corrected else ())
            for name, (_old, new) in json.loads(published.correction.changes).items()
        }
        recorded = self.there
        return {person for person in self.named if corrected.get(f"present:{person}", person in recorded)}

    @property
    def names(self) -> dict[int, str]:
        """Display names of the current members, by person id."""
        return {member.person_id: member.name for member in self.members}

    @property
    def named(self) -> dict[int, str]:
        """Display names of the current members and of attendees whose term has since ended, by person id."""
        return self.names | self.former

    def recused(self, item: AgendaItem | None) -> set[int]:
        """Return the person ids of members recused from an item; empty if `item` is None."""
        if item is None:
            return set()
        return {recusal.person_id for recusal in self.recusals[item.id]} & {
            member.person_id for member in self.members
        }

    def aside(self, item: AgendaItem | None, motion: Motion | None = None) -> set[int]:
        """Return the person ids excluded from a vote: members recused from the item, and a recusal motion's target."""
        excluded = self.recused(item)
        if motion is not None and motion.target_id in self.names:
            excluded = excluded | {motion.target_id}
        return excluded

    def count(self, item: AgendaItem | None = None, motion: Motion | None = None) -> Count:
        """Return the head count for the quorum. For an item or motion, recused members are left out."""
        excluded = self.aside(item, motion)
        return rules.head_count(
            len(self.here.keys() - excluded),
            len(self.members) - len(excluded),
            self.session.quorum_share,
            third=self.session.third,
        )

    def entitled(self, item: AgendaItem, motion: Motion | None = None) -> list[Member]:
        """Return the members present who may vote on an item, or on one of its motions."""
        present = self.here
        excluded = self.aside(item, motion)
        return [
            member
            for member in self.members
            if member.person_id in present and member.person_id not in excluded
        ]

    def voters(self, motion: Motion) -> list[Member]:
        """Return the members present who may vote on a motion."""
        return self.entitled(self.item_of(motion), motion)

    def voted(self, motion: Motion) -> set[int]:
        """Return the person ids of those who have voted on a motion, by name or secretly."""
        return self.marks.get(motion.id, set()) | {vote.person_id for vote in self.votes.get(motion.id, ())}

    def list_votes(self, motion: Motion) -> list[Vote]:
        """Return a motion's named votes as corrected."""
        if not motion.corrected_choices:
            return self.votes.get(motion.id, [])
        choices = motion.corrected_choices.items()
        return [
            Vote(person, self.named[person], choice, 0) for person, choice in choices if choice in rules.VOTES
        ]

    def turn(self, motion: Motion) -> Member | None:
        """Return the member to call next in a roll call, or None if all have answered or been called twice."""
        voters = {member.person_id: member for member in self.voters(motion)}
        called = vote_rules.next_in_roll_call(
            list(voters), self.voted(motion), self.passes.get(motion.id, {})
        )
        return voters[called] if called is not None else None

    def item_of(self, motion: Motion) -> AgendaItem:
        return next(item for item in self.items if item.id == motion.item_id)

    def motions_on(self, item: AgendaItem) -> list[Motion]:
        """Return all of an item's motions in display order, with the deciding main motion or its parts last."""
        return sorted(
            (motion for motion in self.motions if motion.item_id == item.id),
            key=lambda motion: (
                motion.kind == "main" and motion.state not in ("amended", "split", "withdrawn", "fallen"),
                vote_rules.part_key(motion.part) if motion.kind == "main" else (),
                motion.number,
            ),
        )

    @property
    def current(self) -> AgendaItem | None:
        return next((item for item in self.items if item.state == "open"), None)

    @property
    def voting(self) -> Motion | None:
        return next((motion for motion in self.motions if motion.state == "voting"), None)

    def may_be_joined(self, item: AgendaItem) -> bool:
        """Return whether an item has a prescribed motion, no recusal and no request for a separate vote."""
        return item.purpose != rules.FREE and not item.separate and not self.recused(item)

    @property
    def joinable_items(self) -> list[AgendaItem]:
        """The waiting items that the chair may offer to take together."""
        return [item for item in self.items if item.state == "waiting" and self.may_be_joined(item)]

    @property
    def joined_items(self) -> list[AgendaItem]:
        """The items that the vote in progress covers, the open one first; empty unless it covers several."""
        first = self.current
        if first is None or self.voting is None or not self.may_be_joined(first):
            return []
        others = [item for item in self.joinable_items if item.taken_with == first.number]
        return [first, *others] if others else []

    def pending(self, item: AgendaItem) -> list[Motion]:
        """Return undecided motions in voting order: recusals, procedural, amendments, main motions."""
        waiting = [motion for motion in self.motions if motion.item_id == item.id and motion.state in PENDING]
        return sorted(waiting, key=lambda motion: (self.rank(motion), motion.number))

    def rank(self, motion: Motion) -> tuple[Any, ...]:
        """Return a motion's sort key in voting order; an amendment ranks just before the part it amends."""
        part = next((other.part for other in self.motions if other.id == motion.amends_id), motion.part)
        return vote_rules.rank(motion.kind, part)

    def before(self, motion: Motion) -> list[Motion]:
        """Return the pending motions that must be dealt with before `motion` can be put to the vote."""
        item = self.item_of(motion)
        return [
            other
            for other in self.pending(item)
            if self.rank(other) < self.rank(motion) and not self.is_moot(other)
        ]

    def is_moot(self, motion: Motion) -> bool:
        """Return whether this is a recusal motion whose target is already recused or no longer a member."""
        return motion.kind == "recuse" and (
            motion.target_id not in self.names or motion.target_id in self.recused(self.item_of(motion))
        )

    def may_be_secret(self, motion: Motion) -> bool:
        """Return whether the motion may be decided by secret vote."""
        return vote_rules.may_be_secret(motion.kind, self.item_of(motion).purpose)

    def clauses(self, motion: Motion) -> list[tuple[int, str]]:
        """Return (offset, following clause) wherever a motion can be divided; empty if it cannot be now."""
        item = self.item_of(motion)
        is_free_motion = motion.kind == "main" and motion.state == "seconded" and item.purpose == rules.FREE
        if not is_free_motion or any(other.amends_id == motion.id for other in self.pending(item)):
            return []
        text = typed_text(motion)
        offsets = vote_rules.find_split_points(text)
        return [(start, text[start:end].strip()) for start, end in pairwise([*offsets, len(text)])]

    def mains(self, item: AgendaItem) -> list[Motion]:
        """Return an item's pending main motions: one, or the parts of a divided one."""
        return [motion for motion in self.pending(item) if motion.kind == "main"]

    def main_motion(self, item: AgendaItem) -> Motion | None:
        return next(iter(self.mains(item)), None)

    def decisive(self) -> list[tuple[AgendaItem, Motion, str]]:
        """Return (item, motion, outcome) for each deciding motion; outcomes are those of `choice_of`."""
        decisions = []
        for item in self.items:
            for motion in self.motions_on(item):
                choice = choice_of(motion)
                if choice is not None:
                    decisions.append((item, motion, choice))
        return decisions

    def overtaken(self, item: AgendaItem) -> bool:
        """Return whether an item was postponed because its subject changed or ended while it was open."""
        return any(
            motion.state == "lapsed" and motion.reason == rules.OVERTAKEN for motion in self.motions_on(item)
        )

    @property
    def just_overtaken(self) -> AgendaItem | None:
        """The most recently ended item if it was postponed because its subject changed, otherwise None."""
        ended = [item for item in self.items if item.state in ("decided", "put_off")]
        last = max(ended, key=lambda item: (item.state_since, item.number), default=None)
        return last if last is not None and self.overtaken(last) else None


def choice_of(motion: Motion) -> str | None:
    """Return `carry`, `lose`, `defer`, `refer`, `to_office` or `to_residents`; None if not decisive."""
    if motion.kind not in DECISIVE:
        return None
    if motion.state == "carried":
        return {"main": "carry", "defer": "defer", "refer": "refer"}.get(motion.kind)
    if motion.state == "lost" and motion.kind == "main" and motion.reduced_to is None:
        return "lose"
    if motion.state in ("to_office", "granted", "denied"):
        return "to_office"  # the sub-district's ruling is not the session's decision
    return motion.state if motion.state == "to_residents" else None


def typed_text(motion: Motion) -> str:
    """Return a motion's Chinese text, from which its hash is computed."""
    return format_message(motion.text, json.loads(motion.text_facts), "zh")


def load_session_state(session: CouncilSession) -> SessionState:
    items = db.session.scalars(*_select_items(session.id)).all()
    motions = db.session.scalars(*_select_motions(session.id)).all()
    return load_state_with(session, items, motions)


def load_state_with(
    session: CouncilSession, items: Sequence[AgendaItem], motions: Sequence[Motion]
) -> SessionState:
    """Load the rest of a session's state around items and motions that the caller already has."""
    members = member_queries.members_of(session)
    names = {member.person_id: member.name for member in members}
    attendance = list(queries.attendance(session.id))
    former = sorted({record.person_id for record in attendance} - names.keys())
    return SessionState(
        session,
        members,
        attendance,
        list(items),
        _load_recusals(session.id, names),
        list(motions),
        *_load_voting_data(session.id, names),
        former=people_queries.names(former) if former else {},
    )


def build_initial_state(session: CouncilSession, items: list[AgendaItem]) -> SessionState:
    """A session just convened has members and recusals, but no attendance, motions or votes."""
    members = member_queries.members_of(session)
    names = {member.person_id: member.name for member in members}
    return SessionState(session, members, [], items, _load_recusals(session.id, names), [], {})


@built_once
def _select_items(session_id: int) -> Select[AgendaItem]:
    return select(AgendaItem).where(AgendaItem.session_id == session_id).order_by(AgendaItem.number)


@built_once
def _select_motions(session_id: int) -> Select[Motion]:
    return select(Motion).where(Motion.session_id == session_id).order_by(Motion.number)


def _load_recusals(session_id: int, names: Mapping[int, str]) -> dict[int, list[RecusedMember]]:
    by_item: dict[int, list[RecusedMember]] = defaultdict(list)
    for item_id, person_id, name, source, reason in db.session.execute(*_select_recusals(session_id)):
        by_item[item_id].append(RecusedMember(person_id, names.get(person_id, name), source, reason))
    return by_item


@built_once
def _select_recusals(session_id: int) -> Select[*tuple[Any, ...]]:
    return (
        select(Recusal.item_id, Recusal.person_id, Person.public_name, Recusal.source, Recusal.reason)
        .join(AgendaItem, AgendaItem.id == Recusal.item_id)
        .join(Person, Person.id == Recusal.person_id)
        .where(AgendaItem.session_id == session_id)
        .order_by(Recusal.id)
    )


def _load_voting_data(
    session_id: int, names: Mapping[int, str]
) -> tuple[
    dict[int, list[Vote]], dict[int, set[int]], dict[int, dict[int, int]], set[int], list[SpeechSummary]
]:
    """Load a council session's voting data in one query.

    Returns (named votes, ids of secret voters, missed roll calls per person), each keyed by motion id, then the ids
    of excused members and the speeches on the open item.
    """
    votes: dict[int, list[Vote]] = defaultdict(list)
    marks: dict[int, set[int]] = defaultdict(set)
    passes: dict[int, dict[int, int]] = defaultdict(dict)
    excused: set[int] = set()
    speeches: list[SpeechSummary] = []
    rows = db.session.execute(*_select_voting_data(session_id))
    for row_kind, motion_id, person_id, name, choice, number, _place in rows:
        if row_kind == "vote":
            votes[motion_id].append(Vote(person_id, names.get(person_id, name), choice, number))
        elif row_kind == "mark":
            marks[motion_id].add(person_id)
        elif row_kind == "apology":
            excused.add(person_id)
        elif row_kind == "speech":
            speeches.append(SpeechSummary(motion_id, names.get(person_id, name), choice))
        else:
            passes[motion_id][person_id] = max(number, passes[motion_id].get(person_id, 0))
    return votes, marks, passes, excused, speeches


@built_once
def _select_voting_data(session_id: int) -> CompoundSelect[*tuple[Any, ...]]:
    """Build one union query for a session's votes, secret-vote marks, roll-call passes, apologies and speeches."""
    cast = _select_motion_rows(
        CouncilVote, "vote", CouncilVote.choice, CouncilVote.entered_by, CouncilVote.id
    )
    marked = _select_motion_rows(SecretMark, "mark", literal(""), literal(0), literal(0))
    passed = _select_motion_rows(RollPass, "pass", literal(""), RollPass.round, literal(0))
    parts = [part.where(Motion.session_id == session_id) for part in (cast, marked, passed)]
    return union_all(*parts, _select_apologies(session_id), _select_speeches(session_id)).order_by(
        "place", "motion_id", "person_id"
    )


def _select_apologies(session_id: int) -> Select[*tuple[Any, ...]]:
    """Select a meeting's apologies for absence.

    The rows are padded to the columns of the union that also loads the votes.
    """
    return (
        select(literal("apology"), literal(0), Apology.person_id, Person.public_name)
        .add_columns(literal(""), literal(0), literal(0))
        .join(Person, Person.id == Apology.person_id)
        .where(Apology.session_id == session_id)
    )


def _select_speeches(session_id: int) -> Select[*tuple[Any, ...]]:
    """Select the open item's current and finished speeches, padded to the columns of the vote union."""
    return (
        select(literal("speech"), Speech.number, Speech.person_id, Person.public_name)
        .add_columns(Speech.said, literal(0), Speech.number)
        .join(Person, Person.id == Speech.person_id)
        .join(AgendaItem, AgendaItem.id == Speech.item_id)
        .where(Speech.session_id == session_id, AgendaItem.state == "open")
        .where(Speech.kind == "speech", Speech.given_at.is_not(None))
    )


def _select_motion_rows(
    table: Any, row_kind: str, choice: Any, number: Any, position: Any
) -> Select[*tuple[Any, ...]]:
    """Build a query over `table` (votes, secret-vote marks or missed roll calls) with the common columns of the
    union that loads a council session's voting data. `row_kind` tags the rows, and `position` orders them.
    """
    return (
        select(
            literal(row_kind).label("what"),
            table.motion_id.label("motion_id"),
            table.person_id.label("person_id"),
            Person.public_name.label("name"),
            choice.label("choice"),
            number.label("number"),
            position.label("place"),
        )
        .join(Motion, Motion.id == table.motion_id)
        .join(Person, Person.id == table.person_id)
    )
