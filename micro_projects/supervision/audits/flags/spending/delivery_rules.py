"""One project's sessions and goods against its approval, its receipts and the roll."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.peers.price_rules import PIECES
from micro_projects.supervision.audits.flags.peers.rows import format_fen
from micro_projects.supervision.audits.flags.spending import quantity_rules
from micro_projects.supervision.audits.flags.spending.rows import Claim, Line, Observation
from micro_projects.supervision.audits.flags.spending.text_rules import find_word, share_word

SHORTFALL = 0.85
"""Delivery is short below this share of what the money spent should have bought."""
AUDIENCE = 300
"""More beneficiaries than this describe a neighbourhood, not an expected audience."""
# Children and visitors are not on the roll, so a small roll alone makes no attendance implausible.
CROWD = 100
LARGE_CROWD = 500
COST_PER_HEAD = 500_00
SAME_SESSIONS = 5
SMALL_CLASS = 25
SESSIONS_A_DAY = 4
POSTPONED_DAYS = 7

FEW_SESSIONS = N_("批准举办%(promised)d场，实际登记%(actual)d场，但支出已达立项金额的%(share)s。")
FEW_ITEMS = N_("批准采购%(promised)d件，实际到货%(actual)d件，但支出已达立项金额的%(share)s。")
FEW_PEOPLE = N_("预计%(promised)d人受益，实际仅%(actual)d人次参加，但支出已达立项金额的%(share)s。")
BILLED_MORE = N_("票据“%(title)s”所列数量为%(billed)d，实施记录中仅为%(actual)d。")
ABOVE_ROLL = N_("“%(title)s”登记的数量为%(actual)d，超过本社区名册总人数。")
ABOVE_PROMISE = N_("“%(title)s”登记%(actual)d人参加，而提案预计仅%(promised)d人。")
SAME_ATTENDANCE = N_("%(count)d场活动的参加人数都是%(actual)d人。")
ALL_SATISFIED = N_("%(actual)d人次参加，登记的反馈率和满意率均为百分之百。")
DEAR_PER_HEAD = N_("%(actual)d人次参加，平均每人次花费%(amount)s。")
REPEATED_SESSION = N_("%(day)s的“%(title)s”登记了%(count)d次，且人数相同。")
CRAMMED = N_("%(count)d场活动集中在%(days)d天内。")
NOT_AS_ANNOUNCED = N_("向监督员预告的活动日期为%(planned)s，但最接近的一场于%(day)s举办。")
PHOTO_OTHER_DAY = N_("现场照片拍摄于%(day)s，前后一周都没有登记活动。")


def count_promised_sessions(claim: Claim) -> int:
    """Return the sessions in the approved wording, or else in the approved price."""
    priced = (
        row.quantity
        for row in claim.budget
        if row.unit in quantity_rules.SESSION_UNITS and row.quantity <= quantity_rules.MOST_SESSIONS
    )
    return quantity_rules.count_sessions(f"{claim.title}\n{claim.wish}") or max(priced, default=0)


def _count_held_sessions(claim: Claim) -> int:
    """Count the sessions. A line may state a total, unless it only repeats the project's title."""
    return sum(
        1 if line.title == claim.title else quantity_rules.read_total(line.title) or 1
        for line in claim.sessions
    )


def _count_delivered(claim: Claim, description: str) -> int:
    """Count the items that fit a description, or all if none does. A line may count packs."""
    lines: Sequence[Line] = [line for line in claim.lines if share_word(line.title, description)]
    return sum(
        line.quantity * (quantity_rules.count_contents(line.title) if find_word("pack", line.title) else 1)
        for line in lines or claim.lines
    )


def _count_expected_people(claim: Claim) -> int:
    return quantity_rules.count_people(f"{claim.wish}\n{claim.beneficiaries}")


def find_short_delivery(claim: Claim) -> Iterator[Observation]:
    """Yield promises that were kept to a clearly smaller degree than they are paid for."""
    if not (claim.is_complete and claim.lines):
        return
    share = claim.spent / claim.approved
    if claim.sessions:
        measures = [(FEW_SESSIONS, count_promised_sessions(claim), _count_held_sessions(claim), SHORTFALL)]
        if (people := _count_expected_people(claim)) <= AUDIENCE:
            measures.append((FEW_PEOPLE, people, claim.delivered, 0.25))
    else:
        pieces = quantity_rules.list_pieces(f"{claim.title}\n{claim.wish}") or [
            (row.item, row.quantity) for row in claim.budget if row.unit in PIECES
        ]
        measures = [(FEW_ITEMS, count, _count_delivered(claim, item), SHORTFALL) for item, count in pieces]
    for message, promised, actual, tolerance in measures:
        if actual < promised * min(share, 1) * tolerance:
            facts = {"promised": promised, "actual": actual, "share": f"{share:.0%}"}
            yield Observation(claim.code, message, facts)


def find_overbilling(claim: Claim) -> Iterator[Observation]:
    """Yield receipts for more sessions, portions or items than were recorded."""
    for expense in (*claim.expenses, *claim.bills) if claim.lines else ():
        if expense.share:
            continue
        pieces = quantity_rules.count_pieces(expense.title)
        measures = []
        if claim.sessions:
            if sessions := quantity_rules.count_sessions(expense.title):
                measures.append((sessions, _count_held_sessions(claim), SHORTFALL))
            if find_word("per_head", expense.title):
                measures.append((pieces or quantity_rules.count_people(expense.title), claim.delivered, 0.5))
        elif pieces and any(share_word(line.title, expense.title) for line in claim.lines):
            measures.append((pieces, _count_delivered(claim, expense.title), SHORTFALL))
        for billed, actual, tolerance in measures:
            if actual < billed * tolerance:
                facts = {"title": expense.title, "billed": billed, "actual": actual}
                yield claim.observe(BILLED_MORE, facts, [expense], lost=1 - actual / billed)


def find_implausible_attendance(claim: Claim) -> Iterator[Observation]:
    """Yield head counts that are too large, too even or too small for the money."""
    if not claim.lines or not (claim.sessions or find_word("hand_out", claim.promise)):
        return
    expected = _count_expected_people(claim)
    largest = max(claim.lines, key=lambda line: line.quantity)
    facts = {"title": largest.title, "actual": largest.quantity}
    plausible = min(1.5 * max(expected, CROWD), max(2 * claim.roll_size, LARGE_CROWD))
    at_once = largest.quantity / (quantity_rules.read_total(largest.title) or 1)
    if claim.roll_size and at_once > max(claim.roll_size, plausible):
        yield Observation(claim.code, ABOVE_ROLL, facts)
    elif claim.sessions and expected >= 10 and at_once > max(3 * expected, CROWD):
        yield Observation(claim.code, ABOVE_PROMISE, facts | {"promised": expected})
    count = len(claim.sessions)
    total = claim.delivered
    if count >= SAME_SESSIONS and largest.quantity > SMALL_CLASS and total == count * largest.quantity:
        yield Observation(claim.code, SAME_ATTENDANCE, {"count": count, "actual": largest.quantity})
    if count and claim.satisfied == total > CROWD:
        yield Observation(claim.code, ALL_SATISFIED, {"actual": total})
    approved_per_head = claim.approved / expected if expected else 0
    if count and claim.is_complete and claim.spent / total > max(COST_PER_HEAD, 2 * approved_per_head):
        amount = format_fen(claim.spent / total)
        yield Observation(claim.code, DEAR_PER_HEAD, {"actual": total, "amount": amount})


def find_implausible_sessions(claim: Claim) -> Iterator[Observation]:
    """Yield sessions that are repeated, crammed together, or not when they were announced or photographed."""
    if not (days := sorted(line.day for line in claim.sessions)):
        return
    for line, count in Counter(claim.sessions).items():
        if count > 1:
            facts = {"day": line.day, "title": line.title, "count": count}
            yield Observation(claim.code, REPEATED_SESSION, facts)
    span = (days[-1] - days[0]).days + 1
    busiest = max(Counter(days).values())
    if len(days) > 2 and 3 * span < (len(days) - 1) * quantity_rules.read_interval(claim.wish):
        yield Observation(claim.code, CRAMMED, {"count": len(days), "days": span})
    elif busiest >= SESSIONS_A_DAY and count_promised_sessions(claim) != 1:  # one fair has many stalls
        yield Observation(claim.code, CRAMMED, {"count": busiest, "days": 1})
    if planned := claim.planned_on:
        distance, nearest = min((abs((day - planned).days), day) for day in days)
        if days[-1] < planned or distance > POSTPONED_DAYS:
            yield Observation(claim.code, NOT_AS_ANNOUNCED, {"planned": planned, "day": nearest})
    taken = claim.first_photo_on
    if taken and taken >= claim.approved_on and all(abs((day - taken).days) > 7 for day in days):
        yield Observation(claim.code, PHOTO_OTHER_DAY, {"day": taken})
