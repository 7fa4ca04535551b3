"""Pure banking rules (X7): state machines, payment reference codes and matching bank lines to ledger postings."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from unicodedata import normalize

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.state_machine import Machine, step

PAYEE_ACCOUNT = Machine(
    "payee_account",
    (
        step("entered", "confirm", "confirmed", "finance", "X7"),
        step("entered", "refuse", "refused", "finance", "X7"),
        # Officers and community workers enter contributors' refund accounts.
        step("entered", "replace", "replaced", "contractor officer worker", "X7"),
        step("confirmed", "replace", "replaced", "finance", "X7"),
    ),
    finals=("confirmed", "refused", "replaced"),
)
PAYEE_ACCOUNT_STATES = {
    "entered": N_("待财务回拨电话核实"),
    "confirmed": N_("已核实，使用中"),
    "refused": N_("未通过核实"),
    "replaced": N_("已停用"),
}
assert PAYEE_ACCOUNT.states == set(PAYEE_ACCOUNT_STATES)

ORDER = Machine(
    "payment_order",
    (
        step("made", "send", "sent", "finance", "X7"),
        step("made", "call_off", "called_off", "finance", "X7"),
        # Only if nothing was paid; a partly paid order stays "sent".
        step("sent", "turn_down", "turned_down", "finance", "X7"),
    ),
    finals=("sent", "called_off", "turned_down"),
)
ORDER_STATES = {
    "made": N_("尚未提交银行"),
    "sent": N_("已提交银行"),
    "called_off": N_("已作废"),
    "turned_down": N_("银行未支付"),
}
ORDER_TONES = {"made": "action", "sent": "done", "called_off": "ended", "turned_down": "ended"}
assert ORDER.states == set(ORDER_STATES) == set(ORDER_TONES)

GROUNDS = {
    "fee": N_("银行手续费"),
    "interest": N_("利息"),
    "other_money": N_("与民生微实事无关的收支"),
    "bank_error": N_("银行差错，已由银行更正"),
}
"""Public labels for the reasons a bank line has no ledger posting."""
SENT_BACK = "sent_back"
STRUCK = "struck"
SAID_GROUNDS = GROUNDS | {
    SENT_BACK: N_("已付款项被退回，收支相抵"),
    STRUCK: N_("与已冲销的记录金额相同，可能实际已到账"),
}
"""`GROUNDS` plus the two derived reasons: paid and returned, and equal to a cancelled posting."""

OUTSIDE = frozenset({"grant", "contributed", "donated", "paid", "returned"})
"""Ledger account kinds outside the bank account. Transfers to or from them must appear on a statement."""
SHOWN_WITHIN = timedelta(days=7)
"""How long a ledger movement may take to appear on a statement before it counts as late."""
RECONCILED_AFTER = timedelta(days=10)
"""The delay between a month's end and publishing its reconciliation, so that finance can import the statement."""
# How far before and after the ledger date a line can be matched by amount and name.
EARLIEST = timedelta(days=3)
LATEST = timedelta(days=30)


# Accounts


def digits(typed: str) -> str:
    """Return an account number with its width normalised and spaces and hyphens removed."""
    return re.sub(r"[\s\-]", "", normalize("NFKC", typed))


def is_account_number(number: str) -> bool:
    """Return whether `number` is a plausible Chinese bank account number: 8 to 32 digits."""
    return re.fullmatch(r"[0-9]{8,32}", number) is not None


def same_name(one: str, other: str) -> bool:
    return plain_name(one) == plain_name(other)


def plain_name(name: str) -> str:
    return re.sub(r"\s", "", normalize("NFKC", name)).casefold()


MOST_TOGETHER = 200
"""The maximum number of bank lines selectable at once. Saved rules have no such limit."""
FEWEST_SIGNS = 2
"""The minimum memo length for a saved rule that names no counterparty."""


def matches_pattern(who: str, words: str, name: str, text: str) -> bool:
    """Return whether a bank line fits a saved rule.

    The counterparty `name` must equal `who` (empty matches anyone), and `text` contain `words`.
    """
    name_matches = not plain_name(who) or plain_name(who) == plain_name(name)
    return name_matches and plain_name(words) in plain_name(text)


def find_months_above(limit: Money, explained: Iterable[tuple[date, Money]]) -> set[date]:
    """Return the first day of each month over `limit`. Receipts do not offset payments."""
    totals: dict[date, int] = {}
    for booked_on, amount in explained:
        month = booked_on.replace(day=1)
        totals[month] = totals.get(month, 0) + abs(amount.fen)
    return {month for month, total in totals.items() if total > limit.fen}


def next_month(day: date) -> date:
    return (day.replace(day=1) + timedelta(days=31)).replace(day=1)


# Orders


def payment_code(project: str, number: int) -> str:
    """Return a payment's end-to-end bank reference, such as ``FT-LH-2026-003-P2``."""
    return f"{project}-P{number}"


def refund_code(project: str, number: int) -> str:
    """Return a refund's end-to-end bank reference from its posting number, such as ``FT-LH-2026-003-R17``."""
    return f"{project}-R{number}"


def order_code(place: str, number: int) -> str:
    """Return a payment order's reference, such as ``FT-LH-F7``."""
    return f"{place}-F{number}"


def is_order_code(code: str) -> bool:
    """Return whether a reference code denotes an order rather than a single payment or refund."""
    return code.rpartition("-")[2].startswith("F")


_CODE = re.compile(r"(?<![A-Z0-9])([A-Z][A-Z0-9]*(?:-[A-Z0-9]+)*-[PRF][0-9]{1,6})(?![0-9])")


def codes_in(text: str) -> frozenset[str]:
    return frozenset(_CODE.findall(normalize("NFKC", text).upper()))


_BACK = "退汇|退票|退款|退回|冲正|冲账|冲帐|户名不符|账号不符|RETURN"  # zh only
_SENT_BACK = re.compile(_BACK, re.IGNORECASE)


def says_sent_back(text: str) -> bool:
    return _SENT_BACK.search(text) is not None


# Matching bank lines to postings


@dataclass(frozen=True, slots=True)
class Movement:
    """A ledger movement into (positive) or out of the bank account that no statement shows yet."""

    key: str
    """The reference of its first posting, such as ``FT-LH-2026:17``."""
    postings: tuple[int, ...]
    act: str
    amount: Money
    on: date
    title: str = ""
    """The project's title."""
    code: str = ""
    """The payment, refund or order reference."""
    payment_id: int | None = None
    refund_id: int | None = None
    """The pledge movement's id, for a refund to a contributor."""
    names: frozenset[bytes] = frozenset()
    """Blind indexes of the payee's name and account."""
    parts: tuple[Movement, ...] = ()
    """For an order that the bank may book as one sum, its individual payments."""


@dataclass(frozen=True, slots=True)
class MatchableLine:
    id: int
    amount: Money
    on: date
    codes: frozenset[str] = frozenset()
    names: frozenset[bytes] = frozenset()
    returned_id: int | None = None
    """The id of the payment that this line returns."""


def fits(line: MatchableLine, movement: Movement) -> bool:
    """Return whether a bank line matches a ledger movement.

    A match needs an equal amount, and the same code, returned payment, or name and date.
    """
    if line.amount != movement.amount:
        return False
    if movement.code and movement.code in line.codes:
        return True
    if line.returned_id is not None:
        return line.returned_id == movement.payment_id
    near = movement.on - EARLIEST <= line.on <= movement.on + LATEST
    return near and not line.codes and bool(line.names & movement.names)


def find_unique_matches(
    lines: Sequence[MatchableLine], movements: Sequence[Movement], never: Collection[tuple[int, int]] = ()
) -> list[tuple[MatchableLine, Movement]]:
    """Pair the bank lines and ledger movements that match only each other.

    `never` holds the (line id, posting id) pairs that a person has ruled out.
    """
    by_amount: dict[Money, list[Movement]] = {}
    for movement in movements:
        by_amount.setdefault(movement.amount, []).append(movement)
    fitting = [
        (line, candidate)
        for line in lines
        for candidate in by_amount.get(line.amount, ())
        if fits(line, candidate) and not any((line.id, posting) in never for posting in candidate.postings)
    ]
    per_line = _count_keys(line.id for line, _ in fitting)
    per_posting = _count_keys(posting for _, movement in fitting for posting in movement.postings)
    return [
        (line, movement)
        for line, movement in fitting
        if per_line[line.id] == 1 and all(per_posting[posting] == 1 for posting in movement.postings)
    ]


def _count_keys(keys: Iterable[int]) -> dict[int, int]:
    counts: dict[int, int] = {}
    for key in keys:
        counts[key] = counts.get(key, 0) + 1
    return counts


def candidates(line: MatchableLine, movements: Sequence[Movement]) -> list[Movement]:
    """Return the ledger movements with the line's amount for manual matching, likeliest first."""
    same_amount = [movement for movement in movements if movement.amount == line.amount]
    return sorted(
        same_amount, key=lambda candidate: (not fits(line, candidate), abs((candidate.on - line.on).days))
    )


def without_undone(movements: Sequence[Movement]) -> list[Movement]:
    """Return the movements without payments that are cancelled out by their own reversal."""
    sums: dict[int, int] = {}
    for movement in movements:
        if movement.payment_id is not None:
            sums[movement.payment_id] = sums.get(movement.payment_id, 0) + movement.amount.fen
    return [
        candidate for candidate in movements if candidate.payment_id is None or sums[candidate.payment_id]
    ]


def went_out(amounts: Iterable[Money]) -> Money:
    """Return the total of the outgoing (negative) amounts as a positive sum."""
    return -Money.sum(amount for amount in amounts if amount < ZERO)


def came_in(amounts: Iterable[Money]) -> Money:
    return Money.sum(amount for amount in amounts if amount > ZERO)
