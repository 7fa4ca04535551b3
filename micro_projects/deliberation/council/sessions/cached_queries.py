"""Cached SQL statements that `queries` runs on nearly every session page."""

from __future__ import annotations

from datetime import date
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.minutes.models import Signature, Signer
from micro_projects.deliberation.council.seats.models import CouncilSeat
from micro_projects.deliberation.council.sessions.models import Attendance, CouncilMember, CouncilSession


@built_once
def members(place_id: int, on: date) -> Select[*tuple[Any, ...]]:
    return (
        select(
            Person.id,
            Person.token,
            Person.public_name,
            RoleHolding.from_on,
            RoleHolding.until_on,
            func.coalesce(CouncilSeat.name, ""),
            func.coalesce(CouncilMember.chosen, ""),
            func.coalesce(CouncilSeat.number, 0),
        )
        .join(RoleHolding, RoleHolding.person_id == Person.id)
        .outerjoin(CouncilMember, CouncilMember.holding_id == RoleHolding.id)
        .outerjoin(CouncilSeat, CouncilSeat.id == CouncilMember.seat_id)
        .where(RoleHolding.role == "council_member", RoleHolding.place_id == place_id, in_force(on))
        .order_by(func.coalesce(CouncilSeat.number, 10_000), RoleHolding.id)
    )


@built_once
def session_and_place(code: str) -> Select[CouncilSession, Place]:
    return (
        select(CouncilSession, Place)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(SubjectRow.kind == "session", SubjectRow.code == code)
        .options(
            undefer(CouncilSession.cancelled_reason_told),
            undefer(CouncilSession.ruleset_json),
            undefer(CouncilSession.has_departures),
        )
    )


@built_once
def attendance(session_id: int) -> Select[Attendance]:
    return select(Attendance).where(Attendance.session_id == session_id).order_by(Attendance.id)


@built_once
def sign_lines(session_id: int) -> Select[*tuple[Any, ...]]:
    """Build the query for the signers of a session's minutes in all rounds, each with their latest signature."""
    newest = (
        select(Signature.person_id, func.max(Signature.id).label("id"))
        .where(Signature.session_id == session_id)
        .group_by(Signature.person_id)
        .subquery()
    )
    return (
        select(Person.id, Person.public_name, Signer.part, Signer.round, Signature.at, Signature.text_hash)
        .join(Signer, Signer.person_id == Person.id)
        .outerjoin(newest, newest.c.person_id == Person.id)
        .outerjoin(Signature, Signature.id == newest.c.id)
        .where(Signer.session_id == session_id)
        .order_by(Signer.round, Signer.id)
    )
