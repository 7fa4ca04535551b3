"""Values that are corrected in their own row, so that whatever reads the row follows. The log keeps the old ones."""

from __future__ import annotations

import json
from abc import abstractmethod
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.disclosure.corrections import queries
from micro_projects.disclosure.corrections.records import Correctable, Edit, Field
from micro_projects.disclosure.corrections.rules import read_new_values
from micro_projects.disclosure.masks.rules import REDACTED, has_placeholder
from micro_projects.kernel.actor import Actor


class Cell(NamedTuple):
    row: Any
    column: str
    field: Field


def build_cell(row: Any, column: str, label: str, kind: Any, *, prefix: str = "", **options: Any) -> Cell:
    """Offer a column with the value that pages show, which may be a placeholder."""
    shown = getattr(row, f"{column}_told", getattr(row, column))
    return Cell(row, column, Field(prefix + column, label, kind, options.pop("value", shown), **options))


@dataclass
class RowRecord(Correctable):
    """Its tables must admit the change: see `models.correct_only`."""

    row: Any

    @abstractmethod
    def list_cells(self) -> Sequence[Cell]:
        """Cells with the same field name hold copies of one value."""

    def list_fields(self) -> Sequence[Field]:
        """Leave out what is blank or hidden."""
        fields = {cell.field.name: cell.field for cell in self.list_cells()}
        return [
            field
            for field in fields.values()
            if field.value not in (None, "") and not has_placeholder(str(field.value))
        ]

    def list_interested(self) -> Collection[int]:
        return audit_trail_hookspecs.find_interested_people(self.subject.kind, self.subject.id)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        for row, column, field in self.list_cells():
            if field.name in edit.values:
                setattr(row, column, edit.values[field.name])

    def follow_redaction(self, now: datetime) -> None:
        values: dict[str, Any] = {}
        for correction, _log, facts, _entry in queries.list_published(self.code, self.kind):
            if correction.record_id == self.record_id:
                values |= dict.fromkeys(json.loads(correction.changes), "")
                values |= read_new_values(facts.get("changes", ()))
        for row, column, field in self.list_cells():
            if field.type in ("line", "text") and field.name in values and (stored := getattr(row, column)):
                text = values[field.name] or REDACTED
                if REDACTED in (text, stored):
                    setattr(row, column, text)
