"""What notices, the portal and the annual report say of a project on paper."""

from datetime import timedelta
from io import BytesIO

import pytest
from docx import Document
from sqlalchemy import select

from builders import papers
from builders.objections import Objecting
from builders.papers import paper
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.extensions import db
from micro_projects.portal import weekly_money

pytestmark = pytest.mark.founded


def read_news(works):
    with works.app.test_request_context():
        return list(weekly_money.list_lines(works.project.place_id, works.clock.now()))


def pass_month(works):
    today = works.today()
    works.pass_days(((today.replace(day=1) + timedelta(days=32)).replace(day=2) - today).days)


def test_a_payment_typed_after_its_months_notice_is_in_the_next_one_only(approved):
    paid_on = approved.today()
    papers.record(approved, paper(approved, "contract", yuan=88_000))
    pass_month(approved)
    approved.pass_days(1)
    (payment,) = papers.record(approved, paper(approved, "payment", paid_on, 13_140))
    assert [line.endswith("付款¥13,140") for line in read_news(approved)] == [True]
    pass_month(approved)
    papers.withdraw(approved, payment, paper(approved, "payment", paid_on, 13_140, text="预付款"))
    assert read_news(approved) == []
    pass_month(approved)
    texts = [
        Objecting(approved).sees("", f"/notices/{approved.code}-{kind}") for kind in ("E2", "E2.2", "E2.3")
    ]
    assert ["¥13,140.00是以前月份支付" in text for text in texts] == [False, True, False]


def test_a_settled_project_is_told_with_its_change_and_no_invented_start(approved):
    people = Objecting(approved)
    ramp = papers.ramp(approved)
    ramp[6].in_use_on = ramp[6].day
    papers.record(approved, *ramp)
    assert "付款2笔，共¥91,180" in read_news(approved)[0]
    assert "从签订合同到启用" in people.sees("", f"/library/{approved.code}")
    assert "不在本名录中" in people.sees("", "/contractors")
    report = Document(BytesIO(people.browser("officer").get("/reports/FT-LH/2026/annual.docx").data))
    (changes,) = (row.text for row in report.paragraphs if row.text.startswith("实施中的变更"))
    assert "增加排水沟" in changes


def test_a_redacted_maintainer_leaves_the_warranty_page_and_the_library(approved):
    works, visits, keeper = approved, Objecting(approved), "三栋独居的王大爷"
    papers.record(
        works,
        paper(works, "contract", yuan=9_000),
        paper(works, "acceptance", maintainer=keeper),
        paper(works, "account", yuan=9_000),
    )
    pages = (f"/projects/{works.code}", f"/projects/{works.code}/warranty", f"/library/{works.code}")
    assert all(keeper in visits.sees("", page) for page in pages)
    for part in db.session.scalars(select(ContentPart).filter_by(body=keeper.encode())).all():
        form = {"parts": [part.name], "ground": "personal", "reference": "第四十七条"}
        case = visits.sends("officer", f"/disclosures/QH/{part.index}/withhold", **form)
        visits.sends("district", f"{case}/confirm")
    assert [page for page in pages if keeper in visits.sees("", page)] == []
