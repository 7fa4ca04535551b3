"""Individually valid, signed entries are rejected if together they violate the procedure."""

from __future__ import annotations

from datetime import datetime
from typing import Any

import pytest
from verification.verifying.bench import LogBuilder
from verification.verifying.conftest import Ask, finding_codes
from verification.verifying.story import CYCLE, PROJECT, SUBJECT, build_sample_log
from verification.verifying.test_redacted_facts import facts_of, faults, redact_facts, repeat_entry
from verification.verifying.test_successor_logs import AT, bundle_logs, successor_log

from micro_projects.community.places.calendar_rules import notice_period
from micro_projects.kernel import canonical
from micro_projects.kernel import random_draw as kernel_random_draw
from micro_projects.verification.verifying.calendars import calendar_of


def redraw_with_number(bench: LogBuilder, number: str) -> dict[str, Any]:
    """The story's last lot, rightly drawn by another number."""
    facts = facts_of(bench, "lot.drawn", 3)
    drawn = kernel_random_draw.draw(facts["order"], bytes.fromhex(facts["log_root"]), number)
    return {**facts, "number": number, "order": list(drawn.order), "seed": drawn.seed.hex()}


def test_repeating_draw_with_another_number_fails(ask: Ask) -> None:
    bench = build_sample_log()
    repeat_entry(bench, "lot.drawn", 3)
    assert faults(ask, bench) == []
    repeat_entry(bench, "lot.drawn", 3, **redraw_with_number(bench, "8"))
    assert faults(ask, bench) == ["drawn_twice"]


def test_one_redraw_in_successor_log_is_noted_and_a_second_fails(ask: Ask) -> None:
    first = build_sample_log()
    second = successor_log(first)
    second.add("lot.drawn", redraw_with_number(first, "8"), SUBJECT, AT)
    status, report = ask(bundle_logs(first, second))
    assert (status, ("lot", "drawn_before") in finding_codes(report, "cannot")) == (3, True)
    second.add("lot.drawn", redraw_with_number(first, "9"), SUBJECT, AT)
    assert finding_codes(ask(bundle_logs(first, second))[1]) == {("lot", "drawn_twice")}


def frozen(bench: LogBuilder, round_: str, cost: int) -> int:
    facts: dict[str, Any] = {"round": round_, "projects": [{"code": PROJECT, "cost": cost}]}
    return bench.add(
        "round.frozen", facts | {"hash": canonical.sha256_of(facts).hex()}, f"round:{round_}", AT
    )


def post(bench: LogBuilder, number: int, act: str, gives: str, receives: str, fen: int) -> None:
    line = {"act": act, "fen": fen, "from": gives, "number": number, "to": receives}
    bench.add(f"money.{act}", {"cycle": CYCLE, "postings": [line]}, f"project:{PROJECT}", AT)


def overcommitment_findings(report: Any) -> list[str]:
    return [line["where"] for line in report["findings"] if line["code"] == "over_resolved"]


@pytest.mark.parametrize(("fen", "wrong"), [(500, 0), (501, 1)])
def test_commitment_above_ballot_cost_fails_with_or_without_contract(ask: Ask, fen: int, wrong: int) -> None:
    bench = LogBuilder()
    frozen(bench, f"{CYCLE}-R1", 400)
    frozen(bench, f"{CYCLE}-R2", 500)
    post(bench, 1, "commit", "reserved", "committed", fen)
    findings = overcommitment_findings(ask(bench.files())[1])
    assert len(findings) == wrong
    post(bench, 2, "contract", "committed", "contracted", 500)
    assert overcommitment_findings(ask(bench.files())[1]) == findings


@pytest.mark.parametrize(
    ("round_", "late", "wrong"),
    [(f"{CYCLE}-R2", False, 0), (f"{CYCLE}-R2", True, 1), ("FT-GY-2026-R1", False, 1)],
)
def test_only_earlier_redacted_round_of_same_cycle_excuses_higher_commitment(
    ask: Ask, round_: str, late: bool, wrong: int
) -> None:
    bench = LogBuilder()
    frozen(bench, f"{CYCLE}-R1", 400)
    if late:
        post(bench, 1, "commit", "reserved", "committed", 400)
    hidden = frozen(bench, round_, 500)
    if not late:
        post(bench, 1, "commit", "reserved", "committed", 500)
    post(bench, 2, "contract", "committed", "contracted", 400 if wrong and not late else 500)
    assert len(overcommitment_findings(ask(redact_facts(bench, hidden).files())[1])) == wrong


def test_commitment_in_successor_log_is_checked_against_ballot_once_contracted(ask: Ask) -> None:
    first = LogBuilder()
    frozen(first, f"{CYCLE}-R1", 400)
    second = successor_log(first)
    post(second, 1, "commit", "reserved", "committed", 500)
    assert overcommitment_findings(ask(bundle_logs(first, second))[1]) == []
    post(second, 2, "contract", "committed", "contracted", 400)
    assert len(overcommitment_findings(ask(bundle_logs(first, second))[1])) == 1


def evaluation_findings(ask: Ask, cycle: str, ruleset: dict[str, int], *, hide: bool = False) -> list[str]:
    """What is found of the story's evaluation (10 answers at least, 60 %) after a rule pack."""
    bench = build_sample_log()
    period = facts_of(bench, "notice.E5")["period"]
    facts = {"cycle": cycle, "notice": f"{cycle}-C1", "pack": ruleset, "period": period}
    index = bench.add("notice.C1", facts, f"cycle:{cycle}-C1", AT)
    repeat_entry(bench, "notice.E5")
    return faults(ask, bench, *([index] if hide else []))


@pytest.mark.parametrize("other", [{"solved": 9000}, {"evaluation_least": 11}])
def test_evaluation_is_checked_against_ruleset_of_its_own_cycle(ask: Ask, other: dict[str, int]) -> None:
    ruleset = {"solved": 6000, "evaluation_least": 10}
    assert evaluation_findings(ask, CYCLE, ruleset) == []
    assert evaluation_findings(ask, CYCLE, ruleset | other) == ["other_rule"]
    assert evaluation_findings(ask, "FT-LH-2027", ruleset | other) == []
    assert evaluation_findings(ask, CYCLE, ruleset | other, hide=True) == []


def test_rule_absent_from_ruleset_is_not_compared(ask: Ask) -> None:
    assert evaluation_findings(ask, CYCLE, {"solved": 6000}) == []


@pytest.mark.parametrize(
    ("allowed", "released", "changes", "is_fault"),
    [
        (True, True, {}, False),
        (False, True, {}, True),
        (True, False, {}, True),
        (True, True, {"year": 2027}, True),
        (True, True, {"pack": {"notice_days": {"C1": 3}, "skip_repeated_notice": True}}, True),
    ],
)
def test_only_rules_already_in_effect_may_skip_their_period(
    ask: Ask, allowed: bool, released: bool, changes: dict[str, Any], is_fault: bool
) -> None:
    bench, first, second = build_sample_log(), f"{CYCLE}-C1", f"{CYCLE}B2-C1"
    ruleset = {"notice_days": {"C1": 5}, "skip_repeated_notice": allowed}
    facts = {"cycle": CYCLE, "notice": first, "pack": ruleset, "year": 2026}
    index = bench.add(
        "notice.C1", facts | {"period": facts_of(bench, "notice.D3")["period"]}, f"cycle:{first}", AT
    )
    if released:
        repeat_entry(bench, "notice.released", notice=first)
    bench.add(
        "notice.C1", facts | {"notice": second, "period": {"days": None}} | changes, f"cycle:{second}", AT
    )
    assert ("period_skipped" in faults(ask, bench)) == is_fault
    assert ("period_skipped" in faults(ask, bench, index)) == (not allowed)


@pytest.mark.parametrize("waived", [True, False])
@pytest.mark.parametrize("code", [f"{CYCLE}B2-D2", f"{CYCLE}-077-E3"])
def test_only_its_own_batchs_rules_spare_a_notice_the_box_check(ask, waived: bool, code: str) -> None:
    bench = build_sample_log()
    period = facts_of(bench, "notice.D3")["period"]
    times = notice_period(
        datetime.fromisoformat(AT), period["days"], calendar_of(facts_of(bench, "calendar.version"))
    )
    period |= {
        f"{name}_at": getattr(times, name).isoformat()
        for name in ("ends", "gate_confirmed", "gate_unconfirmed")
    }
    for notice, facts in (
        (f"{CYCLE}B2-C1", {"pack": {"no_objection_box": waived}}),
        (f"{CYCLE}B3-C1", {"pack": {"no_objection_box": not waived}}),
        (f"{CYCLE}B2-D1", {"proposals": [{"proposal": f"{CYCLE}-077"}]}),
        (code, {"period": period | {"gate_unconfirmed_at": period["gate_confirmed_at"]}}),
    ):
        bench.add(
            f"notice.{notice[-2:]}", {"notice": notice, "period": period} | facts, f"cycle:{notice}", AT
        )
    assert ("time_wrong" in faults(ask, bench)) != waived
