"""Queries for the lists in force: an area's own, or else the nearest ancestor's."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, exists, func, select

from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.neighbourhood.duty_lists.models import ListEdition, ListLine, ServiceRating
from micro_projects.neighbourhood.duty_lists.rules import NO_LINE


class InForce(NamedTuple):
    edition: ListEdition
    place: Place


def in_force(path: str, kind: str) -> InForce | None:
    """Return the list of `kind` that applies to the area at `path` (its own or an ancestor's), or None."""
    query = (
        select(ListEdition, Place)
        .join(Place, Place.id == ListEdition.place_id)
        .where(ListEdition.kind == kind, Place.path.in_(list_ancestor_paths(path)))
        .order_by(func.length(Place.path).desc(), ListEdition.number.desc())
        .limit(1)
    )
    row = db.session.execute(query).first()
    return InForce(*row) if row else None


def newest(place_id: int, kind: str) -> ListEdition | None:
    query = select(ListEdition).where(ListEdition.place_id == place_id, ListEdition.kind == kind)
    return db.session.scalar(query.order_by(ListEdition.number.desc()).limit(1))


def lines(edition_id: int) -> Sequence[ListLine]:
    query = select(ListLine).where(ListLine.edition_id == edition_id)
    return db.session.scalars(query.order_by(ListLine.id)).all()


def lines_but(edition_id: int, codes_: Collection[str], most: int) -> Sequence[ListLine]:
    query = select(ListLine).where(ListLine.edition_id == edition_id, ListLine.code.not_in(codes_))
    return db.session.scalars(query.order_by(ListLine.id).limit(most)).all()


def duties(path: str) -> Sequence[ListLine]:
    current = in_force(path, "duties")
    return lines(current.edition.id) if current else []


def line(line_id: int | None) -> ListLine | None:
    return db.session.get(ListLine, line_id) if line_id is not None else None


def by_code(code: str) -> tuple[ListLine, ListEdition, Place, bool]:
    """Return (line, edition, area, whether since removed) for the newest line with this code."""
    later = get_alias(ListEdition, "later")
    is_removed = exists().where(
        later.place_id == ListEdition.place_id,
        later.kind == ListEdition.kind,
        later.number > ListEdition.number,
    )
    query = (
        select(ListLine, ListEdition, Place, is_removed)
        .join(ListEdition, ListEdition.id == ListLine.edition_id)
        .join(Place, Place.id == ListEdition.place_id)
        .where(ListLine.code == code)
        .order_by(ListLine.id.desc())
        .limit(1)
    )
    row = require_found(db.session.execute(query).first(), NO_LINE)
    return row[0], row[1], row[2], row[3]


def codes(place_id: int, kind: str) -> dict[str, str]:
    """Return name to code for every line in any edition of an area's list."""
    query = select(ListLine.name, ListLine.code).join(ListEdition, ListEdition.id == ListLine.edition_id)
    query = query.where(ListEdition.place_id == place_id, ListEdition.kind == kind)
    return {row.name: row.code for row in db.session.execute(query)}


def ratings(codes: Sequence[str]) -> Mapping[str, Mapping[str, int]]:
    """Return, by service code, how many people currently give each rating."""
    return _count_latest_ratings(ServiceRating.code.in_(codes)) if codes else {}


def _count_latest_ratings(condition: ColumnElement[bool]) -> dict[str, dict[str, int]]:
    """Count each person's latest rating among those matching `condition`, by service code and rating."""
    last = (
        select(func.max(ServiceRating.id))
        .where(condition)
        .group_by(ServiceRating.code, ServiceRating.person_id)
    )
    query = (
        select(ServiceRating.code, ServiceRating.word, func.count())
        .where(ServiceRating.id.in_(last))
        .group_by(ServiceRating.code, ServiceRating.word)
    )
    counts: dict[str, dict[str, int]] = {}
    for code, rating, people in db.session.execute(query):
        counts.setdefault(code, {})[rating] = people
    return counts


def get_own_rating(code: str, person_id: int) -> str:
    query = select(ServiceRating.word).where(ServiceRating.code == code, ServiceRating.person_id == person_id)
    return db.session.scalar(query.order_by(ServiceRating.id.desc()).limit(1)) or ""


def same_lines(line_id: int | None) -> Select[int]:
    """Build a subquery for the ids that a list line has across all editions."""
    source_line = get_alias(ListLine, "one")
    return (
        select(ListLine.id)
        .join(source_line, source_line.code == ListLine.code)
        .where(source_line.id == line_id)
    )
