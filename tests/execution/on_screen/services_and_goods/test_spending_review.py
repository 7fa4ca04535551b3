"""Leads before the money leaves, private sign-in sheets, and receipts in open data, through the pages."""

import json
import re
from dataclasses import replace

import pytest
from sqlalchemy import select

from builders import papers
from builders.old_purchases import accept_purchase, receipt, release_claim, store_purchase
from builders.projects import SUPERVISOR
from builders.proposals import TEXT
from micro_projects.community.people.encrypted_field_queries import secret
from micro_projects.community.people.models import RollEntry
from micro_projects.demo.pictures import picture
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.open_data.tables.receipt_rows import is_business
from micro_projects.execution.hookspecs import render_spending_review
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
COST = Money.yuan(6_000)
SHEET = {"lines-0-sign_in_sheet": ("sheet.jpg", picture("sheet", 90), "image/jpeg")}


def record_activity(forms, numbers, seller="街坊茶点铺", uploads=()):
    """Record two sessions, and receipts with these numbers for nearly all the money."""
    code = forms.works.code
    receipts = [
        receipt(
            5_800 // len(numbers) + n, seller, number=str(40_000_100 + n), scan=picture(f"scan{n}", 90 + n)
        )
        for n in numbers
    ]
    lines = [(f"{code}讲座{row}", 40 + row) for row in range(2)]
    sheet = picture("sheet", 90) if uploads else None
    store_purchase(forms.works, *receipts, lines=lines, photos=[code], sheet=sheet)


def read_receipts(forms):
    return json.loads(forms.sign_in("").get("/open-data/FT-LH/2026/receipts.json").file)["rows"]


@pytest.mark.each_database
def test_everyone_who_accepts_or_pays_sees_the_auditors_leads(works, forms):
    first = works.born(COST, "service").code
    record_activity(forms, (1, 2, 3), "<b>茶点铺", SHEET)
    works.born(COST, "service", title="健康讲座")
    with begin_write() as now:  # the builder skips the submission that stores the text
        text, proposal = (
            replace(TEXT, title="健康讲座", kind="service", estimate=COST, wish="每月一场，共十二场。"),
            db.session.get(Proposal, works.project.proposal_id),
        )
        proposal.version = 1
        made = {"text_hash": text.hash(), "made_by": proposal.author_id, "made_at": now}
        db.session.add(ProposalVersion(proposal_id=proposal.id, number=1, **made, **text.columns()))
    record_activity(forms, (4, 5, 6), "<b>茶点铺", SHEET)
    pages = [forms.open(login, "/payments/1") for login in (SUPERVISOR, "officer", "finance")]
    for login in ("", "resident02", "worker1", "worker9"):
        assert "连号" not in forms.open(login, "/payments/1").text
    assert all(text.wish in page.text for page in pages)
    assert {row["status"] for row in read_receipts(forms)} == {"unpaid"}
    release_claim(accept_purchase(works))
    auditor = forms.sign_in("auditor")
    for page in (*pages, auditor.get(auditor.get("/audit").link("card=1"))):
        for lead in (
            "批准举办12场，实际登记2场",
            "“<b>茶点铺”的6张票据连号",
            f"另见{first}",
            "签到表在另一个",
        ):
            assert lead in page.text, page.path
    with works.app.test_request_context():
        bulk = render_spending_review([first, works.code], works.as_("finance"), True)
    assert bulk.count("“&lt;b&gt;茶点铺”的6张票据连号") == 2
    assert [row["paid_cny"] for row in read_receipts(forms)][2:] == ["0.00", "1937.00", "1938.00", "1939.00"]


def test_honest_activity_has_no_lead_and_keeps_its_sheet_private(works, forms):
    works.born(COST, "service")
    record_activity(forms, (1,), uploads=SHEET)
    assert "自动比对未发现异常" in forms.open("officer", "/payments/1").text
    officer, visitor = forms.sign_in("officer").client, forms.connect()
    path = f"/projects/{works.code}/delivery"
    (link,) = re.findall(r'href="([^"]+)">[^<]*的签到表', officer.get(path).text)
    assert (officer.get(link).status_code, visitor.get(link).status_code) == (200, 404)
    assert link.split("/")[2] not in visitor.get(path).text
    (row,) = read_receipts(forms)
    assert (row["seller"], row["title"], row["total_cny"]) == ("街坊茶点铺", "茶点", "5801.00")
    assert findings() == []


def test_an_other_record_stands_only_for_the_one_missing_sheet_that_it_begins_with(works, forms):
    works.born(COST, "service")
    record_activity(forms, (1,))
    name = f"{works.today().isoformat()}活动的签到表"
    for text, missing in ((f"尚未找到{name}", 2), (f"{name}（上午）", 1), (name, 0)):
        papers.record(works, papers.paper(works, "note", text=text))
        assert forms.open("worker1", "/dossier").text.count(f"添加：{name}") == missing


def test_seller_in_authors_household_is_a_lead_that_reveals_no_tie(works, forms):
    works.born(COST, "service")
    people = [works.as_(login).id for login in ("resident01", "resident19")]
    with begin_write():
        for entry in db.session.scalars(select(RollEntry).where(RollEntry.person_id.in_(people))):
            entry.household = "9-909"
    name = secret(people[1], "name")
    record_activity(forms, (1,), name)
    page = forms.open("finance", "/payments/1").text
    assert f"商家“{name}”可能与本项目或本社区的有关人员有关联" in page
    assert not any(private in page for private in ("9-909", "同户", secret(people[0], "name")))
    assert name not in str(read_receipts(forms))


def test_provider_is_sent_to_the_private_field_for_a_sheet(works, forms):
    works.born(kind="service").registered().procuring().quoted().awarded().contracted().executing()
    with pytest.raises(Stuck, match="签到表含有居民姓名"):
        forms.submit("contractor1", "/milestones/1/files", ("file",), alt="第一场签到表")
    line = {"delivered_on": works.today().isoformat(), "title": "讲座", "quantity": "9000"}
    fields = {f"lines-0-{name}": value for name, value in line.items()}
    forms.submit("contractor1", "/milestones/1/deliver", tuple(SHEET), text="办了一场。", **fields)
    page = forms.open(SUPERVISOR, "/milestones/1/inspect").text
    assert "1场活动附有签到表" in page
    assert "超过本社区名册总人数" in page


def test_open_data_names_only_businesses():
    businesses = ["街坊茶点铺", "青禾（深圳）有限公司", "惠民超市（莲花店）"]
    individuals = ["何师傅", "王大部", "张三（五金店）", "五金店 张三", "何师傅维修部", ""]
    assert list(filter(is_business, businesses + individuals)) == businesses
