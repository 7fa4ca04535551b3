"""What each rule finds in a few papers of a ¥60,000 project."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.facts.case import Contents, Period, Setting
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.rules import KINDS, add_up, find_outcomes
from micro_projects.kernel.money import Money

FIRM, START = "甲椅业有限公司", date(2026, 3, 16)
SETTING = Setting(Ruleset(), Money.yuan(60_000), START, quotations=3)


def day(number):
    return START + timedelta(number)


def fact(kind, number, yuan=0, **fields):
    if KINDS[kind].has_deal:
        fields = {"party": FIRM, "deal": 1} | fields
    if kind in ("payment", "reimbursement"):
        fields.setdefault(
            "lines", (Line(fields["party"], Money.yuan(yuan), day(number), f"77{number}{yuan}"),)
        )
    return ProjectFact(kind, day(number), Money.yuan(yuan), **fields)


def compare(yuan=50_000, rivals=(53_000, 57_000), **fields):
    bids = tuple(Line(f"第{price}工程队", Money.yuan(price)) for price in rivals)
    return fact("comparison", 1, yuan, party=FIRM, lines=bids, **fields)


NOTICE = fact("award_notice", 2, until=day(9))
CONTRACT = fact("contract", 12, 50_000)
SIGNED = (compare(), NOTICE, CONTRACT)
ACCEPTED = (*SIGNED, fact("acceptance", 40, is_passed=True))
GUARANTEED = (*ACCEPTED[:2], CONTRACT._replace(retention_share=300, warranty_months=12), ACCEPTED[3])
HELD_BRIEFLY = (*ACCEPTED[:2], GUARANTEED[2]._replace(retention_months=6), ACCEPTED[3])
LAST = fact("payment", 45, 48_500, withheld=Money.yuan(1_500), lines=(Line(FIRM, Money.yuan(50_000)),))
PAID = (*ACCEPTED, fact("payment", 45, 50_000))


def find(facts, setting=SETTING, **contents):
    numbered = [row._replace(paper_id=key) for key, row in enumerate(facts, 1)]
    known = dict.fromkeys(
        range(1, len(facts) + 1), Contents(**{"signers": 3, "has_supervisor": True} | contents)
    )
    return [
        f"{'doubt' if row.is_doubt else 'missing' if row.is_missing else 'breach'} {row.code} {row.amount.fen // 100}"
        for outcomes in find_outcomes(numbered, known, setting).values()
        for row in outcomes
    ]


@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        ((*PAID, fact("account", 50, 50_000)), []),
        ((*ACCEPTED, fact("account", 50, 47_850)), []),
        ((compare(rivals=(53_000,)),), ["breach few_quotations 0"]),
        ((compare(rivals=(49_000, 57_000)),), ["breach dearer_winner 1000"]),
        ((compare(rivals=(49_000, 57_000), text="工期更短"),), []),
        ((fact("delivery", -1),), ["breach before_approval 0"]),
        ((fact("note", -1),), []),
        ((CONTRACT,), ["missing no_comparison 50000", "missing no_award_notice 50000"]),
        ((compare(), NOTICE, CONTRACT._replace(day=day(9))), ["missing no_award_notice 50000"]),
        ((compare()._replace(day=day(13)), NOTICE, CONTRACT), ["breach no_comparison 50000"]),
        ((*SIGNED, fact("change", 20, 9_000)), ["missing no_vote 9000"]),
        ((*SIGNED, fact("payment", 20, 20_000)), ["missing over_advance 5000"]),
        ((*SIGNED, fact("payment", 20, 15_000), fact("change", 30, -2_000)), []),
        ((*HELD_BRIEFLY, LAST, fact("release", 230, 1_500)), []),
        ((*HELD_BRIEFLY, LAST, fact("release", 90, 1_500)), ["breach early_release 1500"]),
        ((*ACCEPTED, fact("payment", 45, 59_000)), ["missing overpaid 9000", "missing no_vote 9000"]),
        ((*ACCEPTED, fact("payment", 45, 50_000, party="王小二")), ["missing other_payee 50000"]),
        ((*ACCEPTED, fact("payment", 45, 37_442, party="王小二", deal=2)), ["missing no_contract 37442"]),
        ((*ACCEPTED, fact("payment", 45, 50_000, lines=())), ["missing short_receipts 50000"]),
        ((fact("reimbursement", 5, 4_900, lines=()),), ["missing short_receipts 4900"]),
        ((fact("reimbursement", 5, 1_000, lines=(Line("书店", Money(999_50)),)),), []),
        (
            (fact("reimbursement", 5, 80, lines=(Line("书店", Money(80_00), day(6)),)),),
            ["doubt late_receipt 80"],
        ),
        ((*GUARANTEED, LAST, fact("release", 90, 1_500)), ["breach early_release 1500"]),
        ((*GUARANTEED, LAST, fact("release", 410, 1_500)), []),
        ((*GUARANTEED, fact("payment", 45, 50_000)), ["doubt no_retention 1500"]),
        ((*PAID, fact("account", 50, 47_000)), ["missing totals_disagree 3000"]),
        ((*PAID, fact("account", 50, 52_000)), ["missing unexplained_total 2000"]),
        ((*SIGNED, fact("account", 50, 50_000)), ["missing no_acceptance 50000"]),
        ((fact("account", 50, is_partial=True),), []),
        (
            (fact("contract", 12, 4_900), fact("contract", 13, 4_800, deal=2)),
            ["missing no_comparison 4800", "missing no_award_notice 9700", "doubt repeated_contract 4800"],
        ),
    ],
)
def test_papers_are_matched_with_each_other(facts, expected):
    assert find(facts) == expected


def test_a_paper_that_does_not_exist_makes_a_breach():
    facts = (*ACCEPTED, fact("payment", 45, 51_000))
    assert find(facts, absent=frozenset({"overpaid"})) == ["breach overpaid 1000"]


def test_each_vote_covers_one_change():
    changes = (fact("change", 20, 6_000), fact("change", 25, 7_000))
    assert find((*SIGNED, *changes), replace(SETTING, votes=[day(20)])) == ["missing no_vote 7000"]


@pytest.mark.parametrize(("since", "expected"), [(44, ["breach during_hold 50000"]), (45, [])])
def test_a_payment_on_the_first_day_of_a_hold_gets_the_benefit_of_the_doubt(since, expected):
    assert find(PAID, replace(SETTING, periods={"hold": [Period(day(since))]})) == expected


def test_an_urgent_payment_waits_for_the_notice_instead_of_its_contract():
    facts = (compare(), CONTRACT, fact("payment", 20, 9_000))
    assert find(facts, replace(SETTING, is_urgent=True)) == ["missing no_award_notice 9000"]


def test_papers_from_before_an_import_are_not_judged():
    assert find((CONTRACT._replace(day=day(-5)),), replace(SETTING, is_imported=True)) == []


def test_signatures_are_counted():
    assert find(PAID, signers=2, has_supervisor=False) == [
        "breach no_supervisor 0",
        "missing few_signers 50000",
    ]


def test_a_refunded_advance_does_not_lower_the_next_contract():
    first = (
        fact("contract", 12, 30_000),
        fact("payment", 13, 9_000),
        fact("ending", 20),
        fact("refund", 21, 9_000),
    )
    standing = add_up((*first, fact("contract", 25, 32_000, party="乙公司", deal=2)))
    assert (standing.cost, standing.parties) == (Money.yuan(32_000), ["乙公司"])


def test_everybody_who_was_paid_without_a_contract_is_named():
    fees = [fact("payment", 5, 1_800, party=name, deal=deal) for deal, name in enumerate(("何丽", "周强"), 1)]
    assert add_up(fees).parties == ["何丽", "周强"]
