"""SQL helpers that restrict rows to the audited areas."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import ColumnElement, case, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import subjects_below
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import get_alias


def within(column: ColumnElement[str] | object, paths: Sequence[str]) -> ColumnElement[bool]:
    return in_or_below(column, paths)


def is_district(paths: Sequence[str]) -> bool:
    """Return whether the paths include the district itself, and so cover everything."""
    return any(path.count("/") == 1 for path in paths)


def subjects(kind: str, paths: Sequence[str], whole: bool) -> ColumnElement[bool]:
    """Return the SQL condition for the areas' subjects of one kind.

    Look up part of the district by area; for the `whole` district a newest-first scan is faster.
    """
    return within(SubjectRow.path, paths) if whole else SubjectRow.id.in_(subjects_below(kind, paths))


def overlapping(column: ColumnElement[str] | object, paths: Sequence[str]) -> ColumnElement[bool]:
    """Return the SQL condition that a path column is in, below or above one of the areas."""
    return or_(in_or_below(column, paths), *(starts_with(path, column) for path in paths))


def place_name() -> ColumnElement[str]:
    """Return the SQL expression for a community's name, with its code appended if the name is not unique."""
    other = get_alias(Place, "namesake")
    shared = (
        select(other.name).where(other.level == "community").group_by(other.name).having(func.count() > 1)
    )
    return case((Place.name.in_(shared), Place.name + "（" + Place.code + "）"), else_=Place.name)
