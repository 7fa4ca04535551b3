"""Pure comparison of bank and ledger: both totals and the entries that only one side has."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.execution.money.bank.rules import (
    SHOWN_WITHIN,
    STRUCK,
    Movement,
    came_in,
    went_out,
    without_undone,
)
from micro_projects.kernel.money import Money


@dataclass(frozen=True, slots=True)
class UnpostedLine:
    """A bank line with no ledger posting; `ground` is finance's explanation code, if any."""

    on: date
    amount: Money
    ground: str = ""
    came_back: bool = False


@dataclass(frozen=True, slots=True)
class SideTotals:
    paid: Money
    received: Money


@dataclass(frozen=True, slots=True)
class Comparison:
    ledger: SideTotals
    bank: SideTotals
    not_in_bank: Sequence[Movement]
    not_in_ledger: Sequence[UnpostedLine]
    explained: Sequence[UnpostedLine]

    @property
    def count(self) -> int:
        """The number of entries that appear only in the ledger or only on the bank statements."""
        return len(self.list_differences(self.not_in_bank))

    @property
    def sum(self) -> Money:
        """The total absolute amount of the entries that appear only in the ledger or only on the bank statements."""
        return Money.sum(self.list_differences(self.not_in_bank))

    def list_differences(self, movements: Sequence[Movement]) -> list[Money]:
        """Return the amounts of the unmatched movements and lines.

        A movement and a line of the same amount are one sum awaiting a match, so they count once.
        """
        in_ledger = Counter(movement.amount.fen for movement in movements)
        at_bank = Counter(line.amount.fen for line in self.not_in_ledger)
        return [Money(abs(fen)) for fen in (in_ledger | at_bank).elements()]

    def late(self, today: date) -> list[Movement]:
        """Return the ledger movements that should have appeared on a statement by `today` but have not."""
        return [movement for movement in self.not_in_bank if movement.on + SHOWN_WITHIN <= today]


def total(those: Sequence[Movement | UnpostedLine]) -> Money:
    return Money(sum(abs(entry.amount.fen) for entry in those))


def sums(lines: Sequence[UnpostedLine]) -> dict[tuple[str, bool], SideTotals]:
    """Total the unposted lines by (explanation code, whether returned). Only these totals are public."""
    amounts_by_ground: dict[tuple[str, bool], list[Money]] = {}
    for line in lines:
        amounts_by_ground.setdefault((line.ground, line.came_back), []).append(line.amount)
    return {
        key: SideTotals(went_out(amounts), came_in(amounts)) for key, amounts in amounts_by_ground.items()
    }


def compare(shown: Sequence[Money], open_: Sequence[Movement], lines: Sequence[UnpostedLine]) -> Comparison:
    """Build the comparison from amounts on both sides (`shown`), in the ledger only (`open_`) and at the bank only
    (`lines`). Explained bank lines are listed separately and excluded from the bank total.
    """
    # A cut lowers what may be spent. It reaches the bank only if the money is sent back, and is matched then.
    missing = [movement for movement in without_undone(open_) if movement.act != "cut"]
    unknown = [line for line in lines if line.ground in ("", STRUCK)]
    ledger = [*shown, *(movement.amount for movement in missing)]
    bank = [*shown, *(line.amount for line in unknown)]
    return Comparison(
        SideTotals(went_out(ledger), came_in(ledger)),
        SideTotals(went_out(bank), came_in(bank)),
        missing,
        unknown,
        [line for line in lines if line.ground not in ("", STRUCK)],
    )
