"""Load the records of an ended session, from which its minutes are drafted."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.observers import queries as observer_queries
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals.queries import OpenChallenge
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions import state as session_state
from micro_projects.deliberation.council.sessions.models import CouncilSession, QuorumCheck
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.deliberation.council.speeches import queries as speech_queries
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import Sentence

QUORUM = {"session.quorum_lost": False, "session.quorum_back": True}


class QuorumChange(NamedTuple):
    """A moment at which an open session lost or regained its quorum."""

    at: datetime
    met: bool
    present: int
    needed: int


@dataclass(frozen=True, slots=True)
class Record:
    hall: SessionState
    place: str
    chair: str
    checks: Sequence[QuorumCheck]
    speeches: Sequence[Speech]
    challenges: Sequence[OpenChallenge]
    quorum: Sequence[QuorumChange]
    noted: frozenset[tuple[int, int]]
    """(item number, person id) of each recusal that the chair recorded on a member's behalf."""
    observers: int
    """Number of observers with a seat. Their names are not published."""
    paper: PaperRecord | None = None
    """The confirmed record of a session held on paper."""
    postponed_states: Mapping[int, str] = field(default_factory=dict)
    """The state of each postponed item's proposal, by item number."""
    added: Sequence[int] = ()
    """The attendees whom a correction added."""
    remarks: Sequence[Sentence] = ()
    """What became of the votes of those whom a correction removed."""
    lists_replaced_motions: bool = False
    """Older minutes of a paper record name the motion that a reduction replaced. Their paragraphs must line up."""

    @property
    def paper_attendees(self) -> list[int]:
        """The attendees of a paper record, in its order."""
        assert self.paper is not None
        came = self.hall.came
        return [
            person
            for person in dict.fromkeys([*self.paper.proceedings.attendance, *self.added])
            if person in came
        ]


def read(session: CouncilSession, hall: session_state.SessionState | None = None) -> Record:
    """Load the `Record` for drafting a session's minutes. Pass `hall` to reuse an already loaded session state."""
    observers = observer_queries.observers(session)
    paper = find_record(session.id)
    hall = hall or session_state.load_session_state(session)
    return Record(
        hall=hall,
        place=db.session.get_one(Place, session.place_id).name,
        chair=queries.name(session.chair_id),
        checks=queries.checks(session.id),
        speeches=speech_queries.speeches(session.id),
        challenges=recusal_queries.challenges_in(session.id),
        quorum=_load_quorum_changes(session),
        noted=_load_recusals_entered_by_others(session),
        observers=sum(observer.seat is not None for observer in observers),
        paper=paper if paper and paper.confirmed else None,
        postponed_states=_load_postponed_states(hall),
    )


def _load_postponed_states(hall: SessionState) -> dict[int, str]:
    numbers = {
        item.subject_id: item.number
        for item in hall.items
        if (item.subject_kind, item.state) == ("proposal", "put_off")
    }
    query = select(Proposal.id, Proposal.state).where(Proposal.id.in_(numbers))
    return (
        {numbers[proposal_id]: state for proposal_id, state in db.session.execute(query)} if numbers else {}
    )


def _load_audit_entries(
    session: CouncilSession, acts: Collection[str]
) -> list[tuple[AuditEntry, dict[str, Any]]]:
    """Return a session's audit trail entries for these actions, in order, each with its decoded facts."""
    query = (
        select(AuditEntry)
        .where(
            AuditEntry.subject_id == session.id,
            AuditEntry.subject_kind == session.ref.kind,
            AuditEntry.act.in_(acts),
        )
        .order_by(AuditEntry.id)
    )
    return [(entry, json.loads(entry.facts)) for entry in db.session.scalars(query)]


def _load_quorum_changes(session: CouncilSession) -> list[QuorumChange]:
    return [
        QuorumChange(entry.at, QUORUM[entry.act], facts["present"], facts["needed"])
        for entry, facts in _load_audit_entries(session, QUORUM)
    ]


def _load_recusals_entered_by_others(session: CouncilSession) -> frozenset[tuple[int, int]]:
    """Return (item number, person id) for each recusal that someone else entered on the member's behalf."""
    return frozenset(
        (facts["item"], facts["person"])
        for entry, facts in _load_audit_entries(session, ("session.recuse",))
        if entry.person_id != facts["person"]
    )
