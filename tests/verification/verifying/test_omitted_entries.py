"""Entries that an operator omits or restates are reported."""

from __future__ import annotations

import pytest
from verification.verifying.conftest import Ask, finding_codes
from verification.verifying.story import build_sample_log
from verification.verifying.test_redacted_facts import add_posting, faults, index_of, repeat_entry

MOVE = "supplement", "variation_reserve", "contracted"


@pytest.mark.parametrize("number", [14, 10**9])
def test_gap_in_ledger_entry_numbers_fails(ask: Ask, number: int) -> None:
    bench = build_sample_log()
    add_posting(bench, number, *MOVE)
    assert faults(ask, bench) == ["posting_gap"]


def test_ledger_gap_is_excused_only_by_redacted_entry_at_that_position(ask: Ask) -> None:
    bench = build_sample_log()
    hidden = add_posting(bench, 13, *MOVE)
    add_posting(bench, 14, *MOVE)
    assert faults(ask, bench, hidden) == []
    add_posting(bench, 16, *MOVE)
    assert faults(ask, bench) == ["posting_gap"]
    assert faults(ask, bench, add_posting(bench, 17, *MOVE), index_of(bench, "money.pay")) == ["posting_gap"]


def test_draw_prepared_again_under_same_code_is_reported_as_not_drawn(ask: Ask) -> None:
    bench = build_sample_log()
    assert ("lot", "not_drawn") not in finding_codes(ask(bench.files())[1], "cannot")
    repeat_entry(bench, "lot.prepared")
    repeat_entry(bench, "lot.prepared")
    report = ask(bench.files())[1]
    assert [line["code"] for line in report["cannot"]].count("not_drawn") == 2
