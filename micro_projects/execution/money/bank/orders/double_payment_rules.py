"""Pure rules against double payment (X7).

A payment reported unpaid is judged by its outgoing and returning bank lines, not by finance's report alone.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from micro_projects.execution.money.bank.rules import SHOWN_WITHIN, MatchableLine
from micro_projects.kernel.money import ZERO, Money


class BookedLine(NamedTuple):
    """A bank line that has not been explained as a fee, interest or other unrelated money."""

    line: MatchableLine
    is_decided: bool
    paid: frozenset[int] | None
    """The ids of the payments it was matched to or returned; None if unknown."""


@dataclass(frozen=True, slots=True)
class Attempts:
    """A payment or refund that was reported unpaid, with all the orders that contained it."""

    code: str
    payment_id: int | None
    amount: Money
    since: date
    orders: Mapping[str, Money]
    """The orders' totals, by order code."""
    due_on: date | None
    """The day by which its current order should be on a statement; None if it is in no order."""
    names: frozenset[bytes] = frozenset()
    """Blind indexes of the names and account numbers of the project's contractors."""
    is_confirmed: bool = False
    """Whether the contractor confirmed receipt."""


class BlockedActions(NamedTuple):
    """The actions that the bank lines rule out for a payment."""

    not_to_order: bool
    not_to_reverse: bool
    not_to_call_back: bool
    """Whether recording a return is blocked: receipt was confirmed, and a return would let a pending order pay
    again.
    """


def due_on(handed_on: date | None) -> date:
    """Return when an order should be on a statement; `date.max` if it is not marked as sent."""
    return handed_on + SHOWN_WITHIN if handed_on else date.max


def could_be_payment(booked: BookedLine, one: Attempts) -> bool:
    """Return whether a bank line could be this payment or its return, alone or as part of an order's total.

    An incoming line that names neither the payment nor its contractor counts only once it is reconciled.
    """
    line = booked.line
    if booked.paid is not None:
        return one.payment_id in booked.paid
    if line.returned_id is not None:
        return line.returned_id == one.payment_id
    if line.on < one.since or (line.codes and line.codes.isdisjoint([one.code, *one.orders])):
        return False
    is_marked = line.codes or line.names & one.names
    if line.amount > ZERO and not (is_marked or booked.is_decided):
        return False
    in_a_sum = bool(line.codes) and line.amount < -one.amount
    return in_a_sum or Money(abs(line.amount.fen)) in (one.amount, *one.orders.values())


def find_blocked_actions(one: Attempts, lines: Sequence[BookedLine], known_until: date) -> BlockedActions:
    """Return whether the bank lines block re-ordering, reversing or recording a return of this payment.

    Lines do not identify an attempt, so they are counted in date order: the money is out while outgoing lines
    exceed later returns, and in transit while its order's line may still appear.
    """
    related = [booked for booked in lines if could_be_payment(booked, one)]
    outgoing = [booked for booked in related if booked.line.amount < ZERO]
    outstanding = 0
    for booked in sorted(related, key=lambda booked: (booked.line.on, booked.line.amount)):
        outstanding = outstanding + 1 if booked.line.amount < ZERO else max(outstanding - 1, 0)
    is_out = outstanding > 0
    on_its_way = one.due_on is not None and len(outgoing) < len(one.orders) and known_until < one.due_on
    has_undecided = not all(booked.is_decided for booked in outgoing)
    return BlockedActions(
        not_to_order=is_out and has_undecided,
        not_to_reverse=len(one.orders) > 1 and (is_out or on_its_way),
        not_to_call_back=one.is_confirmed and one.due_on == due_on(None) and not has_undecided,
    )
