"""Who can act today, who is on leave, and who stands in."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, SQLColumnExpression, exists, or_, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import rules
from micro_projects.community.people.leave.models import Leave, Substitution
from micro_projects.community.people.models import Account, Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.refusal import require_found
from micro_projects.web.formatting import ZONE


def is_available(person_id: SQLColumnExpression[Any], today: date) -> ColumnElement[bool]:
    """Return the SQL condition that a person has a usable account and is not on leave."""
    # An account without a password is either not activated yet, or used through SMS or single sign-on.
    has_signed_in = exists().where(
        AuditEntry.person_id == Account.person_id,
        AuditEntry.subject_id.is_(None),
        AuditEntry.act == "people.sign_in",
    )
    has_account = exists().where(
        Account.person_id == person_id,
        Account.closed_at.is_(None),
        or_(Account.password_hash != "", has_signed_in.correlate(Account)),
    )
    on_leave = exists().where(Leave.person_id == person_id, Leave.from_on <= today, Leave.until_on > today)
    return has_account.correlate_except(Account) & ~on_leave.correlate_except(Leave)


def find_available(person_ids: Iterable[int | None], now: datetime) -> set[int]:
    ids = [person_id for person_id in person_ids if person_id is not None]
    return set(db.session.scalars(*_select_available(ids, now.astimezone(ZONE).date()))) if ids else set()


@built_once
def _select_available(ids: Sequence[int], today: date) -> Select[int]:
    return select(Person.id).where(Person.id.in_(ids), is_available(Person.id, today))


def find_available_holders(path: str, roles: Collection[str], now: datetime) -> set[int]:
    """Return who can act today in one of `roles` for the area at `path`, substitutes included. One query."""
    staff = load_staff(people_queries.list_ancestor_paths(path), now)
    return {person_id for person_id in staff.available if staff.actors[person_id].roles.intersection(roles)}


class Staff(NamedTuple):
    """Role holders by person id, without their roll entries, and those of them who can act today."""

    actors: dict[int, Actor]
    available: set[int]

    def list_unfilled_roles(self, path: str) -> list[str]:
        """Return the duties that a community has or needs, and in which nobody can act today."""
        held = {role for actor in self.actors.values() for role in actor.roles_in(path)}
        filled = {role for person_id in self.available for role in self.actors[person_id].roles_in(path)}
        return [
            role
            for role in rules.DUTIES
            if role not in filled and (role in held or role not in rules.OPTIONAL)
        ]


def load_staff(paths: Collection[str], now: datetime) -> Staff:
    """Load today's roles in exactly these areas, in one query."""
    return _build_staff(db.session.execute(*_select_roles_in(list(paths), now.astimezone(ZONE).date())))


def load_colleagues(place: Place, now: datetime, neighbouring_role: str = "") -> Staff:
    """Load the office holders in and above an area, and in a community's grids, with all their roles anywhere.

    Holders of `neighbouring_role` elsewhere in the parent area are included.
    """
    today = now.astimezone(ZONE).date()
    paths = people_queries.list_ancestor_paths(place.path)
    is_near = or_(
        Place.path.in_(paths),
        (Place.parent_id == place.id) & (Place.level == "grid"),
        (RoleHolding.role == neighbouring_role) & in_or_below(Place.path, paths[-2:]),
    )
    people = (
        select(RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(is_near, RoleHolding.role.in_(rules.OFFICES), people_queries.in_force(today))
    )
    return _build_staff(db.session.execute(_select_roles(today).where(Person.id.in_(people.correlate(None)))))


@built_once
def _select_roles_in(paths: Sequence[str], today: date) -> Select[*tuple[Any, ...]]:
    return _select_roles(today).where(Place.path.in_(paths))


def _select_roles(today: date) -> Select[*tuple[Any, ...]]:
    holding = RoleHolding.role, Place.id, Place.path, RoleHolding.acting
    return (
        select(Person.id, Person.public_name, is_available(Person.id, today), *holding)
        .select_from(Person)
        .join(RoleHolding, RoleHolding.person_id == Person.id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(people_queries.in_force(today))
    )


def _build_staff(rows: Iterable[Sequence[Any]]) -> Staff:
    holdings: dict[tuple[int, str], list[Holding]] = defaultdict(list)
    available = set()
    for person_id, name, can_act, *holding in rows:
        holdings[person_id, name].append(Holding(*holding))
        if can_act:
            available.add(person_id)
    actors = {
        person_id: Actor(person_id, name, tuple(held)) for (person_id, name), held in sorted(holdings.items())
    }
    return Staff(actors, available)


def find_former_holders(path: str, role: str, now: datetime) -> set[int]:
    """Return the people whose own term in a role, in or above an area, has ended."""
    query = (
        select(RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(Place.path.in_(people_queries.list_ancestor_paths(path)), RoleHolding.role == role)
        .where(~RoleHolding.acting, RoleHolding.until_on <= now.astimezone(ZONE).date())
    )
    return set(db.session.scalars(query))


def list_leaves(person_ids: Collection[int], now: datetime) -> Sequence[Leave]:
    query = select(Leave).where(Leave.person_id.in_(person_ids), Leave.until_on > now.astimezone(ZONE).date())
    return db.session.scalars(query.order_by(Leave.until_on, Leave.id)).all()


class ActingTerm(NamedTuple):
    substitution: Substitution
    holding: RoleHolding
    place: Place
    name: str


def list_acting_terms(*conditions: ColumnElement[bool]) -> list[ActingTerm]:
    query = (
        select(Substitution, RoleHolding, Place, Person.public_name)
        .join(RoleHolding, RoleHolding.id == Substitution.holding_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .join(Person, Person.id == Substitution.person_id)
        .where(Substitution.state == "acting", *conditions)
    )
    return [ActingTerm(*row) for row in db.session.execute(query.order_by(Substitution.id))]


def list_acting_below(place: Place, now: datetime) -> list[ActingTerm]:
    return list_acting_terms(
        in_or_below(Place.path, [place.path]), people_queries.in_force(now.astimezone(ZONE).date())
    )


def list_expired_terms(now: datetime) -> list[ActingTerm]:
    """Return the unclosed substitutions whose term or leave is over, or whose substitute has left every office."""
    today = now.astimezone(ZONE).date()
    has_returned = exists().where(Leave.id == Substitution.leave_id, Leave.until_on <= today)
    own = get_alias(RoleHolding, "own")
    has_office = exists().where(
        own.person_id == Substitution.person_id,
        own.role.in_(rules.OFFICES),
        ~own.acting,
        or_(own.until_on.is_(None), own.until_on > today),
    )
    return list_acting_terms((RoleHolding.until_on <= today) | has_returned | ~has_office)


def get_acting_term(substitution_id: int) -> ActingTerm:
    terms = list_acting_terms(Substitution.id == substitution_id)
    return require_found(terms[0] if terms else None, rules.NO_SUBSTITUTION)
