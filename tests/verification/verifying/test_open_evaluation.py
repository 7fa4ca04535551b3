"""The verifier holds an evaluation to the rule that invites every resident."""

import pytest
from verification.verifying.story import CYCLE, PROJECT, build_sample_log
from verification.verifying.test_procedure_violations import repeat_entry
from verification.verifying.test_redacted_facts import facts_of, faults
from verification.verifying.test_successor_logs import AT

INVITED = {"asked": 300, "eligible_residents": 300, "everybody_asked": True, "number": 2}
RESULT = {"number": 2, "asked": 303, "answers": 25, "yes": 20, "marks": 100, "satisfaction": 40}
RESULT |= {"everybody_asked": True, "asked_later": 3, "staff_answers": 8, "staff_yes": 7}
RESULT |= {"share_low": None, "share_high": None}


def build_log(**rules):
    log = build_sample_log()
    period = facts_of(log, "notice.E5")["period"]
    notice = {"cycle": CYCLE, "notice": f"{CYCLE}-C1", "pack": rules, "period": period}
    log.add("notice.C1", notice, f"cycle:{CYCLE}-C1", AT)
    return log


def add_evaluation(log, invited, result):
    log.add("evaluation.invited", INVITED | invited, f"project:{PROJECT}", AT)
    facts = facts_of(log, "notice.E5") | RESULT | result
    published = {key: value for key, value in facts.items() if value is not None}
    log.add("notice.E5", published, f"project:{PROJECT}-E5", AT)


@pytest.mark.parametrize(
    ("invited", "result", "expected"),
    [
        ({}, {}, []),
        ({}, {"staff_answers": 4, "staff_yes": None}, []),
        ({"asked": 60, "everybody_asked": False}, {"asked": 63}, ["other_rule"]),
        ({}, {"asked_later": 2}, ["asked_others"]),
        ({}, {"asked": 326, "asked_later": 26}, ["judged"]),
        ({}, {"staff_answers": None, "staff_yes": None}, ["other_rule"]),
        ({}, {"staff_answers": 4, "staff_yes": 4}, ["few_shown"]),
        ({}, {"staff_answers": 21, "staff_yes": 17}, ["few_shown"]),
        ({}, {"staff_yes": 9}, ["judged"]),
        ({}, {"staff_yes": 2}, ["judged"]),
    ],
)
def test_figures_must_follow_the_rule_and_each_other(ask, invited, result, expected):
    log = build_log(evaluation_for_all=True, evaluation_asked=60)
    add_evaluation(log, invited, result)
    assert faults(ask, log) == expected


def test_newcomers_do_not_count_without_the_rule(ask):
    log = build_log(small_council=True, evaluation_asked=300)
    add_evaluation(log, {}, {})
    assert faults(ask, log) == ["other_rule"]


def test_draw_breaks_the_rule(ask):
    log = build_log(evaluation_for_all=True)
    repeat_entry(log, "evaluation.asked")
    assert faults(ask, log) == ["other_rule"]
