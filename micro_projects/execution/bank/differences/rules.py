"""Bank and ledger side by side: both sums, and what one of them has alone. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.execution.bank.rules import (
    SHOWN_WITHIN,
    STRUCK,
    Movement,
    came_in,
    went_out,
    without_undone,
)
from micro_projects.kernel.money import Money


@dataclass(frozen=True, slots=True)
class Foreign:
    """A line of the bank that is no posting of the ledger; `ground` says why not, when finance knows."""

    on: date
    amount: Money
    ground: str = ""
    came_back: bool = False


@dataclass(frozen=True, slots=True)
class Side:
    """What one side says left and entered the account."""

    paid: Money
    received: Money


@dataclass(frozen=True, slots=True)
class Comparison:
    """The ledger of a cycle beside the bank's statements."""

    ledger: Side
    bank: Side
    not_in_bank: Sequence[Movement]
    not_in_ledger: Sequence[Foreign]
    explained: Sequence[Foreign]

    @property
    def count(self) -> int:
        """How many differences there are."""
        return len(self.not_in_bank) + len(self.not_in_ledger)

    @property
    def sum(self) -> Money:
        """How much they are, whichever way the money went."""
        return total(self.not_in_bank) + total(self.not_in_ledger)

    def late(self, today: date) -> list[Movement]:
        """What the bank should have shown by now."""
        return [movement for movement in self.not_in_bank if movement.on + SHOWN_WITHIN <= today]


def total(those: Sequence[Movement | Foreign]) -> Money:
    """Their sum, whichever way each went."""
    return Money(sum(abs(one.amount.fen) for one in those))


def sums(lines: Sequence[Foreign]) -> dict[tuple[str, bool], Side]:
    """All that is public of the bank's own lines: sums, by why they are no posting and whether they came back."""
    of: dict[tuple[str, bool], list[Money]] = {}
    for line in lines:
        of.setdefault((line.ground, line.came_back), []).append(line.amount)
    return {key: Side(went_out(amounts), came_in(amounts)) for key, amounts in of.items()}


def compare(shown: Sequence[Money], open_: Sequence[Movement], lines: Sequence[Foreign]) -> Comparison:
    """`shown` are the movements both sides have, `open_` those of the ledger alone, `lines` those of the bank alone.

    Ledger less what the bank lacks, and with what only the bank has, is the bank's sum.
    """
    missing = without_undone(open_)
    unknown = [line for line in lines if line.ground in ("", STRUCK)]
    ledger = [*shown, *(movement.amount for movement in missing)]
    bank = [*shown, *(line.amount for line in unknown)]
    return Comparison(
        Side(went_out(ledger), came_in(ledger)),
        Side(went_out(bank), came_in(bank)),
        missing,
        unknown,
        [line for line in lines if line.ground not in ("", STRUCK)],
    )
