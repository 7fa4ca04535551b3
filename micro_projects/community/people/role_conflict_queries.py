"""Stored roles that conflict with each other, and the warnings about them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime

from flask_babel import gettext as _
from sqlalchemy import or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.people.independence import overlap
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.role_conflicts import (
    BARRED_BY_LAW,
    WARNING,
    Assignment,
    Conflict,
    find_conflicts,
)
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


def list_conflicts(paths: Sequence[str]) -> list[Conflict]:
    """Return past, current and future role conflicts that affect the areas at `paths`, in one query."""
    above = {path[: at + 1] for path in paths for at, char in enumerate(path) if char == "/"}
    affected = select(Place.id).where(or_(in_or_below(Place.path, paths), Place.path.in_(above)))
    other = aliased(RoleHolding)
    has_other_role = (
        select(other.id)
        .where(other.person_id == RoleHolding.person_id, other.role != RoleHolding.role)
        .exists()
    )
    query = (
        select(
            Person.id,
            Person.public_name,
            RoleHolding.role,
            Place.path,
            Place.name,
            RoleHolding.from_on,
            RoleHolding.until_on,
        )
        .select_from(RoleHolding)
        .join(Person, Person.id == RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.place_id.in_(affected.correlate(None)), has_other_role)
        .order_by(RoleHolding.id)
    )
    return find_conflicts(Assignment(*row) for row in db.session.execute(query))


def list_barring_terms(
    person_id: int, role: str, path: str, from_on: date, until_on: date | None
) -> list[RoleHolding]:
    """Return a person's terms that by law rule out `role` in the area at `path` for this period."""
    if role not in BARRED_BY_LAW:
        return []
    query = (
        select(RoleHolding, Place.path)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.person_id == person_id, RoleHolding.role == BARRED_BY_LAW[role])
    )
    return [
        term
        for term, term_path in db.session.execute(query)
        if overlap(term_path, path)
        and max(term.from_on, from_on) < min(term.until_on or date.max, until_on or date.max)
    ]


def format_warnings(conflicts: Iterable[Conflict], now: datetime) -> list[str]:
    """Return a translated warning for each conflict that has not ended."""
    today = now.astimezone(ZONE).date()
    return [
        _(
            WARNING,
            name=conflict.first.name,
            first=format_role(conflict.first),
            second=format_role(conflict.second),
        )
        for conflict in conflicts
        if not conflict.has_ended(today)
    ]


def format_role(assignment: Assignment) -> str:
    return f"{_(ROLES[assignment.role])} · {assignment.place}"
