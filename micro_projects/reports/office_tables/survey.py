"""What was found on an uploaded sheet, and what is proposed to the clerk for each column."""

import re
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, replace
from functools import cached_property
from graphlib import CycleError, TopologicalSorter
from typing import Any

from micro_projects.kernel.refusal import require_found
from micro_projects.reports.office_tables import formulas, meanings, refusals, texts
from micro_projects.reports.office_tables.grid import Grid, Position, read_grid
from micro_projects.reports.office_tables.layout import (
    Layout,
    find_columns,
    find_layout,
    list_plain_rows,
    list_spans,
    read_heading,
)
from micro_projects.reports.office_tables.opening import Opened
from micro_projects.reports.office_tables.setup import Column, Setup
from micro_projects.reports.office_tables.stacking import (
    name_cell,
)
from micro_projects.tables.choices import letter

MOST_SHEETS = 24
_MOST_SHOWN_ROWS = 20
_MOST_WORDS = 20
_TITLE = re.compile(
    r"(表|台[账帐]|清单|明细|一览|汇总|日记账|登记簿|情况)\s*([(（][^()（）]*[)）]\s*)*$"
)  # zh only
_BY_HAND = re.compile("签[字名章]|盖章")  # zh only
_EXAMPLE = re.compile(r"[(（]?(填写)?[示样范]?例(如|\d?[)）:：]|\d?$)")  # zh only
_NOT_COUNTED = re.compile("来源|情况|单位|渠道")  # zh only
_COUNTED = re.compile("金额|资金|经费|投资|元|人数|人次|户数|数量|面积")  # zh only


def list_sheets(opened: Opened) -> list[str]:
    return [sheet.title for sheet in opened.book.worksheets if sheet.sheet_state == "visible"][:MOST_SHEETS]


def find_list(opened: Opened, wanted: str = "", stored: Setup | None = None) -> tuple[Any, Grid, Layout]:
    """Return the first sheet with a list, trying the wanted one and the one that was open before the others."""
    if stored:
        return opened.book.active, read_grid(opened.book.active), stored.layout
    names = list_sheets(opened)
    active = opened.book.active.title if opened.book.active else ""
    names.sort(key=lambda name: (name != wanted, name != active))
    grids = ((opened.book[name], read_grid(opened.book[name])) for name in names)
    lists = ((sheet, grid, layout) for sheet, grid in grids if (layout := find_layout(grid)))
    return require_found(next(lists, None), refusals.NO_LIST)


@dataclass(frozen=True)
class Survey:
    opened: Opened
    sheet: Any
    grid: Grid
    layout: Layout
    chosen_listing: str = ""
    communities: Collection[str] = ()
    """The names that a title must not keep, since the table may serve others."""
    earlier: Setup | None = None
    """The answers for the table that this one replaces, or is."""
    is_stored: bool = False

    @cached_property
    def width(self) -> range:
        return find_columns(self.grid, self.layout.heading)

    @cached_property
    def plain_rows(self) -> list[int]:
        return list_plain_rows(self.grid, self.layout, self.width)

    @cached_property
    def spans(self) -> tuple[range, ...]:
        return list_spans(self.grid, self.plain_rows[0], self.width)

    @cached_property
    def headings(self) -> dict[int, list[str]]:
        return {span.start: read_heading(self.grid, self.layout.heading, span.start) for span in self.spans}

    @cached_property
    def listing(self) -> str:
        known = self.chosen_listing or (self.earlier and self.earlier.listing)
        return known or meanings.guess_listing(list(self.headings.values()))

    @property
    def proposes_earlier_years(self) -> bool:
        """A table that does not name a budget year is about a period, whichever year's money was spent in it."""
        if self.earlier and self.earlier.listing == self.listing:
            return self.earlier.with_earlier_years
        return not (self.title and "年度" in self.grid.texts[self.title])  # zh only

    @cached_property
    def old_values(self) -> set[str]:
        """What the rows say, apart from their numbering. It is empty for a blank form."""
        return {
            text.strip()
            for row in self.layout.body
            if not _EXAMPLE.match(self.grid.get_shown(row, self.width.start))
            for text in self.grid.rows.get(row, {}).values()
            if len(text.strip()) > 1 and not re.fullmatch(r"\d{1,3}|[….\s]+|[合小]\s*计", text)  # zh only
        }

    def list_shown_rows(self) -> list[int]:
        """Return the rows that tell whether the layout is right: all that say anything, but few of the body."""
        body = self.layout.body
        outside = [row for row in self.grid.rows if row not in body][:_MOST_SHOWN_ROWS]
        return sorted({*outside, *self.layout.heading[:_MOST_SHOWN_ROWS], *body[:2], *body[-2:]})

    def list_shown_cells(self, row: int) -> list[tuple[int, str]]:
        """Return the width in columns and the text of each cell."""
        spans = list_spans(self.grid, row, self.width)
        widths = (sum(column in self.width for column in span) for span in spans)
        return [
            (width, texts.show(self.grid.texts.get((row, span.start), "")))
            for width, span in zip(widths, spans, strict=True)
        ]

    def list_values(self, column: int, most: int = _MOST_WORDS) -> list[str]:
        """Return a column's first distinct values."""
        values: list[str] = []
        for row in self.plain_rows:
            if (value := self.grid.texts.get((row, column), "").strip()) and value not in values:
                values.append(value)
            if len(values) == most:
                break
        return values

    @cached_property
    def columns(self) -> list[Column]:
        """Each column with the meaning and unit that the sheet states, or that the clerk gave it before."""
        earlier = self.earlier.columns if self.earlier and self.earlier.listing == self.listing else ()
        answers = {column.heading: column for column in earlier}
        stored_headings = {column.index: column.heading for column in earlier if self.is_stored}
        columns: list[Column] = []
        for index, levels in self.headings.items():
            heading = "/".join(map(self.generalise_heading, levels))[:200]
            if not heading or any(column.heading == heading for column in columns):
                heading += f"@{letter(index - 1)}"
            heading = stored_headings.get(index, heading)  # the clerk may have reworded its date
            column = Column(index, heading, formula=self._formulas.get(index, ""))
            unit = meanings.find_column_unit(levels) or self._stated_unit
            answer = answers.get(heading)
            if answer and (answer.meaning != "formula" or column.formula):
                # A new version may change its unit and nothing else.
                is_same = self.is_stored or not unit or answer.unit.startswith(unit)
                columns.append(replace(column, meaning=answer.meaning, unit=answer.unit if is_same else unit))
            else:
                meaning = self._propose_meaning(column, {column.meaning for column in columns})
                columns.append(replace(column, meaning=meaning, unit=unit))
        return columns

    def list_office_words(self, vocabulary: str) -> list[str]:
        """Return the words that a drop-down list or a heading offers for stages or kinds, or else the old rows'."""
        indexes = [column.index for column in self.columns if column.meaning == vocabulary]
        offered = [word for index in indexes for word in self.list_offered(index)]
        words = offered or [word for index in indexes for word in self.list_values(index)]
        return [*dict.fromkeys(words)][:_MOST_WORDS]

    def list_offered(self, column: int) -> list[str]:
        cell = name_cell(self.plain_rows[0], column)
        for rule in self.sheet.data_validations.dataValidation:
            if rule.type == "list" and cell in rule.sqref and (rule.formula1 or "").startswith('"'):
                return [word.strip() for word in re.split("[,，]", rule.formula1.strip('"')) if word.strip()]
        aside = re.search("[(（](.+[/、].+)[)）]", "".join(self.headings[column]))
        return re.split("[/、]", aside[1]) if aside else []

    def propose_words(self, vocabulary: str) -> dict[str, str]:
        """Return the office's word for each of our values that it has a true one for."""
        offered = [word for word in self.list_office_words(vocabulary) if len(word) <= 8 and word.isalpha()]
        earlier = self.earlier.words if self.earlier else {}
        return {
            value: word
            for value in meanings.VOCABULARIES[vocabulary]
            if (word := earlier.get(value) or meanings.match_word(value, offered))
        }

    @cached_property
    def title(self) -> Position | None:
        above = [cell for cell in sorted(self.grid.texts) if cell[0] < self.layout.heading_first]
        named = [cell for cell in above if _TITLE.search(self.grid.texts[cell])]
        plain = [cell for cell in above if not re.search("[:：]", self.grid.texts[cell])]
        return max(named or plain, key=lambda cell: self.sheet.cell(*cell).font.sz or 0, default=None)

    @cached_property
    def _has_one_period(self) -> bool:
        """Whether the headings name at most one month and one year, which are then the table's own."""
        named = "".join(level for levels in self.headings.values() for level in levels)
        periods = (r"\d+月", r"\d{4}年", ".季度")  # zh only
        return all(len({*re.findall(period, named)}) < 2 for period in periods)

    def generalise_heading(self, text: str) -> str:
        is_dated = self._has_one_period and re.search(r"\d", text)
        return texts.replace_periods(text) if is_dated else text

    @cached_property
    def _stated_unit(self) -> str:
        """The unit that the sheet gives for all amounts, if it gives just one."""
        inside = {*self.layout.heading, *self.layout.body}
        rows = (cells for row, cells in self.grid.rows.items() if row not in inside)
        stated = {meanings.find_unit(" ".join(cells.values())) for cells in rows} - {""}
        return stated.pop() if len(stated) == 1 else ""

    @cached_property
    def _formulas(self) -> dict[int, str]:
        """The formula that most rows share, by column; none at all if they refer to each other in a circle."""
        found = {}
        for column in self.headings:
            written = ((self.grid.formulas.get((row, column), ""), row) for row in self.plain_rows[:50])
            pattern = Counter(formulas.generalise(*cell) for cell in written).most_common(1)[0][0]
            if pattern and formulas.list_inputs(pattern) <= {*self.width}:
                found[column] = pattern
        try:
            TopologicalSorter(
                {key: formulas.list_inputs(pattern) for key, pattern in found.items()}
            ).prepare()
        except CycleError:
            return {}
        return found

    def _propose_meaning(self, column: Column, taken: Collection[str]) -> str:
        levels = self.headings[column.index]
        if column.index in self.grid.hidden_columns or not levels or _BY_HAND.search(levels[-1]):
            return ""
        meaning = meanings.match_heading(self.listing, levels)
        if column.formula and (not meaning or meaning in taken or meaning == "paid_rate"):
            return "formula"
        if meaning and meaning not in taken:
            return meaning
        inputs = {index for pattern in self._formulas.values() for index in formulas.list_inputs(pattern)}
        is_number = _COUNTED.search("".join(levels)) and not _NOT_COUNTED.search(levels[-1])
        return "typed_number" if is_number or column.index in inputs else "typed"
