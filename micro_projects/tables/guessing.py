"""Guess what unrecognised columns are, from similar headings and from their cells.

A guess is taken only if nothing rivals it. Money needs a heading that differs from a known one in filler words only.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from difflib import SequenceMatcher
from functools import lru_cache

from micro_projects.tables import cell_types
from micro_projects.tables.columns import (
    CellError,
    Column,
    ColumnFormat,
    Table,
    fold_heading,
    normalize_heading,
)
from micro_projects.tables.workbook import Sheet, Value

SAMPLE_ROWS = 60
WIDEST = 100
# How closely a heading resembles a known one.
SAME = 3
CONTAINS = 2
SIMILAR = 1

_FILLER = re.compile(
    "^(?:所属|所在|隶属|归属|本人|个人|居民|住户|村民|选民|工作人员|人员|成员"  # zh only
    "|现任|担任|常用|有效|具体|项目)+"  # zh only
    "|(?:名称|全称|情况|信息)$"  # zh only
)
_SOMETHING_ELSE = re.compile(
    "户主|配偶|监护|联[系络]人|[家亲]属|父|母|子女|儿|代[理办]|房东|业主|紧急|备用|负责人"  # zh only
    "|责任人|经办|[填制]表|登记|录入|[格理查集]员|[格楼栋组]长|民警|医生|单位|是否|类型|种类"  # zh only
    "|性质|关系|曾用|原|出生|生日|户籍|籍贯|未|剩余|结余|率|比例|[人户个]数|数$|面积|范围"  # zh only
    "|覆盖|备注|银行|社保|spouse|emergency|birth"  # zh only
)
"""Words that make a heading another person's or another fact, however similar the rest is."""


def sample_columns(sheet: Sheet, below: int) -> dict[int, list[Value]]:
    """Return the filled cells of the first data rows, by column index."""
    samples: dict[int, list[Value]] = {}
    for row in sheet.rows[below : below + SAMPLE_ROWS]:
        filled = [(place, cell) for place, cell in enumerate(row[:WIDEST]) if str(cell).strip()]
        if filled and not re.match(r"[合小总]\s*计|\D{1,6}[:：]", str(filled[0][1])):  # zh only
            for place, cell in filled:
                samples.setdefault(place, []).append(cell)
    return samples


def guess_columns(
    table: Table, taken: Collection[str], headings: Mapping[int, str], samples: Mapping[int, Sequence[Value]]
) -> tuple[dict[str, int], dict[int, str]]:
    """Match unrecognised headings to the columns not yet `taken`.

    Return the unambiguous guesses (key to index) and those for the user to decide (index to key).
    """
    scores = {
        (column.key, place): score
        for column in table.columns
        if column.key not in taken
        for place, heading in headings.items()
        if (score := _score_column_match(column, heading, samples.get(place, ())))
    }
    guesses: dict[str, int] = {}
    doubts: dict[int, str] = {}
    while scores:
        (key, place), best = max(scores.items(), key=lambda item: item[1])
        column = table.by_key[key]
        rivals = [pair for pair in scores if pair[0] == key or pair[1] == place]
        tied = [pair for pair in rivals if scores[pair] == best]
        if len(tied) == 1 and best >= (SAME if column.kind is cell_types.AMOUNT else CONTAINS):
            guesses[key] = place
        elif column.required or (
            column.kind in (cell_types.AMOUNT, cell_types.IDENTITY) and best >= CONTAINS
        ):
            doubts |= {at: key for _, at in tied}
        for pair in rivals:
            del scores[pair]
    return guesses, {place: key for place, key in doubts.items() if place not in guesses.values()}


def _score_column_match(column: Column, heading: str, cells: Sequence[Value]) -> int:
    """Return the evidence that a column of the file is `column`; 0 if there is none or something contradicts it."""
    cells = [cell for cell in cells if not cell_types.says_none(cell_types.compact(cell))]
    if not cells:
        return 0
    likeness = compare_heading(heading, column.headings)
    if likeness < SAME and any(
        word not in " ".join(column.headings) for word in _SOMETHING_ELSE.findall(fold_heading(heading))
    ):
        return 0
    looks = column.looks or column.kind.looks
    if looks and _most_cells_pass(cells, lambda cell: looks(cell_types.as_text(cell))):
        # One phone number on every row is the office's, not each resident's.
        shared = column.kind in (cell_types.PHONE, cell_types.IDENTITY) and 3 * len(set(cells)) <= len(cells)
        # Names and dates occur in many roles, so their contents alone say little.
        common = column.kind in (cell_types.NAME, cell_types.DAY) and not column.required
        return 0 if (shared and likeness < SAME) or (common and not likeness) else likeness + CONTAINS
    if likeness == SAME:
        return SAME
    if not likeness or not _most_cells_pass(cells, lambda cell: _is_valid_cell(column, cell, heading)):
        return 0
    return SIMILAR if looks else likeness


@lru_cache(maxsize=4096)
def compare_heading(heading: str, known: tuple[str, ...]) -> int:
    """Return how closely `heading` resembles the best of the `known` headings; 0 if not at all."""
    name = normalize_heading(heading[:60])
    names = [normalize_heading(candidate) for candidate in known]
    # bilingual headings (姓名 Name) and alternatives (街道/乡镇)
    forms = {name, re.sub("[a-z.]+", "", name), *map(normalize_heading, re.split("[/／、]", heading[:60]))}
    if ({_FILLER.sub("", form) for form in forms} - {""}) & {
        _FILLER.sub("", candidate) for candidate in names
    }:
        return SAME
    if any(
        len(candidate) > 1 and candidate in name and len(name) <= len(candidate) + 4 for candidate in names
    ):
        return CONTAINS
    return SIMILAR if any(SequenceMatcher(None, name, candidate).ratio() >= 0.6 for candidate in names) else 0


def _most_cells_pass(cells: Sequence[Value], test: Callable[[Value], object]) -> bool:
    return 3 * sum(1 for cell in cells if test(cell)) >= 2 * len(cells)


def _is_valid_cell(column: Column, cell: Value, heading: str) -> bool:
    try:
        column.kind.read(cell, ColumnFormat(heading, typed=True))
    except CellError:
        return False
    return True
