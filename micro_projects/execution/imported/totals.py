"""Compare the amounts read from a ledger with the sheet's own totals. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from micro_projects.execution.imported.outline import Record
from micro_projects.kernel.money import ZERO, Money
from micro_projects.tables.rows import Row

_RANKS = ("小计", "合计", "总计")  # zh only


class Total(NamedTuple):
    """The sum of a column's rows, and the sheet's total for it if it has one."""

    added: Money
    stated: Money | None

    @property
    def differs(self) -> bool:
        return self.stated not in (None, self.added)


def compute_total(key: str, rows: Sequence[Row], total_rows: Sequence[tuple[Record, Money]]) -> Total:
    """Add up a column. The sheet's total is its grand total, or else the sum of its subtotals."""
    added = Money.sum(row.cells.get(key) or ZERO for row in rows)
    if not total_rows:
        return Total(added, None)
    rank = max((record.total for record, _ in total_rows), key=_RANKS.index)
    records, amounts = zip(*(pair for pair in total_rows if pair[0].total == rank), strict=True)
    stated = Money.sum(amounts)
    highest = max(amounts)
    # Subtotals and the grand total may all be labelled 合计.
    if stated != added and (highest == added or (len(amounts) > 2 and highest * 2 == stated)):
        stated = highest
    spans = {(record.table.header.first, record.table.end) for record in records}
    covered = [row for row in rows if any(start < row.line <= end for start, end in spans)]
    if rank == _RANKS[0]:
        covered = [row for row in covered if row.line <= records[-1].index]
    is_partial = added != stated == Money.sum(row.cells.get(key) or ZERO for row in covered)
    return Total(added, None if is_partial else stated)
