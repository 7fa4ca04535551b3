"""SQL expressions that apply log redactions to text also stored in other tables, within a page's own query."""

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

from micro_projects.db.expressions import BytePosition
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.masks.models import ShownPart
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import IN_FORCE

WITHHELD = REDACTED


class _Utf8Bytes(FunctionElement[bytes]):
    """A SQL function that encodes text as UTF-8 bytes, for comparison with a part's content."""

    type = LargeBinary()
    inherit_cache = True


@compiles(_Utf8Bytes)
def _compile_utf8_bytes(element: _Utf8Bytes, compiler: SQLCompiler, **options: Any) -> str:
    text = compiler.process(element.clauses, **options)
    return f"CAST({text} AS BLOB)" if compiler.dialect.name == "sqlite" else f"convert_to({text}, 'UTF8')"


def redact_column(
    text: Any, subject_kind: Any, subject_id: Any, kind: str, part: str, *conditions: Any, at: Any = None
) -> ColumnElement[str]:
    """Return a SQL expression for the column `text`, or a "redacted" placeholder if its copies in the subject's
    public log entries are redacted.

    `kind` and `part` are prefixes of the entry kind and content part name. `own` adds conditions identifying the
    part if the column may have changed since, and `at` is when it was published. Text without its own part follows
    the `facts` or `text` part of that time.
    """
    time_conditions = () if at is None else (LogEntry.issued_at == at,)
    return _mask_if_redacted(
        text, _select_subject_parts(subject_kind, subject_id, kind, part), *conditions, *time_conditions
    )


def redact_column_among(text: Any, kind: str, *entries: Any, part: str = "said") -> ColumnElement[str]:
    """Return a SQL expression for the user text `text`, or `WITHHELD` if its published copies are redacted.

    Use this when the row has no subject: `entries` are conditions that select among the entries of `kind`.
    """
    redacted = tuple_(LogEntry.log_id, LogEntry.index).in_(select(Redaction.log_id, Redaction.index))
    return _mask_if_redacted(
        text, _select_content_parts(part, LogEntry.kind == _inline_literal(kind), *entries), redacted
    )


def or_blank(told_: str) -> str:
    """Return the text to prefill a form with, or an empty string if it is the redaction placeholder."""
    return "" if told_ == WITHHELD else told_


def is_withheld(subject_kind: str, subject_id: Any, kind: str, part: str) -> ColumnElement[bool]:
    """Match a subject with a part that is redacted and not replaced. `kind` and `part` are prefixes."""
    return _select_subject_parts(subject_kind, subject_id, kind, part).where(
        ContentPart.body.is_(None), ~_select_replacement()
    )


def _select_replacement() -> Exists:
    return (
        exists()
        .where(
            ShownPart.log_id == ContentPart.log_id,
            ShownPart.index == ContentPart.index,
            ShownPart.name == ContentPart.name,
        )
        .correlate_except(ShownPart)
    )


def any_withheld(place_id: Any, kinds: Sequence[str]) -> ColumnElement[bool]:
    """Return the SQL condition that any of an area's entries of these kinds is redacted, as a cheap pre-check."""
    entry_kind = select(LogEntry.kind).where(
        LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index
    )
    has_redaction = exists().where(
        Redaction.state.in_([*map(_inline_literal, IN_FORCE)]),
        Redaction.place_id == place_id,
        entry_kind.correlate_except(LogEntry).scalar_subquery().in_([*map(_inline_literal, kinds)]),
    )
    return has_redaction.correlate_except(Redaction)


def select_by_id(column: Any, key: Any) -> ScalarSelect[Any]:
    """Return a correlated subquery for `column` of the row whose id equals `key`."""
    return select(column).where(column.class_.id == key).correlate_except(column.class_).scalar_subquery()


def _select_subject_parts(subject_kind: Any, subject_id: Any, kind: str, part: str) -> Exists:
    """Return an EXISTS clause; `kind` and `part` are prefixes of the entry kind and the part name."""
    kind_expression = _inline_literal(subject_kind) if isinstance(subject_kind, str) else subject_kind
    of_subject = (LogEntry.subject_kind == kind_expression, LogEntry.subject_id == subject_id)
    return _select_content_parts(part, *of_subject, LogEntry.kind.startswith(_inline_literal(kind)))


def _select_content_parts(name: str, *conditions: Any) -> Exists:
    """Return an EXISTS clause for parts whose name starts with `name`, in the matching `entries`."""
    return (
        exists()
        .where(*conditions, ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
        .where(ContentPart.name.startswith(_inline_literal(name)))
        .correlate_except(LogEntry, ContentPart)
    )


def _mask_if_redacted(text: Any, parts: Exists, *conditions: Any) -> ColumnElement[str]:
    """Return SQL for the column `text`, or a "redacted" placeholder if one of the log content parts in `parts` is
    redacted and none still equals `text`.

    `own` adds conditions on the redacted part.
    """
    is_republished = _select_replacement().where(
        BytePosition(ShownPart.body, _Utf8Bytes(text)) > literal_column("0")
    )
    is_redacted = and_(
        text != _inline_literal(""),
        parts.where(ContentPart.body.is_(None), *conditions, ~is_republished),
        ~parts.where(ContentPart.body == _Utf8Bytes(text)),
    )
    return case((is_redacted, _inline_literal(WITHHELD)), else_=text)


def _inline_literal(value: str) -> ColumnElement[str]:
    """Inline a trusted constant as a SQL literal. Binding the dozens on a page would take longer than the query."""
    return literal_column(f"'{value}'", String)
