"""Integrity checks on seats and the standing committee, run by the `doctor` command."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from sqlalchemy import and_, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RoleHolding
from micro_projects.deliberation.council.committee.models import CommitteeReport, StandingCommittee
from micro_projects.deliberation.council.committee.rules import REPORT, SET
from micro_projects.deliberation.council.seats import queries
from micro_projects.deliberation.council.seats.models import CouncilMember, CouncilSeat, Vacancy
from micro_projects.deliberation.council.seats.rules import LATEST
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE

SEATS = "council seats"
COMMITTEE = "standing committee"


def one_on_a_seat() -> Iterator[Finding]:
    """Yield a finding for each pair of overlapping terms on one seat."""
    member_a = aliased(CouncilMember)
    member_b = aliased(CouncilMember)
    term_a = aliased(RoleHolding)
    term_b = aliased(RoleHolding)
    query = (
        select(CouncilSeat.number, CouncilSeat.place_id)
        .join(member_a, member_a.seat_id == CouncilSeat.id)
        .join(member_b, and_(member_b.seat_id == member_a.seat_id, member_b.holding_id > member_a.holding_id))
        .join(term_a, term_a.id == member_a.holding_id)
        .join(term_b, term_b.id == member_b.holding_id)
        .where(
            term_a.from_on < func.coalesce(term_b.until_on, LATEST),
            term_b.from_on < func.coalesce(term_a.until_on, LATEST),
            or_(term_a.until_on.is_(None), term_a.until_on > term_a.from_on),
            or_(term_b.until_on.is_(None), term_b.until_on > term_b.from_on),
        )
    )
    for number, place_id in db.session.execute(query):
        yield Finding(SEATS, f"seat {number} of area {place_id} is held by two members at the same time")


def vacancies() -> Iterator[Finding]:
    """Yield a finding for each seat empty for over a day without a vacancy record, or occupied with one still open."""
    today = now().astimezone(ZONE).date()
    for empty in queries.list_unrecorded_vacancies(today - timedelta(days=1)):
        yield Finding(
            SEATS, f"seat {empty.seat_id} has been empty since {empty.since_on}, but no vacancy is recorded"
        )
    sits = exists().where(
        CouncilMember.seat_id == Vacancy.seat_id,
        RoleHolding.id == CouncilMember.holding_id,
        RoleHolding.from_on >= Vacancy.since_on,
        or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > RoleHolding.from_on),
    )
    query = select(Vacancy.seat_id, Vacancy.since_on).where(Vacancy.filled_at.is_(None), sits)
    for seat_id, since in db.session.execute(query):
        yield Finding(SEATS, f"seat {seat_id} is recorded as vacant since {since}, but has been filled")


def set_by_motion() -> Iterator[Finding]:
    """Yield a finding for each current or former standing committee that no carried motion established."""
    carried = exists().where(
        AgendaItem.subject_id == StandingCommittee.id,
        AgendaItem.purpose == SET,
        Motion.item_id == AgendaItem.id,
        Motion.state.in_(("carried", "granted", "voided")),
    )
    query = select(SubjectRow.code).join(StandingCommittee, StandingCommittee.id == SubjectRow.id)
    query = query.where(StandingCommittee.state.in_(("in_force", "replaced")), ~carried)
    for code in db.session.scalars(query):
        yield Finding(COMMITTEE, f"committee {code} is in force without a motion of the council")


def reported() -> Iterator[Finding]:
    """Yield a finding for each committee session whose decisions were left off the next council session's agenda."""
    earlier = aliased(SubjectRow)
    met = aliased(SubjectRow)
    council = aliased(CouncilSession)
    decided = exists().where(AgendaItem.session_id == CouncilSession.id, AgendaItem.state == "decided")
    listed = exists().where(AgendaItem.subject_id == CouncilSession.id, AgendaItem.purpose == REPORT)
    heard = exists().where(CommitteeReport.session_id == CouncilSession.id)
    met_since = exists().where(
        council.id == met.id,
        council.form == "council",
        council.state != "cancelled",
        council.convened_at >= CouncilSession.ended_at,
        met.place_id == earlier.place_id,
    )
    query = select(earlier.code).join(CouncilSession, CouncilSession.id == earlier.id)
    query = query.where(CouncilSession.form == "committee", decided, ~listed, ~heard, met_since)
    for code in db.session.scalars(query):
        yield Finding(
            COMMITTEE,
            f"committee session {code}: its decisions were not reported to the next council session",
        )
