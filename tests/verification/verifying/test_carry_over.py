"""Annual accounts match their postings, and each carry-over is brought forward exactly once."""

from __future__ import annotations

from typing import Any

import pytest
from verification.verifying.bench import Edit, LogBuilder
from verification.verifying.conftest import Ask, finding_codes

from micro_projects.execution.money.funds.statement.calculation import FlowTotal, add_up

pytestmark = pytest.mark.integration

BEFORE, AFTER = "FT-LH-2026", "FT-LH-2027"


def post(number: int, act: str, gives: str, receives: str, fen: int) -> dict[str, Any]:
    return {"act": act, "fen": fen, "from": gives, "number": number, "to": receives}


def build_two_year_log(
    edits: dict[tuple[str, int], Edit] | None = None, *, twice: bool = False
) -> LogBuilder:
    """¥1,000 came in, ¥200 were carried over and brought in by the next year."""
    log = LogBuilder(edits=edits or {})
    ended = [
        post(1, "open", "grant", "pool", 100_000),
        post(2, "carry", "pool", "carried", 20_000),
        post(3, "return", "pool", "returned", 80_000),
    ]
    for n, line in enumerate(ended):
        facts = {"cycle": BEFORE, "postings": [line]}
        log.add(f"money.{line['act']}", facts, f"cycle:{BEFORE}", f"2026-12-0{n + 1}T09:00:00+08:00")
    sums = add_up(FlowTotal(f"cycle:{BEFORE}", p["act"], p["from"], p["to"], p["fen"]) for p in ended).told()
    log.add("money.year", {"cycle": BEFORE, **sums}, f"cycle:{BEFORE}", "2026-12-04T09:00:00+08:00")
    for n in range(1 + twice):
        facts = {
            "carried_from": BEFORE,
            "cycle": AFTER,
            "postings": [post(n + 1, "bring", "brought", "pool", 20_000)],
        }
        log.add("money.bring", facts, f"cycle:{AFTER}", f"2027-01-0{n + 1}T09:00:00+08:00")
    return log


def ledger(report: Any, of: str = "findings") -> set[str]:
    """What the check of the ledger says."""
    return {code for check, code in finding_codes(report, of) if check == "ledger"}


def test_matching_carry_over_passes_ledger_check(ask: Ask) -> None:
    _, report = ask(build_two_year_log().files())
    assert ledger(report) == set()
    assert ledger(report, "cannot") == set()


def put(value: Any, *path: Any) -> Edit:
    def edit(facts: dict[str, Any]) -> None:
        at: Any = facts
        for key in path[:-1]:
            at = at[key]
        at[path[-1]] = value

    return edit


@pytest.mark.parametrize(
    ("kind", "edit", "expected"),
    [
        ("money.bring", put(20_001, "postings", 0, "fen"), {"carried_other"}),
        ("money.carry", put(19_999, "postings", 0, "fen"), {"carried_other", "year_other", "below_zero"}),
        ("money.year", put(1, "balances", "carried"), {"year_other"}),
        ("money.year", put([], "by_act"), {"year_other"}),
        ("money.year", put([{}], "by_project"), {"year_other"}),
        ("money.bring", put(7, "carried_from"), {"malformed"}),
    ],
)
def test_mismatched_annual_statement_or_carry_over_fails(
    ask: Ask, kind: str, edit: Edit, expected: set[str]
) -> None:
    _, report = ask(build_two_year_log({(kind, 0): edit}).files())
    assert ledger(report) <= expected
    assert ledger(report) & expected


def test_carry_over_brought_forward_twice_fails(ask: Ask) -> None:
    _, report = ask(build_two_year_log(twice=True).files())
    assert ledger(report) == {"carried_twice"}


def test_carry_over_from_absent_year_is_reported_unchecked(ask: Ask) -> None:
    _, report = ask(build_two_year_log({("money.bring", 0): put("FT-LH-2025", "carried_from")}).files())
    assert ledger(report) == set()
    assert "carried_unknown" in ledger(report, "cannot")
