"""Pure rules for a table's cells: each record's values in the office's units and words, and the totals."""

import re
from collections.abc import Mapping, Sequence
from datetime import date
from decimal import Decimal
from graphlib import TopologicalSorter
from typing import NamedTuple

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.money_words import in_words
from micro_projects.reports.office_tables import formulas
from micro_projects.reports.office_tables.meanings import UNITS, VOCABULARIES, Meaning
from micro_projects.reports.office_tables.setup import Column, Setup
from micro_projects.tables.choices import letter

type Value = str | int | Decimal | date | None
type Cells = dict[int, Value]
MOST_DECIMALS = 6
_NUMBER = re.compile(r"-?(\d{1,12}|\d{1,3}(,\d{3}){1,3})(\.\d{1,6})?", re.ASCII)
_NOT_ADDED = re.compile("单价|均|率|比|年限|天数|期|分$")  # zh only


class Record(NamedTuple):
    """One row of a list: a project, a receipt or payment, or an asset."""

    key: str
    """What is typed for the row is kept under it and its community."""
    place_id: int
    day: date
    label: str
    values: Mapping[str, Value | Money]
    """By meaning."""
    typed: Mapping[str, str] = {}
    """By heading."""


def parse_number(text: str) -> Decimal | None:
    return Decimal(text.replace(",", "")) if _NUMBER.fullmatch(text) else None


def compute_rows(setup: Setup, records: Sequence[Record]) -> list[Cells]:
    plain = [column for column, _meaning in setup.list_filled() if column.meaning != "formula"]
    computed = _sort_formulas(setup)
    rows = []
    for serial, record in enumerate(records, 1):
        cells = {column.index: _convert(setup, column, record, serial) for column in plain}
        for column in computed:
            cells[column.index] = formulas.compute(column.formula, cells)
        rows.append(cells)
    return rows


def is_added(column: Column, meaning: Meaning) -> bool:
    """Return whether a column's total is the sum of its rows."""
    if column.meaning in ("formula", "typed_number"):
        is_ratio = column.meaning == "formula" and formulas.is_ratio(column.formula)
        return not (is_ratio or _NOT_ADDED.search(column.heading.rpartition("/")[2]))
    return meaning.kind == "money" or column.meaning == "count"


def compute_total(setup: Setup, records: Sequence[Record], rows: Sequence[Cells]) -> Cells:
    """Return the sums of these records' rows, and the rates of the sums."""
    total: Cells = {}
    for column, meaning in setup.list_filled():
        values = [row[column.index] for row in rows]
        numbers = [value for value in values if isinstance(value, Decimal)]
        # A zero under a column that nobody has typed would be a statement.
        if is_added(column, meaning) and (
            numbers or meaning.kind == "money" or (column.meaning != "typed_number" and not rows)
        ):
            total[column.index] = sum(numbers, Decimal(0))
        elif column.meaning == "paid_rate":
            total[column.index] = compute_rate(_add(records, "paid"), _add(records, "approved"))
    for column in _sort_formulas(setup):
        if formulas.is_ratio(column.formula):
            total[column.index] = formulas.compute(column.formula, total)
    return total


def describe_totals(setup: Setup, total: Cells) -> dict[str, str]:
    """Return the values of the placeholders for each column's total, in figures and in capitals."""
    values = {}
    for column in setup.columns:
        name, figure = letter(column.index - 1), total.get(column.index)
        if isinstance(figure, Decimal):
            values[f"{name}列合计"] = (
                f"{figure:,.{max(_count_decimals(figure), 2 * bool(column.unit))}f}"  # zh only
            )
            if column.unit:
                amount = Money(int(figure.scaleb(-UNITS[column.unit].exponent)))
                values[f"{name}列大写"] = "负" * (amount < ZERO) + in_words(Money(abs(amount.fen)))  # zh only
    return values


def compute_balance(setup: Setup, records: Sequence[Record]) -> Cells:
    """Return the cell with the balance after these records, if the table has that column."""
    balance = _add(records[-1:], "balance")
    return {column.index: _scale(balance, column) for column in setup.columns if column.meaning == "balance"}


def compute_rate(part: Money | None, whole: Money) -> Decimal | None:
    return round(Decimal(part.fen) / whole.fen, 10) if part is not None and whole else None


def choose_format(
    own: str, column: Column, meaning: Meaning, values: Sequence[Value], *, rounds: bool
) -> str:
    """Return a number format that shows each value as it is, and otherwise resembles the office's `own`.

    `rounds` says that the office wants amounts shown to its own decimals.
    """
    is_ratio = column.meaning == "formula" and formulas.is_ratio(column.formula)
    if meaning.kind == "day":
        return own if re.search("y.*m|m.*d", own) else "yyyy-mm-dd"
    if meaning.kind == "rate" or (is_ratio and "%" in own):
        return own if "%" in own else "0.0%"
    if meaning.kind == "text":
        return "General"
    if not (meaning.needs_unit or column.meaning in ("formula", "typed_number", "count")):
        return "General"
    digits = re.search(r"0(?:\.(0+))?", own.partition(";")[0]) if "%" not in own else None
    if not digits and column.meaning in ("typed_number", "count"):
        return "General"
    shown = len(digits[1] or "") if digits else 2 * (meaning.needs_unit or is_ratio)
    needed = max((_count_decimals(value) for value in values if isinstance(value, Decimal)), default=0)
    if needed > shown and not (rounds or is_ratio):
        shown = max(needed, 2 * meaning.needs_unit)
    symbol = '"¥"' if re.search("[¥￥]", own) else ""
    return symbol + ("#,##0" if "#,#" in own else "0") + ("." + "0" * shown if shown else "")


def _count_decimals(value: Decimal) -> int:
    return len(f"{value:.{MOST_DECIMALS}f}".rstrip("0").partition(".")[2])


def _add(records: Sequence[Record], meaning: str) -> Money:
    return sum((value for record in records if isinstance(value := record.values.get(meaning), Money)), ZERO)


def _scale(amount: Money, column: Column) -> Decimal:
    return Decimal(amount.fen).scaleb(UNITS[column.unit].exponent)


def _convert(setup: Setup, column: Column, record: Record, serial: int) -> Value:
    if column.meaning == "serial":
        return serial
    typed = record.typed.get(column.heading, "")
    if column.meaning == "typed_number" and (number := parse_number(typed)) is not None:
        return number
    value = record.values.get(column.meaning)
    if column.meaning in VOCABULARIES:
        return setup.words.get(str(value))
    if value is None or value == "":
        return typed or None
    return _scale(value, column) if isinstance(value, Money) else value


def _sort_formulas(setup: Setup) -> list[Column]:
    """Return the computed columns, each after those that it refers to."""
    columns = {column.index: column for column in setup.columns if column.meaning == "formula"}
    inputs = {index: formulas.list_inputs(column.formula) for index, column in columns.items()}
    return [columns[index] for index in TopologicalSorter(inputs).static_order() if index in columns]
