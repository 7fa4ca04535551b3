"""Pair the ledger's payments with the lines of a payment list."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Sequence
from datetime import date
from typing import NamedTuple

from micro_projects.execution.money.bank.rules import LATEST, Movement
from micro_projects.kernel.money import Money


class ListLine(NamedTuple):
    """A payment (negative) or a refund on the list."""

    sheet: str
    line: int
    on: date
    amount: Money
    name: str
    text: str
    written: str
    """All its cells and comments."""
    is_remarked: bool
    """Whether it has a remark that most lines lack."""


class Comparison(NamedTuple):
    """Payments that both sides have with the same amount and a near day, and those that only one side has."""

    agreed: list[tuple[Movement, ListLine]]
    other_payee: list[tuple[Movement, ListLine]]
    only_ledger: list[Movement]
    only_list: list[ListLine]

    @property
    def differences(self) -> list[Sequence[tuple[Movement | None, ListLine | None]]]:
        """The pairs without a payment, without a line, and with another payee."""
        return [
            [(None, line) for line in self.only_list],
            [(payment, None) for payment in self.only_ledger],
            self.other_payee,
        ]


def compare(
    payments: Sequence[Movement], lines: Sequence[ListLine], index_name: Callable[[str], bytes]
) -> Comparison:
    """Pair each payment with at most one line: first those with its payee or none, and the nearest days first."""
    by_amount: defaultdict[Money, list[int]] = defaultdict(list)
    for position, payment in enumerate(payments):
        by_amount[payment.amount].append(position)
    candidates = sorted(
        (bool(line.name) and index_name(line.name) not in payments[position].names, gap, position, row)
        for row, line in enumerate(lines)
        for position in by_amount.get(line.amount, ())
        if (gap := abs(line.on - payments[position].on)) <= LATEST
    )
    open_payments, open_lines = dict(enumerate(payments)), dict(enumerate(lines))
    found = Comparison([], [], [], [])
    for is_other_payee, _, position, row in candidates:
        if position in open_payments and row in open_lines:
            pairs = found.other_payee if is_other_payee else found.agreed
            pairs.append((open_payments.pop(position), open_lines.pop(row)))
    return found._replace(only_ledger=list(open_payments.values()), only_list=list(open_lines.values()))
