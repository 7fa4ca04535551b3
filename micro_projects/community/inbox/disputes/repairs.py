"""Whether the fact behind an upheld dispute has changed."""

from __future__ import annotations

from datetime import date

from sqlalchemy import ColumnElement, select

from micro_projects.community.inbox import hookspecs
from micro_projects.community.inbox.disputes.models import AWAITS_REPAIR, OwnDispute
from micro_projects.community.inbox.disputes.queries import OwnRecord, find_last_flat, list_records
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.roll.flat_queries import list_housemates
from micro_projects.community.people.rules import ROLES
from micro_projects.extensions import db


def list_unrepaired(*conditions: ColumnElement[bool]) -> list[OwnRecord]:
    return list_records(AWAITS_REPAIR, *conditions)


def describe_person(dispute: OwnDispute) -> str:
    """Return whose record must be put right. Whoever typed a paper is not told who disputed it."""
    if dispute.paper_id:
        return ""
    name = people_queries.names([dispute.person_id])[dispute.person_id]
    return f"{name} {find_last_flat(dispute.person_id) or ''}".strip()


def is_settled(record: OwnRecord) -> bool:
    """Return whether nothing is left to correct. A secret ballot cannot be taken out of the box."""
    return record.kind == "ballot" or has_changed(record)


def has_changed(record: OwnRecord) -> bool:
    """Compare what the notification told its reader with what is recorded now."""
    person_id, facts = record.letter.person_id, record.facts
    assert record.dispute is not None
    match record.kind:
        case "roll":
            entry = people_queries.entry_of(person_id)
            return entry is not None and entry.place_id == facts["place_id"]
        case "flat":
            return bool(len(list_housemates(person_id)) != facts["count"])
        case "seat" | "role":
            return _is_back_in_office(record)
        case "account":  # recovered or reset anew
            later = list_records(Notification.person_id == person_id, Notification.at > record.dispute.at)
            return any(other.kind == "account" for other in later)
        case "ballot":
            return False
    return hookspecs.has_record_changed(
        record.kind, person_id, record.code, facts | {"msgid": record.letter.msgid}
    )


def _is_back_in_office(record: OwnRecord) -> bool:
    ended_on = date.fromisoformat(record.facts["day"]["day"][:10])
    label = record.facts["role"]["said"][0]["msgid"] if record.kind == "role" else ROLES["council_member"]
    query = select(RoleHolding.role).filter_by(
        person_id=record.letter.person_id, place_id=record.facts["place_id"]
    )
    query = query.where(
        RoleHolding.until_on.is_(None) | (RoleHolding.until_on > ended_on), ~RoleHolding.acting
    )
    query = query.where(RoleHolding.until_on.is_distinct_from(RoleHolding.from_on))  # a cancelled renewal
    return any(ROLES[role] == label for role in db.session.scalars(query))
