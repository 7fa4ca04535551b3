"""The verifier checks that refunds are proportional and penalties within the contract's cap."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import pytest

from micro_projects.verification.verifying.case import Entry
from micro_projects.verification.verifying.checks.ledger import _check_income_reversal
from micro_projects.verification.verifying.checks.refunds import Sources, returned
from micro_projects.verification.verifying.postings import Ledger, Posting
from micro_projects.verification.verifying.report import Fault

CONTRACT = {"amount": 1_600_000, "penalty_share": 5, "penalty_most_share": 500}


def money_entry(kind: str, *moves: tuple[str, str, int], **facts: Any) -> Entry:
    postings = [
        {"act": kind, "from": gives, "to": receives, "fen": fen, "number": number}
        for number, (gives, receives, fen) in enumerate(moves, 1)
    ]
    at = datetime(2026, 5, 1, tzinfo=UTC)
    facts = {"postings": postings, **facts}
    return Entry("QH", 1, "here", f"money.{kind}", "FT-LH", "project:P", at, None, facts)


def faults(last: Entry) -> list[str]:
    """What is wrong with `last`, after 18,000 of public money and 1,000 of a partner's."""
    held = Sources()
    before = (
        money_entry("commit", ("reserved", "committed", 1_800_000)),
        money_entry("contribute", ("contributed", "committed", 100_000), number=1),
        money_entry("contract", ("committed", "contracted", 1_900_000), **CONTRACT),
    )
    assert [line for entry in before for line in returned(entry, held) if isinstance(line, Fault)] == []
    return [line.code for line in returned(last, held) if isinstance(line, Fault)]


@pytest.mark.parametrize(("partner", "wrong"), [(10_000, []), (9_999, ["sum_other"]), (0, ["sum_other"])])
def test_leftover_money_must_return_to_sources_proportionally(partner: int, wrong: list[str]) -> None:
    moves = [("contracted", "pool", 190_000 - partner)]
    more = {}
    if partner:
        moves.append(("contracted", "contributed", partner))
        more = {"given_back": [{"fen": partner, "number": 1}]}
    assert faults(money_entry("settle", *moves, **more)) == wrong


@pytest.mark.parametrize(("fen", "wrong"), [(8_000, []), (5_000, []), (8_001, ["sum_other"])])
def test_penalty_may_be_below_but_not_above_contract_rate(fen: int, wrong: list[str]) -> None:
    assert faults(money_entry("penalty", ("contracted", "pool", fen), days_late=10)) == wrong


@pytest.mark.parametrize(
    ("fen", "times", "wrong"), [(500, 1, []), (499, 1, ["struck_other"]), (500, 2, ["struck_other"])]
)
def test_counter_entry_must_reverse_full_amount_exactly_once(fen: int, times: int, wrong: list[str]) -> None:
    books = {"C": Ledger("C", {1: Posting(1, "contribute", "contributed", "committed", 500, "project:P")})}
    line = {"act": "strike", "from": "committed", "to": "contributed", "fen": fen, "number": 2}
    entry, taken = money_entry("strike", postings=[line], struck=[1], cycle="C"), set()
    lines = [result for _ in range(times) for result in _check_income_reversal(entry, books, taken)]
    assert [result.code for result in lines if isinstance(result, Fault)] == wrong
