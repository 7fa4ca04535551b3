"""Queries for invitation codes, and for recognising residents who have no ID number."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.identity import Newcomer, match_people
from micro_projects.community.people.invitations.models import ResidentInvitation
from micro_projects.community.people.matching import fold_name
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats
from micro_projects.extensions import db
from micro_projects.kernel import base32


def _select_valid(now: datetime) -> Select[ResidentInvitation]:
    row = ResidentInvitation
    return select(row).where(row.used_at.is_(None), row.revoked_at.is_(None), row.expires_at > now)


def find_valid(code: str, now: datetime) -> ResidentInvitation | None:
    mac = activation_queries.mac(base32.normalize_code(code))
    return db.session.scalar(_select_valid(now).where(ResidentInvitation.mac == mac))


def is_invitation(mac: bytes) -> bool:
    """Return whether a code's hash is that of an invitation, used or not."""
    return db.session.scalar(select(ResidentInvitation.id).where(ResidentInvitation.mac == mac)) is not None


def is_listed_as(person_id: int, name: str, household: str) -> bool:
    entry = people_queries.entry_of(person_id)
    has_name = fold_name(people_queries.secret(person_id, "name") or "") == fold_name(name)
    return has_name and entry is not None and compare_flats(household, entry.household) is FlatMatch.SAME


def list_valid(place_id: int, now: datetime) -> Sequence[ResidentInvitation]:
    return db.session.scalars(_select_valid(now).where(ResidentInvitation.place_id == place_id)).all()


def count_used(place_id: int) -> int:
    query = select(func.count(ResidentInvitation.used_at)).where(ResidentInvitation.place_id == place_id)
    return (db.session.scalar(query) or 0) + _count_audit_entries(place_id, "people.spend_invitation")


def has_imported_list(place_id: int) -> bool:
    return _count_audit_entries(place_id, "people.import_roll") > 0


def _count_audit_entries(place_id: int, act: str) -> int:
    query = select(func.count()).where(
        AuditEntry.subject_id.is_(None), AuditEntry.place_id == place_id, AuditEntry.act == act
    )
    return db.session.scalar(query) or 0


def find_person(place_id: int, name: str, phone: str, household: str) -> int | None:
    """Return the person with this name and either this phone number or this household."""
    if person_id := match_people([Newcomer(name, phone=phone)])[0]:
        return person_id
    namesakes = find_namesakes(place_id, [name])[name]
    return next(
        (row.person_id for row in namesakes if compare_flats(household, row.flat) is FlatMatch.SAME), None
    )
