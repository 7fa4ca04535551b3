"""The verifier repeats a panel's draw and rotation, and the evaluation rule for small rolls."""

import pytest
from verification.verifying.story import CYCLE, PROJECT, SUBJECT, build_sample_log
from verification.verifying.test_procedure_violations import evaluation_findings
from verification.verifying.test_redacted_facts import facts_of, faults
from verification.verifying.test_successor_logs import AT


def add_assignment(log, chosen, turns, housemate=""):
    rotation = [
        {"member_code": code, "turns": count, "same_household": code == housemate}
        for code, count in turns.items()
    ]
    log.add(
        "supervision.assigned",
        {"member_code": chosen, "member_tier": "member", "rotation": rotation},
        SUBJECT,
        AT,
    )


@pytest.mark.parametrize(
    ("chosen", "turns", "housemate", "expected"),
    [
        ("b", {"a": 1, "b": 0, "c": 0}, "", []),
        ("c", {"b": 0, "c": 0}, "b", []),
        ("c", {"b": 0, "c": 0}, "", ["seated_other"]),
        ("c", {"c": 0, "b": 0}, "", ["seated_other"]),
        ("a", {"a": 0, "b": 0}, "", ["seated_other"]),
        ("a", {}, "", ["malformed"]),
    ],
)
def test_assignment_must_follow_the_rotation(ask, chosen, turns, housemate, expected):
    log = build_sample_log()
    log.add("supervision.panel", {"panel_order": ["a", "b", "c"], "places": 5}, SUBJECT, AT)
    add_assignment(log, "a", {"a": 0, "b": 0, "c": 0})
    add_assignment(log, chosen, turns, housemate)
    assert faults(ask, log) == expected


@pytest.mark.parametrize("cites_draw", [False, True])
def test_oversubscribed_panel_must_keep_a_drawn_order(ask, cites_draw):
    log = build_sample_log()
    draw = facts_of(log, "lot.drawn", 3)
    facts = {"panel_order": draw["order"][::-1], "places": 1} | ({"lot": draw["lot"]} if cites_draw else {})
    log.add("supervision.panel", facts, SUBJECT, AT)
    assert faults(ask, log) == ["seated_other"]


def test_evaluation_that_ignores_the_rule_for_small_rolls_fails(ask):
    assert evaluation_findings(ask, CYCLE, {"evaluation_by_roll": True, "evaluation_asked": 60}) == [
        "other_rule"
    ]


@pytest.mark.parametrize(
    ("streamlined", "asked", "eligible", "everybody", "expected"),
    [
        (True, 9, 9, True, []),
        (True, 60, 90, False, []),
        (True, 5, 9, False, ["other_rule"]),
        (True, 60, 90, True, ["other_rule"]),
        (False, 9, 9, True, ["not_the_first"]),
    ],
)
def test_evaluation_without_a_draw_must_follow_the_rules(
    ask, streamlined, asked, eligible, everybody, expected
):
    log = build_sample_log()
    rules = {"streamlined": streamlined, "evaluation_asked": 60}
    notice = {
        "cycle": CYCLE,
        "notice": f"{CYCLE}-C1",
        "pack": rules,
        "period": facts_of(log, "notice.E5")["period"],
    }
    log.add("notice.C1", notice, f"cycle:{CYCLE}-C1", AT)
    facts = {"asked": asked, "eligible_residents": eligible, "everybody_asked": everybody, "number": 2}
    log.add("evaluation.invited", facts, f"project:{PROJECT}", AT)
    assert faults(ask, log) == expected
