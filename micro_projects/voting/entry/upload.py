"""Validate an uploaded ballot table against the round, separating valid rows from errors."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.tables.rows import Fault, Row
from micro_projects.voting.entry import queries as paper_entry_queries
from micro_projects.voting.entry import table as paper_table
from micro_projects.voting.paper import marks as paper_marks
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper.marks import Marks
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.errors import translate_refusal
from micro_projects.web.import_feedback import ImportPreview, build_preview

_TWICE = N_("票号和第%(other)d行重复。")


@dataclass(frozen=True, slots=True)
class Checked:
    """A validated upload: the `good` (serial, marks) rows in file order, the errors, and a preview."""

    good: list[tuple[str, Marks]]
    faults: list[Fault]
    shown: ImportPreview | None = None

    def kept(self) -> str:
        """Serialise the valid rows as JSON, to be stored until the worker confirms them."""
        return json.dumps([[serial, marks.content, marks.reason] for serial, marks in self.good])


def taken(kept: str) -> list[tuple[str, Marks]]:
    """Parse the stored JSON of a validated paper ballot upload back into (serial number, marks) rows."""
    return [(serial, Marks(content, reason)) for serial, content, reason in json.loads(kept)]


def check(round_: Round, person_id: int, data: bytes, told: Mapping[str, str] | None = None) -> Checked:
    """Validate an uploaded file as this worker's ballot entries. Raises `Refused` if it cannot be read at all."""
    table = paper_table.table(data, told)
    rows, faults = table.rows, table.faults
    good: list[tuple[str, Marks]] = []
    seen: dict[str, int] = {}
    in_doubt: list[str] = []
    terms, numbers = queries.terms(round_), paper_entry_queries.numbers(round_.id)
    for row, serial in _with_good_serials(round_, person_id, rows, seen, faults):
        try:
            good.append((serial, paper_marks.read(row.cells["marks"], terms, numbers)))
        except Refused as no:
            faults.append(_fault(row, no.refusal, no.facts))
            continue
        if isinstance(row.cells["marks"], paper_table.InDoubt):
            in_doubt.append(str(row.line))
    faults = sorted(faults, key=lambda fault: fault.line)
    understood = build_preview(table, paper_table.BALLOTS, told)
    if in_doubt:
        understood.notes.insert(0, _(paper_table.IN_DOUBT) % {"lines": ", ".join(in_doubt)})
    return Checked(good, faults, understood)


def _with_good_serials(
    round_: Round, person_id: int, rows: Sequence[Row], seen: dict[str, int], faults: list[Fault]
) -> list[tuple[Row, str]]:
    """Return (row, serial) for the rows whose serial this worker may enter; append the others to `faults`."""
    read: list[tuple[Row, str]] = []
    for row in rows:
        try:
            serial = paper_numbers.read_serial(row.cells["serial"])
        except Refused as no:
            faults.append(_fault(row, no.refusal, no.facts))
            continue
        if serial in seen:
            faults.append(Fault(row.line, _(_TWICE) % {"other": seen[serial]}))
            continue
        seen[serial] = row.line
        read.append((row, serial))
    there = paper_entry_queries.sheets(round_.id, person_id)
    good: list[tuple[Row, str]] = []
    for row, serial in read:
        against = there.against(serial)
        if against is None:
            good.append((row, serial))
        else:
            faults.append(_fault(row, against, {"serial": paper_numbers.serial(serial)}))
    return good


def _fault(row: Row, no: Refusal, facts: dict[str, object]) -> Fault:
    """Convert a refusal into a translated error for one spreadsheet row."""
    return Fault(row.line, translate_refusal(no, facts)[0])
