"""Queries on role terms, and on passwords set by other people."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, func, null, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.people.rules import SET_BY_OTHERS, THEIRS_AFTER, TYPED_BY_OTHERS
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.web.formatting import ZONE


def load_barred_signers(now: datetime, only: int = 0) -> dict[int, datetime | None]:
    """Return who could sign a payment as two people, and until when: None for an administrator of any area."""
    query = _select_barred_signers(now - THEIRS_AFTER, now.astimezone(ZONE).date(), only, of_one=bool(only))
    rows = db.session.execute(*query).all()
    return {key: at and at + THEIRS_AFTER for key, at in sorted(rows, key=lambda row: row[1] is None)}


def list_administrators(now: datetime) -> set[int]:
    return {person_id for person_id, until in load_barred_signers(now).items() if until is None}


@built_once
def _select_barred_signers(since: datetime, today: date, person_id: int, *, of_one: bool) -> Executable:
    passwords = select(AuditEntry.on_behalf_of, func.max(AuditEntry.at)).where(
        AuditEntry.on_behalf_of.is_not(None),  # selects the small index
        AuditEntry.at > since,
        AuditEntry.act.in_(SET_BY_OTHERS),
    )
    administrators = select(RoleHolding.person_id, null()).where(RoleHolding.role == "admin", in_force(today))
    if of_one:
        passwords = passwords.where(AuditEntry.on_behalf_of == person_id)
        administrators = administrators.where(RoleHolding.person_id == person_id)
    return passwords.group_by(AuditEntry.on_behalf_of).union_all(administrators)


def list_resets(person_ids: Collection[int], since: datetime) -> list[tuple[int, datetime]]:
    """Return (person id, time) for each reset of these people's passwords after `since`, oldest first."""
    return [(row[0], row[1]) for row in db.session.execute(*_select_resets(list(person_ids), since))]


@built_once
def _select_resets(person_ids: Sequence[int], since: datetime) -> Executable:
    return (
        select(AuditEntry.on_behalf_of, AuditEntry.at)
        .where(AuditEntry.on_behalf_of.in_(person_ids), AuditEntry.at > since)
        .where(AuditEntry.act == "people.reset_password")
        .order_by(AuditEntry.at)
    )


def load_reset_waits(person_ids: Collection[int], now: datetime) -> dict[int, datetime]:
    """Return those of the people who cannot be a second person because of a password reset, and until when."""
    return {person_id: at + THEIRS_AFTER for person_id, at in list_resets(person_ids, now - THEIRS_AFTER)}


def follows_reset(resets: Iterable[tuple[int, datetime]], person_id: int, acted_at: datetime) -> bool:
    """Return whether a person acted while whoever reset their password could have been using it."""
    return any(owner == person_id and at <= acted_at < at + THEIRS_AFTER for owner, at in resets)


def password_typed_by_other(person_id: int) -> AuditEntry | None:
    """Return the audit entry in which staff typed the person's current password, or None if they did not."""
    query = select(AuditEntry).where(AuditEntry.on_behalf_of == person_id, AuditEntry.act.in_(SET_BY_OTHERS))
    last = max(db.session.scalars(query), key=lambda entry: entry.id, default=None)
    if last is None or last.person_id in (None, person_id) or last.act not in TYPED_BY_OTHERS:
        return None
    changed = select(AuditEntry.id).where(
        AuditEntry.person_id == person_id,
        AuditEntry.subject_id.is_(None),
        AuditEntry.id > last.id,
        AuditEntry.act == "people.change_password",
    )
    return None if db.session.scalar(changed.limit(1)) else last


def awaits_enrolment(person_id: int) -> bool:
    """Return whether a restore ended the person's password, and they have not had one since."""
    acts = (*SET_BY_OTHERS, "people.enrol_again", "people.end_password")
    query = select(AuditEntry.act).where(AuditEntry.on_behalf_of == person_id, AuditEntry.act.in_(acts))
    return db.session.scalar(query.order_by(AuditEntry.id.desc()).limit(1)) == "people.end_password"


def held_beside(holding: RoleHolding, on: date) -> bool:
    """Return whether another term of the same role in the same area is in force on the date `on`."""
    query = select(RoleHolding.id).where(
        RoleHolding.role == holding.role,
        RoleHolding.place_id == holding.place_id,
        RoleHolding.id != holding.id,
        in_force(on),
    )
    return db.session.scalar(query.limit(1)) is not None


def first_day_alone(holding: RoleHolding, since: date, before: date) -> date | None:
    """Return the first day in [`since`, `before`) with no other holder of the role and area."""
    query = select(RoleHolding.until_on).where(
        RoleHolding.role == holding.role,
        RoleHolding.place_id == holding.place_id,
        RoleHolding.until_on > since,
    )
    days = sorted({since, *filter(None, db.session.scalars(query))})
    return next((day for day in days if day < before and not held_beside(holding, day)), None)


def administrators_terms() -> list[tuple[date, date | None]]:
    query = (
        select(RoleHolding.from_on, RoleHolding.until_on)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.role == "admin", Place.parent_id.is_(None))
    )
    return [(first, until) for first, until in db.session.execute(query)]


def is_dismissed_founder(holding: RoleHolding) -> bool:
    """Return whether an administrator's term began on the day of initial setup and an administrator ended it."""
    founded = db.session.scalar(select(func.min(AuditEntry.at)))
    if holding.until_on is None or founded is None or holding.from_on != founded.astimezone(ZONE).date():
        return False
    facts = canonical.dump({"person": holding.person_id, "place": holding.place_id, "role": holding.role})
    query = select(AuditEntry.id).where(
        AuditEntry.person_id.in_(
            select(RoleHolding.person_id).filter_by(place_id=holding.place_id, role="admin")
        ),
        AuditEntry.act == "people.end_role",
        AuditEntry.facts == facts.decode(),
    )
    return db.session.scalar(query.limit(1)) is not None


class Office(NamedTuple):
    """A role as disclosed: the holder's public name, the role, the area's code and the term."""

    name: str
    role: str
    place: str
    from_on: date
    until_on: date | None


def offices(paths: Sequence[str], now: datetime) -> Sequence[Office]:
    """Return the current roles in the areas with these paths, ordered by area (top first), role and appointment."""
    return _load_current_offices(Place.path.in_(paths), now)


def offices_of(person_id: int, now: datetime) -> Sequence[Office]:
    return _load_current_offices(Person.id == person_id, now)


def _load_current_offices(condition: ColumnElement[bool], now: datetime) -> Sequence[Office]:
    today = now.astimezone(ZONE).date()
    query = (
        select(Person.public_name, RoleHolding.role, Place.code, RoleHolding.from_on, RoleHolding.until_on)
        .join(Person, Person.id == RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(in_force(today), condition)
        .order_by(Place.path, RoleHolding.role, RoleHolding.id)
    )
    return [Office(*row) for row in db.session.execute(query)]
