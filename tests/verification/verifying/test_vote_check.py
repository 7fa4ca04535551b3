"""The verifier holds a residents' vote to the vote check of its time."""

import pytest
from verification.verifying.story import CYCLE
from verification.verifying.test_open_evaluation import build_log
from verification.verifying.test_redacted_facts import faults

from micro_projects.voting.counting.calls import bound_false_ballots

ROUND = f"{CYCLE}-R2"
TOTALS = {
    "population": 22,
    "asked": 10,
    "confirmed": 9,
    "denied": 0,
    "unreached": 1,
    "vote_checker": "affairs",
}
DENIED = TOTALS | {"denied": 1, "unreached": 0}
CLOSED = "2026-12-03T00:00:00+08:00"
EARLY = "2026-12-09T20:00:00+08:00"
LATE = "2026-12-11T00:00:00+08:00"


@pytest.mark.parametrize(
    ("has_rule", "checks", "outcome", "adopted_at", "expected"),
    [
        (False, [], None, EARLY, []),
        (True, [TOTALS], "checked", EARLY, []),
        (True, [DENIED], "denied", EARLY, []),
        (True, [], "unchecked", LATE, []),
        (True, [], "unchecked", EARLY, ["vote_not_checked"]),
        (True, [], None, LATE, ["vote_not_checked"]),
        (True, [], "checked", LATE, ["vote_not_checked"]),
        (True, [DENIED], "checked", EARLY, ["vote_not_checked"]),
        (True, [TOTALS | {"lot": "ab12"}], "checked", EARLY, ["vote_not_checked"]),
        (True, [TOTALS | {"asked": 9, "unreached": 0}], "checked", EARLY, ["vote_check_totals"]),
        (True, [TOTALS | {"confirmed": 10}], "checked", EARLY, ["vote_check_totals"]),
        (True, [DENIED, TOTALS], "checked", EARLY, ["vote_check_totals"]),
    ],
)
def test_adoption_follows_one_whole_check_or_five_working_days(
    ask, has_rule, checks, outcome, adopted_at, expected
):
    log = build_log(vote_check=has_rule)
    entries = [("closed", {"voted": 22}), ("counted", {}), *(("marks_sampled", totals) for totals in checks)]
    for kind, facts in entries:
        log.add(f"round.{kind}", {"round": ROUND, **facts}, f"round:{ROUND}", CLOSED)
    stated = {"vote_check": outcome} if outcome else {}
    log.add("round.adopted", {"round": ROUND, **stated}, f"round:{ROUND}", adopted_at)
    assert faults(ask, log) == expected


CHECK = {
    "population": 100,
    "exempt_ballots": 5,
    "ballot_margin": 25,
    "asked": 10,
    "confirmed": 10,
    "denied": 0,
    "unreached": 0,
    "denials_upheld": 0,
    "most_false": 24,
    "safe_winners": ["A"],
    "vote_check": "proven",
}
ALL_DENIED = {"asked": 30, "confirmed": 0, "denied": 30, "denials_upheld": 30, "most_false": 100}


def add_vote(log, code, checks, outcome, **adoption):
    entries = [
        ("closed", {"voted": 105}),
        ("counted", {"result": {"winners": ["A"]}}),
        *(("checked", CHECK | changes) for changes in checks),
        ("adopted", {"vote_check": outcome, **adoption}),
    ]
    for kind, facts in entries:
        log.add(f"round.{kind}", {"round": code, **facts}, f"round:{code}", CLOSED)


@pytest.mark.parametrize(
    ("checks", "outcome", "expected"),
    [
        ([{}], "proven", []),
        ([{}], "unproven", ["vote_not_checked"]),
        ([{}, {}], "proven", ["vote_check_rule"]),
        ([{"asked": 9, "confirmed": 9}], "proven", ["vote_check_rule"]),
        ([{"confirmed": 9, "unreached": 1}], "proven", ["vote_check_rule"]),
        ([{"most_false": 3}], "proven", ["vote_check_rule"]),
        ([{"exempt_ballots": 0}], "proven", ["vote_check_rule"]),
        ([{"safe_winners": ["B"]}], "proven", ["vote_check_rule"]),
        ([ALL_DENIED | {"vote_check": "unproven"}], "unproven", ["vote_check_rule"]),
        ([ALL_DENIED | {"vote_check": "repeat"}], "repeat", ["vote_not_checked"]),
    ],
)
def test_calls_and_conclusions_are_recomputed_from_the_margin(ask, checks, outcome, expected):
    log = build_log(vote_check=True)
    add_vote(log, ROUND, checks, outcome)
    assert faults(ask, log) == expected


def test_no_vote_is_adopted_unchecked_once_the_log_has_a_check_by_margin(ask):
    log = build_log()
    add_vote(log, f"{CYCLE}-R2", [], None)
    add_vote(log, f"{CYCLE}-R3", [{}], "proven")
    assert faults(ask, log) == []
    add_vote(log, f"{CYCLE}-R4", [], None)
    assert faults(ask, log) == ["vote_not_checked"]


ONE_DENIAL = {
    "check_rule": "winner_margins",
    "ballot_margin": 1,
    "asked": 21,
    "confirmed": 20,
    "confirmed_later": 0,
    "denied": 1,
    "denials_upheld": 1,
    "others_asked": 0,
    "others_upheld": 0,
    "most_false": bound_false_ballots(100, 1, 1),
    "doubt": 1,
    "winner_margins": [{"code": "A", "unseated_by": 1}],
    "safe_winners": [],
    "vote_check": "revote",
}
WITHOUT_RULE = {key: ONE_DENIAL[key] for key in CHECK.keys() & ONE_DENIAL.keys()} | {"vote_check": "unproven"}


@pytest.mark.parametrize(
    ("changes", "voted_again", "expected"),
    [
        ({}, ["A"], []),
        ({}, [], ["vote_not_checked"]),
        ({"doubt": 0}, ["A"], ["vote_check_rule"]),
        ({"winner_margins": []}, ["A"], ["vote_check_rule"]),
        ({"check_rule": "other"}, ["A"], ["vote_check_rule"]),
        ({"vote_check": "council"}, ["A"], ["vote_check_rule"]),
        ({"vote_check": "unproven", "safe_winners": ["A"]}, [], ["vote_check_rule"]),
    ],
)
def test_doubt_and_adopted_winners_follow_from_the_answers(ask, changes, voted_again, expected):
    log = build_log()
    check = ONE_DENIAL | changes
    add_vote(log, ROUND, [check], check["vote_check"], voted_again=voted_again)
    assert faults(ask, log) == expected


def test_old_rule_is_refused_for_a_vote_counted_after_a_check_under_the_new_one(ask):
    log = build_log()
    add_vote(log, f"{CYCLE}-R2", [WITHOUT_RULE], "unproven")
    add_vote(log, f"{CYCLE}-R3", [ONE_DENIAL], "revote", voted_again=["A"])
    assert faults(ask, log) == []
    add_vote(log, f"{CYCLE}-R4", [WITHOUT_RULE], "unproven")
    assert faults(ask, log) == ["vote_check_rule"]
