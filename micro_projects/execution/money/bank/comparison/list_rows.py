"""Read one sheet of a payment list into entries, apart from its totals, remarks and voided lines."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any

from micro_projects.execution.money.bank.comparison import line_rules
from micro_projects.execution.money.bank.comparison.line_rules import Entry
from micro_projects.execution.money.bank.comparison.list_columns import MONEY, PAYMENT_LIST, read_any_amount
from micro_projects.execution.money.bank.statements import csv
from micro_projects.execution.money.bank.statements.columns import as_text
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Note, cell_types, headings, reading
from micro_projects.tables.choices import READ
from micro_projects.tables.columns import CellError, ColumnFormat, normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.row_kinds import COUNT, LeftOut
from micro_projects.tables.rows import Fault, Row
from micro_projects.tables.workbook import STRUCK, Value

NO_YEAR = N_("日期中没有年份，请选择。")
NO_SUCH_DAY = N_("没有“%(typed)s”这一天，请核对。")
OTHER_TABLE = N_("此处开始另一张列名不同的表。请将其移到单独的工作表，或忽略这些行。")
_VOIDED = N_("%(column)s：%(typed)s")

_SIDES = {"out": line_rules.OUT, "in": line_rules.IN, "debit": line_rules.DEBIT, "credit": line_rules.CREDIT}
_TOTAL = re.compile(
    r"(?:[本当全上][期月年日页季]度?|\d{1,2}月份?|以上|收入|支出)?(?:发生额?)?"  # zh only
    "(?:[合小总累共月]计|汇总)(?:金额|数)?|(?:sub)?total"  # zh only
    "|(?:[期月年][初末]|[本上][期月年])(?:余额|结[余转存])|期[初末]"  # zh only
    "|结转下[年期月]|承[前上]页?|[过转][次下]页"  # zh only
)
_COUNTS = re.compile("笔数|共\\s*\\d+\\s*笔")  # zh only
_LIKE_DAY = re.compile(r"""['="\s]*\d""")
_LIKE_AMOUNT = re.compile(
    r"(?![\d\- *]{13})[^:：]*[\d壹贰叁肆伍陆柒捌玖拾][^:：]*|[#=].*|[^:：]*[百千万]元整?"  # zh only
)
_FLAG = re.compile("作废|冲[销正账]|红冲|撤销|退票")  # zh only
_UNSET = frozenset({"否", "无", "0", "n", "no", "false", "-", "正常"})  # zh only
_ACCOUNT_NUMBER = re.compile(r"^[0-9*]{8,34}[\s/|,，]*|[\s/|,，]*[0-9*]{8,34}$")
_YEAR = re.compile(r"(20\d\d)\s*年")  # zh only
_NUMBERING = re.compile(r"\D{0,3}[\d\W]+")
_KEPT_NOTES = (reading.REPLACED, reading.FILLED, reading.SHARED, reading.NO_FORMATTING)


@dataclass(slots=True)
class SheetRows:
    entries: list[Entry] = field(default_factory=list)
    passed: dict[int, Note] = field(default_factory=dict)
    """Why a row is no entry, by its number."""
    voided: Sequence[LeftOut] = ()
    faults: list[Fault] = field(default_factory=list)
    notes: Sequence[Note] = ()
    dropped: Sequence[Money] = ()
    """The amounts of the rows that are no entries only because of the auditor's choices."""


def read_sheet(found: Headings, year: int, today: date) -> SheetRows:
    """A day without a year is in `year` only if the sheet's title says so; otherwise that is a question."""
    result = SheetRows()
    sections = _find_records(found, result)
    # Hiding a row undoes no payment, so it is read, and becomes a question.
    shown = replace(found, choices=replace(found.choices, hidden=READ))
    parsed = reading.read_records(shown, PAYMENT_LIST, {index: {} for index in sections})
    result.faults += parsed.faults
    result.voided = parsed.left_out
    result.notes = [
        note for note in parsed.notes if note.why in _KEPT_NOTES and note.facts.get("meant") != COUNT
    ]
    for voided in parsed.left_out:
        facts = {"column": parsed.written[voided.key], "typed": voided.value}
        result.passed[voided.line] = Note(_VOIDED, facts)
    title = " ".join(
        [found.sheet.name, *(str(cell) for row in found.sheet.rows[: found.below] for cell in row)]
    )
    above: dict[str, Any] = {"year": year if set(_YEAR.findall(title)) == {str(year)} else None}
    remarked = _find_remarked(found, [row.line - 1 for row in parsed.rows])
    for row in parsed.rows:
        # A book names the year and the month only where they change.
        above |= {key: row.cells[key] for key in ("year", "month") if row.cells.get(key)}
        read = _read_entry(found, row, above, sections[row.line - 1])
        if isinstance(read, Entry) and read.on and read.on > today:
            read = Fault(row.line, csv.LATER, {"typed": read.on.isoformat()})
        if isinstance(read, Entry):
            result.entries.append(replace(read, is_remarked=True) if row.line - 1 in remarked else read)
        elif isinstance(read, Note):
            result.passed[row.line] = read
        else:
            years = [str(year + offset) for offset in (0, -1, 1)]
            result.faults.append(replace(read, options=years) if read.why == NO_YEAR else read)
    result.dropped = _list_dropped(found, result)
    return result


def measure_rows(found: Headings, only: Collection[int] | None = None) -> dict[int, tuple[Value, Money]]:
    """Return the day cell and amount of each zero-based row that may be a payment, even if it is ignored.

    An amount that cannot be read is zero. `only` limits the rows.
    """
    unskipped = replace(found, choices=replace(found.choices, skipped={}))
    needs_records = only is None or any(index >= found.below for index in only)
    records = _find_records(unskipped, SheetRows()) if needs_records else {}
    formats = {
        at: ColumnFormat(headings.with_unit(found, at), found.sheet.typed)
        for key, at in found.places.items()
        if key in MONEY
    }
    measured = {}
    # The heading row is a choice too, and may have payments above it.
    for index in (*range(found.below), *records):
        if only is not None and index not in only:
            continue
        row = found.sheet.rows[index]
        day = _get_cell(row, found.places.get("on", found.places.get("day")))
        amounts = (read_any_amount(_get_cell(row, at), cell_format) for at, cell_format in formats.items())
        amount = next(filter(None, amounts), ZERO)
        if index in records or (amount and _LIKE_DAY.match(str(day))):
            measured[index] = day, amount
    return measured


def _list_dropped(found: Headings, result: SheetRows) -> list[Money]:
    """A row is dropped by its number, or by an answer about its status, community or amount."""
    meanings = found.choices.meanings
    chosen = {*range(found.below), *found.choices.list_skipped(found.sheet)}
    chosen |= {row.line - 1 for row in result.voided if not _is_void(row)}
    chosen |= {
        line - 1
        for line, note in result.passed.items()
        for key in MONEY
        if note.why == line_rules.NO_AMOUNT
        and cell_types.as_text(_get_cell(found.sheet.rows[line - 1], found.places.get(key)))
        in meanings.get(key, ())
    }
    return [amount for _day, amount in measure_rows(found, chosen).values()]


def _is_void(row: LeftOut) -> bool:
    """Return whether the row's own word leaves it out. The form sends such words back as if they were answers."""
    try:
        return not PAYMENT_LIST.by_key[row.key].kind.read(row.value, ColumnFormat(""))
    except CellError:
        return False


def _find_remarked(found: Headings, records: Sequence[int]) -> set[int]:
    """Return the rows with a comment, or with words in a column that is often empty or mostly says something else."""
    remarked = set(found.sheet.comments)
    read = {at for key, at in found.places.items() if not key.startswith("text:")}
    for at in found.written.keys() - read:
        cells = {index: as_text(_get_cell(found.sheet.rows[index], at)).strip() for index in records}
        counts = Counter(cells.values())
        if 3 * counts[""] >= len(cells) or max(counts.values()) > max(2, len(cells) / 2):
            remarked |= {
                index
                for index, cell in cells.items()
                if cell and 2 * counts[cell] <= len(cells) and not _NUMBERING.fullmatch(cell)
            }
    return remarked


def spell_row(found: Headings, index: int) -> str:
    """Return all that a row says."""
    cells = [*map(as_text, found.sheet.rows[index]), *found.sheet.comments.get(index, {}).values()]
    return " ".join(filter(None, cells))


def _find_records(found: Headings, result: SheetRows) -> dict[int, str]:
    """Return the zero-based rows that may be payments, each with the heading of its section."""
    rows = found.sheet.rows
    skipped = found.choices.list_skipped(found.sheet)
    money = [found.places[key] for key in MONEY if key in found.places]
    own_headings = [_list_words(row) for row in rows[found.first : found.below]]
    records: dict[int, str] = {}
    section, other_table, after_counts = "", 0, False
    for index, row in enumerate(rows[found.below :], found.below):
        if not any(str(cell).strip() for cell in row):
            continue
        words = _list_words(row)
        day = _get_cell(row, found.places.get("on", found.places.get("day")))
        is_dated = _LIKE_DAY.match(str(day)) is not None
        if index in skipped:
            why = line_rules.CHOSEN
        elif _is_total(found, row, words, is_dated) or (after_counts and len(str(day)) < 6):
            why = line_rules.TOTAL
        elif not any(_is_like_amount(_get_cell(row, at), is_dated) for at in money):
            why = line_rules.NO_AMOUNT
        else:
            why = ""
            records[index] = section
        if why:
            result.passed[index + 1] = Note(why)
        elif other_table:
            result.faults.append(Fault(other_table, OTHER_TABLE))
            other_table = 0
        if why == line_rules.NO_AMOUNT and not is_dated:
            if words in own_headings:
                other_table = 0
            elif sum(normalize_heading(word) in PAYMENT_LIST.names for word in words) > 1:
                other_table = index + 1
            elif len(words) <= 2:
                section = " ".join(words)
        after_counts = (
            bool(why) and "on" in found.places and bool(words) and words[0].endswith("笔数")
        )  # zh only
    return records


def _list_words(row: Sequence[Value]) -> list[str]:
    return [word for cell in row if isinstance(cell, str) and (word := "".join(cell.split()))]


def _get_cell(row: Sequence[Value], at: int | None) -> Value:
    return row[at] if at is not None and at < len(row) else ""


def _is_like_amount(cell: Value, is_dated: bool) -> bool:
    """On a dated line, anything but a blank is read, so that a misspelt amount is a fault."""
    return bool(str(cell).strip()) if is_dated else _LIKE_AMOUNT.fullmatch(str(cell)) is not None


def _is_total(found: Headings, row: Sequence[Value], words: Sequence[str], is_dated: bool) -> bool:
    """Only a row that can be nothing else. The others are left to `line_rules`, which asks."""
    labels = [word for word in words if line_rules.TOTAL_WORDS.search(word) or _COUNTS.search(word)]
    if not labels:
        return False
    name = "".join(str(_get_cell(row, found.places.get("name"))).split())
    is_exact = any(_TOTAL.fullmatch(normalize_heading(label)) for label in labels)
    if is_dated:
        return is_exact and name in ("", *labels)
    day = "".join(str(_get_cell(row, found.places.get("on"))).split())
    return is_exact or day in labels or ("".join(str(row[0]).split()) in labels and name in ("", *labels))


def _read_entry(found: Headings, row: Row, above: Mapping[str, Any], section: str) -> Entry | Note | Fault:
    """Return the row's entry, or why it is none, or what is wrong with it."""
    cells = row.cells
    amounts = {key: cells[key] for key in MONEY if cells.get(key)}
    if not amounts:
        return Note(line_rules.NO_AMOUNT)
    on = (above.get("month", 0), cells["day"]) if cells.get("day") else cells.get("on")
    if isinstance(on, tuple):
        if not above["year"]:
            return Fault(row.line, NO_YEAR, key="year")
        month, day = on
        try:
            on = date(above["year"], month, day)
        except ValueError:
            return Fault(row.line, NO_SUCH_DAY, {"typed": f"{above['year']}-{month}-{day}"})
    if len(amounts) > 1:
        return Fault(row.line, csv.TWO_SUMS) if on else Note(line_rules.TOTAL)
    ((key, amount),) = amounts.items()
    side = cells.get("way") or _SIDES.get(key) or (line_rules.MINUS if amount < ZERO else line_rules.PLUS)
    if "way" in cells and not cells["way"] and on:
        return Fault(
            row.line, csv.NO_WAY, key="way", options=tuple(PAYMENT_LIST.by_key["way"].kind.words.values())
        )
    index = row.line - 1
    written = found.sheet.rows[index]
    memos = (as_text(_get_cell(written, at)) for key, at in found.places.items() if key.startswith("text:"))
    return Entry(
        found.sheet.name,
        row.line,
        on,
        side,
        amount,
        cells.get("balance"),
        _ACCOUNT_NUMBER.sub("", cells.get("name", "")),
        cells.get("payer", ""),
        " ".join(dict.fromkeys(filter(None, memos))),
        " ".join([*_list_remarks(found, index), section]),
        STRUCK if index in found.sheet.struck else found.sheet.hidden.get(index, ""),
        f"{spell_row(found, index)} {section}".strip(),
    )


def _list_remarks(found: Headings, index: int) -> Iterator[str]:
    """Yield a row's comments and unread words. A flag that is set, such as 是 under 是否作废, gives its heading."""
    yield from found.sheet.comments.get(index, {}).values()
    read = found.places.values()
    for at, cell in enumerate(found.sheet.rows[index]):
        if at not in read and (typed := str(cell).strip()):
            heading = found.written.get(at, "")
            yield heading if _FLAG.search(heading) and typed.casefold() not in _UNSET else typed
