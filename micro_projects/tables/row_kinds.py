"""A column that sorts rows into kinds, such as a payment's status or a type of person.

Each of its values is either counted or left out. One that is not known is a question, asked once for all its rows.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial

from micro_projects.kernel.refusal import N_
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat, Kind, fold_heading
from micro_projects.tables.workbook import Value

COUNT = N_("计入")
LEAVE_OUT = N_("不计入")
UNSORTED = N_("“%(column)s”为“%(typed)s”，请选择这些行是否计入。")
UNSORTED_BLANK = N_("“%(column)s”未填写，请选择这些行是否计入。")

SORTING = "sorting"
"""The key in `Choices.meanings` that says, by heading, whether an unknown column is one of kinds."""
SORTING_HEADING = "分类列"  # zh only
"""What `--value` calls that key."""
SORTS, SORTS_NOTHING = N_("是"), N_("否")


@dataclass(frozen=True, slots=True)
class LeftOut:
    """A row that is not read because the column `key` has the text `value`."""

    line: int
    key: str
    value: str


def sort_rows(counted: str, left_out: str, *, asks_blank: bool = False) -> Kind:
    """Return the cell type, given the known words separated by spaces.

    An empty cell counts, or with `asks_blank` is a question if other cells of its column are filled.
    """
    known = dict.fromkeys(map(fold_heading, counted.split()), True)
    known |= dict.fromkeys(map(fold_heading, left_out.split()), False)
    return Kind(
        partial(_is_counted, known | {COUNT: True, LEAVE_OUT: False}),
        blank=None if asks_blank else True,
        words={True: COUNT, False: LEAVE_OUT},
        looks=lambda typed: fold_heading(typed) in known,
        sorts=True,
    )


def _is_counted(known: Mapping[str, bool], value: Value, _: ColumnFormat) -> bool:
    typed = cell_types.as_text(value)
    if (is_counted := known.get(fold_heading(typed))) is None:
        raise CellError(UNSORTED, typed)
    return is_counted
