"""Queries on current and future role terms."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime, timedelta
from typing import NamedTuple

from sqlalchemy import ColumnElement, exists, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.people.models import (
    Account,
    Person,
    RoleHolding,
)
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.text_search import match_words
from micro_projects.extensions import db
from micro_projects.kernel.text import public_name
from micro_projects.web.formatting import ZONE


def open_holding(person_id: int, role: str, place_id: int, on: date) -> RoleHolding | None:
    """Return the person's own term of this role and area that is in force on `on` or starts later, or None."""
    query = select(RoleHolding).where(
        RoleHolding.person_id == person_id,
        RoleHolding.role == role,
        ~RoleHolding.acting,
        RoleHolding.place_id == place_id,
        or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > on),
    )
    return db.session.scalar(query.limit(1))


class RoleTerm(NamedTuple):
    id: int
    name: str
    login: str | None
    role: str
    from_on: date
    until_on: date | None
    token: str = ""


def terms_in(place_id: int, now: datetime) -> list[RoleTerm]:
    """Return the current and future role terms in this area only, not those above or below."""
    return [term for term, _place in _list_terms(now, RoleHolding.place_id == place_id)]


def search_terms(
    paths: Collection[str], name: str, roles: Collection[str], now: datetime
) -> list[tuple[RoleTerm, Place]]:
    """Return the terms in or below these areas whose holder has this name or login, or that are of `roles`."""
    matches = or_(
        match_words(name, Person.public_name),
        Person.public_name == public_name(name),
        Account.login == name.lower(),
        RoleHolding.role.in_(roles),
    )
    return _list_terms(now, in_or_below(Place.path, paths), matches)


def list_expiring(paths: Collection[str], within: timedelta, now: datetime) -> list[tuple[RoleTerm, Place]]:
    """Return the terms in or below these areas that end soon and have not been renewed, earliest first."""
    later = aliased(RoleHolding)
    is_renewed = exists().where(
        later.person_id == RoleHolding.person_id,
        later.place_id == RoleHolding.place_id,
        later.role == RoleHolding.role,
        later.from_on <= RoleHolding.until_on,
        later.until_on.is_(None) | (later.until_on > RoleHolding.until_on),
    )
    ends_soon = RoleHolding.until_on <= (now + within).astimezone(ZONE).date()
    terms = _list_terms(now, in_or_below(Place.path, paths), ends_soon, ~RoleHolding.acting, ~is_renewed)
    return sorted(terms, key=lambda row: row[0].until_on or date.max)


def _list_terms(now: datetime, *conditions: ColumnElement[bool]) -> list[tuple[RoleTerm, Place]]:
    today = now.astimezone(ZONE).date()
    query = (
        select(
            RoleHolding.id,
            Person.public_name,
            Account.login,
            RoleHolding.role,
            RoleHolding.from_on,
            RoleHolding.until_on,
            Person.token,
            Place,
        )
        .select_from(RoleHolding)
        .join(Place, Place.id == RoleHolding.place_id)
        .join(Person, Person.id == RoleHolding.person_id)
        .outerjoin(Account, Account.person_id == Person.id)
        .where(*conditions)
        .where(or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > today))
        .order_by(RoleHolding.role, RoleHolding.id)
    )
    return [(RoleTerm(*row[:-1]), row.Place) for row in db.session.execute(query)]


def list_unexpired(place_id: int, role: str, on: date) -> Sequence[RoleHolding]:
    """Return the terms of a role in this area only that are in force on `on` or start later."""
    lasts = (RoleHolding.until_on > on) & (RoleHolding.until_on > RoleHolding.from_on)
    query = select(RoleHolding).filter_by(place_id=place_id, role=role)
    return db.session.scalars(
        query.where(RoleHolding.until_on.is_(None) | lasts).order_by(RoleHolding.id)
    ).all()
