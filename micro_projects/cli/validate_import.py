"""``micro-projects read``: parse an import file as the application would, without a database."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from datetime import date, datetime
from typing import Any

from micro_projects.community.people import staff_import
from micro_projects.community.people.roll import rules as roll_rules
from micro_projects.community.people.roll.file_columns import ROLL, WITH_HOME
from micro_projects.community.people.roll.file_parser import read_list, read_table
from micro_projects.community.places import calendar_file, map_rules
from micro_projects.deliberation.discussion.opinions import price_rows
from micro_projects.deliberation.discussion.opinions.rules import quantity
from micro_projects.execution.imported.ledger_parser import read_ledger
from micro_projects.execution.imported.table import LEDGER
from micro_projects.execution.money.bank.statements import upload_parsing
from micro_projects.execution.money.bank.statements.columns import STATEMENT
from micro_projects.execution.money.bank.statements.rules import StatementLine, matches_account_number
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.tables import Choices, Note, ParsedTable, Table, cell_types, read, read_workbook
from micro_projects.tables.reading import EMPTY
from micro_projects.tables.rows import Fault
from micro_projects.voting.counting.figures import decimal
from micro_projects.voting.counting.file_count import read_file
from micro_projects.voting.double_entry import table as double_entry_table
from micro_projects.voting.paper import marks as paper_marks
from micro_projects.voting.paper.rules import NOT_A_MARK, WRONG_SERIAL
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_commands import suggest_flags
from micro_projects.web.import_feedback import format_faults
from micro_projects.web.import_questions import build_column_questions

OTHER_ACCOUNT = N_("该对账单属于其他账户（%(account)s）。")
OF_ACCOUNT = N_("账号：%(account)s")
BALANCES = N_("期初余额 %(opening)s，期末余额 %(closing)s")
CHILDREN = N_("第 %(rows)s 行人员未满 18 周岁，不列入名册。")
ROWS_ADDED = N_("“%(column)s”各行合计为%(sum)s。")
TOTAL_AGREES = N_("“%(column)s”各行合计为%(sum)s，与表中合计数一致。")
BUDGET = N_("预算：%(budget)s")


@dataclass(frozen=True, slots=True)
class ValidationOptions:
    """Command-line options: a bank statement's balances and expected account, and how to read any table."""

    opening: Money | None = None
    closing: Money | None = None
    account: str = ""
    choices: Choices = field(default_factory=Choices)
    without_ids: bool = False
    """Whether a roll is for a community that uses no ID numbers."""


@dataclass(frozen=True, slots=True)
class ValidationResult:
    """The parse result: rows keyed by template heading, notes and errors. Any error would block the import."""

    rows: list[dict[str, str]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    faults: list[dict[str, Any]] = field(default_factory=list)
    flags: list[str] = field(default_factory=list)
    """Command-line flags that could settle the errors."""
    row_faults: Sequence[Fault] = field(default=(), compare=False)

    def format_errors(self) -> list[str]:
        """Return the errors with identical ones grouped, followed by the flags that could settle them."""
        return [*format_faults(Fault(fault["row"], fault["why"]) for fault in self.faults), *self.flags]

    def as_json(self) -> str:
        """Return the parsed import file's rows, notes and errors as indented JSON."""
        return json.dumps(
            {"rows": self.rows, "notes": self.notes, "faults": self.faults, "flags": self.flags},
            ensure_ascii=False,
            indent=1,
        )


def validate_file(kind: str, data: bytes, asked: ValidationOptions) -> ValidationResult:
    """Parse `data` as an import file of `kind` ("roll", "bank", ...) without importing it; return its rows, notes
    and errors.

    A rejected file is returned as a single error, at row 0 if no line is known.
    """
    try:
        result = KINDS[kind](data, asked)
    except Refused as refused:
        message = "".join(
            _fill_placeholders(part, refused.facts) for part in (refused.refusal.why, refused.refusal.next)
        )
        questions = build_column_questions(TABLES[kind], refused, asked.choices) if kind in TABLES else None
        return ValidationResult(
            faults=[{"row": refused.facts.get("line", 0), "why": message}], flags=suggest_flags(questions)
        )
    if kind not in TABLES or not result.row_faults:
        return result
    questions = build_column_questions(
        TABLES[kind], ParsedTable([], [], []), asked.choices, result.row_faults
    )
    return replace(result, flags=suggest_flags(questions, result.row_faults))


def _fill_placeholders(message: str, facts: Mapping[str, Any]) -> str:
    """Fill a message's placeholders with `facts`."""
    return message % dict(facts) if "%(" in message else message


def _build_result(
    rows: Sequence[dict[str, Any]], notes: Sequence[Note], faults: Sequence[Fault]
) -> ValidationResult:
    """Convert parsed rows, notes and faults to printable text."""
    return ValidationResult(
        [{heading: _format_cell(value) for heading, value in row.items()} for row in rows],
        [_fill_placeholders(note.why, note.facts) for note in notes],
        [
            {"row": error.line, "why": _fill_placeholders(error.why, error.facts)}
            for error in sorted(faults, key=lambda fault: fault.line)
        ],
        row_faults=faults,
    )


def _format_cell(value: Any) -> str:
    """Format a parsed cell value as plain text."""
    if isinstance(value, Money):
        return value.plain()
    if isinstance(value, bool):
        return str(int(value))
    return value.isoformat() if isinstance(value, date) else "" if value is None else str(value)


def _key_rows_by_heading(parsed: ParsedTable, table: Table) -> list[dict[str, Any]]:
    """Return the parsed rows keyed by template heading."""
    return [{column.heading: row.cells.get(column.key) for column in table.columns} for row in parsed.rows]


def _validate_roll(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a resident roll file without importing it; return its rows (minors left out), notes and errors."""
    choices = options.choices
    parsed = read_list(data, choices) if options.without_ids else read_table(read_workbook(data), choices)
    grids = {row.cells.get("grid", ""): 1 for row in parsed.rows}
    today = datetime.now(ZONE).date()
    minor_lines = sorted({row.line for row in parsed.rows if roll_rules.is_child(row, today)})
    adults = replace(parsed, rows=[row for row in parsed.rows if not roll_rules.is_child(row, today)])
    lines, faults = roll_rules.read(adults.rows, grids, today)
    faults += [] if options.without_ids else roll_rules.without_number(lines)
    labels = {"female": "女", "male": "男", **{band: label for label, band in _AGE_BANDS.items()}}
    rows = [
        {heading: labels.get(str(value), value) for heading, value in cells.items()}
        for cells in _key_rows_by_heading(adults, ROLL)
    ]
    extra_notes = [Note(CHILDREN, {"rows": "、".join(map(str, minor_lines))})] if minor_lines else []
    return _build_result(rows, [*parsed.notes, *extra_notes], [*parsed.faults, *faults])


_AGE_BANDS = {"18-34": "18_34", "35-49": "35_49", "50-64": "50_64", "65以上": "65_up"}


def _validate_accounts(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a staff file without importing it, accepting any area name; return its rows, notes and errors."""
    parsed = read(read_workbook(data), staff_import.TABLE, options.choices)
    places = {row.cells["place"]: 1 for row in parsed.rows}
    _lines, faults = staff_import.read(parsed.rows, places, frozenset())
    return _build_result(
        _key_rows_by_heading(parsed, staff_import.TABLE), parsed.notes, [*parsed.faults, *faults]
    )


def _validate_calendar(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a working-day calendar file without importing it; return its days, notes and errors."""
    parsed = read(read_workbook(data), calendar_file.CALENDAR, options.choices)
    days, faults = calendar_file.read(parsed.rows)
    headings = [column.heading for column in calendar_file.CALENDAR.columns]
    rows = [
        dict(zip(headings, (day.on, day.working, day.name, day.source, day.provisional), strict=True))
        for day in days
    ]
    return _build_result(rows, parsed.notes, [*parsed.faults, *faults])


def _validate_bank_statement(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a bank statement against the balances and account in `options`; return its lines, notes and errors."""
    parsed = upload_parsing.read(
        data, datetime.now(ZONE).date(), options.opening, options.closing, options.choices
    )
    notes = list(parsed.notes)
    faults = list(parsed.faults)
    for statement in parsed.statements:
        if statement.account:
            notes.append(Note(OF_ACCOUNT, {"account": statement.account}))
        notes.append(Note(BALANCES, {"opening": statement.opening, "closing": statement.closing}))
        if options.account and not matches_account_number(statement.account, options.account):
            faults.append(Fault(0, OTHER_ACCOUNT, {"account": statement.account}))
    return _build_result(
        [_bank_line_to_row(line) for statement in parsed.statements for line in statement.lines],
        notes,
        faults,
    )


def _bank_line_to_row(line: StatementLine) -> dict[str, Any]:
    """Return a bank statement line as a dict keyed by the Chinese column headings, with the amount split into debit
    and credit.
    """
    is_debit = line.amount < Money(0)
    return {
        "交易日期": line.on,
        "借方金额": -line.amount if is_debit else None,
        "贷方金额": None if is_debit else line.amount,
        "余额": line.balance,
        "对方户名": line.name,
        "对方账号": line.number,
        "摘要": line.text,
        "流水号": line.serial,
    }


def _validate_ballots(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a table of paper ballots (the format of serials and marks); return its rows, notes and errors."""
    parsed = double_entry_table.table(data, options.choices)
    rows = []
    faults = list(parsed.faults)
    for row in parsed.rows:
        marks = paper_marks.tokens(row.cells["marks"])
        invalid_mark = next((mark for mark in marks if not paper_marks.is_mark(mark)), "")
        faults += [
            Fault(row.line, EMPTY, {"column": name})
            for name, cell in (("票号", row.cells["serial"]), ("选择", marks))
            if not cell
        ]
        if invalid_mark:
            faults.append(Fault(row.line, NOT_A_MARK.why, {"typed": invalid_mark[:20]}))
        serial = re.sub(r"[\s\-]", "", cell_types.compact(row.cells["serial"]))
        if serial and not re.fullmatch("[0-9]{8}", serial):
            faults.append(Fault(row.line, WRONG_SERIAL.why, {"typed": row.cells["serial"][:40]}))
        rows.append({"票号": serial, "选择": " ".join(marks)})
    in_doubt = [
        str(row.line)
        for row in parsed.rows
        if isinstance(row.cells["marks"], double_entry_table.AmbiguousMark)
    ]
    extra_notes = [Note(double_entry_table.IN_DOUBT, {"lines": ", ".join(in_doubt)})] if in_doubt else []
    return _build_result(rows, [*extra_notes, *parsed.notes], faults)


def _validate_map(data: bytes, _: ValidationOptions) -> ValidationResult:
    """Parse a GeoJSON map and list its grid codes."""
    parsed_map = map_rules.read(data, map_rules.codes_in(data))
    return _build_result(
        [{"网格编号": grid.code} for grid in parsed_map.grids],
        [] if map_rules.find_system(data) else [Note(map_rules.NO_SYSTEM)],
        [],
    )


def _validate_prices(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a bill of quantities without importing it; return its priced rows, notes and errors."""
    parsed = price_rows.read_prices(read_workbook(data), options.choices)
    rows = [
        {
            "名称": item.item,
            "单位": item.unit,
            "数量": quantity(item.quantity),
            "单价": item.unit_price,
            "合价": item.amount,
        }
        for item in (row.cells["row"] for row in parsed.rows)
    ]
    return _build_result(rows, parsed.notes, parsed.faults)


def _validate_project_ledger(data: bytes, options: ValidationOptions) -> ValidationResult:
    """Validate a project ledger without importing it; return its rows (amounts in yuan), notes and errors."""
    ledger = read_ledger(data, options.choices)
    rows = []
    for entry in ledger.entries:
        cells = {"community": entry.community} | {
            line_field.name: getattr(entry.line, line_field.name) for line_field in fields(entry.line)
        }
        rows.append(
            {
                column.heading: column.kind.words.get(cells[column.key], cells[column.key])
                for column in LEDGER.columns
                if column.key in cells
            }
        )
    totals = [
        Note(
            TOTAL_AGREES if total.stated else ROWS_ADDED,
            {"column": LEDGER.by_key[key].heading, "sum": total.added},
        )
        for key, total in ledger.totals.items()
        if not total.differs
    ]
    return _build_result(rows, [*ledger.read.notes, *totals], ledger.read.faults)


def _validate_round(data: bytes, _: ValidationOptions) -> ValidationResult:
    """Parse a voting round file and list its projects."""
    parsed = read_file(data)
    rows = [
        {
            "编号": result.project.id,
            "名称": result.project.name,
            "费用": decimal(result.project.cost),
            "得票": result.votes,
        }
        for result in parsed.published
    ]
    notes = [
        Note(BUDGET, {"budget": decimal(parsed.budget)}),
        *(Note(note.words, note.facts) for note in parsed.notes),
    ]
    return _build_result(rows, notes, [])


KINDS: Mapping[str, Callable[[bytes, ValidationOptions], ValidationResult]] = {
    "roll": _validate_roll,
    "accounts": _validate_accounts,
    "calendar": _validate_calendar,
    "bank": _validate_bank_statement,
    "ballots": _validate_ballots,
    "map": _validate_map,
    "prices": _validate_prices,
    "round": _validate_round,
    "projects": _validate_project_ledger,
}
TABLES: Mapping[str, Table] = {
    "roll": WITH_HOME,
    "accounts": staff_import.TABLE,
    "calendar": calendar_file.CALENDAR,
    "bank": STATEMENT,
    "ballots": double_entry_table.BALLOTS,
    "prices": price_rows.PRICES,
    "projects": LEDGER,
}
"""The columns of those kinds that are tables."""
