"""The rotation (轮值) of the members who sign minutes: whoever has waited longest is next, then seat order."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.minutes.models import Minutes, Signer
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


def sort_by_turn(
    place_id: int, members: Sequence[Member], *, before: CouncilSession | None = None
) -> list[Member]:
    """Return the members in the order of their turns: now, or as it stood `before` a meeting's minutes."""
    query = (
        select(Signer.person_id, func.max(Signer.id))
        .join_from(Signer, Minutes, Minutes.session_id == Signer.session_id)
        .join(SubjectRow, SubjectRow.id == Signer.session_id)
        .where(SubjectRow.place_id == place_id, SubjectRow.kind == CouncilSession.KIND)
        .where(Minutes.by_rotation, Signer.part == "member")
        .group_by(Signer.person_id)
    )
    if before:
        first_signer = select(func.min(Signer.id)).where(Signer.session_id == before.id).correlate(None)
        query = query.where(Signer.id < first_signer.scalar_subquery())
    last_turns = {row[0]: row[1] for row in db.session.execute(query)}
    return sorted(members, key=lambda member: last_turns.get(member.person_id, 0))


def choose_signers(state: SessionState, now: datetime) -> list[int]:
    """Return the attendees whose turn it is. An absent member keeps their place for the next meeting.

    After a missed deadline, whoever has signed stays, and the next in turn replaces whoever has not.
    """
    session = state.session
    in_office = {
        member.person_id for member in queries.members(session.place_id, now.astimezone(ZONE).date())
    }
    lines = queries.sign_lines(session.id)
    asked = {line.person_id for line in lines}
    signed = {line.person_id for line in lines if line.at}
    in_turn = [member.person_id for member in sort_by_turn(session.place_id, state.members, before=session)]
    attendees = [
        person_id
        for person_id in dict.fromkeys([*in_turn, *state.came])
        if person_id in state.there and person_id != session.chair_id
    ]
    attendees.sort(key=lambda person: (person not in signed, person not in in_office, person in asked))
    return attendees[: rules.SIGNERS]
