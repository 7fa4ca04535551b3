"""Queries on current and future role terms."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import (
    or_,
    select,
)

from micro_projects.community.people.models import (
    Account,
    Person,
    RoleHolding,
)
from micro_projects.extensions import db
from micro_projects.kernel.tuples import unpacks_until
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


@unpacks_until("until_on")
class RoleTerm(NamedTuple):
    """A role term with its holder's login, for administrators."""

    id: int
    name: str
    login: str | None
    role: str
    from_on: date
    until_on: date | None
    token: str = ""


def terms_in(place_id: int, now: datetime) -> list[RoleTerm]:
    """Return the current and future role terms in this area only, not those above or below."""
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
        )
        .join(Person, Person.id == RoleHolding.person_id)
        .outerjoin(Account, Account.person_id == Person.id)
        .where(RoleHolding.place_id == place_id)
        .where(or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > today))
        .order_by(RoleHolding.role, RoleHolding.id)
    )
    return [RoleTerm(*row) for row in db.session.execute(query)]


def list_unexpired(place_id: int, role: str, on: date) -> Sequence[RoleHolding]:
    """Return the terms of a role in this area only that are in force on `on` or start later."""
    lasts = (RoleHolding.until_on > on) & (RoleHolding.until_on > RoleHolding.from_on)
    query = select(RoleHolding).filter_by(place_id=place_id, role=role)
    return db.session.scalars(
        query.where(RoleHolding.until_on.is_(None) | lasts).order_by(RoleHolding.id)
    ).all()
