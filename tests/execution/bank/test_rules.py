"""What the bank's rules say, without a database."""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from micro_projects.execution.bank import rules
from micro_projects.execution.bank.differences.rules import Foreign, compare
from micro_projects.execution.bank.rules import Movement, Shown
from micro_projects.execution.bank.statements.rules import Covered, Line, gap_after, is_of, marks
from micro_projects.kernel.money import Money

DAY = date(2026, 3, 5)
FIRM = frozenset({b"firm"})


def paid(n: int = 1, yuan: int = 4_000, **more: object) -> Movement:
    fields = {"code": f"FT-LH-2026-901-P{n}", "payment_id": n, "names": FIRM} | more
    return Movement(f"k{n}", (n,), "pay", Money.yuan(-yuan), DAY, **fields)  # type: ignore[arg-type]


def shown(n: int = 1, yuan: int = 4_000, **more: object) -> Shown:
    return Shown(n, Money.yuan(-yuan), **({"on": DAY, "names": FIRM} | more))  # type: ignore[arg-type]


def test_a_code_decides_whatever_the_day() -> None:
    line = shown(codes=frozenset({"FT-LH-2026-901-P2"}), on=DAY + timedelta(days=200), names=frozenset())
    ((_, movement),) = rules.pairs([line], [paid(1), paid(2)])
    assert movement.key == "k2"


def test_amount_name_and_day_decide_only_together_and_only_when_unique() -> None:
    assert rules.pairs([shown()], [paid()])
    assert not rules.pairs([shown(yuan=4_001)], [paid()])
    assert not rules.pairs([shown(names=frozenset({b"other"}))], [paid()])
    assert not rules.pairs([shown(on=DAY + timedelta(days=31))], [paid()])
    assert not rules.pairs([shown()], [paid(1), paid(2)])
    assert not rules.pairs([shown(1), shown(2)], [paid()]), "paid twice by the bank is for a person to see"


def test_money_that_came_back_is_only_the_reversal_of_its_payment() -> None:
    line = Shown(1, Money.yuan(4_000), DAY, names=FIRM, returned_id=1)
    back = Movement("k", (9,), "reverse", Money.yuan(4_000), DAY, payment_id=1, names=FIRM)
    other = Movement("k", (9,), "reverse", Money.yuan(4_000), DAY, payment_id=2, names=FIRM)
    assert rules.fits(line, back)
    assert not rules.fits(line, other)
    assert rules.fits(Shown(1, Money.yuan(4_000), DAY, names=FIRM), back), "the firm sent it back itself"


def test_codes_are_found_however_a_bank_writes_them() -> None:
    text = "转账 ｆｔ-lh-2026-901-P1，FT-LH-F12; FT-LH-2026-901 ABC-P"
    assert rules.codes_in(text) == {"FT-LH-2026-901-P1", "FT-LH-F12"}


def test_sums_and_differences_are_one_equation() -> None:
    late, undone = paid(2, 3_000), paid(3, 50)
    back = Movement("k4", (4,), "reverse", Money.yuan(50), DAY, payment_id=3)
    found = compare(
        [Money.yuan(-4_000)],
        [late, undone, back],
        [Foreign(DAY, Money.yuan(-7)), Foreign(DAY, Money(-5), "fee")],
    )
    assert found.ledger.paid == Money.yuan(7_000)
    assert found.bank.paid == Money.yuan(4_007)
    assert found.ledger.paid - Money.yuan(3_000) + Money.yuan(7) == found.bank.paid
    assert (found.count, found.sum) == (2, Money.yuan(3_007))
    assert found.late(DAY + timedelta(days=6)) == []
    assert found.late(DAY + timedelta(days=7)) == [late]


def test_a_missing_statement_is_seen() -> None:
    def covers(first: int, last: int, opening: int, closing: int) -> Covered:
        return Covered(date(2026, 3, first), date(2026, 3, last), Money(opening), Money(closing))

    early, middle, late = covers(1, 10, 0, 5), covers(11, 20, 5, 9), covers(21, 30, 9, 1)
    assert gap_after([late, early, middle]) is None
    assert gap_after([early, late]) == date(2026, 3, 10)
    assert gap_after([covers(1, 20, 0, 9), covers(5, 6, 3, 4), late]) is None
    assert gap_after([]) is None


def test_lines_are_told_apart_the_same_way_in_every_file() -> None:
    same = Line(2, DAY, Money(-5), Money(1), "甲", "1", "费", "S1")
    moved = Line(9, DAY, Money(-5), None, "", "", "", "S1")
    assert marks([same]) == marks([moved])
    assert len(set(marks([same, same]))) == 2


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
def test_an_account_as_files_write_it(given: str, is_: bool) -> None:
    assert is_of(given, "4000021234") is is_
