"""Words that stand in a row of their own and in the log: on their page they follow the log, within its statement."""

from __future__ import annotations

from typing import Any

from sqlalchemy import ColumnElement, LargeBinary, and_, case, exists
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from micro_projects.disclosure.log.models import ContentPart, LogEntry

WITHHELD = "（已遮盖）"  # zh only


class _Encoded(FunctionElement[bytes]):
    """A text as the bytes that its part holds."""

    type = LargeBinary()
    inherit_cache = True


@compiles(_Encoded)
def _encoded(element: _Encoded, compiler: SQLCompiler, **more: Any) -> str:
    text = compiler.process(element.clauses, **more)
    return f"CAST({text} AS BLOB)" if compiler.dialect.name == "sqlite" else f"convert_to({text}, 'UTF8')"


def told(
    text: Any, subject_kind: Any, subject_id: Any, kind: str, part: str, *own: Any
) -> ColumnElement[str]:
    """A column that was disclosed as a part about a subject; `WITHHELD` once none of those parts has it any more.

    `kind` and `part` are how the entries' kind and the part's name begin. `own` says which part is its own, where the
    column may have changed since.
    """
    those = (
        exists()
        .where(LogEntry.subject_kind == subject_kind, LogEntry.subject_id == subject_id)
        .where(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
        .where(LogEntry.kind.startswith(kind), ContentPart.name.startswith(part))
        .correlate_except(LogEntry, ContentPart)
    )
    gone = and_(
        text != "",
        those.where(ContentPart.body.is_(None), *own),
        ~those.where(ContentPart.body == _Encoded(text)),
    )
    return case((gone, WITHHELD), else_=text)
