"""A worksheet as plain data, on which its list is looked for. Rows and columns count from 1."""

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import Any, NamedTuple

from micro_projects.kernel.refusal import require
from micro_projects.reports.office_tables import refusals
from micro_projects.reports.office_tables.opening import MOST_COLUMNS, MOST_ROWS

LONGEST_TEXT = 2_000
type Position = tuple[int, int]


class Area(NamedTuple):
    top: int
    left: int
    bottom: int
    right: int


@dataclass(frozen=True)
class Grid:
    texts: Mapping[Position, str]
    """What each cell that is no formula says."""
    formulas: Mapping[Position, str]
    merges: Sequence[Area]
    framed: Set[Position]
    """The cells with a border at their side or foot."""
    hidden_rows: Set[int] = frozenset()
    hidden_columns: Set[int] = frozenset()

    @cached_property
    def rows(self) -> dict[int, dict[int, str]]:
        """The texts of each row that has any, by column."""
        rows: dict[int, dict[int, str]] = {}
        for (row, column), text in sorted(self.texts.items()):
            rows.setdefault(row, {})[column] = text
        return rows

    @cached_property
    def last_row(self) -> int:
        return max((row for row, _column in (*self.texts, *self.formulas, *self.framed)), default=0)

    @cached_property
    def merged_rows(self) -> set[int]:
        return {row for row, _column in self._areas}

    @cached_property
    def _areas(self) -> dict[Position, Area]:
        return {
            (row, column): area
            for area in self.merges
            for row in range(area.top, area.bottom + 1)
            for column in range(area.left, area.right + 1)
        }

    def get_area(self, row: int, column: int) -> Area:
        """Return the merged cell that covers a position, or the single cell."""
        return self._areas.get((row, column)) or Area(row, column, row, column)

    def get_shown(self, row: int, column: int) -> str:
        """Return the text that covers a position."""
        area = self.get_area(row, column)
        return self.texts.get((area.top, area.left), "")


def read_grid(sheet: Any) -> Grid:
    """Ruled lines may run on past the limits, but no text may reach them."""
    last_row, last_column = min(sheet.max_row, MOST_ROWS + 1), min(sheet.max_column, MOST_COLUMNS + 1)
    texts, formulas, framed = {}, {}, set()
    is_framed: dict[int, bool] = {}
    for cells in sheet.iter_rows(max_row=last_row, max_col=last_column):
        for cell in cells:
            position = (cell.row, cell.column)
            if cell.data_type == "f":
                formulas[position] = cell.value if isinstance(cell.value, str) else ""
            elif cell.data_type != "e" and (text := _spell(cell.value)).strip():
                require(cell.row <= MOST_ROWS and cell.column <= MOST_COLUMNS, refusals.TOO_BIG)
                texts[position] = text[:LONGEST_TEXT]
            if cell.has_style and cell.row <= MOST_ROWS:
                if cell.style_id not in is_framed:
                    sides = (cell.border.left, cell.border.right, cell.border.bottom)
                    is_framed[cell.style_id] = any(side and side.style for side in sides)
                if is_framed[cell.style_id]:
                    framed.add(position)
    return Grid(
        texts,
        formulas,
        [Area(area.min_row, area.min_col, area.max_row, area.max_col) for area in sheet.merged_cells.ranges],
        framed,
        {row for row, dimension in sheet.row_dimensions.items() if dimension.hidden},
        {column for column, dimension in list_column_dimensions(sheet).items() if dimension.hidden},
    )


def list_column_dimensions(sheet: Any) -> dict[int, Any]:
    """Return the width and visibility of each column. The file gives them for runs of columns."""
    return {
        column: dimension
        for dimension in sheet.column_dimensions.values()
        if dimension.min
        for column in range(dimension.min, min(dimension.max, MOST_COLUMNS) + 1)
    }


def _spell(value: object) -> str:
    if isinstance(value, date):
        return f"{value.year}年{value.month}月{value.day}日"  # zh only
    return "" if value is None else str(value)
