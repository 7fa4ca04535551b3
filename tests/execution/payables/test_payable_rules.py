"""Who is owed what, and since when."""

from datetime import date, timedelta

import pytest

from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.rules import add_up
from micro_projects.execution.payables.rules import Claim, list_payables
from micro_projects.kernel.money import Money

FIRM, START = "青禾工程队", date(2027, 5, 10)


def day(number):
    return START + timedelta(number)


def fact(kind, number, yuan="0", **fields):
    return ProjectFact(
        kind, day(number), Money.parse(yuan), **{"party": FIRM, "deal": 1, "paper_id": 1} | fields
    )


def receipt(yuan, number):
    return (Line("街坊商店", Money.parse(yuan), day(number)),)


CONTRACT = fact("contract", 0, "88600", retention_share=300, warranty_months=12)
SIGNED = (CONTRACT, fact("payment", 7, "26580"), fact("change", 39, "4800"))
ACCEPTED = (*SIGNED, fact("acceptance", 81, is_passed=True))
SETTLED = (*ACCEPTED, fact("account", 107, "91250"))
LAST = fact("payment", 123, "61932.50", withheld=Money.parse("2737.50"))
RETENTION = f"release {FIRM} 2737.50 2028-07-30"
TWO = (fact("contract", 0, "100"), fact("contract", 0, "200", deal=2, party="乙厂"))


def describe(facts, claims=(), **options):
    payables = list_payables(add_up(facts), day(130), claims, **options)
    return [f"{row.kind} {row.party} {row.amount.fen / 100:.2f} {row.since}" for row in payables]


@pytest.mark.parametrize(
    ("facts", "expected"),
    [
        (SIGNED, []),
        (ACCEPTED, [f"payment {FIRM} 64018.00 2027-07-30", f"release {FIRM} 2802.00 2028-07-30"]),
        (SETTLED, [f"payment {FIRM} 61932.50 2027-07-30", RETENTION]),
        ((*SETTLED, LAST), [RETENTION]),
        ((*SETTLED, LAST, fact("release", 125, "2737.50")), []),
        (
            (*SETTLED, LAST, fact("refund", 125, "100", is_bounced=True)),
            [f"payment {FIRM} 100.00 2027-07-30", RETENTION],
        ),
        (
            (fact("invoice", 9, "300", party="李明", lines=receipt("300", 5)),),
            ["payment 李明 300.00 2027-05-15"],
        ),
        ((fact("payment", 9, "300", lines=receipt("300.40", 5)),), []),
        ((fact("account", 9, "1500"),), ["payment  1500.00 2027-05-19"]),
        ((*TWO, fact("account", 9, "250")), [f"payment {FIRM}、乙厂 250.00 2027-05-19"]),
    ],
)
def test_only_what_is_earned_is_owed(facts, expected):
    assert describe(facts) == expected


def test_a_terminated_project_owes_only_its_retention():
    facts = (*SIGNED, fact("payment", 20, "970", withheld=Money.yuan(30), lines=receipt("50000", 20)))
    assert describe(facts, is_terminated=True) == [f"release {FIRM} 30.00 2028-06-18"]


@pytest.mark.parametrize(
    ("facts", "claim", "expected"),
    [
        (SETTLED, fact("payment", 110, "61932.50"), [f"payment {FIRM} 61932.50 2027-07-30", RETENTION]),
        (SETTLED, fact("payment", 110, "64670", deal=None), [f"payment {FIRM} 64670.00 2027-07-30"]),
        ((*SETTLED, LAST), fact("payment", 124, "61932.50"), [RETENTION]),
        ((*SETTLED, LAST), fact("release", 124, "2737.50"), [f"release {FIRM} 2737.50 2027-09-11"]),
        ((CONTRACT,), fact("payment", 3, "26580"), [f"payment {FIRM} 26580.00 2027-05-13"]),
        (
            (fact("account", 9, "2864.50"),),
            fact("reimbursement", 2, "2864.50", party="李明", deal=None),
            ["reimbursement 李明 2864.50 2027-05-12"],
        ),
    ],
)
def test_a_claim_is_not_counted_beside_the_sum_that_it_claims(facts, claim, expected):
    assert describe(facts, [Claim(claim, "handed_in")]) == expected
