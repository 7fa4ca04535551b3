"""Copy a row by naming what to leave out, so that a column added later is not lost."""

from __future__ import annotations

from collections.abc import Collection
from copy import deepcopy

from sqlalchemy.orm import DeclarativeBase, object_mapper


def copy_columns[Row: DeclarativeBase](source: Row, target: Row, *, exclude: Collection[str]) -> None:
    """Copy every stored column except the primary key and `exclude`. Raises `ValueError` for an unknown name."""
    mapper = object_mapper(source)
    columns = {mapper.get_property_by_column(column).key: column for column in mapper.local_table.columns}
    if unknown := set(exclude) - columns.keys():
        raise ValueError(f"{type(source).__name__} has no column {', '.join(sorted(unknown))}")
    for name, column in columns.items():
        if not column.primary_key and name not in exclude:
            setattr(target, name, deepcopy(getattr(source, name)))
