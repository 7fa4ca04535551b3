"""Load the identity under which a record's text is copied."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.text_copies import get_correction_kinds, list_titled_tables
from micro_projects.disclosure.masks import copies, queries
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.quotations import Source
from micro_projects.extensions import db


def load_source(record: Record, place_id: int) -> Source:
    """Return what tells a record's copies from other records' text."""
    owners = copies.list_owners(record)
    kinds = {owner.kind for owner in owners}
    codes = {owner.code for owner in owners}
    is_titled, titled_kinds = record.is_titled, list_titled_tables()
    others: set[str] = set()
    if is_titled:
        codes |= copies.list_codes(record)
        for table in copies.list_ledgers():
            others.update(db.session.scalars(select(table.c.code).filter_by(place_id=place_id)))
    if is_titled or kinds & {*titled_kinds, "partner"}:
        kinds.update(titled_kinds)
    others.update(
        db.session.scalars(
            select(SubjectRow.code).where(SubjectRow.place_id == place_id, SubjectRow.kind.in_(kinds))
        )
    )
    fields = queries.list_fields(record)
    title = None if is_titled else dict(fields).get("title")
    projects = (Record(owner.kind, str(owner.id)) for owner in owners if owner.kind == "project")
    if title and any(project.load()["title"] == title for project in projects):
        title = None
    return Source(
        *record,
        is_titled=is_titled,
        codes=frozenset(codes),
        other_codes=frozenset(others - codes),
        texts=frozenset(text for _column, text in fields),
        own_title=title,
        number=record.load().get("number"),
        corrected_as=get_correction_kinds(record.table_name),
    )


class Sources(dict[tuple[Record, int], Source]):
    """Sources by (record, area id), each loaded once."""

    def __missing__(self, key: tuple[Record, int]) -> Source:
        self[key] = load_source(*key)
        return self[key]
