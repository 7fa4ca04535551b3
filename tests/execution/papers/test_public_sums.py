"""A visitor learns who was paid, and where the money above the approved amount came from."""

import pytest

from builders import papers
from builders.visitors import Visits

pytestmark = pytest.mark.founded


@pytest.mark.parametrize(
    ("yuan", "sentence"),
    [
        (90_700, "费用比立项金额多¥700：¥700从本批次的资金中追加。"),
        (104_000, "费用比立项金额多¥14,000：¥9,000从本批次的资金中追加、¥5,000尚无资金安排。"),
    ],
)
def test_the_page_explains_a_cost_above_the_approved_amount(approved, yuan, sentence):
    visits, url = Visits(approved.app, approved.clock), f"/projects/{approved.code}"
    assert "比立项金额多" not in visits.sees("", url)
    papers.record(
        approved, papers.paper(approved, "payment", yuan=yuan), papers.paper(approved, "account", yuan=yuan)
    )
    assert sentence in visits.sees("", url)


def test_the_money_details_name_each_payee_but_none_of_a_withdrawn_paper(approved):
    wrong = papers.paper(approved, "payment", yuan=300, party="误填的商行")
    papers.record(approved, papers.paper(approved, "payment", yuan=8_000), wrong)
    papers.record(approved, papers.paper(approved, "refund", yuan=500))
    visits, url = Visits(approved.app, approved.clock), f"/projects/{approved.code}/postings"
    assert "误填的商行" in visits.sees("", url)
    papers.withdraw(approved, wrong)
    page = visits.sees("", url)
    assert page.count(papers.FIRM) == 2
    assert f"{papers.FIRM}退回款项" in page
    assert "误填的商行" not in page
