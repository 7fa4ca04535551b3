"""Which rows belong to the places audited."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import ColumnElement

from micro_projects.statements import in_or_below


def within(column: ColumnElement[str] | object, paths: Sequence[str]) -> ColumnElement[bool]:
    """Rows of the places audited."""
    return in_or_below(column, paths)
