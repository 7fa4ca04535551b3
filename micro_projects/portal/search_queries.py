"""Search index queries."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import Select, exists, func, select, union_all
from sqlalchemy.orm import aliased

from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.portal.models import SearchEntry, SearchTerm


def search_any(
    ways: Sequence[Sequence[str]],
    kinds: Collection[str],
    path: str = "",
    before: int = 0,
    limit: int = 20,
    but: Collection[int] = (),
) -> Sequence[SearchEntry]:
    """Match all terms of any list in `ways`, newest first; `before` is a cursor, `but` excludes ids."""
    if not ways:
        return []
    subqueries = []
    for terms in ways:  # limit each alternative separately: a common word matches thousands
        query = _select_entries_with_terms(terms).join(SearchEntry, SearchEntry.id == SearchTerm.entry_id)
        if kinds:
            query = query.where(SearchEntry.kind.in_(kinds))
        if path:
            query = query.where(SearchEntry.path.startswith(path, autoescape=True))
        if before:
            query = query.where(SearchTerm.entry_id < before)
        if but:
            query = query.where(SearchTerm.entry_id.not_in(but))
        subqueries.append(select(query.order_by(SearchTerm.entry_id.desc()).limit(limit).subquery()))
    matches = select(SearchEntry).where(SearchEntry.id.in_(union_all(*subqueries)))
    return db.session.scalars(matches.order_by(SearchEntry.id.desc()).limit(limit)).all()


def search_closest(terms: Sequence[str], kinds: Collection[str], limit: int) -> Sequence[SearchEntry]:
    """Return the entries of these `kinds` that contain the most of the terms."""
    query = (
        select(SearchEntry)
        .join(SearchTerm, SearchTerm.entry_id == SearchEntry.id)
        .where(SearchTerm.term.in_(terms), SearchEntry.kind.in_(kinds))
        .group_by(SearchEntry.id)
        .order_by(func.count().desc(), SearchEntry.id.desc())
    )
    return db.session.scalars(query.limit(limit)).all() if terms else []


def load_owners(entries: Sequence[SearchEntry]) -> dict[int, tuple[str, str | None]]:
    """Return each entry's area and subject's title, from the index, where hidden text is masked."""
    owner = aliased(SearchEntry)
    query = (
        select(SearchEntry.id, Place.name, owner.title)
        .join(Place, Place.path == SearchEntry.path)
        .outerjoin(Notice, (SearchEntry.kind == "notice") & (Notice.code == SearchEntry.code))
        .outerjoin(owner, owner.kind.in_(("project", "proposal")) & (owner.code == Notice.owner_code))
        .where(SearchEntry.id.in_([found.id for found in entries]))
        .order_by(owner.id)  # a project is indexed after its proposal, so its title wins
    )
    rows = db.session.execute(query) if entries else ()
    return {entry_id: (area, title) for entry_id, area, title in rows}


def _select_entries_with_terms(terms: Sequence[str]) -> Select[int]:
    """Select the index entries that contain all the terms.

    The query is driven by the longest term, which is probably the rarest.
    """
    first, *others = sorted(terms, key=len, reverse=True)
    query = select(SearchTerm.entry_id).where(SearchTerm.term == first)
    for term in others:
        other_term = aliased(SearchTerm)
        query = query.where(
            exists().where(other_term.term == term, other_term.entry_id == SearchTerm.entry_id)
        )
    return query


def entry(kind: str, code: str) -> SearchEntry | None:
    return db.session.scalars(*_select_entry(kind, code)).first()


@built_once
def _select_entry(kind: str, code: str) -> Select[SearchEntry]:
    return select(SearchEntry).where(SearchEntry.kind == kind, SearchEntry.code == code)
