"""Financial red flags match independent calculations and find planted frauds."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from datetime import UTC, date, datetime, timedelta
from fractions import Fraction
from itertools import combinations

import pytest
from supervision.audits.test_rules import project

from builders import honest_projects
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_rules, rules
from micro_projects.supervision.audits.flags.money_rules import Bid, PaymentTiming
from micro_projects.supervision.audits.flags.rows import Project, Split

BEGAN = datetime(2026, 3, 2, 9, tzinfo=UTC)
Quotes = dict[int, int]
"""By firm, in fen."""


def code(n: int) -> str:
    return f"FT-LH-2026-{n:03}"


def make_bids(n: int, quotes: Quotes) -> list[Bid]:
    """One invitation, won by the lowest."""
    winner = min(quotes, key=lambda bidder: (quotes[bidder], bidder))
    return [Bid(code(n), "莲花", n, f, f"{f}号公司", Money(fen), f == winner) for f, fen in quotes.items()]


def flagged_codes(
    rows: Sequence[money_rules.ConstantRatio | money_rules.BidRotation | Split],
) -> set[str]:
    return {project_code for row in rows for project_code in row.codes.split("、")}


def mark_compared(works: Sequence[Project], compared: set[str]) -> list[Project]:
    return [work._replace(compared=work.code in compared) for work in works]


def test_split_contract_flag_matches_brute_force_definition() -> None:
    """Any set of one firm's uncompared contracts within 60 days, each under the limit and together at or over it, whose
    titles are like one of theirs."""
    draw = random.Random(7)
    for _ in range(150):
        limit = 50_000
        works = [
            project(
                n,
                title=draw.choice(["东门路灯维修", "西门路灯维修", "西门围栏", "图书角书架"]),
                firm_id=draw.randint(1, 2),
                contract=Money.yuan(draw.choice([9_000, 20_000, 30_000, 49_999, 50_000])),
                signed_on=date(2026, 1, 1) + timedelta(days=draw.randint(0, 200)),
            )
            for n in range(7)
        ]
        compared = {code(n) for n in range(7) if draw.random() < 0.2}
        expected = {
            work.code
            for size in range(2, 8)
            for subset in combinations(works, size)
            if len({work.firm_id for work in subset}) == 1
            and all(
                work.contract.fen < limit * 100 and work.code not in compared
                for work in subset
                if work.contract
            )
            and (max(_signing_dates(subset)) - min(_signing_dates(subset))).days <= 60
            and sum(work.contract.fen for work in subset if work.contract) >= limit * 100
            and any(all(_are_titles_similar(work.title, other.title) for other in subset) for work in subset)
            for work in subset
        }
        assert flagged_codes(rules.split(mark_compared(works, compared))) == expected


def _are_titles_similar(title: str, other: str) -> bool:
    """Two fifths of their pairs of characters are the same."""
    pairs = [{text[n : n + 2] for n in range(len(text) - 1)} for text in (title, other)]
    return Fraction(2 * len(pairs[0] & pairs[1]), len(pairs[0]) + len(pairs[1])) >= Fraction(2, 5)


def _signing_dates(works: Sequence[Project]) -> list[date]:
    return [work.signed_on for work in works if work.signed_on]


def test_split_flag_uses_sliding_window_and_skips_competitive_awards() -> None:
    days = [date(2026, 1, 5), date(2026, 3, 1), date(2026, 3, 20), date(2026, 4, 10)]
    works = [project(n, signed_on=day, contract=Money.yuan(18_000)) for n, day in enumerate(days)]
    (row,) = rules.split(works)
    assert row.codes == "、".join(map(code, (1, 2, 3)))
    assert rules.split(mark_compared(works, {code(1), code(2)})) == []


def test_constant_bid_ratio_flag_matches_definition() -> None:
    """Three invitations in a row in which one firm's losing price is the same part of another's winning one, within
    0.2 points."""
    draw = random.Random(3)
    for _ in range(100):
        invitations = [
            make_bids(n, {1: 1_000_000, 2: 1_000_000 + draw.choice([20_000, 20_900, 21_900, 23_000])})
            for n in range(5)
        ]
        ratios = [Fraction(loser.amount.fen, winner.amount.fen) for winner, loser in invitations]
        expected = any(
            max(some) - min(some) <= Fraction(2, 1000)
            for some in zip(ratios, ratios[1:], ratios[2:], strict=False)
        )
        assert bool(money_rules.same_ratio(bid for bids in invitations for bid in bids)) == expected


@pytest.mark.parametrize("firms", [2, 3, 4, 5])
def test_bid_rotation_flag_matches_definition(firms: int) -> None:
    """The order of winners comes round again, so often in a row that luck does it in fewer than one of a hundred runs."""
    least = next(n for n in range(firms, 20) if _chance_of_rotation(firms, n) < Fraction(1, 100))
    draw = random.Random(firms)
    for _ in range(100):
        winners = [n % firms for n in range(least + 2)]
        winners[draw.randrange(least + 2)] = draw.randrange(firms)
        bids = [
            bid
            for n, winner in enumerate(winners)
            for bid in make_bids(n, {f: 90_000 if f == winner else 100_000 + 7_000 * f for f in range(firms)})
        ]
        runs = [winners[at : at + least] for at in range(3)]
        expected = any(len(set(run[:firms])) == firms and run[firms:] == run[: least - firms] for run in runs)
        assert bool(money_rules.find_bid_rotations(bids)) == expected


def _chance_of_rotation(bidders: int, run: int) -> Fraction:
    """How often winners drawn by lot come round in the same order: each first one in turn, then all are given."""
    probability = Fraction(1)
    for n in range(run):
        probability *= Fraction(max(bidders - n, 1), bidders)
    return probability


@pytest.mark.parametrize(("minutes", "flagged"), [(0, True), (10, True), (11, False)])
def test_payment_approved_within_minutes_is_flagged(minutes: int, flagged: bool) -> None:
    later = BEGAN + timedelta(minutes=minutes)
    paid = PaymentTiming(code(1), 2, Money.yuan(8_000), BEGAN, BEGAN, later)
    assert [(row.payment, row.minutes) for row in money_rules.hasty([paid])] == (
        [("FT-LH-2026-001-P2", minutes)] if flagged else []
    )


@pytest.mark.parametrize(("hours", "flagged"), [(-5, True), (0, True), (23, True), (24, False)])
def test_notice_posted_just_before_taking_effect_is_flagged(hours: int, flagged: bool) -> None:
    row = money_rules.flag_late_posting("FT-LH-2026-D2", "FT-LH-2026", BEGAN, BEGAN + timedelta(hours=hours))
    assert (row.hours if row else None) == (max(hours, 0) if flagged else None)
    never = money_rules.flag_late_posting("FT-LH-2026-D2", "FT-LH-2026", None, BEGAN)
    assert never is not None
    assert (never.on_board_at, never.hours) == (None, 0)
    assert money_rules.flag_late_posting("FT-LH-2026-D2", "FT-LH-2026", BEGAN, None) is None


def make_bidding_rings() -> Iterator[tuple[str, list[Bid]]]:
    """Rings as they are made: each price is fitting by itself, and the lowest always wins."""
    yield (
        "a friend always 2 % above",
        [b for n in (901, 902, 903) for b in make_bids(n, {20: n * 100, 21: n * 102})],
    )
    ring = {911: (30, 31, 32), 912: (31, 32, 30), 913: (32, 30, 31)}
    yield (
        "a ring that changes its winner, 5 and 10 % apart",
        [b for n, (a, c, d) in ring.items() for b in make_bids(n, {a: n * 100, c: n * 105, d: n * 110})],
    )
    prices = random.Random(1)
    turns = {921 + n: (40 + n % 2, prices.uniform(1.02, 1.35)) for n in range(8)}
    yield (
        "two who win in turn, at prices drawn anew",
        [b for n, (w, up) in turns.items() for b in make_bids(n, {w: n * 1000, 81 - w: int(n * 1000 * up)})],
    )


def test_bidding_rings_are_flagged_among_honest_projects() -> None:
    bids = honest_projects.generate_projects(random.Random(1), firms=12)[1]
    rings = dict(make_bidding_rings())
    every = bids + [bid for ring in rings.values() for bid in ring]
    flagged = flagged_codes(money_rules.same_ratio(every)) | flagged_codes(
        money_rules.find_bid_rotations(every)
    )
    assert [what for what, ring in rings.items() if not {bid.code for bid in ring} <= flagged] == []


@pytest.mark.parametrize(("firms", "dearest"), [(3, 105), (4, 135), (12, 135)])
def test_at_most_five_percent_of_honest_projects_are_flagged(firms: int, dearest: int) -> None:
    """Forty towns with thirty honest works each. In the narrowest market three firms quote within 5 % of each other."""
    accused = works = 0
    for n in range(40):
        projects, bids = honest_projects.generate_projects(random.Random(n), firms, dearest)
        compared = {invitation[0].code for invitation in money_rules.invitations(bids) if len(invitation) > 1}
        found = [
            *money_rules.same_ratio(bids),
            *money_rules.find_bid_rotations(bids),
            *rules.find_dominant_contractors(projects),
            *rules.split(mark_compared(projects, compared)),
        ]
        alone = [
            *rules.find_suspicious_variations(projects),
            *rules.find_expensive_projects(projects),
            *rules.find_accepted_but_unsolved(projects),
        ]
        accused += len(flagged_codes(found) | {row.url.rpartition("/")[2] for row in alone})
        works += len(projects)
    assert works == 1_200
    assert accused <= works * 5 // 100
