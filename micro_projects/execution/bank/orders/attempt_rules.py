"""X7: what the bank was given once is not freed on finance's word alone, but by its lines out less its lines back."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from micro_projects.execution.bank.rules import SHOWN_WITHIN, Shown
from micro_projects.kernel.money import ZERO, Money


class Booked(NamedTuple):
    """A line of the bank that nobody found to be a fee, interest or other money."""

    line: Shown
    is_decided: bool
    paid: frozenset[int] | None
    """The payments that it was matched to, also those that came back, or that it brought back; None: nobody said."""


@dataclass(frozen=True, slots=True)
class Attempts:
    """A payment or a refund of which finance said that the bank did not pay it, with all orders that held it."""

    code: str
    payment_id: int | None
    amount: Money
    since: date
    orders: Mapping[str, Money]
    """Their totals, by code."""
    due_on: date | None
    """By when the bank shows the order that it stands in; None: it stands in none."""
    names: frozenset[bytes] = frozenset()
    """Blind indexes of the names and accounts of its project's firms."""
    is_confirmed: bool = False
    """Whether its firm said that it arrived."""


class Standing(NamedTuple):
    """What the bank's lines leave possible."""

    not_to_order: bool
    not_to_reverse: bool
    not_to_call_back: bool
    """Its firm confirmed the only line that took it, and its return would let a waiting order go to the bank."""


def due_on(handed_on: date | None) -> date:
    """By when the bank shows an order. One that nobody said it has can reach it any day."""
    return handed_on + SHOWN_WITHIN if handed_on else date.max


def may_be(booked: Booked, one: Attempts) -> bool:
    """Whether a line may be it, going out or coming back: alone or in an order's sum, named or naming nothing.

    A receipt that names neither it nor its firm may be anybody's money, whatever it says: it counts once decided.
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


def standing(one: Attempts, lines: Sequence[Booked], known_until: date) -> Standing:
    """It is out while more lines took it than brought it back; it is on its way while its order's line may yet come.

    No line says of which attempt it is, so they are counted. Of a single attempt a return can only be its own.
    No return brings back what goes out on a later day: it may be that of an equal payment.
    """
    own = [booked for booked in lines if may_be(booked, one)]
    went = [booked for booked in own if booked.line.amount < ZERO]
    out = 0
    for booked in sorted(own, key=lambda booked: (booked.line.on, booked.line.amount)):
        out = out + 1 if booked.line.amount < ZERO else max(out - 1, 0)
    is_out = out > 0
    on_its_way = one.due_on is not None and len(went) < len(one.orders) and known_until < one.due_on
    has_undecided = not all(booked.is_decided for booked in went)
    return Standing(
        not_to_order=is_out and has_undecided,
        not_to_reverse=len(one.orders) > 1 and (is_out or on_its_way),
        not_to_call_back=one.is_confirmed and one.due_on == due_on(None) and not has_undecided,
    )
