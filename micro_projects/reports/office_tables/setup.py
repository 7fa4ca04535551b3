"""What the clerk confirmed about a table. It is stored as JSON beside the emptied workbook."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Self

from micro_projects.reports.office_tables.layout import Layout
from micro_projects.reports.office_tables.meanings import OFTEN_MISSING, TYPED, Meaning, list_meanings


@dataclass(frozen=True, slots=True)
class Column:
    index: int
    heading: str
    """Unique in its table. What is typed for a column is kept under it, so it outlasts a new version of the file."""
    meaning: str = ""
    """A key of `list_meanings`, or "" for a column that stays blank."""
    unit: str = ""
    formula: str = ""
    """As `formulas.generalise` returns it."""


@dataclass(frozen=True, slots=True)
class Setup:
    listing: str
    is_monthly: bool
    with_earlier_years: bool
    layout: Layout
    columns: Sequence[Column]
    words: Mapping[str, str]
    """The office's word for each value of `VOCABULARIES` that a column shows."""
    corrections: Mapping[str, str]
    """What the clerk made of a text, by its position and a digest of its proposal, for the file's next version."""

    @property
    def typed_columns(self) -> list[Column]:
        return [
            column for column in self.columns if column.meaning in TYPED or column.meaning in OFTEN_MISSING
        ]

    def list_filled(self) -> list[tuple[Column, Meaning]]:
        meanings = list_meanings(self.listing)
        return [(column, meanings[column.meaning]) for column in self.columns if column.meaning]

    def to_json(self) -> str:
        return json.dumps(asdict(self), ensure_ascii=False)

    @classmethod
    def from_json(cls, text: str) -> Self:
        stored = json.loads(text)
        columns = [Column(**column) for column in stored["columns"]]
        return cls(**stored | {"layout": Layout(**stored["layout"]), "columns": columns})
