"""Red flags where money goes wrong: quotations, payments, the bank. Plain figures over fixed rows: pure.

Each limit stands here once, and in words beside its figures on the desk (`money_checks`).
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Sequence
from datetime import date, datetime, timedelta
from math import factorial
from typing import NamedTuple

from micro_projects.kernel.money import Money

SAME_RATIO = 3
"""Invitations one after the other in which a losing quotation has the same ratio to the winner's."""
SPREAD = 20
"""Basis points by which such ratios may differ."""
LUCK = 100
"""Firms that win in turn are named once luck does it in fewer than one of so many runs."""
HASTE = timedelta(minutes=10)
"""From the request to the release: three people cannot have looked at it."""
HUNG = timedelta(days=1)
"""A notice that hung shorter than this when the step it guards was taken."""
UNEXPLAINED = timedelta(days=7)
"""After so long a line of the bank should be explained."""


class Bid(NamedTuple):
    """One quotation that was opened."""

    code: str
    """Of the project."""
    place: str
    invitation: int
    """Later ones are larger."""
    firm_id: int
    firm: str
    amount: Money
    won: bool


class Ratio(NamedTuple):
    """Losing quotations that keep the same ratio to the winner's."""

    firms: str
    codes: str
    percent: str
    invitations: int
    url: str


class Turn(NamedTuple):
    """Firms that quote together and win one after the other."""

    firms: str
    codes: str
    winners: str
    url: str


class Paid(NamedTuple):
    """One payment's three steps."""

    code: str
    number: int
    amount: Money
    requested_at: datetime
    verified_at: datetime
    released_at: datetime

    @property
    def payment(self) -> str:
        """``FT-LH-2026-001-P2``, as the bank's file names it."""
        return f"{self.code}-P{self.number}"

    @property
    def url(self) -> str:
        """Its page."""
        return f"/projects/{self.code}/payments/{self.number}"

    @property
    def minutes(self) -> int:
        """From the request to the release."""
        return int((self.released_at - self.requested_at) / timedelta(minutes=1))


class Line(NamedTuple):
    """A line of the bank that the ledger knows nothing of."""

    line: str
    url: str
    amount: Money
    """Below zero: it went out."""
    booked_on: date
    names: str
    """Payments that the bank's own words name, though it was said to be something else."""
    about: str
    """The cycle that a finding would be about."""


class ExplainedMonth(NamedTuple):
    """A month in which more than the limit was explained as not project money."""

    month: str
    url: str
    lines: int
    total: Money
    largest: Money
    unconfirmed: Money
    limit: Money
    about: str
    """The cycle that a finding would be about."""


class Hung(NamedTuple):
    """A notice that hung only just before the step it guards, or after it."""

    notice: str
    url: str
    owner: str
    on_board_at: datetime | None
    released_at: datetime
    hours: int


def invitations(bids: Iterable[Bid]) -> list[list[Bid]]:
    """Quotations by invitation, oldest first, each from the lowest up; only those that somebody won."""
    found: dict[int, list[Bid]] = defaultdict(list)
    for bid in bids:
        found[bid.invitation].append(bid)
    return [
        sorted(found[number], key=lambda bid: (bid.amount.fen, bid.firm_id))
        for number in sorted(found)
        if any(bid.won for bid in found[number])
    ]


def same_ratio(bids: Iterable[Bid]) -> list[Ratio]:
    """`SAME_RATIO` invitations in a row, or more, in which a losing price has the same ratio to the winner's.

    Looked at for each two firms, and for each rank among firms that always quote together: rings change the winner.
    """
    series: dict[Hashable, list[tuple[int, Bid, Bid]]] = defaultdict(list)
    for one in invitations(bids):
        winner = next(bid for bid in one if bid.won)
        together = frozenset(bid.firm_id for bid in one)
        for rank, bid in enumerate(other for other in one if not other.won):
            told = (bid.amount.fen * 10_000 // winner.amount.fen, bid, winner)
            series["two", bid.place, bid.firm_id, winner.firm_id].append(told)
            series["ring", bid.place, together, rank].append(told)
    found: dict[tuple[str, str], Ratio] = {}
    for told_of in series.values():
        run = _alike(told_of)
        if len(run) >= SAME_RATIO:
            codes = "、".join(sorted(bid.code for _, bid, _ in run))
            firms = sorted({bid.firm for _, *pair in run for bid in pair})
            lowest = min(ratio for ratio, _, _ in run)
            shown = f"{lowest // 100}.{lowest % 100:02d}"
            row = Ratio("、".join(firms), codes, shown, len(run), f"/projects/{codes.partition('、')[0]}")
            found.setdefault((codes, shown), row)
    return sorted(found.values(), key=lambda row: (-row.invitations, row.codes, row.percent))


def _alike(told: Sequence[tuple[int, Bid, Bid]]) -> Sequence[tuple[int, Bid, Bid]]:
    """The longest run of ratios within `SPREAD`, none left out: of many honest prices some are always alike."""
    best: Sequence[tuple[int, Bid, Bid]] = ()
    first = 0
    for last in range(len(told)):
        while _spread(told[first : last + 1]) > SPREAD:
            first += 1
        if last + 1 - first > len(best):
            best = told[first : last + 1]
    return best


def _spread(told: Sequence[tuple[int, Bid, Bid]]) -> int:
    ratios = [ratio for ratio, _, _ in told]
    return max(ratios) - min(ratios)


def turns(firms: int) -> int:
    """Invitations from which it is no luck that `firms` win one after the other: 8 of two, 6 of three to five."""
    run = firms
    while factorial(firms) * LUCK > firms**run:
        run += 1
    return run


def in_turn(bids: Iterable[Bid]) -> list[Turn]:
    """The same firms, quoting together, each winning in its turn, more often than luck would have it (`turns`)."""
    series: dict[tuple[str, frozenset[int]], list[Bid]] = defaultdict(list)
    for one in invitations(bids):
        if len(one) > 1:
            winner = next(bid for bid in one if bid.won)
            series[winner.place, frozenset(bid.firm_id for bid in one)].append(winner)
    found = []
    for (_place, firms), winners in series.items():
        run = _around(winners, len(firms))
        if len(run) >= turns(len(firms)):
            names = "、".join(sorted({bid.firm for bid in run}))
            codes = "、".join(bid.code for bid in run)
            order = "、".join(bid.firm for bid in run)
            found.append(Turn(names, codes, order, f"/projects/{run[0].code}"))
    return sorted(found, key=lambda row: row.codes)


def _around(winners: Sequence[Bid], firms: int) -> Sequence[Bid]:
    """The longest run in which each wins again only after all the others, in the same order."""
    best: Sequence[Bid] = ()
    for first in range(len(winners)):
        last = first
        while last < len(winners) and _next(winners[first : last + 1], firms):
            last += 1
        if last - first > len(best):
            best = winners[first:last]
    return best


def _next(run: Sequence[Bid], firms: int) -> bool:
    """Whether the last winner of a run is the one whose turn it was."""
    newest, before = run[-1].firm_id, [bid.firm_id for bid in run[:-1]]
    return newest not in before if len(run) <= firms else newest == before[-firms]


def hasty(payments: Iterable[Paid]) -> list[Paid]:
    """Requested, checked and released within `HASTE`, newest first."""
    found = [paid for paid in payments if paid.released_at - paid.requested_at <= HASTE]
    return sorted(found, key=lambda paid: (paid.released_at, paid.code, paid.number), reverse=True)


def hung_last(
    notice: str, owner: str, on_board_at: datetime | None, released_at: datetime | None
) -> Hung | None:
    """The notice, when its step was taken less than `HUNG` after it hung, or though it never did."""
    if released_at is None:
        return None
    hung = released_at - (on_board_at or released_at)
    if hung >= HUNG:
        return None
    hours = max(int(hung / timedelta(hours=1)), 0)
    return Hung(notice, f"/notices/{notice}", owner, on_board_at, released_at, hours)
