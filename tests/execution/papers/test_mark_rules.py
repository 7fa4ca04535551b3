"""Each mark, at its boundary."""

from dataclasses import replace
from datetime import date, timedelta
from random import Random

import pytest

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.papers.mark_rules import Contents, Period, Setting, compute_marks
from micro_projects.execution.papers.rules import ProjectFact
from micro_projects.kernel.money import Money


def day(number):
    return date(2027, 4, 1) + timedelta(days=number)


def fact(kind, number, yuan=0, **values):
    return ProjectFact(kind, day(number), Money.yuan(yuan), **values)


RAMP = {
    "comparison": fact("comparison", 1, 88_000),
    "notice": fact("award_notice", 2, until=day(9)),
    "contract": fact("contract", 10, 88_000, warranty_months=12),
    "advance": fact("payment", 15, 26_400),
    "change": fact("change", 30, 6_000),
    "acceptance": fact("acceptance", 55, is_passed=True),
    "balance": fact("payment", 62, 64_780, withheld=Money.yuan(2_820)),
    "account": fact("account", 66, 94_000),
    "release": fact("release", 421, 2_820),
}
SETTING = Setting(Ruleset(), Money.yuan(90_000), day(0), quotations=3)
SIGNED = Contents(signers=3, has_supervisor=True, bidders=3)


def mark(papers, signed=SIGNED, **setting):
    facts = [replace(paper, paper_id=name) for name, paper in papers.items() if paper]
    return compute_marks(facts, dict.fromkeys(papers, signed), replace(SETTING, **setting))


@pytest.mark.parametrize(
    ("changed", "setting", "expected"),
    [
        ({}, {}, {}),
        ({"comparison": fact("comparison", -1, 88_000)}, {}, {"comparison": ["before_approval"]}),
        ({"comparison": None}, {}, {"contract": ["no_comparison"]}),
        ({"notice": fact("award_notice", 2, until=day(10))}, {}, {"contract": ["no_award_notice"]}),
        ({}, {"periods": {"objection": [Period(day(5), day(11))]}}, {"contract": ["during_objection"]}),
        ({"change": fact("change", 30, 6_000, changes_scope=True)}, {"votes": [day(30)]}, {}),
        (
            {"change": fact("change", 30, 6_000, changes_scope=True)},
            {"votes": [day(31)]},
            {"change": ["no_vote"]},
        ),
        ({}, {"overspent": Money.yuan(1)}, {"change": ["over_money"]}),
        ({"more": fact("payment", 16, 1), "back": fact("refund", 17, 1)}, {}, {"more": ["over_advance"]}),
        ({}, {"periods": {"hold": [Period(day(60), day(63))]}}, {"balance": ["during_hold"]}),
        ({"release": fact("release", 420, 2_820)}, {}, {"release": ["early_release"]}),
        ({}, {"periods": {"defect": [Period(day(400))]}}, {"release": ["open_defect"]}),
        ({"account": fact("account", 66, 93_000)}, {}, {"account": ["totals_disagree"]}),
        ({"account": fact("account", 54, 94_000)}, {}, {"account": ["no_acceptance"]}),
        ({"balance": None, "release": None}, {}, {}),
        ({"back": fact("refund", 90, 500)}, {}, {}),
        ({"notice": fact("award_notice", 11, until=day(14))}, {"is_urgent": True}, {}),
        (
            {"notice": fact("award_notice", 11, until=day(15))},
            {"is_urgent": True},
            {"advance": ["no_award_notice"]},
        ),
        ({"comparison": None, "notice": None}, {"is_imported": True, "approved_on": day(20)}, {}),
    ],
)
def test_a_mark_names_the_rule_in_any_order_of_entry(changed, setting, expected):
    papers = list((RAMP | changed).items())
    Random(len(papers)).shuffle(papers)
    assert mark(dict(papers), **setting) == mark(RAMP | changed, **setting) == expected


def test_a_small_activity_needs_no_comparison_notice_or_contract():
    papers = {"accepted": fact("acceptance", 5, is_passed=True), "paid": fact("reimbursement", 9, 2_900)}
    assert mark(papers, is_small=True, quotations=1) == {}
    assert mark(papers, replace(SIGNED, signers=2)) == {"paid": ["few_signers"]}


def test_only_larger_payments_to_one_supplier_need_a_contract():
    papers = {"done": fact("delivery", 5), "first": fact("payment", 9, 5_000, party="宏达")}
    assert mark(papers | {"repaid": fact("reimbursement", 9, 8_000)}) == {}
    assert mark(papers | {"second": fact("payment", 10, 1, party="宏达")})["second"] == ["no_contract"]


def test_short_receipts_and_unknown_signers_are_marked():
    papers = {"done": fact("delivery", 5), "paid": fact("reimbursement", 9, 1_500)}
    assert mark(papers, replace(SIGNED, receipts=Money.yuan(1_500))) == {}
    doubtful = replace(SIGNED, receipts=Money.yuan(500), has_only_outsiders=True)
    assert mark(papers, doubtful) == {"paid": ["unknown_signers", "short_receipts"]}
