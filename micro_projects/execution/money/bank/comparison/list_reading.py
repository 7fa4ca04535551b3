"""Read the finance office's list: choose its sheets, read their rows, and sort them into payments and the rest."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import NamedTuple

from micro_projects.execution.money.bank.comparison import line_checks, line_rules, list_columns, list_rows
from micro_projects.execution.money.bank.comparison.line_rules import Entry, Sorting
from micro_projects.execution.money.bank.comparison.rules import Comparison, ListLine
from micro_projects.execution.money.bank.statements import xml
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import Choices, Layout, Note, Sheet, Workbook, headings, read_workbook
from micro_projects.tables.choices import READ
from micro_projects.tables.headings import Headings
from micro_projects.tables.reading import RECALLED, TOO_MANY_ROWS, TWICE
from micro_projects.tables.row_kinds import LEAVE_OUT, LeftOut
from micro_projects.tables.rows import Fault

LINES = "lines"
"""The key of `Choices.meanings` for answers about lines. It is no column's, so they are never remembered."""

NO_COLUMNS = Refusal(
    "no_list_headings",
    N_("未找到付款的日期和金额所在的列。"),
    N_("请在下方指定各列的内容；不是付款清单的工作表，请选择忽略。"),
    422,
)
WHICH_SHEETS = Refusal(
    "several_sheets",
    N_("多个工作表可能含有付款：%(sheets)s。"),
    N_("请在下方确认读取哪些工作表。汇总表和其他社区的表请选择忽略。"),
    422,
)
DIGIT_COLUMNS = Refusal(
    "digit_columns", N_("金额按位分列填写，无法读取。"), N_("请向财务部门索取金额写在一列的清单。"), 422
)
NO_PAYMENTS = Refusal("no_payments_listed", N_("文件中没有流水记录。"), N_("请检查是否选错文件。"), 422)
_PERIOD = re.compile(
    r"(?:20\d\d[年.\-]?)?(?:第?[\d一二三四五六七八九十]{1,2}(?:月份?|季度)?|[上下]半年|年度?)"  # zh only
    "(?:支出|付款|支付)?(?:明细|清单)?"  # zh only
)
_DAY = re.compile(r"20\d\d[-/.年]?\d\d?[-/.月]?\d|\d\d?月\d")  # zh only


class Omitted(NamedTuple):
    """A line that is not compared."""

    sheet: str
    line: int
    why: Note
    text: str


@dataclass(frozen=True, slots=True)
class PaymentList:
    sorting: Sorting = field(default_factory=Sorting)
    omitted: Sequence[Omitted] = ()
    faults: Sequence[Fault] = ()
    notes: Sequence[Note] = ()
    layouts: Sequence[Layout] = ()
    left_out: Sequence[LeftOut] = ()
    unread: Sequence[str] = ()
    dropped: Sequence[Money] = ()
    """The amounts of the lines that the auditor chose to leave out."""
    checks: Sequence[line_checks.Check] = ()
    unchecked: Collection[ListLine] = ()
    """The lines of `checks` that have no answer yet."""

    @property
    def is_settled(self) -> bool:
        """Whether nothing is faulty or unsure, so that the counts may be shown."""
        return (
            not (self.faults or self.unchecked) and self.sorting.asked.keys() == self.sorting.answers.keys()
        )


def read_list(
    data: bytes, year: int, today: date, choices: Choices, refunds: Collection[Money] = ()
) -> PaymentList:
    """Read a table or a camt.053 statement. Raises `Refused` if its sheets or columns are unsure."""
    if xml.is_xml(data):
        return _read_statement(data, choices, refunds)
    selected, ignored, layouts = _locate_sheets(read_workbook(data), choices)
    choices = layouts[0].choices
    with headings.offer_layouts(layouts):
        count = sum(1 for found in selected for row in found.sheet.rows[found.below :] if any(row))
        require(
            count <= list_columns.PAYMENT_LIST.most,
            TOO_MANY_ROWS,
            rows=count,
            most=list_columns.PAYMENT_LIST.most,
        )
        sheets = {found.sheet.name: list_rows.read_sheet(found, year, today) for found in selected}
        entries = [entry for rows in sheets.values() for entry in rows.entries]
        faults = [replace(fault, sheet=name) for name, rows in sheets.items() for fault in rows.faults]
        voided = [row for rows in sheets.values() for row in rows.voided]
        require(entries or faults or voided, NO_PAYMENTS)
    sorting = line_rules.sort_entries(entries, choices.meanings.get(LINES, {}), refunds)
    for entry, why in sorting.left_out:
        sheets[entry.sheet].passed[entry.line] = Note(why)
    omitted = [
        Omitted(found.sheet.name, line, why, list_rows.spell_row(found, line - 1))
        for found in selected
        for line, why in sorted(sheets[found.sheet.name].passed.items())
    ]
    notes = [Note(RECALLED)] if choices.recalled else []
    notes += [note for rows in sheets.values() for note in rows.notes]
    dropped = [
        *_list_chosen(sorting),
        *(amount for rows in sheets.values() for amount in rows.dropped),
        *_measure_ignored(ignored, selected),
    ]
    return PaymentList(sorting, omitted, faults, notes, layouts, voided, dropped=dropped)


def check_lines(listed: PaymentList, found: Comparison) -> PaymentList:
    """Ask about the lines that pairing with the ledger makes doubtful, and apply the answers so far."""
    checks = line_checks.list_checks(found)
    answers = line_checks.find_answers(checks, listed.layouts[0].choices.meanings.get(LINES, {}))
    chosen = [line for line, answer in answers.items() if answer == LEAVE_OUT]
    lines = [
        line._replace(amount=-line.amount) if answers.get(line) == line_rules.REFUND else line
        for line in listed.sorting.lines
        if answers.get(line) != LEAVE_OUT
    ]
    omitted = (Omitted(line.sheet, line.line, Note(line_rules.CHOSEN), line.written) for line in chosen)
    return replace(
        listed,
        sorting=replace(listed.sorting, lines=lines),
        omitted=[*listed.omitted, *omitted],
        dropped=[*listed.dropped, *(line.amount for line in chosen)],
        checks=checks,
        unchecked={line for line, answer in answers.items() if not answer},
    )


def _list_chosen(sorting: Sorting) -> list[Money]:
    return [
        entry.amount for entry, why in sorting.left_out if why in (line_rules.CHOSEN, line_rules.CANCELLED)
    ]


def _measure_ignored(ignored: Sequence[Headings], selected: Sequence[Headings]) -> Iterator[Money]:
    """Yield the amounts on ignored sheets, except those that a summary only repeats."""
    read = {row for found in selected for row in list_rows.measure_rows(found).values()} if ignored else set()
    for found in ignored:
        yield from (row[1] for row in list_rows.measure_rows(found).values() if row not in read)


def _read_statement(data: bytes, choices: Choices, refunds: Collection[Money]) -> PaymentList:
    parsed = xml.read(data)
    entries = [
        Entry(
            "",
            line.line,
            line.on,
            line_rules.OUT if line.amount < ZERO else line_rules.IN,
            Money(abs(line.amount.fen)),
            name=line.name,
            text=line.text,
            remarks="退回" if line.sent_back else "",  # zh only
            written=f"{line.on} {line.name} {line.text} {line.amount}",
        )
        for statement in parsed.statements
        for line in statement.lines
    ]
    sorting = line_rules.sort_entries(entries, choices.meanings.get(LINES, {}), refunds)
    omitted = [Omitted("", entry.line, Note(why), entry.written) for entry, why in sorting.left_out]
    layouts = [Layout("", READ, choices)]
    return PaymentList(sorting, omitted, parsed.faults, parsed.notes, layouts, dropped=_list_chosen(sorting))


def _locate_sheets(book: Workbook, told: Choices) -> tuple[list[Headings], list[Headings], list[Layout]]:
    """Return the sheets to read, those with payments that the auditor ignores, and how each was understood."""
    located: list[Headings] = []
    for sheets in book.ways():
        candidates = _locate_columns([sheet for sheet in sheets if sheet.top_rows], told.recall(sheets))
        located = max(located, candidates, key=lambda way: sum(len(found.places) + 1 for found in way))
        if any(map(list_columns.is_complete, candidates)):
            located = candidates
            break
    require(located, NO_PAYMENTS)
    choices = located[0].choices
    possible = [found.sheet.name for found in located if _may_list_payments(found)]
    periods = [name for name in possible if _PERIOD.fullmatch("".join(name.split()))]
    unsure = [name for name in possible if len(possible) > 1 and name not in (*periods, *choices.sheets)]
    usual = periods or possible or [max(located, key=lambda found: len(found.places)).sheet.name]
    kinds = {found.sheet.name: READ if found.sheet.name in usual else "" for found in located}
    kinds |= {name: READ if kind else "" for name, kind in choices.sheets.items() if name in kinds}
    selected = [found for found in located if kinds[found.sheet.name]]
    # A sheet that is named in the choices is decided by sending the form.
    layouts = _describe(
        located, kinds, replace(choices, sheets={**dict.fromkeys(unsure, ""), **choices.sheets})
    )
    with headings.offer_layouts(layouts):
        require(not unsure, WHICH_SHEETS, sheets="、".join(possible))
        require(selected, NO_PAYMENTS)
        for found in selected:
            heading_rows = found.sheet.rows[found.first : found.below + 1]
            require(not any("角" in row and "分" in row for row in heading_rows), DIGIT_COLUMNS)  # zh only
            require(list_columns.is_complete(found), NO_COLUMNS)
            headings.require_no_doubts(found, list_columns.PAYMENT_LIST)
            for _, position in found.twice:
                raise Refused(TWICE, heading=found.written[position])
    ignored = [found for found in located if found.sheet.name in possible and not kinds[found.sheet.name]]
    return selected, ignored, layouts


def _locate_columns(sheets: Sequence[Sheet], choices: Choices) -> list[Headings]:
    """Sheets with the same headings share the first one's choices, so that twelve months take one answer."""
    located = []
    firsts: dict[tuple[tuple[int, str], ...], Sheet] = {}
    for sheet in sheets:
        found = list_columns.locate(sheet, choices)
        first = firsts.setdefault(tuple(found.written.items()), sheet)
        shared = {
            f"{sheet.name}!{label.removeprefix(f'{first.name}!')}": key
            for label, key in choices.columns.items()
            if first is not sheet and label.startswith(f"{first.name}!")
        }
        if shared:
            found = list_columns.locate(sheet, replace(choices, columns={**shared, **choices.columns}))
        located.append(replace(found, choices=choices))
    return located


def _may_list_payments(found: Headings) -> bool:
    """Also true of a sheet with dated lines under unknown headings, which must not be passed over."""
    rows = [row for row in found.sheet.rows[found.below :][:200] if sum(cell != "" for cell in row) > 1]
    if list_columns.is_complete(found):
        return bool(rows)
    is_period = _PERIOD.fullmatch(found.sheet.name.strip())
    return found.sheet.typed and any(is_period or _DAY.match(str(cell)) for row in rows for cell in row)


def _describe(located: Sequence[Headings], kinds: dict[str, str], choices: Choices) -> list[Layout]:
    layouts: list[Layout] = []
    firsts: dict[tuple[object, ...], str] = {}
    for found in located:
        name = found.sheet.name
        layout = replace(headings.describe(found), kind=kinds[name], choices=choices, has_hidden_rows=False)
        meanings = ((column.label, column.key, column.suggestion) for column in layout.columns)
        first = firsts.setdefault((layout.signature, layout.kind, *meanings), name)
        layouts.append(layout if first == name else replace(layout, columns=(), same_as=first))
    return layouts
