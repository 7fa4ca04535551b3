"""The one shape in which each writer selects its rows as facts."""

from collections.abc import Collection
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Integer, Select, cast, null, select

from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.papers.models import Paper

FIELDS = {name: getattr(Paper, "id" if name == "paper_id" else name) for name in ProjectFact._fields[:-1]}
"""A paper's column for each field of a fact, apart from its lines."""
_COLUMNS = {
    **FIELDS,
    "project_id": Paper.project_id,
    "at": Paper.entered_at,
    "rules": Cycle.pack_json,
    "reference": Paper.document_number,
}
"""A step without a real `day` counts on the day of `at`. A contract with `rules` has their warranty."""
_TYPES = {name: Integer() if column.foreign_keys else column.type for name, column in _COLUMNS.items()}
"""A foreign key has no type until the model that it refers to is imported."""


class Source(NamedTuple):
    """A query built by `select_row`, and the kinds of fact that it can yield."""

    kinds: Collection[str]
    query: Select[*tuple[Any, ...]]


def select_row(project_id: Any, kind: Any, **values: Any) -> Select[*tuple[Any, ...]]:
    """Select the columns of the union. PostgreSQL needs the type of each NULL."""
    values |= {"project_id": project_id, "kind": inline_literal(kind) if isinstance(kind, str) else kind}
    return select(
        *(values.get(name, cast(null(), type_)).label(name) for name, type_ in _TYPES.items())
    ).select_from(project_id.class_)


def to_money(fen: Any) -> ColumnElement[Any]:
    return cast(fen, Paper.amount.type)
