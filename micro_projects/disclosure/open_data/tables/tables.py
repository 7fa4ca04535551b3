"""Write a cycle's open data tables as CSV and JSON. The data dictionary defines the columns."""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.tables import (
    governance_rows,
    notice_rows,
    paper_rows,
    project_rows,
    proposal_rows,
    receipt_rows,
)
from micro_projects.disclosure.open_data.tables.csv_escaping import harmless
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.dictionary import TABLES, Column, Table
from micro_projects.disclosure.open_data.tables.value_formats import instant
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.kernel.payee_codes import get_official_code, is_reimbursement

Row = dict[str, Any]
ROWS: dict[str, Callable[[Dataset], Iterable[Row]]] = {
    "proposals": proposal_rows.proposals,
    "projects": project_rows.projects,
    "milestones": project_rows.milestones,
    "payments": project_rows.payments,
    "firms": project_rows.contractors,
    "receipts": receipt_rows.list_receipts,
    "papers": paper_rows.list_papers,
    "ledger": project_rows.ledger,
    "quotations": project_rows.quotations,
    "variations": project_rows.variations,
    "evaluations": project_rows.evaluations,
    "notices": notice_rows.notices,
    "objections": notice_rows.objections,
    "sessions": governance_rows.sessions,
    "decisions": governance_rows.decisions,
    "rounds": governance_rows.rounds,
    "results": governance_rows.results,
    "overdue": governance_rows.overdue,
    "findings": governance_rows.findings,
    "disclosures": governance_rows.disclosures,
}
assert list(ROWS) == list(TABLES), "the same tables as in dictionary.toml, in the same order"
BOM = "\ufeff"
"""Without a byte order mark, Excel assumes the system encoding and garbles Chinese."""
MADE_BY_US = ("integer", "percent", "money", "day", "instant", "boolean")
"""Column types that never hold user text and need no escaping, so negative amounts keep their minus sign."""


def _get_table(data: Dataset, name: str) -> Table:
    return TABLES[name] if data.version >= Version.V2_0 else TABLES[name].drop_paper_columns()


def rows(data: Dataset, name: str) -> Iterator[Row]:
    """Yield the rows of the table `name`, each with exactly the dictionary's columns."""
    table = _get_table(data, name)
    for row in ROWS[name](data):
        assert row.keys() <= set(TABLES[name].names), f"{name}: {row.keys() - set(table.names)}"
        shown = _drop_generated_values(row) if data.version >= Version.V1_2 else row
        code = row.get(table.columns[0].name)  # a table with this link starts with its record's code
        if code in data.corrected_codes:
            shown = shown | {"corrections_url": f"{data.where.base}/corrections/{code}"}
        yield {column: _blank_to_none(shown.get(column)) for column in table.names}


def _drop_generated_values(row: Row) -> Row:
    """Return a row without the values that only stand in for a credit code, an invoice or a signed contract."""
    generated: set[str] = {
        name
        for name in ("contractor_credit_code", "invoice_issuer")
        if name in row and not get_official_code(row[name])
    }
    if any(is_reimbursement(row[name]) for name in generated):
        generated |= {"invoice_number", "signed_on"}
    return {name: value for name, value in row.items() if name not in generated} if generated else row


def _blank_to_none(value: Any) -> Any:
    return None if value == "" else value


def headings(columns: Iterable[Column], in_words: bool) -> list[str]:
    """Return a CSV header row. With `in_words`, each column name is preceded by its Chinese heading."""
    return [f"{column.heading} {column.name}" if in_words else column.name for column in columns]


def as_csv(table: Table, found: Iterable[Row], *, in_words: bool = False) -> bytes:
    """Write RFC 4180 with a BOM and escaped formulas; `in_words` adds Chinese to the column names."""
    out = io.StringIO(newline="")
    writer = csv.writer(out, lineterminator="\r\n")
    writer.writerow(headings(table.columns, in_words))
    for row in found:
        writer.writerow(cells(table, row))
    return (BOM + out.getvalue()).encode()


def cells(table: Table, row: Row) -> list[str]:
    """Return a row's values as escaped CSV cells, in column order."""
    return [_format_cell(column, row[column.name]) for column in table.columns]


def _format_cell(column: Column, value: Any) -> str:
    """Format a value as a CSV cell, escaping it if the column can hold user text."""
    if value is None:
        return ""
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value) if column.type in MADE_BY_US else harmless(str(value))


def table_csv(data: Dataset, name: str) -> bytes:
    return as_csv(_get_table(data, name), rows(data, name))


def table_in_words(data: Dataset, name: str) -> bytes:
    return as_csv(TABLES[name], rows(data, name), in_words=True)


def table_json(data: Dataset, name: str) -> bytes:
    return as_json(
        {
            "table": name,
            "place": data.where.place,
            "year": data.where.year,
            # Absent for a first batch: `verify` rebuilds the files of earlier bundles byte for byte.
            **({"batch": data.where.batch} if data.where.batch > 1 else {}),
            "as_of": instant(data.newest) if data.told else None,
            "license": LICENCE.url,
            "dictionary": f"{data.where.base}/open-data/dictionary.json",
            "rows": list(rows(data, name)),
        }
    )


def as_json(value: dict[str, Any]) -> bytes:
    """Serialise a dict as UTF-8 JSON with one line per top-level key and list element, so that it diffs well."""
    lines = (
        f"{_dump_json(name)}: {_dump_list(item) if isinstance(item, list) else _dump_json(item)}"
        for name, item in value.items()
    )
    return ("{\n" + ",\n".join(lines) + "\n}\n").encode()


def _dump_list(values: list[Any]) -> str:
    """Serialise a list as JSON with one element per line."""
    return "[\n" + ",\n".join(_dump_json(value) for value in values) + "\n]" if values else "[]"


_dump_json = json.JSONEncoder(ensure_ascii=False).encode
