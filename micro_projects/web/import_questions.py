"""What the user can change about how an import file is read: sheets, columns, values and rows."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Protocol

from flask_babel import gettext as _

from micro_projects.kernel.refusal import Refused
from micro_projects.tables import Choices, Layout, Table, cell_types
from micro_projects.tables.choices import SourceColumn
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.row_kinds import (
    COUNT,
    LEAVE_OUT,
    SORTING,
    SORTING_HEADING,
    SORTS,
    SORTS_NOTHING,
    LeftOut,
)
from micro_projects.tables.rows import Fault
from micro_projects.web.import_choices import NOTHING

MOST_ASKED = 30
"""Maximum number of new questions about values on one page."""


@dataclass(frozen=True, slots=True)
class ValueQuestion:
    """What a cell text means in the column `key`, asked once for all the rows that have it."""

    key: str
    column: str
    value: str
    options: Sequence[str] = ()
    answer: str = ""
    prompt: str = ""
    """The importer's own wording; the options are then only suggestions, unless `fixed`."""
    open_ended: bool = False
    """Whether an answer other than the options may be typed."""
    fixed: bool = False
    """Whether the options are the only answers, so that the cell cannot be emptied either."""

    def label_options(self) -> list[tuple[str, str]]:
        return [(option, str(_(option))) for option in self.options if option]


@dataclass(frozen=True, slots=True)
class ColumnQuestions:
    """The content of the form that changes how a file is read."""

    headings: Sequence[str]
    """The unrecognised and the manually mapped headings."""
    columns: Sequence[tuple[str, str]]
    """Key and heading of each column of the table."""
    told: Mapping[str, str]
    layouts: Sequence[Layout] = ()
    values: Sequence[ValueQuestion] = ()
    kinds: Sequence[tuple[str, str]] = ()
    """Key and label of what a sheet can be, if the import has several kinds of table."""
    blocked: bool = False
    """Whether the file cannot be imported as it is read now."""
    unmapped: bool = False
    """Whether that is because of its sheets or columns."""
    strict: bool = False
    missing: Sequence[str] = ()
    """The headings of required columns that were not found."""

    @property
    def choices(self) -> Choices:
        return Choices.of(self.told)

    @property
    def sheet(self) -> str:
        """The name of the first sheet that is read."""
        return next((layout.sheet for layout in self.layouts if layout.kind), "")

    def needs_answer(self, column: SourceColumn) -> bool:
        """Return whether submitting the form decides the column even if its selection is left alone."""
        return bool(
            column.chosen or column.guessed or column.suggestion or self.strict or "@" in column.label
        )

    def list_doubtful(self, layout: Layout) -> list[SourceColumn]:
        """Return the columns that the user must decide about, with those that they would replace."""
        keys = {column.suggestion for column in layout.columns if column.suggestion}
        return [column for column in layout.columns if column.suggestion or column.key in keys]

    def preselect(self, layout: Layout, column: SourceColumn) -> str:
        """Return the key to preselect: the current one, or a suggestion that no other column shares."""
        rivals = sum(other.suggestion == column.key for other in layout.columns if other is not column)
        if column.key and rivals and (column.guessed or (rivals == 1 and not column.chosen)):
            return ""  # otherwise both would be submitted as the same column
        is_unique = sum(other.suggestion == column.suggestion for other in layout.columns) == 1
        return column.key or (column.suggestion if is_unique else "")

    def list_fields(self) -> Iterator[tuple[str, str]]:
        """Yield the form fields from which `read_column_choices` restores the answers."""
        choices = self.choices
        yield from (("reviewed", "1"), ("hidden_rows", choices.hidden))
        for heading, key in choices.columns.items():
            yield from (("heading", heading), ("column", key))
        for key, meanings in choices.meanings.items():
            for old, new in meanings.items():
                yield from (("value_column", key), ("value_from", old), ("value_to", new or NOTHING))
        for layout in self.layouts:
            yield from (("layout", layout.signature), ("sheet", layout.sheet))
            yield "sheet_kind", choices.sheets.get(layout.sheet, "")
            yield "sheet_proposed", "?" if layout.sheet in choices.sheets else ""
            yield "skip_rows", choices.skipped.get(layout.sheet, "")
            yield "heading_row", choices.heading_rows.get(layout.sheet, "")


class HasUnread(Protocol):
    """A parse result. Its `layouts`, `faults` and `left_out` are used too, if it has them."""

    @property
    def unread(self) -> Sequence[str]:
        """Return the unrecognised headings."""


def build_column_questions(
    table: Table, found: HasUnread | Refused, said: Mapping[str, str], faults: Sequence[Fault] | None = None
) -> ColumnQuestions | None:
    """Return what the user can change about a parsed or refused file; None if it is not a table at all."""
    if isinstance(found, Refused):
        unread = found.facts.get("headings", ())
        layouts = found.facts.get("layouts", ())
    else:
        unread = found.unread
        layouts = getattr(found, "layouts", ())
    row_faults: Sequence[Fault] = getattr(found, "faults", ()) if faults is None else faults
    if not (layouts or unread or faults):
        return None
    choices = layouts[0].choices if layouts else Choices.of(said)
    mapped_keys = {column.key for layout in layouts for column in layout.columns}
    missing = [table.by_key[key] for key in table.needed if mapped_keys and key not in mapped_keys]
    # One answer can stand in for a missing column, unless it tells people or amounts apart.
    constants = [
        Fault(0, "", key=required_column.key, options=tuple(required_column.kind.words.values()))
        for required_column in missing
        if required_column.kind.merges
        and required_column.kind not in (cell_types.NAME, cell_types.HOUSEHOLD)
        and required_column is not table.columns[0]
    ]
    return ColumnQuestions(
        list(dict.fromkeys((*choices, *unread))),
        [(column.key, column.heading) for column in table.columns],
        choices,
        _qualify_labels(layouts),
        [
            *_build_sorting_questions(choices, row_faults),
            *_build_kind_questions(table, choices, row_faults, getattr(found, "left_out", ()), layouts),
            *_build_value_questions(table, choices, [*constants, *row_faults]),
        ],
        blocked=bool(row_faults) or isinstance(found, Refused),
        unmapped=isinstance(found, Refused),
        strict=table.strict,
        missing=[column.heading for column in missing],
    )


def _qualify_labels(layouts: Sequence[Layout]) -> list[Layout]:
    """Prefix the sheet's name to the column labels that could mean a column of another sheet."""
    counts = Counter(normalize_heading(column.label) for layout in layouts for column in layout.columns)

    def qualify_label(sheet: str, column: SourceColumn) -> SourceColumn:
        is_ambiguous = len(layouts) > 1 and (
            counts[normalize_heading(column.label)] > 1 or column.label.startswith("@")
        )
        return replace(column, label=f"{sheet}!{column.label}") if is_ambiguous else column

    return [
        replace(
            sheet_layout,
            columns=[qualify_label(sheet_layout.sheet, column) for column in sheet_layout.columns],
        )
        for sheet_layout in layouts
    ]


def _build_sorting_questions(choices: Choices, faults: Sequence[Fault]) -> Iterator[ValueQuestion]:
    """Ask whether each column that may hold kinds does; the answered ones can be changed."""
    answers = choices.meanings.get(SORTING, {})
    unsure = {fault.value: fault.facts["typed"] for fault in faults if fault.key == SORTING}
    for heading in dict.fromkeys((*unsure, *answers)):
        prompt = _("是否要根据“%(column)s”列决定哪些行计入？", column=heading)
        if heading in unsure:
            prompt = _("%(question)s该列的内容有：%(typed)s", question=prompt, typed=unsure[heading])
        answer = answers.get(heading, "")
        yield ValueQuestion(
            SORTING, SORTING_HEADING, heading, (SORTS, SORTS_NOTHING), answer, prompt, fixed=True
        )


def _build_kind_questions(
    table: Table,
    choices: Choices,
    faults: Sequence[Fault],
    left_out: Sequence[LeftOut],
    layouts: Sequence[Layout],
) -> Iterator[ValueQuestion]:
    """Ask whether each unknown kind of row counts; the answered ones and those left out can be changed."""
    written = {column.key: column.heading for layout in layouts for column in layout.columns}
    for column in (column for column in table.columns if column.kind.sorts):
        unknown = dict.fromkeys(fault.value for fault in faults if fault.key == column.key)
        answers = dict.fromkeys(list(unknown)[:MOST_ASKED], "")
        answers |= {row.value: LEAVE_OUT for row in left_out if row.key == column.key}
        answers |= choices.meanings.get(column.key, {})
        heading = written.get(column.key) or column.heading
        for value, answer in answers.items():
            prompt = (
                _("“%(column)s”为“%(typed)s”的行", column=heading, typed=value[:40])
                if value
                else _("“%(column)s”未填写的行", column=heading)
            )
            yield ValueQuestion(
                column.key, column.heading, value, (COUNT, LEAVE_OUT), answer, prompt, fixed=True
            )


def _build_value_questions(table: Table, choices: Choices, faults: Sequence[Fault]) -> list[ValueQuestion]:
    """Return one question per distinct unknown value, followed by those already answered."""
    # An answer that settled nothing keeps its options.
    options = {(fault.key, fault.value): fault.options for fault in faults}
    answered = [
        ValueQuestion(
            column.key,
            column.heading,
            old,
            options.get((column.key, old), ()),
            new or NOTHING,
            open_ended=True,
        )
        for column in table.columns
        if not column.kind.sorts
        for old, new in choices.meanings.get(column.key, {}).items()
    ]
    covered = {(question.key, text) for question in answered for text in (question.value, question.answer)}
    counts = Counter((fault.key, fault.value) for fault in faults)
    questions: list[ValueQuestion] = []
    for fault in faults:
        column = table.by_key.get(fault.key)
        if column is None or column.kind.sorts:
            continue
        if (fault.key, fault.value) in covered or len(questions) == MOST_ASKED:
            continue
        covered.add((fault.key, fault.value))
        # Different numbers that a spreadsheet rounded to the same text have no common answer.
        if counts[fault.key, fault.value] == 1 or fault.why not in (cell_types.LOST, cell_types.CUT):
            questions.append(
                ValueQuestion(
                    fault.key, column.heading, fault.value, fault.options, open_ended=fault.open_ended
                )
            )
    return [*questions, *answered]
