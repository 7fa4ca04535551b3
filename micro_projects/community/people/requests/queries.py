"""Queries for residents' requests, and for matching self-service details against the roll."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.identity import IdentityDetails, phone_forms
from micro_projects.community.people.invitations.queries import find_person
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.community.people.requests import rules
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


def confirmed_by_roll(said: IdentityDetails, now: datetime) -> int | None:
    """Return the id of the resident whose ID number, name and phone all match and who may be sent an activation
    code, or None.

    A match does not prove identity. Role holders, accounts with two-step verification and accounts whose phone
    number was just changed go through staff.
    """
    person_id = queries.person_with("national_id", said.national_id)
    if (
        person_id is None
        or queries.entry_of(person_id) is None
        or activation_queries.ties([person_id], now)[person_id].roles
    ):
        return None
    account = db.session.get(Account, person_id)
    if (account and account.closed_at) or queries.has_two_step(person_id):
        return None
    return person_id if is_known(person_id, said) and not find_recent_phone_change(person_id, now) else None


def find_recent_phone_change(person_id: int, now: datetime) -> datetime | None:
    """Return when anyone last changed an account's phone number, if that was within `rules.NEW_PHONE_WAIT`."""
    query = select(func.max(AuditEntry.at)).where(
        AuditEntry.person_id == person_id,
        AuditEntry.subject_id.is_(None),
        AuditEntry.act == "people.change_phone",
        AuditEntry.at > now - rules.NEW_PHONE_WAIT,
    )
    by_staff = select(Account.phone_corrected_at).where(
        Account.person_id == person_id, Account.phone_corrected_at > now - rules.NEW_PHONE_WAIT
    )
    return max(filter(None, db.session.scalars(query.union_all(by_staff))), default=None)


def is_known(person_id: int, said: IdentityDetails) -> bool:
    """Return whether the given name and phone number match the person's stored ones."""
    name = queries.secret(person_id, "name") or ""
    phone = queries.secret(person_id, "phone") or ""
    same_phone = bool(phone_forms(phone) & phone_forms(said.phone))
    return same_phone and bare(name) == bare(said.name)


def has_id_number(person_id: int) -> bool:
    query = select(PersonSecret.id).where(
        PersonSecret.person_id == person_id, PersonSecret.kind == "national_id"
    )
    return db.session.scalar(query) is not None


def by_mac(mac: bytes) -> PersonRequest | None:
    return db.session.scalar(select(PersonRequest).where(PersonRequest.mac == mac))


def waiting(place_id: int, limit: int = rules.MOST_WAITING) -> Sequence[PersonRequest]:
    query = select(PersonRequest).where(
        PersonRequest.place_id == place_id, PersonRequest.decided_at.is_(None)
    )
    return db.session.scalars(query.order_by(PersonRequest.id).limit(limit)).all()


def count_undecided(place_id: int) -> int:
    query = select(func.count()).where(PersonRequest.place_id == place_id, PersonRequest.decided_at.is_(None))
    return db.session.scalar(query) or 0


class RequestBacklog(NamedTuple):
    code: str
    name: str
    number: int
    since: datetime


def list_backlogs(paths: Sequence[str]) -> list[RequestBacklog]:
    """Return each community with undecided requests, their count and the oldest one's time."""
    return [RequestBacklog(*row) for row in db.session.execute(*_select_backlogs(paths))] if paths else []


@built_once
def _select_backlogs(below: Sequence[str]) -> Select[str, str, int, datetime]:
    return (
        select(Place.code, Place.name, func.count(), func.min(PersonRequest.asked_at))
        .join(Place, Place.id == PersonRequest.place_id)
        .where(PersonRequest.decided_at.is_(None))
        .where(in_or_below(Place.path, below))
        .group_by(Place.code, Place.name)
        .order_by(Place.code)
    )


def request_(token: str, place_id: int) -> PersonRequest:
    query = select(PersonRequest).where(PersonRequest.token == token, PersonRequest.place_id == place_id)
    return require_found(db.session.scalar(query), rules.NO_REQUEST)


def decrypt_form_data(request: PersonRequest) -> dict[str, str]:
    """Return a request's decrypted form data; empty once it is decided, or its key is lost."""
    if request.wrapped is None or request.sealed is None:
        return {}
    form_data: dict[str, str] = json.loads(
        queries.vault().open(request.wrapped, "request", request.sealed) or "{}"
    )
    return form_data


def find_requester(request: PersonRequest) -> int | None:
    """Return the requester's person id, from their account or the submitted details; None if unknown."""
    if request.person_id or not (details := decrypt_form_data(request)):
        return request.person_id
    if "national_id" in details:
        return queries.person_with("national_id", details["national_id"])
    return find_person(
        request.place_id, details.get("name", ""), details.get("phone", ""), details.get("household", "")
    )


class RequesterDetails(NamedTuple):
    name: str
    phone: str
    household: str
    place: str
    login: str


def load_requester_details(person_id: int) -> RequesterDetails:
    """Return a person's decrypted name and phone, household, community and login; unknown values are ""."""
    entry = queries.my_entry(person_id)
    account = db.session.get(Account, person_id)
    return RequesterDetails(
        queries.secret(person_id, "name") or "",
        queries.secret(person_id, "phone") or "",
        entry.household if entry else "",
        entry.community if entry else "",
        account.login if account else "",
    )
