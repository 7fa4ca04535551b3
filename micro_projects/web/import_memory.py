"""Remember how a file was mapped, for the next file with the same headings in the same area."""

from __future__ import annotations

from collections.abc import Sequence

from flask import has_request_context, request
from sqlalchemy import delete, select

from micro_projects.extensions import db
from micro_projects.tables import Choices, Layout, Table, cell_types
from micro_projects.tables.choices import READ
from micro_projects.tables.row_kinds import SORTING
from micro_projects.web.models import ImportMapping
from micro_projects.web.transactions import begin_write

MOST = 50
"""How many of the latest mappings are considered."""
_PERSONAL = frozenset({"name", "login", "address", "term", "from", "until"})


def load_choices(table: Table, place: str = "") -> dict[str, Choices]:
    """Return the remembered choices by heading signature. `place` defaults to the area code in the URL."""
    query = select(ImportMapping).where(ImportMapping.scope == _build_scope(table, place))
    rows = db.session.scalars(query.order_by(ImportMapping.used_at.desc()).limit(MOST))
    return {row.signature: Choices.from_json(row.choices) for row in rows}


def remember_choices(table: Table, choices: Choices, layouts: Sequence[Layout] = (), place: str = "") -> None:
    """Store the choices of a finished import.

    Use a transaction of its own. Without `layouts`, heading signatures come from the form.
    """
    if layouts:
        choices = layouts[0].choices
        signatures = [layout.signature for layout in layouts]
    else:
        signatures = request.form.getlist("layout") if has_request_context() else []
    signatures = [
        candidate
        for candidate in dict.fromkeys(signatures[:MOST])
        if len(candidate) == 64 and candidate.isalnum()
    ]
    reusable = _filter_reusable_choices(table, choices)
    scope = _build_scope(table, place)
    if not signatures:
        return
    if reusable.columns or reusable.sheets or reusable.meanings:
        with begin_write() as at:
            for signature in signatures:
                db.session.merge(
                    ImportMapping(scope=scope, signature=signature, choices=reusable.to_json(), used_at=at)
                )
    elif load_choices(table, place).keys() & signatures:  # the user undid every remembered answer
        with begin_write():
            db.session.execute(
                delete(ImportMapping).where(
                    ImportMapping.scope == scope, ImportMapping.signature.in_(signatures)
                )
            )


def _filter_reusable_choices(table: Table, choices: Choices) -> Choices:
    """Return the choices that suit a later file: no row numbers, amounts, dates or personal data."""
    values = {
        column.key: meanings
        for column in table.columns
        if (column.kind.words or column.kind is cell_types.TEXT) and column.key not in _PERSONAL
        if (meanings := {old: new for old, new in choices.meanings.get(column.key, {}).items() if old})
    }
    if sorting := choices.meanings.get(SORTING):
        values[SORTING] = dict(sorting)
    # Which of several similar sheets to read is a new question each time.
    sheets = {name: kind for name, kind in choices.sheets.items() if kind != READ}
    return Choices(choices.columns, sheets, values)


def _build_scope(table: Table, place: str) -> str:
    """Return the key under which an area's mappings for one kind of table are stored."""
    if not place and has_request_context():
        place = (request.view_args or {}).get("place", "")
    return f"{place}:{','.join(column.key for column in table.columns[:4])}"
