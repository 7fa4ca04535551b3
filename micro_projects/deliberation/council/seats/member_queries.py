"""Queries on a session's members: the council members in office, or those on its standing committee."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Executable, Select, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    Challenge,
    CouncilSession,
    Recusal,
)
from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.extensions import db


def members_of(session: CouncilSession) -> list[Member]:
    """Return the members in office on the session's day; for a committee session, only the committee's members."""
    in_office = queries.members(session.place_id, queries.day_of(session))
    if session.committee_id is None:
        return in_office
    committee_ids = committee_queries.member_ids(session.committee_id)
    return [member for member in in_office if member.person_id in committee_ids]


def names_in(session: CouncilSession) -> dict[int, str]:
    return {member.person_id: member.name for member in members_of(session)}


def signers(session: CouncilSession, round_: int) -> list[queries.SignLine]:
    """Return the signers of a session's minutes in one signing round, with the names used in the minutes."""
    lines = [line for line in queries.sign_lines(session.id) if line.round == round_]
    names = names_in(session)
    return [line._replace(name=names.get(line.person_id, line.name)) for line in lines]


def last_attended(place_id: int, person_id: int) -> CouncilSession | None:
    """Return the latest opened session in a community that the person attended, or None."""
    came = exists().where(Attendance.session_id == CouncilSession.id, Attendance.person_id == person_id)
    query = select(CouncilSession).join(SubjectRow, SubjectRow.id == CouncilSession.id)
    query = query.where(SubjectRow.place_id == place_id, SubjectRow.kind == CouncilSession.KIND)
    query = query.where(CouncilSession.opened_at.is_not(None), came)
    return db.session.scalar(query.order_by(CouncilSession.starts_at.desc()).limit(1))


class UpcomingRecusal(NamedTuple):
    session: str
    starts_at: datetime
    number: int
    title: str
    title_facts: str
    source: str
    reason: str


def list_upcoming_recusals(place_id: int, person_id: int) -> list[UpcomingRecusal]:
    return [
        UpcomingRecusal(*row) for row in db.session.execute(*_select_upcoming_recusals(place_id, person_id))
    ]


@built_once
def _select_upcoming_recusals(
    place_id: int, person_id: int
) -> Select[str, datetime, int, str, str, str, str]:
    return (
        select(
            SubjectRow.code,
            CouncilSession.starts_at,
            AgendaItem.number,
            AgendaItem.title,
            AgendaItem.title_facts,
            Recusal.source,
            Recusal.reason,
        )
        .join(AgendaItem, AgendaItem.id == Recusal.item_id)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(
            SubjectRow.place_id == place_id,
            Recusal.person_id == person_id,
            CouncilSession.state.in_(queries.LIVE),
        )
        .order_by(CouncilSession.starts_at, AgendaItem.number)
    )


def challenged(person_id: int) -> list[tuple[str, int, datetime]]:
    """Return (session code, item number, start time) for each open recusal challenge against a person."""
    return [(row[0], row[1], row[2]) for row in db.session.execute(*_select_open_challenges(person_id))]


@built_once
def _select_open_challenges(person_id: int) -> Executable:
    query = (
        select(SubjectRow.code, AgendaItem.number, CouncilSession.starts_at)
        .join(CouncilSession, CouncilSession.id == SubjectRow.id)
        .join(AgendaItem, AgendaItem.session_id == CouncilSession.id)
        .join(Challenge, Challenge.item_id == AgendaItem.id)
        .where(
            Challenge.person_id == person_id,
            Challenge.state == "open",
            CouncilSession.state.in_(queries.LIVE),
        )
        .distinct()
    )
    return query
