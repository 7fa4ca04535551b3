"""Reading the lists in force: a place's own, else the nearest above it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, exists, func, select

from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.neighbourhood.lists.models import ListEdition, ListLine, ServiceRating
from micro_projects.neighbourhood.lists.rules import NO_LINE


class InForce(NamedTuple):
    """An edition and the place that published it."""

    edition: ListEdition
    place: Place


def in_force(path: str, kind: str) -> InForce | None:
    """The list that counts in the place of `path`: one statement."""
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
    """The newest edition that a place itself published."""
    query = select(ListEdition).where(ListEdition.place_id == place_id, ListEdition.kind == kind)
    return db.session.scalar(query.order_by(ListEdition.number.desc()).limit(1))


def lines(edition_id: int) -> Sequence[ListLine]:
    """An edition's lines, as the table had them."""
    query = select(ListLine).where(ListLine.edition_id == edition_id)
    return db.session.scalars(query.order_by(ListLine.id)).all()


def lines_but(edition_id: int, codes_: Collection[str], most: int) -> Sequence[ListLine]:
    """The first of an edition's lines that have none of these codes."""
    query = select(ListLine).where(ListLine.edition_id == edition_id, ListLine.code.not_in(codes_))
    return db.session.scalars(query.order_by(ListLine.id).limit(most)).all()


def duties(path: str) -> Sequence[ListLine]:
    """What is dispatched by in the place of `path`; nothing without a list: two statements."""
    standing = in_force(path, "duties")
    return lines(standing.edition.id) if standing else []


def line(line_id: int | None) -> ListLine | None:
    """A line by its key, of whichever edition."""
    return db.session.get(ListLine, line_id) if line_id is not None else None


def by_code(code: str) -> tuple[ListLine, ListEdition, Place, bool]:
    """The newest line of a code, where it stands, and whether it was taken off since; refused (404) without one."""
    later = get_alias(ListEdition, "later")
    gone = exists().where(
        later.place_id == ListEdition.place_id,
        later.kind == ListEdition.kind,
        later.number > ListEdition.number,
    )
    query = (
        select(ListLine, ListEdition, Place, gone)
        .join(ListEdition, ListEdition.id == ListLine.edition_id)
        .join(Place, Place.id == ListEdition.place_id)
        .where(ListLine.code == code)
        .order_by(ListLine.id.desc())
        .limit(1)
    )
    row = require_found(db.session.execute(query).first(), NO_LINE)
    return row[0], row[1], row[2], row[3]


def codes(place_id: int, kind: str) -> dict[str, str]:
    """Name → code of every line that a place's lists of a kind ever had."""
    query = select(ListLine.name, ListLine.code).join(ListEdition, ListEdition.id == ListLine.edition_id)
    query = query.where(ListEdition.place_id == place_id, ListEdition.kind == kind)
    return {row.name: row.code for row in db.session.execute(query)}


def ratings(codes: Sequence[str]) -> Mapping[str, Mapping[str, int]]:
    """Code → how many people say which word of it now: one statement."""
    return _counted(ServiceRating.code.in_(codes)) if codes else {}


def _counted(which: ColumnElement[bool]) -> dict[str, dict[str, int]]:
    last = (
        select(func.max(ServiceRating.id)).where(which).group_by(ServiceRating.code, ServiceRating.person_id)
    )
    query = (
        select(ServiceRating.code, ServiceRating.word, func.count())
        .where(ServiceRating.id.in_(last))
        .group_by(ServiceRating.code, ServiceRating.word)
    )
    counted: dict[str, dict[str, int]] = {}
    for code, word, people in db.session.execute(query):
        counted.setdefault(code, {})[word] = people
    return counted


def own_word(code: str, person_id: int) -> str:
    """What somebody said of a service last; empty for nothing."""
    query = select(ServiceRating.word).where(ServiceRating.code == code, ServiceRating.person_id == person_id)
    return db.session.scalar(query.order_by(ServiceRating.id.desc()).limit(1)) or ""


def same_lines(line_id: int | None) -> Select[int]:
    """For another statement: the keys that a line has in all editions."""
    one = get_alias(ListLine, "one")
    return select(ListLine.id).join(one, one.code == ListLine.code).where(one.id == line_id)
