"""The data dictionary of all tables and columns, loaded from `dictionary.toml`."""

from __future__ import annotations

import re
import tomllib
from dataclasses import dataclass, replace
from pathlib import Path

FILE = Path(__file__).with_name("dictionary.toml")
UNITS = {"money": "CNY", "percent": "%", "instant": "UTC+08:00"}
"""The unit of each column type that has one."""


@dataclass(frozen=True, slots=True)
class Column:
    """A column's name, type, Chinese and English descriptions, and the log entry kind it comes from."""

    name: str
    type: str
    zh: str
    en: str
    source: str

    @property
    def heading(self) -> str:
        """Return the column's Chinese heading: its description up to the first punctuation mark."""
        return re.split("[：；，。（(]", self.zh)[0]

    @property
    def unit(self) -> str:
        """Return the column's unit, such as `CNY` or `%`, or an empty string."""
        return UNITS.get(self.type, "")


@dataclass(frozen=True, slots=True)
class Table:
    """The definition of an open data table, shared by its CSV and JSON forms."""

    name: str
    zh: str
    en: str
    about_zh: str
    about_en: str
    columns: tuple[Column, ...]

    @property
    def names(self) -> list[str]:
        return [column.name for column in self.columns]

    def drop_paper_columns(self) -> Table:
        """Return the table as releases without papers had it."""
        added = ("project.paper", "money.paper", "money.overspend")
        return replace(
            self, columns=tuple(each for each in self.columns if not each.source.startswith(added))
        )


def _load_table_definitions() -> dict[str, Table]:
    with FILE.open("rb") as file:
        definitions = tomllib.load(file)
    return {
        name: Table(
            name,
            table["zh"],
            table["en"],
            table["about_zh"],
            table["about_en"],
            tuple(Column(column, *fields) for column, fields in table["columns"].items()),
        )
        for name, table in definitions.items()
    }


TABLES = _load_table_definitions()
"""All tables by name, in display order."""
