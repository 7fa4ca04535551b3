"""Each entry is right in itself and well signed; together they tell a course that the procedure does not allow."""

from __future__ import annotations

from typing import Any

import pytest
from verification.verifying.bench import Bench
from verification.verifying.conftest import Ask, found
from verification.verifying.story import CYCLE, PROJECT, SUBJECT, story
from verification.verifying.test_succeeded import AT, going_on, together
from verification.verifying.test_withheld import again, facts_of, faults, withheld

from micro_projects.kernel import canonical
from micro_projects.kernel import lot as lots


def by_number(bench: Bench, number: str) -> dict[str, Any]:
    """The story's last lot, rightly drawn by another number."""
    facts = facts_of(bench, "lot.drawn", 3)
    drawn = lots.draw(facts["order"], bytes.fromhex(facts["log_root"]), number)
    return {**facts, "number": number, "order": list(drawn.order), "seed": drawn.seed.hex()}


def test_a_lot_is_not_drawn_until_it_suits(ask: Ask) -> None:
    bench = story()
    again(bench, "lot.drawn", 3)
    assert faults(ask, bench) == []
    again(bench, "lot.drawn", 3, **by_number(bench, "8"))
    assert faults(ask, bench) == ["drawn_twice"]


def test_a_lot_drawn_otherwise_in_the_next_log_is_named_and_no_fault(ask: Ask) -> None:
    first = story()
    second = going_on(first)
    second.add("lot.drawn", by_number(first, "8"), SUBJECT, AT)
    status, report = ask(together(first, second))
    assert (status, ("lot", "drawn_before") in found(report, "cannot")) == (0, True)
    second.add("lot.drawn", by_number(first, "9"), SUBJECT, AT)
    assert found(ask(together(first, second))[1]) == {("lot", "drawn_twice")}


def frozen(bench: Bench, round_: str, cost: int) -> int:
    facts: dict[str, Any] = {"round": round_, "projects": [{"code": PROJECT, "cost": cost}]}
    return bench.add(
        "round.frozen", facts | {"hash": canonical.sha256_of(facts).hex()}, f"round:{round_}", AT
    )


def post(bench: Bench, number: int, act: str, gives: str, receives: str, fen: int) -> None:
    line = {"act": act, "fen": fen, "from": gives, "number": number, "to": receives}
    bench.add(f"money.{act}", {"cycle": CYCLE, "postings": [line]}, f"project:{PROJECT}", AT)


def too_much(report: Any) -> list[str]:
    return [line["where"] for line in report["findings"] if line["code"] == "over_resolved"]


@pytest.mark.parametrize(("fen", "wrong"), [(500, 0), (501, 1)])
def test_more_than_the_ballot_said_is_not_committed_whether_or_not_a_contract_follows(
    ask: Ask, fen: int, wrong: int
) -> None:
    bench = Bench()
    frozen(bench, f"{CYCLE}-R1", 400)
    frozen(bench, f"{CYCLE}-R2", 500)
    post(bench, 1, "commit", "reserved", "committed", fen)
    findings = too_much(ask(bench.files())[1])
    assert len(findings) == wrong
    post(bench, 2, "contract", "committed", "contracted", 500)
    assert too_much(ask(bench.files())[1]) == findings


@pytest.mark.parametrize(
    ("round_", "late", "wrong"),
    [(f"{CYCLE}-R2", False, 0), (f"{CYCLE}-R2", True, 1), ("FT-GY-2026-R1", False, 1)],
)
def test_only_a_withheld_ballot_of_its_cycle_before_the_commitment_can_have_said_another_cost(
    ask: Ask, round_: str, late: bool, wrong: int
) -> None:
    bench = Bench()
    frozen(bench, f"{CYCLE}-R1", 400)
    if late:
        post(bench, 1, "commit", "reserved", "committed", 400)
    hidden = frozen(bench, round_, 500)
    if not late:
        post(bench, 1, "commit", "reserved", "committed", 500)
    post(bench, 2, "contract", "committed", "contracted", 400 if wrong and not late else 500)
    assert len(too_much(ask(withheld(bench, hidden).files())[1])) == wrong


def test_a_commitment_in_the_next_log_is_compared_with_the_ballot_at_its_contract(ask: Ask) -> None:
    first = Bench()
    frozen(first, f"{CYCLE}-R1", 400)
    second = going_on(first)
    post(second, 1, "commit", "reserved", "committed", 500)
    assert too_much(ask(together(first, second))[1]) == []
    post(second, 2, "contract", "committed", "contracted", 400)
    assert len(too_much(ask(together(first, second))[1])) == 1


def evaluated(ask: Ask, cycle: str, ruleset: dict[str, int], *, hide: bool = False) -> list[str]:
    """What is found of the story's evaluation (10 answers at least, 60 %) after a rule pack."""
    bench = story()
    period = facts_of(bench, "notice.E5")["period"]
    facts = {"cycle": cycle, "notice": f"{cycle}-C1", "pack": ruleset, "period": period}
    index = bench.add("notice.C1", facts, f"cycle:{cycle}-C1", AT)
    again(bench, "notice.E5")
    return faults(ask, bench, *([index] if hide else []))


@pytest.mark.parametrize("other", [{"solved": 9000}, {"evaluation_least": 11}])
def test_an_evaluation_is_judged_by_the_rule_pack_of_its_own_cycle(ask: Ask, other: dict[str, int]) -> None:
    ruleset = {"solved": 6000, "evaluation_least": 10}
    assert evaluated(ask, CYCLE, ruleset) == []
    assert evaluated(ask, CYCLE, ruleset | other) == ["other_rule"]
    assert evaluated(ask, "FT-LH-2027", ruleset | other) == []
    assert evaluated(ask, CYCLE, ruleset | other, hide=True) == []


def test_a_rule_that_a_pack_does_not_have_yet_is_not_compared(ask: Ask) -> None:
    assert evaluated(ask, CYCLE, {"solved": 6000}) == []
