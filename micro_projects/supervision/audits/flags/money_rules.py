"""Pure red-flag rules for quotations, payments and late notices.

The thresholds here are also stated in the descriptions in `money_checks`.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Sequence
from datetime import date, datetime, timedelta
from math import factorial
from typing import NamedTuple

from micro_projects.kernel.money import Money

SAME_RATIO = 3
"""The minimum consecutive tenders in which a losing quotation has the same ratio to the winner's."""
SPREAD = 20
"""Basis points by which such ratios may differ."""
LUCK = 100
"""Winner rotation is flagged once its probability by chance is below one in this many."""
HASTE = timedelta(minutes=10)
"""A request-to-release time too short for three people to have checked the payment."""
HUNG = timedelta(days=1)
"""The minimum time a notice should be on the board before the step it controls."""
UNEXPLAINED = timedelta(days=7)
"""How long a bank line may stay unreconciled."""


class Bid(NamedTuple):
    """An opened quotation."""

    code: str
    """The project's code."""
    place: str
    invitation: int
    """The tender's id; later ones are larger."""
    firm_id: int
    firm: str
    amount: Money
    won: bool


class ConstantRatio(NamedTuple):
    """A flag row: losing quotations with a constant ratio to the winner's."""

    firms: str
    codes: str
    percent: str
    invitations: int
    url: str


class BidRotation(NamedTuple):
    """A flag row: bidders that quote together and win in rotation."""

    firms: str
    codes: str
    winners: str
    url: str


class PaymentTiming(NamedTuple):
    code: str
    number: int
    amount: Money
    requested_at: datetime
    verified_at: datetime
    released_at: datetime

    @property
    def payment(self) -> str:
        """The payment's bank reference, such as ``FT-LH-2026-001-P2``."""
        return f"{self.code}-P{self.number}"

    @property
    def url(self) -> str:
        return f"/projects/{self.code}/payments/{self.number}"

    @property
    def minutes(self) -> int:
        return int((self.released_at - self.requested_at) / timedelta(minutes=1))


class SuspiciousBankLine(NamedTuple):
    """A flag row: a bank line with no ledger posting."""

    line: str
    url: str
    amount: Money
    """Negative for outgoing money."""
    booked_on: date
    names: str
    """The payment codes cited in the bank's memo."""
    about: str
    """The code of the cycle against which a finding would be raised."""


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
    """The code of the cycle against which a finding would be raised."""


class LatePosting(NamedTuple):
    """A flag row: a notice put on the board just before, or after, the step it controls."""

    notice: str
    url: str
    owner: str
    on_board_at: datetime | None
    released_at: datetime
    hours: int


def invitations(bids: Iterable[Bid]) -> list[list[Bid]]:
    """Group quotations by tender, oldest tender and lowest price first, omitting tenders without a winner."""
    by_invitation: dict[int, list[Bid]] = defaultdict(list)
    for bid in bids:
        by_invitation[bid.invitation].append(bid)
    return [
        sorted(by_invitation[number], key=lambda bid: (bid.amount.fen, bid.firm_id))
        for number in sorted(by_invitation)
        if any(bid.won for bid in by_invitation[number])
    ]


def same_ratio(bids: Iterable[Bid]) -> list[ConstantRatio]:
    """Return runs of at least `SAME_RATIO` consecutive tenders in which a losing price has the same ratio to the
    winner's.

    Checked for each pair of bidders, and for each rank in a fixed group of bidders, because rings rotate the
    winner.
    """
    series: dict[Hashable, list[tuple[int, Bid, Bid]]] = defaultdict(list)
    for tender in invitations(bids):
        winner = next(bid for bid in tender if bid.won)
        bidder_ids = frozenset(bid.firm_id for bid in tender)
        for rank, bid in enumerate(other for other in tender if not other.won):
            entry = (bid.amount.fen * 10_000 // winner.amount.fen, bid, winner)
            series["two", bid.place, bid.firm_id, winner.firm_id].append(entry)
            series["ring", bid.place, bidder_ids, rank].append(entry)
            series["anywhere", bid.firm_id, winner.firm_id].append(entry)
    flagged: dict[tuple[str, str], ConstantRatio] = {}
    for entries in (sequence for sequence in series.values() if len(sequence) >= SAME_RATIO):
        run = _find_constant_ratio_run(entries)
        # Across communities there are more pairs, and so more coincidences.
        if len(run) >= SAME_RATIO + (len({bid.place for _, bid, _ in run}) > 1):
            codes = "、".join(sorted(bid.code for _, bid, _ in run))
            contractors = sorted({bid.firm for _, *pair in run for bid in pair})
            lowest = min(ratio for ratio, _, _ in run)
            percent = f"{lowest // 100}.{lowest % 100:02d}"
            row = ConstantRatio(
                "、".join(contractors), codes, percent, len(run), f"/projects/{codes.partition('、')[0]}"
            )
            flagged.setdefault((codes, percent), row)
    return sorted(flagged.values(), key=lambda row: (-row.invitations, row.codes, row.percent))


def _find_constant_ratio_run(entries: Sequence[tuple[int, Bid, Bid]]) -> Sequence[tuple[int, Bid, Bid]]:
    """Return the longest run of bids at a nearly constant price ratio.

    Consecutive ratios within `SPREAD` suggest bid rigging; scattered ones occur by chance.
    """
    best: Sequence[tuple[int, Bid, Bid]] = ()
    first = 0
    ratios: Counter[int] = Counter()
    for last, (ratio, _, _) in enumerate(entries):
        ratios[ratio] += 1
        while max(ratios) - min(ratios) > SPREAD:
            ratios -= Counter([entries[first][0]])
            first += 1
        if last + 1 - first > len(best):
            best = entries[first : last + 1]
    return best


def get_min_rotation_length(firms: int) -> int:
    """Return how many wins in rotation are unlikely by chance: 8 for two bidders, 6 for three to five."""
    run = firms
    while factorial(firms) * LUCK > firms**run:
        run += 1
    return run


def find_bid_rotations(bids: Iterable[Bid]) -> list[BidRotation]:
    """Find bidders that quote together and win in rotation for longer than chance explains."""
    series: dict[tuple[str, frozenset[int]], list[Bid]] = defaultdict(list)
    for tender in invitations(bids):
        if len(tender) > 1:
            winner = next(bid for bid in tender if bid.won)
            for place in {winner.place, ""}:  # in its community, and across all
                series[place, frozenset(bid.firm_id for bid in tender)].append(winner)
    rotations = []
    for (_place, bidder_ids), winners in series.items():
        run = _find_longest_rotation(winners, len(bidder_ids))
        if len(run) >= get_min_rotation_length(len(bidder_ids)):
            names = "、".join(sorted({bid.firm for bid in run}))
            codes = "、".join(bid.code for bid in run)
            order = "、".join(bid.firm for bid in run)
            rotations.append(BidRotation(names, codes, order, f"/projects/{run[0].code}"))
    return sorted(set(rotations), key=lambda row: row.codes)


def _find_longest_rotation(winners: Sequence[Bid], bidder_count: int) -> Sequence[Bid]:
    """Return the longest run of winners that rotates through the `bidder_count` bidders in a fixed order."""
    best: Sequence[Bid] = ()
    first = 0
    for last in range(len(winners)):
        if last - first < bidder_count or winners[last].firm_id != winners[last - bidder_count].firm_id:
            first = max(first, last - bidder_count + 1)
            while any(bid.firm_id == winners[last].firm_id for bid in winners[first:last]):
                first += 1
        if last + 1 - first > len(best):
            best = winners[first : last + 1]
    return best


def hasty(payments: Iterable[PaymentTiming]) -> list[PaymentTiming]:
    flagged = [payment for payment in payments if payment.released_at - payment.requested_at <= HASTE]
    return sorted(
        flagged, key=lambda payment: (payment.released_at, payment.code, payment.number), reverse=True
    )


def flag_late_posting(
    notice: str, owner: str, on_board_at: datetime | None, released_at: datetime | None
) -> LatePosting | None:
    """Flag a notice that was on the board for under a day, or never, before its step was allowed."""
    if released_at is None:
        return None
    posted_for = released_at - (on_board_at or released_at)
    if posted_for >= HUNG:
        return None
    hours = max(int(posted_for / timedelta(hours=1)), 0)
    return LatePosting(
        notice,
        url=f"/notices/{notice}",
        owner=owner,
        on_board_at=on_board_at,
        released_at=released_at,
        hours=hours,
    )
