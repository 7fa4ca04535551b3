"""Disputes, and who may raise or examine one."""

from __future__ import annotations

import json
from collections.abc import Sequence
from hashlib import sha256

from sqlalchemy import (
    select,
)

from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.disputes.queries import Examiners, choose_examiners, list_records
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.office_queries import load_barred_signers, load_reset_waits
from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.seats.member_queries import names_in
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.rules import VOTES
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.extensions import db


def list_disputes(session_id: int) -> Sequence[RecordDispute]:
    return db.session.scalars(
        select(RecordDispute).filter_by(session_id=session_id).order_by(RecordDispute.id)
    ).all()


def is_listed(record: PaperRecord | None, person_id: int) -> bool:
    """Return whether a confirmed record lists a person as present, even as the one who confirmed it."""
    return record is not None and record.confirmed and person_id in record.proceedings.attendance


def is_moved(session: CouncilSession) -> bool:
    """Return whether a meeting was held early or on another day, by its record as corrected."""
    return any("announced" in departure.arguments for departure in list_departures(session.ref))


def is_off_plan(session: CouncilSession, record: PaperRecord) -> bool:
    """A correction can give the absent a say, but cannot take it away."""
    return record.is_off_plan or (bool(session.subject.is_corrected) and is_moved(session))


def may_dispute(session: CouncilSession, record: PaperRecord | None, person_id: int) -> bool:
    """Return whether a person is listed as present, or missed a meeting that was moved or recorded late."""
    if record is None or not record.confirmed:
        return False
    return is_listed(record, person_id) or (is_off_plan(session, record) and person_id in names_in(session))


def find_next(disputes: Sequence[RecordDispute]) -> RecordDispute | None:
    """Return the open dispute to decide: the oldest, those that wait for a correction last."""
    waiting = (dispute for dispute in disputes if dispute.outcome is None)
    return min(waiting, key=lambda dispute: (dispute.upheld_at is not None, dispute.id), default=None)


def find_examiners(
    scope: Scope, session: CouncilSession, record: PaperRecord, dispute: RecordDispute
) -> Examiners:
    """Return the officers who had no part in the meeting or else its members who had none in the record.

    Administrators, and accounts that somebody else has just set up, could have had a part under another name.
    """
    suspect = load_barred_signers(scope.now)
    barred = {dispute.person_id, record.entered_by, record.reviewed_by}
    admins = {person_id for person_id, until in suspect.items() if until is None}
    officers = barred.union(record.proceedings.attendance, admins, load_reset_waits(scope.actors, scope.now))
    members = barred.union(suspect, scope.actors.keys() - names_in(session))
    offices = [frozenset({"officer", "district"})]
    return choose_examiners(scope, session.place_id, offices, officers, members, dispute.proposed_by)


def hash_fact(session: CouncilSession, about: str, person_id: int) -> bytes | None:
    """Return the hash of what the record now says on one of `rules.SUBJECTS`."""
    if about == "text":
        return None
    fact: list[object] = [
        session.venue,
        *(at and at.timestamp() for at in (session.opened_at, session.ended_at)),
    ]
    if about != "setting":
        state = load_session_state(session)
        rows = [(0, key, "present") for key in state.load_attendees()]
        for motion in state.motions:
            cast = {vote.person_id: vote.choice for vote in state.votes.get(motion.id, ())}
            choices = motion.corrected_choices or cast
            rows += [(motion.id, key, choice) for key, choice in choices.items() if choice in VOTES]
        fact = [row for row in sorted(rows) if (row[1] == person_id) == (about == "own")]
    return sha256(json.dumps(fact).encode()).digest()


def has_changed(session: CouncilSession, dispute: RecordDispute) -> bool:
    """Return whether the disputed fact has changed or, without its hash, may have. A note mends nothing."""
    if dispute.fact_hash:
        return hash_fact(session, dispute.about, dispute.person_id) != dispute.fact_hash
    ignored = ("note",) if dispute.about == "text" else ("note", "minutes", "scan")
    corrections = (published.correction for published in list_published(session.code))
    return any(
        row.kind not in ignored and row.decided_at and row.decided_at >= dispute.at for row in corrections
    )


def list_marks(session: CouncilSession, *, on_paper: bool) -> list[str]:
    """Return what the minutes must say about their disputes, as message ids."""
    is_wrong = (OwnDispute.kind == "meeting") & (OwnDispute.outcome == "upheld")
    own = list_records(is_wrong, OwnDispute.place_id == session.place_id)
    marks = [record.repair for record in own if record.code == session.code]
    marks += [dispute.label for dispute in (list_disputes(session.id) if on_paper else ())]
    return list(dict.fromkeys(marks))
