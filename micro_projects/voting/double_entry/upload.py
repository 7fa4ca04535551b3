"""Validate an uploaded ballot table against the round, separating valid rows from errors."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.tables.rows import Fault, Row
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.double_entry import table as double_entry_table
from micro_projects.voting.paper import marks as paper_marks
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper.marks import Marks
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.errors import translate_refusal
from micro_projects.web.import_feedback import ImportPreview, build_preview

_DUPLICATE_SERIAL = N_("票号与第%(other)d行重复。")


@dataclass(frozen=True, slots=True)
class ValidatedUpload:
    """A validated upload: the `good` (serial, marks) rows in file order, the errors, and a preview."""

    good: list[tuple[str, Marks]]
    faults: list[Fault]
    shown: ImportPreview | None = None

    def kept(self) -> str:
        """Serialise the valid rows as JSON, to be stored until the worker confirms them."""
        return json.dumps([[serial, marks.content, marks.reason] for serial, marks in self.good])


def parse_stored_rows(kept: str) -> list[tuple[str, Marks]]:
    return [(serial, Marks(content, reason)) for serial, content, reason in json.loads(kept)]


def check(
    round_: Round, person_id: int, data: bytes, told: Mapping[str, str] | None = None
) -> ValidatedUpload:
    """Validate an uploaded file as this worker's ballot entries. Raises `Refused` if it cannot be read at all."""
    table = double_entry_table.table(data, told)
    rows = table.rows
    faults = table.faults
    valid_rows: list[tuple[str, Marks]] = []
    line_by_serial: dict[str, int] = {}
    ambiguous_lines: list[str] = []
    terms = queries.terms(round_)
    numbers = double_entry_queries.numbers(round_.id)
    for row, serial in _filter_valid_serials(round_, person_id, rows, line_by_serial, faults):
        try:
            valid_rows.append((serial, paper_marks.read(row.cells["marks"], terms, numbers)))
        except Refused as error:
            faults.append(_build_fault(row, error.refusal, error.facts))
            continue
        if isinstance(row.cells["marks"], double_entry_table.AmbiguousMark):
            ambiguous_lines.append(str(row.line))
    faults = sorted(faults, key=lambda fault: fault.line)
    preview = build_preview(table, double_entry_table.BALLOTS, told)
    if ambiguous_lines:
        preview.notes.insert(0, _(double_entry_table.IN_DOUBT) % {"lines": ", ".join(ambiguous_lines)})
    return ValidatedUpload(valid_rows, faults, preview)


def _filter_valid_serials(
    round_: Round, person_id: int, rows: Sequence[Row], line_by_serial: dict[str, int], faults: list[Fault]
) -> list[tuple[Row, str]]:
    """Return (row, serial) for the rows whose serial this worker may enter; append the others to `faults`."""
    parsed_rows: list[tuple[Row, str]] = []
    for row in rows:
        try:
            serial = paper_numbers.read_serial(row.cells["serial"])
        except Refused as error:
            faults.append(_build_fault(row, error.refusal, error.facts))
            continue
        if serial in line_by_serial:
            faults.append(Fault(row.line, _(_DUPLICATE_SERIAL) % {"other": line_by_serial[serial]}))
            continue
        line_by_serial[serial] = row.line
        parsed_rows.append((row, serial))
    serials = double_entry_queries.sheets(round_.id, person_id)
    valid_rows: list[tuple[Row, str]] = []
    for row, serial in parsed_rows:
        refusal = serials.against(serial)
        if refusal is None:
            valid_rows.append((row, serial))
        else:
            faults.append(_build_fault(row, refusal, {"serial": paper_numbers.serial(serial)}))
    return valid_rows


def _build_fault(row: Row, refusal: Refusal, facts: dict[str, object]) -> Fault:
    return Fault(row.line, translate_refusal(refusal, facts)[0])
