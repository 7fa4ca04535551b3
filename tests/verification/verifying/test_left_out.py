"""What an operator skips or says anew does not pass in silence."""

from __future__ import annotations

import pytest
from verification.verifying.conftest import Ask, found
from verification.verifying.story import story
from verification.verifying.test_withheld import again, faults, index_of, moved

MOVE = "supplement", "variation_reserve", "contracted"


@pytest.mark.parametrize("number", [14, 10**9])
def test_a_posting_that_a_whole_log_skips_is_a_fault(ask: Ask, number: int) -> None:
    bench = story()
    moved(bench, number, *MOVE)
    assert faults(ask, bench) == ["posting_gap"]


def test_only_an_act_withheld_at_its_place_accounts_for_it(ask: Ask) -> None:
    bench = story()
    hidden = moved(bench, 13, *MOVE)
    moved(bench, 14, *MOVE)
    assert faults(ask, bench, hidden) == []
    moved(bench, 16, *MOVE)
    assert faults(ask, bench) == ["posting_gap"]
    assert faults(ask, bench, moved(bench, 17, *MOVE), index_of(bench, "money.pay")) == ["posting_gap"]


def test_a_lot_prepared_anew_under_its_code_is_one_that_was_not_drawn(ask: Ask) -> None:
    bench = story()
    assert ("lot", "not_drawn") not in found(ask(bench.files())[1], "cannot")
    again(bench, "lot.prepared")
    again(bench, "lot.prepared")
    report = ask(bench.files())[1]
    assert [line["code"] for line in report["cannot"]].count("not_drawn") == 2
