"""Which rows belong to the places audited, and what a flag calls their place."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import ColumnElement, case, func, or_, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import subjects_below
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import get_alias


def within(column: ColumnElement[str] | object, paths: Sequence[str]) -> ColumnElement[bool]:
    """Rows of the places audited."""
    return in_or_below(column, paths)


def is_district(paths: Sequence[str]) -> bool:
    """Whether the district itself is among them, and so everything."""
    return any(path.count("/") == 1 for path in paths)


def subjects(kind: str, paths: Sequence[str], whole: bool) -> ColumnElement[bool]:
    """Subjects of one kind in the places audited.

    Those of a part are found by their places; those of the `whole` district are met with from the newest back.
    """
    return within(SubjectRow.path, paths) if whole else SubjectRow.id.in_(subjects_below(kind, paths))


def overlapping(column: ColumnElement[str] | object, paths: Sequence[str]) -> ColumnElement[bool]:
    """Rows of these places, of those below them and of those above."""
    return or_(in_or_below(column, paths), *(starts_with(path, column) for path in paths))


def place_name() -> ColumnElement[str]:
    """A community's name, with its code where another has the same: the flags tell places apart by it."""
    other = get_alias(Place, "namesake")
    shared = (
        select(other.name).where(other.level == "community").group_by(other.name).having(func.count() > 1)
    )
    return case((Place.name.in_(shared), Place.name + "（" + Place.code + "）"), else_=Place.name)
