"""Random orders, rejections, returns, reversals and statements never pay twice, against a model bank."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date, timedelta
from random import Random

import pytest
from execution.money.bank.test_double_payment_prevention import mark_unpaid
from execution.money.bank.test_repayments import create_and_send_order

from builders.bank import Bank, Entry, csv_of, name
from micro_projects.execution.money.bank import integrity, queries
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.lookups import list_undecided_lines

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SUM, OPENING = Money.yuan(2_000), Money.yuan(90_000)


@dataclass
class Attempt:
    """An order at the bank: what will become of it, and which of its lines are still to be booked."""

    number: int
    on: date
    fails: bool
    to_book: list[tuple[Money, Money]]
    """Of each line, how much is the payment and how much the one beside it."""


@dataclass
class PaymentSimulation:
    """One payment. Finance takes any return for a reason to reverse it; `careless`, also to say `mark_unpaid`."""

    bank: Bank
    dice: Random
    careless: bool
    beside: Money
    """Another payment to the firm, which goes with the first order and arrives."""
    has: Money = ZERO
    attempts: list[Attempt] = field(default_factory=list)
    booked: list[Entry] = field(default_factory=list)
    brought: int = 0
    misled: bool = False
    is_reversed: bool = False

    @property
    def code(self) -> str:
        return f"{self.bank.code}-P1"

    def order(self) -> None:
        beside = ZERO if self.attempts else self.beside
        create_and_send_order(self.bank, [self.code, f"{self.bank.code}-P2"] if beside else [self.code])
        fates = [[], [-SUM, SUM], [-SUM, SUM], *([[-SUM]] * 3 * len(self.attempts))]
        fate = self.dice.choice(fates)
        lines = [(amount, ZERO) for amount in fate]
        if beside and lines and self.dice.choice((True, False)):
            lines[0] = (-SUM, -beside)
        elif beside:
            lines.insert(0, (ZERO, -beside))
        self.attempts.append(Attempt(len(self.attempts) + 1, self.bank.today(), fate != [-SUM], lines))

    def not_paid(self) -> None:
        """Finance may hear of a return before the bank books it."""
        if self.attempts and (self.attempts[-1].fails or self.careless):
            mark_unpaid(self.bank, self.attempts[-1].number, self.code)
            self.misled |= not self.attempts[-1].fails

    def book(self, one: Attempt | None = None) -> None:
        one = one or next((candidate for candidate in self.attempts if candidate.to_book), None)
        if one is not None:
            own, other = one.to_book.pop(0)
            self.has -= own
            amount, code = own + other, self.code if own else f"{self.bank.code}-P2"
            named = (("", code), ("", f"FT-LH-F{one.number}"), (name(1), ""), ("", ""))
            who, text = self.dice.choice(named[1:] if own and other else named)
            text = f"{self.dice.choice(('退汇', '转账')) if amount > ZERO else '转账'} {text}"
            self.booked.append(
                Entry(self.bank.today(), amount, who, text=text, serial=f"S{len(self.booked)}")
            )

    def wait(self, days: int = 0) -> None:
        """The bank takes three days at most, and charges a fee each day."""
        for _ in range(days or self.dice.choice((1, 1, 8))):
            self.bank.clock.forward(timedelta(days=1))
            for attempt in self.attempts:
                while attempt.to_book and attempt.on + timedelta(days=3) <= self.bank.today():
                    self.book(attempt)
        self.booked.append(Entry(self.bank.today(), Money(-1), text="手续费", serial=f"S{len(self.booked)}"))

    def bring(self) -> None:
        if new := self.booked[self.brought :]:
            held = OPENING + Money.sum(entry.amount for entry in self.booked[: self.brought])
            self.bank.imported(csv_of(new, held))
            self.brought = len(self.booked)

    def explain(self) -> None:
        bank = self.bank
        for row in list_undecided_lines(bank.account.id):
            if row.line.amount == SUM and not self.careless:
                choice = self.dice.choice(("bank_error", match_actions.EARLIER_ATTEMPT))
                with begin_write() as now:
                    given = (bank.as_("finance"), bank.place, bank.account, row.line)
                    match_actions.settle(*given, choice, "上一次退回的", now)
                bank.confirm_explanations()

    def reverse(self) -> None:
        if any(entry.amount == SUM for entry in self.booked):
            self.bank.taken_back()
            self.is_reversed = True

    def does(self, step: str) -> None:
        with suppress(Refused):
            getattr(self, step)()


@pytest.mark.parametrize("seed", range(12))
@pytest.mark.parametrize("yuan", [(2_000,), (2_000, 1_500), (2_000, 2_000)])
def test_overpayment_is_prevented_or_shown_in_reconciliation(bank: Bank, yuan, seed: int) -> None:
    bank.to_execution()
    bank.advanced(*yuan).with_account().confirmed()
    simulation = PaymentSimulation(
        bank, Random(seed), careless=seed % 4 == 3, beside=Money.yuan(sum(yuan[1:]))
    )
    steps = ["order"]
    for _ in range(4):
        steps += simulation.dice.sample(["not_paid", "order", "book", "book", "wait", "bring", "explain"], 7)
        steps.insert(simulation.dice.randrange(len(steps) - 2, len(steps) + 1), "reverse")
    for step in steps:
        simulation.does(step)
    simulation.wait(8)
    simulation.bring()
    assert [*integrity.matches(), *integrity.orders()] == []
    if simulation.has > (
        ZERO if simulation.is_reversed else SUM
    ):  # what was reversed is asked for and paid anew
        assert simulation.misled, steps
        compared = comparison(bank.cycle)
        assert {SUM, -SUM} & {
            difference.amount for difference in (*compared.not_in_bank, *compared.not_in_ledger)
        }
    elif not simulation.has and not simulation.is_reversed and not queries.to_order(bank.place.path):
        bank.taken_back()  # the firm has nothing: nothing keeps its money from it
