"""Deterministic stratified selection of forum participants. Pure; the verifier reuses it to repeat the draw.

Each person belongs to a cell (stratum), with one category per requested dimension. Cells under `SMALLEST_CELL`
people are merged first, so that a published code cannot identify anyone. Each category's quota is its population
share of the seats, rounded down and up. The public random order is then walked once for the upper bounds and again
for the lower bounds.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

DIMENSIONS = ("grid", "age", "sex")
# Categories for merged small cells, and for people whose value is missing from the roll.
OTHER = "other"
UNKNOWN = "unknown"
SMALLEST_CELL = 5
Cell = tuple[str, ...]
"""A stratum: one category per requested dimension, in dimension order."""


class Quota(NamedTuple):
    """Minimum and maximum number of seats for one category of the dimension `by`."""

    by: str
    category: str
    least: int
    most: int


class Selection(NamedTuple):
    """The selected codes in draw order, and the quotas whose minimum was not reached."""

    chosen: tuple[str, ...]
    unmet: tuple[Quota, ...]


def merge_small_strata(cells: Mapping[str, Cell]) -> dict[str, Cell]:
    """Merge the small strata of a random draw so that none has under five people (unless the total does), and
    return each candidate code's resulting stratum.

    A small stratum's categories are replaced by ``other``, last dimension first. Any remainder absorbs the smallest
    other stratum.
    """
    strata = dict(cells)
    for index in reversed(range(len(next(iter(strata.values()), ())))):
        sizes = Counter(strata.values())
        strata = {
            code: (*cell[:index], OTHER, *cell[index + 1 :]) if sizes[cell] < SMALLEST_CELL else cell
            for code, cell in strata.items()
        }
    while True:
        sizes = Counter(strata.values())
        small = [cell for cell, size in sizes.items() if size < SMALLEST_CELL]
        if not small or len(sizes) == 1:
            return strata
        rest: Cell = (OTHER,) * len(small[0])
        to_merge = set(small) | {
            min(
                (stratum for stratum in sizes if stratum not in small),
                key=lambda stratum: (sizes[stratum], stratum),
                default=rest,
            )
        }
        strata = {code: rest if cell in to_merge else cell for code, cell in strata.items()}


def quotas(cells: Mapping[str, Cell], dimensions: Sequence[str], seats: int) -> tuple[Quota, ...]:
    """Return the seat quotas of a stratified random draw: for each category of each dimension (such as an age
    band), its population share of `seats`, rounded down and up. `cells` maps candidates to their categories.
    """
    result = []
    sizes = Counter(cells.values())
    for index, dimension in enumerate(dimensions):
        counts: Counter[str] = Counter()
        for cell, size in sizes.items():
            counts[cell[index]] += size
        for category in sorted(counts):
            share = counts[category] * seats
            result.append(Quota(dimension, category, share // len(cells), -(-share // len(cells))))
    return tuple(result)


def pick(
    order: Sequence[str],
    cells: Mapping[str, Cell],
    dimensions: Sequence[str],
    limits: Sequence[Quota],
    seats: int,
) -> Selection:
    """Select up to `seats` candidates of a stratified random draw; return the chosen codes and any unmet quotas.

    Candidates are taken in draw `order` within the quotas' maximums, then others are swapped in to meet the
    minimums. Those drawn latest give way first.
    """
    chosen: list[str] = []
    full: set[Cell] = set()
    for code in order:
        if len(chosen) >= seats:
            break
        if cells[code] in full:
            continue
        if _fits_quotas(code, chosen, cells, dimensions, limits):
            chosen.append(code)
        else:
            full.add(cells[code])
    for quota in limits:
        index = dimensions.index(quota.by)
        for code in order:
            if _count_in_category(chosen, cells, index, quota.category) >= quota.least:
                break
            if code not in chosen and cells[code][index] == quota.category:
                chosen = _add_or_swap_in(code, chosen, cells, dimensions, limits, seats)
                chosen.sort(key=order.index)
    return Selection(tuple(chosen), _list_unmet_quotas(chosen, cells, dimensions, limits))


def replacement(
    order: Iterable[str],
    cells: Mapping[str, Cell],
    dimensions: Sequence[str],
    limits: Sequence[Quota],
    kept: Sequence[str],
    asked: Iterable[str],
) -> str | None:
    """Return the code of the candidate who replaces a dropout in a stratified random draw: the first in draw
    `order` not yet `asked` who fits the quotas beside those `kept`, or None.

    Prefers a candidate from a category that is below its minimum.
    """
    excluded = set(asked) | set(kept)
    # one sample per cell is enough
    sample_by_cell = {cell: code for code, cell in cells.items() if code not in excluded}
    fitting = {
        cell for cell, code in sample_by_cell.items() if _fits_quotas(code, kept, cells, dimensions, limits)
    }
    short = [
        (dimensions.index(quota.by), quota.category)
        for quota in limits
        if _count_in_category(kept, cells, dimensions.index(quota.by), quota.category) < quota.least
    ]
    needed = {cell for cell in fitting if any(cell[index] == category for index, category in short)}
    first = None
    for code in order if fitting else ():
        if code not in excluded and cells[code] in fitting:
            if cells[code] in needed or not needed:
                return code
            first = first or code
    return first


def _add_or_swap_in(
    code: str,
    chosen: list[str],
    cells: Mapping[str, Cell],
    dimensions: Sequence[str],
    limits: Sequence[Quota],
    seats: int,
) -> list[str]:
    """Return the candidates `chosen` in a stratified draw with the candidate `code` added to a free seat or
    replacing the last-drawn person who can be spared; unchanged if neither is possible.

    A swap must reduce the total quota shortfall without increasing any single one.
    """
    if len(chosen) < seats and _fits_quotas(code, chosen, cells, dimensions, limits):
        return [*chosen, code]
    before = _compute_shortfalls(chosen, cells, dimensions, limits)
    for spared in reversed(chosen):
        others = [candidate for candidate in chosen if candidate != spared]
        if _fits_quotas(code, others, cells, dimensions, limits):
            after = _compute_shortfalls([*others, code], cells, dimensions, limits)
            if sum(after) < sum(before) and all(
                new_gap <= old_gap for new_gap, old_gap in zip(after, before, strict=True)
            ):
                return [*others, code]
    return chosen


def _fits_quotas(
    code: str,
    chosen: Sequence[str],
    cells: Mapping[str, Cell],
    dimensions: Sequence[str],
    limits: Sequence[Quota],
) -> bool:
    """Return whether `code` can join those `chosen` without exceeding any quota's maximum."""
    return all(
        _count_in_category(chosen, cells, index, quota.category) < quota.most
        for quota in limits
        for index in (dimensions.index(quota.by),)
        if cells[code][index] == quota.category
    )


def _count_in_category(chosen: Sequence[str], cells: Mapping[str, Cell], index: int, category: str) -> int:
    return sum(cells[candidate][index] == category for candidate in chosen)


def _list_unmet_quotas(
    chosen: Sequence[str], cells: Mapping[str, Cell], dimensions: Sequence[str], limits: Sequence[Quota]
) -> tuple[Quota, ...]:
    return tuple(
        quota
        for quota in limits
        if _count_in_category(chosen, cells, dimensions.index(quota.by), quota.category) < quota.least
    )


def _compute_shortfalls(
    chosen: Sequence[str], cells: Mapping[str, Cell], dimensions: Sequence[str], limits: Sequence[Quota]
) -> list[int]:
    """Return how many seats those `chosen` fall short of each quota's minimum."""
    return [
        max(0, quota.least - _count_in_category(chosen, cells, dimensions.index(quota.by), quota.category))
        for quota in limits
    ]
