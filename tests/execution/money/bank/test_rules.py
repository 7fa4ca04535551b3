"""Pure rules for banking."""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.differences.rules import UnpostedLine, compare
from micro_projects.execution.money.bank.rules import MatchableLine, Movement
from micro_projects.execution.money.bank.statements.rules import (
    CoveredPeriod,
    StatementLine,
    gap_after,
    line_fingerprints,
    matches_account_number,
)
from micro_projects.kernel.money import Money

DAY = date(2026, 3, 5)
FIRM = frozenset({b"firm"})


def build_payment_movement(n: int = 1, yuan: int = 4_000, **more: object) -> Movement:
    fields = {"code": f"FT-LH-2026-901-P{n}", "payment_id": n, "names": FIRM} | more
    return Movement(f"k{n}", (n,), "pay", Money.yuan(-yuan), DAY, **fields)  # type: ignore[arg-type]


def build_bank_line(n: int = 1, yuan: int = 4_000, **more: object) -> MatchableLine:
    return MatchableLine(n, Money.yuan(-yuan), **({"on": DAY, "names": FIRM} | more))  # type: ignore[arg-type]


def test_payment_code_matches_regardless_of_date() -> None:
    line = build_bank_line(
        codes=frozenset({"FT-LH-2026-901-P2"}), on=DAY + timedelta(days=200), names=frozenset()
    )
    ((_, movement),) = rules.find_unique_matches(
        [line], [build_payment_movement(1), build_payment_movement(2)]
    )
    assert movement.key == "k2"


def test_match_without_code_requires_unique_amount_name_and_date() -> None:
    assert rules.find_unique_matches([build_bank_line()], [build_payment_movement()])
    assert not rules.find_unique_matches([build_bank_line(yuan=4_001)], [build_payment_movement()])
    assert not rules.find_unique_matches(
        [build_bank_line(names=frozenset({b"other"}))], [build_payment_movement()]
    )
    assert not rules.find_unique_matches(
        [build_bank_line(on=DAY + timedelta(days=31))], [build_payment_movement()]
    )
    assert not rules.find_unique_matches(
        [build_bank_line()], [build_payment_movement(1), build_payment_movement(2)]
    )
    assert not rules.find_unique_matches(
        [build_bank_line(1), build_bank_line(2)], [build_payment_movement()]
    ), "paid twice by the bank is for a person to see"


def test_returned_line_matches_only_reversal_of_its_payment() -> None:
    line = MatchableLine(1, Money.yuan(4_000), DAY, names=FIRM, returned_id=1)
    back = Movement("k", (9,), "reverse", Money.yuan(4_000), DAY, payment_id=1, names=FIRM)
    other = Movement("k", (9,), "reverse", Money.yuan(4_000), DAY, payment_id=2, names=FIRM)
    assert rules.fits(line, back)
    assert not rules.fits(line, other)
    assert rules.fits(MatchableLine(1, Money.yuan(4_000), DAY, names=FIRM), back), (
        "the firm sent it back itself"
    )


def test_payment_codes_are_extracted_despite_case_and_width() -> None:
    text = "转账 ｆｔ-lh-2026-901-P1，FT-LH-F12; FT-LH-2026-901 ABC-P"
    assert rules.codes_in(text) == {"FT-LH-2026-901-P1", "FT-LH-F12"}


def test_differences_reconcile_ledger_and_bank_totals() -> None:
    late, undone = build_payment_movement(2, 3_000), build_payment_movement(3, 50)
    back = Movement("k4", (4,), "reverse", Money.yuan(50), DAY, payment_id=3)
    found = compare(
        [Money.yuan(-4_000)],
        [late, undone, back],
        [UnpostedLine(DAY, Money.yuan(-7)), UnpostedLine(DAY, Money(-5), "fee")],
    )
    assert found.ledger.paid == Money.yuan(7_000)
    assert found.bank.paid == Money.yuan(4_007)
    assert found.ledger.paid - Money.yuan(3_000) + Money.yuan(7) == found.bank.paid
    assert (found.count, found.sum) == (2, Money.yuan(3_007))
    assert found.late(DAY + timedelta(days=6)) == []
    assert found.late(DAY + timedelta(days=7)) == [late]


def test_gap_between_statements_is_detected() -> None:
    def covers(first: int, last: int, opening: int, closing: int) -> CoveredPeriod:
        return CoveredPeriod(date(2026, 3, first), date(2026, 3, last), Money(opening), Money(closing))

    early, middle, late = covers(1, 10, 0, 5), covers(11, 20, 5, 9), covers(21, 30, 9, 1)
    assert gap_after([late, early, middle]) is None
    assert gap_after([early, late]) == date(2026, 3, 10)
    assert gap_after([covers(1, 20, 0, 9), covers(5, 6, 3, 4), late]) is None
    assert gap_after([]) is None


def test_line_fingerprints_are_stable_and_distinguish_duplicates() -> None:
    same = StatementLine(2, DAY, Money(-5), Money(1), "甲", "1", "费", "S1")
    moved = StatementLine(9, DAY, Money(-5), None, "", "", "", "S1")
    assert line_fingerprints([same]) == line_fingerprints([moved])
    assert len(set(line_fingerprints([same, same]))) == 2


@pytest.mark.parametrize(
    ("given", "is_"),
    [
        ("", True),
        ("4000 0212-34", True),
        ("4000****34", True),
        ("***1234", True),
        ("40000213", False),
        ("***99", False),
    ],
)
def test_account_number_matches_statement_notations(given: str, is_: bool) -> None:
    assert matches_account_number(given, "4000021234") is is_
