"""Read and write single values by table name, since most of the models belong to higher packages."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Table, and_, bindparam, select, update
from sqlalchemy.orm import object_mapper

from micro_projects.db import text_copies, user_text
from micro_projects.disclosure.masks import rules
from micro_projects.extensions import Base, db


class Record(NamedTuple):
    """A row of any table."""

    table_name: str
    row_key: str

    @classmethod
    def of(cls, row: Base) -> Record:
        return cls(row.__tablename__, " ".join(map(str, object_mapper(row).primary_key_from_instance(row))))

    @property
    def is_titled(self) -> bool:
        return text_copies.is_titled(self.table_name)

    def match(self) -> ColumnElement[bool]:
        """Return the SQL condition that selects the row."""
        keys = zip(get_table(self.table_name).primary_key, self.row_key.split(), strict=True)
        return and_(*(column == column.type.python_type(value) for column, value in keys))

    def load(self) -> dict[str, Any]:
        """Return the row's values by column; empty if it was deleted."""
        row = db.session.execute(select(get_table(self.table_name)).where(self.match())).mappings().first()
        return dict(row or {})


class Cell(NamedTuple):
    """One column of one row."""

    table_name: str
    row_key: str
    column_name: str

    @property
    def record(self) -> Record:
        return Record(self.table_name, self.row_key)

    def rewrite(self, value: str, rewrite: rules.Rewrite) -> str:
        """Return a value of this column with its prose rewritten."""
        if user_text.holds_json(self.table_name, self.column_name):
            return rules.rewrite_json(value, rewrite)
        return rewrite(self.column_name, value)

    def write(self, value: str) -> None:
        write_cells({self: value})


def write_cells(values: Mapping[Cell, str]) -> None:
    """Store values, with one statement for each column."""
    rows: dict[tuple[str, str], list[dict[str, object]]] = defaultdict(list)
    for cell, value in values.items():
        keys = zip(get_table(cell.table_name).primary_key, cell.row_key.split(), strict=True)
        parameters = {f"key_{column.name}": column.type.python_type(key) for column, key in keys}
        rows[cell.table_name, cell.column_name].append({**parameters, "new_value": value})
    for (table_name, column_name), batch in rows.items():
        table = get_table(table_name)
        statement = update(table).values({column_name: bindparam("new_value")})
        if table_name == "session_live":
            statement = statement.values(version=table.c.version + 1)  # makes the meeting's screens reload
        is_row = (column == bindparam(f"key_{column.name}") for column in table.primary_key)
        db.session.execute(statement.where(*is_row, table.c[column_name] != bindparam("new_value")), batch)


def get_table(name: str) -> Table:
    return Base.metadata.tables[name]


def read_cells(table_name: str, columns: Sequence[str], condition: ColumnElement[bool]) -> dict[Cell, str]:
    """Return the non-empty values of these columns in the matching rows, newest row first."""
    table = get_table(table_name)
    keys = list(table.primary_key)
    query = select(*keys, *(table.c[name] for name in columns)).where(condition)
    return {
        Cell(table_name, " ".join(map(str, row[: len(keys)])), name): value
        for row in db.session.execute(query.order_by(*(key.desc() for key in keys)))
        for name, value in zip(columns, row[len(keys) :], strict=True)
        if value
    }
