"""Words that stand in a row of their own and in the log: on their page they follow the log, within its statement."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Exists,
    LargeBinary,
    ScalarSelect,
    String,
    and_,
    case,
    exists,
    literal_column,
    select,
    tuple_,
)
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import IN_FORCE

WITHHELD = "（已遮盖）"  # zh only


class _Encoded(FunctionElement[bytes]):
    """A text as the bytes that its part holds."""

    type = LargeBinary()
    inherit_cache = True


@compiles(_Encoded)
def _encoded(element: _Encoded, compiler: SQLCompiler, **more: Any) -> str:
    text = compiler.process(element.clauses, **more)
    return f"CAST({text} AS BLOB)" if compiler.dialect.name == "sqlite" else f"convert_to({text}, 'UTF8')"


def redact_column(
    text: Any, subject_kind: Any, subject_id: Any, kind: str, part: str, *own: Any, at: Any = None
) -> ColumnElement[str]:
    """A column that was disclosed as a part about a subject; `WITHHELD` once none of those parts has it any more.

    `kind` and `part` are how the entries' kind and the part's name begin. `own` says which part is its own, where the
    column may have changed since, and `at` when it was disclosed. Words that are no part by themselves go with the
    ``facts`` or the ``text`` of that instant.
    """
    then = () if at is None else (LogEntry.issued_at == at,)
    return _told(text, _about(subject_kind, subject_id, kind, part), *own, *then)


def redact_column_among(text: Any, kind: str, *entries: Any) -> ColumnElement[str]:
    """The same of own words, where a row does not name the subject: among those `entries` of a kind."""
    redacted = tuple_(LogEntry.log_id, LogEntry.index).in_(select(Redaction.log_id, Redaction.index))
    return _told(text, _parts("said", LogEntry.kind == _fixed(kind), *entries), redacted)


def or_blank(told_: str) -> str:
    """Words for a form to begin with: where they are withheld, others have to be written."""
    return "" if told_ == WITHHELD else told_


def is_withheld(subject_kind: str, subject_id: Any, kind: str, part: str) -> ColumnElement[bool]:
    """That such a part is withheld, for a page that is put together of what it said."""
    return _about(subject_kind, subject_id, kind, part).where(ContentPart.body.is_(None))


def any_withheld(place_id: Any, kinds: Sequence[str]) -> ColumnElement[bool]:
    """That anything is withheld of a place's entries of these kinds: only then has a page more to ask."""
    its = select(LogEntry.kind).where(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index)
    there = exists().where(
        Redaction.state.in_([*map(_fixed, IN_FORCE)]),
        Redaction.place_id == place_id,
        its.correlate_except(LogEntry).scalar_subquery().in_([*map(_fixed, kinds)]),
    )
    return there.correlate_except(Redaction)


def through(column: Any, key: Any) -> ScalarSelect[Any]:
    """A column of the row that `key` points at: for a row whose subject only that one names."""
    return select(column).where(column.class_.id == key).correlate_except(column.class_).scalar_subquery()


def _about(subject_kind: Any, subject_id: Any, kind: str, part: str) -> Exists:
    about = _fixed(subject_kind) if isinstance(subject_kind, str) else subject_kind
    of_it = (LogEntry.subject_kind == about, LogEntry.subject_id == subject_id)
    return _parts(part, *of_it, LogEntry.kind.startswith(_fixed(kind)))


def _parts(name: str, *entries: Any) -> Exists:
    return (
        exists()
        .where(*entries, ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
        .where(ContentPart.name.startswith(_fixed(name)))
        .correlate_except(LogEntry, ContentPart)
    )


def _told(text: Any, those: Exists, *own: Any) -> ColumnElement[str]:
    gone = and_(
        text != _fixed(""),
        those.where(ContentPart.body.is_(None), *own),
        ~those.where(ContentPart.body == _Encoded(text)),
    )
    return case((gone, _fixed(WITHHELD)), else_=text)


def _fixed(word: str) -> ColumnElement[str]:
    """A word of ours, written into the statement: a page has dozens, and to bind them takes longer than to ask."""
    return literal_column(f"'{word}'", String)
