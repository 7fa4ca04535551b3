"""Which entries a cash book shows, and the balance after each.

A council that records instalments gets the money that it really holds. Any other is shown what is left of its
grant, since the finance office may make its payments, so that nothing is ever received.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

KINDS = {
    "open": N_("核定年度资金"),
    "bring": N_("上年结转"),
    "opening": N_("随导入项目转入的资金"),
    "top_up": N_("追加拨款"),
    "instalment": N_("拨款到账"),
    "contribute": N_("居民和单位出资"),
    "gift": N_("社会捐赠"),
    "refund": N_("收到退款"),
    "payment": N_("付款"),
    "reimbursement": N_("报销"),
    "release": N_("退还质保金"),
    "imported": N_("导入前已付"),
    "charge": N_("导入的已办结项目"),
    "refund_sent": N_("退回出资人"),
    "cut": N_("资金调减"),
    "reclaimed": N_("上级收回拨款"),
    "carry": N_("结转下年"),
    "remit": N_("退回财政"),
}
"""Entries of one day come in this order."""
_POSITIONS = {kind: position for position, kind in enumerate(KINDS)}


class Entry(NamedTuple):
    """Money that came in or, if `amount` is negative, went out."""

    day: date
    kind: str
    amount: Money
    entered_on: date | None = None
    party: str = ""
    project_code: str = ""
    project_title: str = ""
    number: int | None = None
    """Of an instalment."""
    corrected_on: date | None = None
    """When its paper was last replaced. `entered_on` stays the day of the first."""
    paper_id: int | None = None

    @property
    def receipt(self) -> Money | None:
        return self.amount if self.amount > ZERO else None

    @property
    def payment(self) -> Money | None:
        return -self.amount if self.amount < ZERO else None


class Line(NamedTuple):
    entry: Entry
    balance: Money


@dataclass(frozen=True, slots=True)
class Cashbook:
    """A year's money during one period."""

    is_cash: bool
    """Whether the balance is money received, rather than money granted."""
    opening: Money
    lines: Sequence[Line]

    @property
    def receipts(self) -> Money:
        return Money.sum(line.entry.receipt or ZERO for line in self.lines)

    @property
    def payments(self) -> Money:
        return Money.sum(line.entry.payment or ZERO for line in self.lines)

    @property
    def closing(self) -> Money:
        return self.lines[-1].balance if self.lines else self.opening


def build_cashbook(entries: Iterable[Entry], since: date = date.min, until: date = date.max) -> Cashbook:
    """Return the cash book from `since` to before `until`, given all entries of the year's money."""
    ordered = sorted(entries, key=lambda entry: (entry.day, _POSITIONS[entry.kind], entry.project_code))
    is_cash = any(entry.kind == "instalment" for entry in ordered)
    opening = balance = ZERO
    lines = []
    for entry in _keep_cash(ordered) if is_cash else ordered:
        balance += entry.amount
        if entry.day < since:
            opening = balance
        elif entry.day < until:
            lines.append(Line(entry, balance))
    return Cashbook(is_cash, opening, lines)


def _keep_cash(entries: Sequence[Entry]) -> Iterator[Entry]:
    """Leave out what was only granted. A cut first takes what has not arrived, and the rest is sent back."""
    to_come = Money.sum(entry.amount for entry in entries if entry.kind == "open")
    for entry in entries:
        match entry.kind:
            case "open":
                continue
            case "top_up":
                to_come += entry.amount
            case "cut":
                cancelled = min(-entry.amount, max(to_come, ZERO))
                to_come -= cancelled
                if sent_back := -entry.amount - cancelled:
                    yield entry._replace(kind="reclaimed", amount=-sent_back)
            case "instalment":
                to_come -= entry.amount
                yield entry
            case _:
                yield entry
