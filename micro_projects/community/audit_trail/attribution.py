"""Attribute an audit entry to a subject, or else an area, so that auditors can find it.

Payments, motions and objections have no searchable code of their own, so they are attributed to their parent.
"""

from __future__ import annotations

from functools import cache
from typing import Any, NamedTuple

from micro_projects.community.audit_trail.models import IsSubject, SubjectRow
from micro_projects.extensions import Base, db
from micro_projects.kernel.subject import Subject

WAYS = (
    *("project_id", "session_id", "forum_id", "cycle_id", "subject_id"),
    *("acceptance_id", "item_id", "notice_id", "place_id"),
)
"""Columns to follow to a parent, nearest first."""


class Attribution(NamedTuple):
    """The subject or area of an audit entry; both are None for a district-wide action."""

    subject_id: int | None = None
    place_id: int | None = None


def attribute_entry(ref: Subject | None, facts: dict[str, Any]) -> Attribution:
    """Return the subject or area that an audit entry about `ref` belongs to, falling back to ``facts["place"]``."""
    if ref is not None and ref.kind in _get_subject_kinds():
        return Attribution(ref.id)
    attribution = Attribution()
    if ref is not None and ref.kind in _get_models_by_kind():
        attribution = _follow_foreign_keys(db.session.get(_get_models_by_kind()[ref.kind], ref.id))
    elif ref is not None and (subject := db.session.get(SubjectRow, ref.id)) and subject.kind == ref.kind:
        attribution = Attribution(ref.id)
    place = facts.get("place")
    return attribution if any(attribution) else Attribution(None, place if isinstance(place, int) else None)


def _follow_foreign_keys(row: Any) -> Attribution:
    """Follow a row's foreign keys to the nearest subject or area."""
    for column_name in WAYS:
        value = getattr(row, column_name, None)
        if value is None:
            continue
        if column_name == "place_id":
            return Attribution(None, value)
        (key,) = row.__table__.columns[column_name].foreign_keys
        table = key.column.table.name
        if table == "subject" or table in _get_subject_tables():
            return Attribution(value)
        return _follow_foreign_keys(db.session.get(_get_models_by_table()[table], value))
    return Attribution()


@cache
def _get_subject_kinds() -> frozenset[str]:
    """Return the record kinds (proposal, project, ...) whose models extend the shared subject table."""
    return frozenset(model.KIND for model in IsSubject.__subclasses__())


@cache
def _get_models_by_table() -> dict[str, Any]:
    return {mapper.local_table.name: mapper.class_ for mapper in Base.registry.mappers}  # type: ignore[attr-defined]


@cache
def _get_subject_tables() -> frozenset[str]:
    return frozenset(name for name, model in _get_models_by_table().items() if issubclass(model, IsSubject))


@cache
def _get_models_by_kind() -> dict[str, Any]:
    """Map record kinds to their models. A record's kind is its table name, except for payments."""
    return _get_models_by_table() | {"payment": _get_models_by_table()["payment_request"]}
