"""Builders with which each package's ``posts.py`` says where its posts are stored and who wrote them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import ColumnElement, func, literal, or_, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.db.post_source import PostSource
from micro_projects.disclosure.redactions.redacted_columns import (
    redact_column,
)


def in_record(
    label: str,
    record: str,
    key: Any,
    subject_id: Any,
    author_id: Any,
    texts: Sequence[Any],
    *public: ColumnElement[bool],
    page: str = "",
    model: type[Any] | None = None,
) -> PostSource:
    """Return the source of posts that belong to a subject. `model` is needed if `key` is not one of its columns."""
    subject = (SubjectRow.place_id, SubjectRow.path, SubjectRow.kind, SubjectRow.code)
    query = (
        select(key, or_operator(author_id), *subject, *texts)
        .join_from(model or key.class_, SubjectRow, SubjectRow.id == subject_id)
        .where(SubjectRow.kind == record)
    )
    return PostSource(label, model or key.class_, key, (record,), query, (*public, _has_text(texts)), page)


def in_community(
    label: str, key: Any, place_id: Any, author_id: Any, texts: Sequence[Any], page: str = ""
) -> PostSource:
    """Return the source of posts that belong to a community as a whole."""
    query = select(
        key, or_operator(author_id), Place.id, Place.path, literal("community"), Place.code, *texts
    ).join_from(key.class_, Place, Place.id == place_id)
    return PostSource(label, key.class_, key, ("community",), query, (_has_text(texts),), page)


def _has_text(texts: Sequence[Any]) -> ColumnElement[bool]:
    return or_(*(text != "" for text in texts))


def or_operator(author_id: Any) -> ColumnElement[int]:
    """Return the author or, for text that has none (a command-line import), the newest administrator."""
    return func.coalesce(
        author_id, select_first(RoleHolding.person_id, RoleHolding.id.desc(), RoleHolding.role == "admin")
    )


def redact_logged(text: Any) -> list[ColumnElement[str]]:
    """Return a logged text, withheld if a redaction of its record's entries may have removed it."""
    return [redact_column(text, SubjectRow.kind, SubjectRow.id, "", "")]


def select_last_act(column: Any, act: str) -> ColumnElement[Any]:
    return select_first(
        column, AuditEntry.id.desc(), AuditEntry.subject_id == SubjectRow.id, AuditEntry.act == act
    )


def select_first(column: Any, order: Any, *conditions: ColumnElement[bool]) -> ColumnElement[Any]:
    query = select(column).where(*conditions).order_by(order).limit(1)
    return query.correlate_except(column.class_).scalar_subquery()
