"""Gifts to the year and to a project, as the books, the reports and the weekly news tell of them."""

from datetime import date
from io import BytesIO

import pytest
from docx import Document
from execution.money.funds.test_cashbook import YEAR, go_to, read_book, receive

from builders.money_checks import assert_records_are_sound, list_steps
from builders.papers import paper, record
from micro_projects.execution.money.funds.income_reversals import queries as reversal_queries
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.kernel.money import ZERO, Money
from micro_projects.portal import weekly_money
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
GIFT = {"donor": "莲花便利店", "amount": "2000", "document": "收据7号", "reason": "支持社区公益"}
TERMS = {"party": "organisation", "name": "莲花物业", "amount": "3000", "document": "协议1号"}


def read_news(works):
    with works.app.test_request_context():
        return list(weekly_money.list_lines(works.cycle.place_id, works.now))


@pytest.mark.each_database
def test_a_gift_to_the_year_is_cash_from_its_donor_and_no_grant(works, tmp_path):
    granted = load_year_totals(works.cycle.place_id, 2026).granted
    people, form = go_to(works, 3, 22), f"{YEAR}/money/gifts/new"
    assert form in people.browser("finance").get(f"{YEAR}/gifts").text
    waiting = people.presses("finance", form, "/new", happened_on="2026-03-15", **GIFT).path
    people.sends("finance", f"{waiting}/confirm", 409)
    assert "莲花便利店" not in people.sees("", f"{YEAR}/gifts")
    people.presses("district", waiting, "/confirm")
    assert read_refusal(people.presses("finance", form, "/new", 409, **GIFT)) == "document_known"

    receive(people, "1000", "2026-03-16")
    assert read_book(works) == [("03-15", "gift", 2_000), ("03-16", "instalment", 1_000)]
    totals = load_year_totals(works.cycle.place_id, 2026)
    assert (totals.granted, totals.total) == (granted, granted + Money.yuan(2_000))
    for page in ("gifts", "cashbook", "money", "money/postings", "money/statement", "money/top-ups/1"):
        text = people.sees("", f"{YEAR}/{page}")
        assert "莲花便利店" in text, page
        assert "追加拨款" not in text, page
    report = Document(BytesIO(people.browser("officer").get("/reports/FT-LH/2026/annual.docx").data))
    assert any("莲花便利店捐赠2,000.00元" in paragraph.text for paragraph in report.paragraphs)
    assert read_news(works) == ["3月15日收到莲花便利店的捐赠¥2,000，计入年度资金"]

    people = go_to(works, 4, 2)
    assert read_news(works) == []
    entry = f"{YEAR}/money/strikes/{reversal_queries.of_cycle(works.cycle_id)[-1].first.posting.number}"
    people.presses("finance", f"{entry}/new", "/new", reason="金额记错了")
    assert list_steps(works, "district", "funds.") == ["funds.confirm_strike"]
    people.presses("district", f"{entry}/confirm", "/confirm")
    totals = load_year_totals(works.cycle.place_id, 2026)
    assert (totals.donated, totals.refunded, totals.total) == (ZERO, ZERO, granted)
    assert "莲花便利店" not in people.sees("", f"{YEAR}/gifts")
    works.pass_days(0.01)
    assert_records_are_sound(works, tmp_path)


def test_a_contribution_that_has_arrived_is_typed_once_and_checked_by_finance(works):
    works.born(Money.yuan(90_000))
    people, sources = go_to(works, 7, 5), f"/projects/{works.code}/sources"
    record(works, paper(works, "contract", date(2026, 5, 10), 91_250))
    assert f"{sources}/new" in people.browser("worker1").get(f"{YEAR}/gifts").text
    terms = TERMS | {"happened_on": "2026-06-20", "arrived_on": "2026-06-21"}
    assert (
        read_refusal(people.presses("worker1", f"{sources}/new", "/new", 422, **terms))
        == "arrival_incomplete"
    )
    people.presses("worker1", f"{sources}/new", "/new", reference="回单1", **terms)
    assert read_book(works, "2026-06") == []
    assert list_steps(works, "finance", "funds.") == ["funds.contribute"]
    people.presses("finance", f"{sources}/1/arrived", "/arrived")
    assert read_book(works, "2026-06") == [("06-21", "contribute", 3_000)]
    assert list_steps(works, "finance", "funds.") == []

    record(
        works,
        paper(works, "payment", date(2026, 7, 2), 91_250),
        paper(works, "account", date(2026, 7, 3), 91_250),
    )
    assert "出资¥3,000中实际使用¥2,943.55，其余¥56.45归还出资人" in people.sees("", f"/projects/{works.code}")
    assert "¥2,943.55" in people.sees("", sources)
    assert [line.partition("：")[2] for line in read_news(works)] == [
        "7月2日付款¥91,250",
        "7月3日决算，决算金额¥91,250",
        "6月21日收到莲花物业的出资¥3,000",
    ]
