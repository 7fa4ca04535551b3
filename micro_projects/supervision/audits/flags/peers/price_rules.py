"""Peer comparisons of the rows of price opinions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import exp, log
from statistics import fmean
from typing import NamedTuple
from unicodedata import normalize

from micro_projects.supervision.audits.flags.deviation_rules import (
    MIN_PEERS,
    OUTLIER,
    group_by,
    measure_spread,
)
from micro_projects.supervision.audits.flags.name_rules import NameIndex
from micro_projects.supervision.audits.flags.peers.pattern_rules import (
    compare_works,
)
from micro_projects.supervision.audits.flags.peers.rows import (
    Lead,
    PriceRow,
    Records,
    format_fen,
)

LUMP_UNITS = frozenset("项 批 宗 式 笔 lot".split())  # zh only
"""Units that say nothing about quantity."""
UNITS = {
    "m": "米",
    "延米": "米",
    "m2": "平方米",
    "平米": "平方米",
    "平方": "平方米",
    "m3": "立方米",
}  # zh only
PIECES = frozenset("个 只 件 台 套 盏 张 把".split())  # zh only
SIMILAR = 0.5
MIN_SPREAD = 0.1
"""Honest unit prices are assumed to vary by at least 10%."""


class _PriceComparison(NamedTuple):
    """A price row with the median of its peers."""

    row: PriceRow
    usual: float
    peers: int
    deviation: float


def find_high_unit_prices(records: Records) -> Iterator[Lead]:
    """Yield rows priced far above the same item in other proposals."""
    for row, usual, peers, deviation in _compare_rows(records.prices):
        if deviation >= OUTLIER:
            figures = format_fen(row.price), f"{format_fen(usual)} (n={peers})"
            yield Lead((row.code,), *figures, deviation, detail=f"{row.item} / {row.unit}")


def find_price_patterns(records: Records) -> list[Lead]:
    """Find parties whose unit prices are repeatedly high, though no single one need stand out."""
    projects = group_by(_compare_rows(records.prices), lambda comparison: comparison.row.code)
    levels = {
        code: exp(fmean(log(comparison.row.price / comparison.usual) for comparison in comparisons))
        for code, comparisons in projects.items()
    }
    return compare_works(records, levels, 1.2, "≥ {:.0%}")


def find_lump_sums(records: Records) -> list[Lead]:
    """Find parties whose prices are unusually often lump sums, which cannot be compared."""
    shares = {
        code: sum(row.amount for row in rows if _normalise_unit(row.unit) in LUMP_UNITS) / total
        for code, rows in group_by(records.prices, lambda row: row.code).items()
        if (total := sum(row.amount for row in rows))
    }
    return compare_works(records, shares, 0.5, "≥ {:.0%}")


def _compare_rows(prices: Sequence[PriceRow]) -> Iterator[_PriceComparison]:
    """Compare each row with those of its name and unit or, if these are few, with similarly named ones."""
    items = group_by(
        (row for row in prices if row.price > 0), lambda row: (_normalise_unit(row.unit), row.item)
    )
    index = NameIndex((unit, item, rows) for (unit, item), rows in items.items())
    for (unit, item), item_rows in items.items():
        if unit in LUMP_UNITS:
            continue
        rows = item_rows
        if len(item_rows) < 20:
            rows = [row for similar in index.find_similar(unit, item, SIMILAR) for row in similar[-60:]]
        # The row itself is among them: that hardly moves a median, and saves computing one for each row.
        if (peers := len({row.code for row in rows}) - 1) >= MIN_PEERS:
            middle, spread = measure_spread([log(row.price) for row in rows], MIN_SPREAD)
            spread *= 1 + 2 / peers  # a few peers often agree by chance
            yield from (
                _PriceComparison(row, exp(middle), peers, (log(row.price) - middle) / spread)
                for row in item_rows
            )


def _normalise_unit(unit: str) -> str:
    unit = normalize("NFKC", unit).strip().lower()
    return "piece" if unit in PIECES else UNITS.get(unit, unit)
