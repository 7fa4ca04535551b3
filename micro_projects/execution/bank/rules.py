"""The bank's side of X7: who is paid where, which order holds a payment, which line of the bank is which posting."""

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
        # officer and worker: the account that a contribution goes back to
        step("entered", "replace", "replaced", "contractor officer worker", "X7"),
        step("confirmed", "replace", "replaced", "finance", "X7"),
    ),
    finals=("confirmed", "refused", "replaced"),
)
PAYEE_ACCOUNT_STATES = {
    "entered": N_("等财务回拨电话核实"),
    "confirmed": N_("已核实，付款用这个账户"),
    "refused": N_("没有通过核实"),
    "replaced": N_("已停用"),
}
assert PAYEE_ACCOUNT.states == set(PAYEE_ACCOUNT_STATES)

ORDER = Machine(
    "payment_order",
    (
        step("made", "send", "sent", "finance", "X7"),
        step("made", "call_off", "called_off", "finance", "X7"),
        # nothing of it was paid; a part that was not leaves it as it is
        step("sent", "turn_down", "turned_down", "finance", "X7"),
    ),
    finals=("sent", "called_off", "turned_down"),
)
ORDER_STATES = {
    "made": N_("还没有交给银行"),
    "sent": N_("已交给银行"),
    "called_off": N_("已作废"),
    "turned_down": N_("银行没有付"),
}
ORDER_TONES = {"made": "action", "sent": "done", "called_off": "ended", "turned_down": "ended"}
assert ORDER.states == set(ORDER_STATES) == set(ORDER_TONES)

GROUNDS = {
    "fee": N_("银行手续费"),
    "interest": N_("利息"),
    "other_money": N_("与民生微实事无关的收支"),
    "bank_error": N_("银行记错，已由银行更正"),
}
"""Why a line of the bank has no posting in the ledger, as everybody reads it."""
SENT_BACK = "sent_back"
STRUCK = "struck"
SAID_GROUNDS = GROUNDS | {
    SENT_BACK: N_("付出的钱被银行退回，一出一进"),
    STRUCK: N_("与冲销的登记同额，可能确实到了账"),
}
"""The same with what is only said of two lines together, and what stands against a counter-entry."""

OUTSIDE = frozenset({"grant", "contributed", "paid", "returned"})
"""Ledger accounts whose money is not in the bank account: what goes there or comes from there, the bank shows."""
SHOWN_WITHIN = timedelta(days=7)
"""So long after the ledger moved money the bank may still be silent; after that it is late."""
RECONCILED_AFTER = timedelta(days=10)
"""So long after a month's end the comparison is disclosed: finance has its statement by then."""
EARLIEST, LATEST = timedelta(days=3), timedelta(days=30)
"""How long before and after the ledger's day a line may be found by amount and name."""


# -- accounts -------------------------------------------------------------------------------------------


def digits(typed: str) -> str:
    """An account number without the spaces and hyphens that people group it by."""
    return re.sub(r"[\s\-]", "", normalize("NFKC", typed))


def is_account_number(number: str) -> bool:
    """Whether it could be one of a bank in China."""
    return re.fullmatch(r"[0-9]{8,32}", number) is not None


def same_name(one: str, other: str) -> bool:
    """Whether two names are the same but for width, case and spaces: banks print brackets of either width."""
    return plain_name(one) == plain_name(other)


def plain_name(name: str) -> str:
    """A name as it is compared."""
    return re.sub(r"\s", "", normalize("NFKC", name)).casefold()


MOST_TOGETHER = 200
"""How many lines of the bank are ticked at once; a rule takes all."""
FEWEST_SIGNS = 2
"""So many signs a rule for lines needs at least, when it names nobody."""


def is_like(who: str, words: str, name: str, text: str) -> bool:
    """Whether a line that names `name` and says `text` is one of `who` (empty: of anybody) that says `words`."""
    named = not plain_name(who) or plain_name(who) == plain_name(name)
    return named and plain_name(words) in plain_name(text)


def find_months_above(limit: Money, explained: Iterable[tuple[date, Money]]) -> set[date]:
    """The months, by their first day, in which these lines total more than `limit`. Receipts do not offset payments."""
    totals: dict[date, int] = {}
    for booked_on, amount in explained:
        month = booked_on.replace(day=1)
        totals[month] = totals.get(month, 0) + abs(amount.fen)
    return {month for month, total in totals.items() if total > limit.fen}


def next_month(day: date) -> date:
    """The first day of the month after `day`."""
    return (day.replace(day=1) + timedelta(days=31)).replace(day=1)


# -- orders ---------------------------------------------------------------------------------------------


def payment_code(project: str, number: int) -> str:
    """What goes with a payment from end to end: ``FT-LH-2026-003-P2``, in the order and back in the statement."""
    return f"{project}-P{number}"


def refund_code(project: str, number: int) -> str:
    """What goes with money back to a contributor: ``FT-LH-2026-003-R17``, after its posting's number."""
    return f"{project}-R{number}"


def order_code(place: str, number: int) -> str:
    """What people and the bank call an order: ``FT-LH-F7``."""
    return f"{place}-F{number}"


def is_order_code(code: str) -> bool:
    """Whether one of `codes_in` names a whole order, and no single payment or refund."""
    return code.rpartition("-")[2].startswith("F")


_CODE = re.compile(r"(?<![A-Z0-9])([A-Z][A-Z0-9]*(?:-[A-Z0-9]+)*-[PRF][0-9]{1,6})(?![0-9])")


def codes_in(text: str) -> frozenset[str]:
    """The payments, refunds and orders that a text of the bank names."""
    return frozenset(_CODE.findall(normalize("NFKC", text).upper()))


_BACK = "退汇|退票|退款|退回|冲正|冲账|冲帐|户名不符|账号不符|RETURN"  # zh only
_SENT_BACK = re.compile(_BACK, re.IGNORECASE)


def says_sent_back(text: str) -> bool:
    """Whether the bank says that money it had sent came back."""
    return _SENT_BACK.search(text) is not None


# -- which line is which posting ------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Movement:
    """What the ledger says went in (above zero) or out of the bank account, and the bank has not shown yet."""

    key: str
    """Its first posting, as people quote it: ``FT-LH-2026:17``."""
    postings: tuple[int, ...]
    act: str
    amount: Money
    on: date
    title: str = ""
    """What it was for, as its page is called."""
    code: str = ""
    """A payment's code, a refund's or an order's."""
    payment_id: int | None = None
    refund_id: int | None = None
    """The pledge's movement, when money goes back to whoever contributed it."""
    names: frozenset[bytes] = frozenset()
    """Blind indexes of the payee's name and account."""
    parts: tuple[Movement, ...] = ()
    """The payments of an order that the bank may book as one sum."""


@dataclass(frozen=True, slots=True)
class Shown:
    """A line of the bank as it is compared."""

    id: int
    amount: Money
    on: date
    codes: frozenset[str] = frozenset()
    names: frozenset[bytes] = frozenset()
    returned_id: int | None = None
    """The payment that came back with it."""


def fits(line: Shown, movement: Movement) -> bool:
    """Whether a line surely speaks of a movement: its code, or amount, name and day."""
    if line.amount != movement.amount:
        return False
    if movement.code and movement.code in line.codes:
        return True
    if line.returned_id is not None:
        return line.returned_id == movement.payment_id
    near = movement.on - EARLIEST <= line.on <= movement.on + LATEST
    return near and not line.codes and bool(line.names & movement.names)


def pairs(
    lines: Sequence[Shown], movements: Sequence[Movement], never: Collection[tuple[int, int]] = ()
) -> list[tuple[Shown, Movement]]:
    """Lines with the one movement each fits, where no other line fits it as well: whatever is not unique is left.

    `never` are lines and postings that a person has told apart.
    """
    of_sum: dict[Money, list[Movement]] = {}
    for movement in movements:
        of_sum.setdefault(movement.amount, []).append(movement)
    fitting = [
        (line, m)
        for line in lines
        for m in of_sum.get(line.amount, ())
        if fits(line, m) and not any((line.id, posting) in never for posting in m.postings)
    ]
    per_line = _counted(line.id for line, _ in fitting)
    per_posting = _counted(posting for _, movement in fitting for posting in movement.postings)
    return [
        (line, movement)
        for line, movement in fitting
        if per_line[line.id] == 1 and all(per_posting[posting] == 1 for posting in movement.postings)
    ]


def _counted(keys: Iterable[int]) -> dict[int, int]:
    counts: dict[int, int] = {}
    for key in keys:
        counts[key] = counts.get(key, 0) + 1
    return counts


def candidates(line: Shown, movements: Sequence[Movement]) -> list[Movement]:
    """What a person may choose from for a line: the same amount, likeliest first."""
    same = [movement for movement in movements if movement.amount == line.amount]
    return sorted(same, key=lambda m: (not fits(line, m), abs((m.on - line.on).days)))


def without_undone(movements: Sequence[Movement]) -> list[Movement]:
    """Without payments that were reversed before the bank ever heard of them: together they are nothing."""
    sums: dict[int, int] = {}
    for movement in movements:
        if movement.payment_id is not None:
            sums[movement.payment_id] = sums.get(movement.payment_id, 0) + movement.amount.fen
    return [m for m in movements if m.payment_id is None or sums[m.payment_id]]


def went_out(amounts: Iterable[Money]) -> Money:
    """What left the account in all, as a sum above zero."""
    return -Money.sum(amount for amount in amounts if amount < ZERO)


def came_in(amounts: Iterable[Money]) -> Money:
    """What came in in all."""
    return Money.sum(amount for amount in amounts if amount > ZERO)
