"""The texts and pictures around an uploaded list, with what is proposed to the clerk for each."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from hashlib import sha256
from itertools import islice
from typing import Any, NamedTuple

from micro_projects.reports.office_tables import texts
from micro_projects.reports.office_tables.grid import Position
from micro_projects.reports.office_tables.opening import locate
from micro_projects.reports.office_tables.stacking import (
    MOST_ROWS_BELOW,
    SHEET_NAME,
    iter_margin_texts,
    name_cell,
)
from micro_projects.reports.office_tables.survey import Survey
from micro_projects.tables.choices import letter

MOST_TEXTS = 80
_PAGE_NUMBER = re.compile(r"(&[PNDT]|[第页共/\s,，—-]|Page|of)*")  # zh only
_FIGURE = re.compile(r"[\d.,%e+-]+")
_MAIN_AMOUNTS = ("value", "spending", "approved")


class Text(NamedTuple):
    """A text outside the list. `key` says where, as `stacking.SHEET_NAME` describes."""

    key: str
    original: str
    proposed: str


@dataclass(frozen=True)
class Surroundings:
    survey: Survey

    @cached_property
    def texts(self) -> list[Text]:
        """The texts that the clerk decides about, with any corrections made to them in an earlier version."""
        if self.survey.is_stored:
            return self._found
        recalled = {tuple(key.split()): answer for key, answer in self._earlier_corrections.items()}
        return [
            text._replace(proposed=recalled.get(self._identify(text), text.proposed)) for text in self._found
        ]

    def list_corrections(self, answers: Mapping[str, str]) -> dict[str, str]:
        """Return the `Setup.corrections` once the clerk has given these texts."""
        kept = self._earlier_corrections if self.survey.is_stored else {}
        keys = {key.split()[0]: key for key in kept}
        corrections = dict(kept)
        for text in self._found:
            if answers[text.key] != text.proposed:
                where, digest = self._identify(text)
                corrections[keys.get(where, f"{where} {digest}")] = answers[text.key]
        return corrections

    @cached_property
    def fixed_texts(self) -> dict[str, str]:
        """The headings and page numbers, by key."""
        numbers = ((key, part.text) for key, part in iter_margin_texts(self.survey.sheet) if part.text)
        return {key: text for key, text in numbers if _PAGE_NUMBER.fullmatch(text)} | {
            name_cell(*cell): text for cell, text in self.survey.grid.texts.items() if self._is_heading(cell)
        }

    @cached_property
    def pictures(self) -> dict[str, Any]:
        """The pictures above the list, by where they begin. Lower ones are seals, signatures or old photographs."""
        places = (
            (locate(picture), picture) for picture in self.survey.opened.pictures[self.survey.sheet.title]
        )
        return {
            name_cell(*at): picture
            for at, picture in places
            if at and at[0] < self.survey.layout.heading_first
        }

    @property
    def _earlier_corrections(self) -> Mapping[str, str]:
        return self.survey.earlier.corrections if self.survey.earlier else {}

    @cached_property
    def _found(self) -> list[Text]:
        """Any texts beyond `MOST_TEXTS` are not kept."""
        found = islice(self._iter_texts(), MOST_TEXTS)
        return [text._replace(proposed=text.original) if self.survey.is_stored else text for text in found]

    def _identify(self, text: Text) -> tuple[str, str]:
        """Return where a text is, whatever the list's length, and a digest too short to give a name in it away."""
        cell, last = re.fullmatch(r"([A-Z]+)(\d+)", text.key), self.survey.layout.body_last
        where = f"{cell[1]}+{int(cell[2]) - last}" if cell and int(cell[2]) > last else text.key
        return where, sha256("".join(text.proposed.split()).encode()).hexdigest()[:4]

    def _is_heading(self, cell: Position) -> bool:
        return cell[0] in self.survey.layout.heading and cell[1] in self.survey.width

    def _iter_texts(self) -> Iterator[Text]:
        survey, body = self.survey, self.survey.layout.body
        cells = dict.fromkeys(self._capitals.values(), "") | dict(survey.grid.texts)
        for cell, text in sorted(cells.items()):
            is_shown = cell[0] not in survey.grid.hidden_rows and cell[0] <= body[-1] + MOST_ROWS_BELOW
            if is_shown and cell[0] not in body and (proposed := self._propose(cell, text)) is not None:
                yield Text(name_cell(*cell), text, proposed)
        for key, part in iter_margin_texts(survey.sheet):
            if part.text and not _PAGE_NUMBER.fullmatch(part.text):
                text = re.sub("&[GZF]", "", part.text)  # a picture, and the old file's path and name
                proposed = texts.propose(text, is_above="Header" in key, old_values=survey.old_values)
                yield Text(key, text, proposed)
        yield Text(
            SHEET_NAME, survey.sheet.title, texts.propose_title(survey.sheet.title, survey.communities)
        )

    @cached_property
    def _capitals(self) -> dict[int, Position]:
        """The cell for an amount in capitals, by row: a wide one after its label, or else the label's own."""
        grid, cells = self.survey.grid, {}
        for (row, column), text in sorted(grid.texts.items()):
            is_label = re.match(r".{0,8}大写", text) and "{{" not in text  # zh only
            if is_label and row > self.survey.layout.body_last:
                beside = grid.get_area(row, grid.get_area(row, column).right + 1)
                cells[row] = (row, beside.left if beside.right > beside.left else column)
        return cells

    def _propose(self, cell: Position, text: str) -> str | None:
        """Return None for a text that is no question: a heading without a date, or an old total."""
        survey, grid, (row, column) = self.survey, self.survey.grid, cell
        if self._is_heading(cell):
            is_dated = re.search(r"\d\s*[年月]|\{\{", text)  # zh only
            return survey.generalise_heading(text) if is_dated else None
        if cell == self._capitals.get(row):
            amounts = (letter(other.index - 1) for other in survey.columns if other.meaning in _MAIN_AMOUNTS)
            return texts.propose_capitals(text, next(amounts, ""))
        if (row in survey.layout.summaries.values() or row in self._capitals) and column in survey.width:
            return None if _FIGURE.fullmatch(text) else texts.propose_summary_label(text)
        if cell == survey.title:
            return texts.propose_title(text, survey.communities)
        if column > survey.width[-1] or column in grid.hidden_columns:
            return ""
        return texts.propose(
            text,
            is_above=row < survey.layout.heading_first,
            old_values=survey.old_values,
            before=grid.get_shown(row, column - 1),
            after=grid.get_shown(row, grid.get_area(*cell).right + 1),
        )
