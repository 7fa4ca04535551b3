"""A claim is followed from its printing until it is paid, and the tasks say what is next."""

from datetime import timedelta

import pytest
from lxml import html

from builders import papers
from builders import word_files as word
from builders.paper_pages import PaperPages
from micro_projects.execution.papers import queries
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.rules import add_months
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import day
from support.task_lists import find_task_lines

pytestmark = pytest.mark.founded
PAYABLES = "/c/FT-LH/payables"


@pytest.fixture
def staff(works):
    works.born(Money.yuan(90_000), "works", title="小区无障碍坡道")
    works.pass_days(75)
    return PaperPages(works)


def list_tasks(works):
    lines = find_task_lines(works.as_("worker1"), works.now, works.code)
    steps = [line["what"] for line in lines if line["step"] in ("project.enter_papers", "project.pay")]
    return [what for what in steps if not what.startswith(("补录", "到期后"))]


def list_payables(staff, who="worker1"):
    cards = html.fromstring(staff.visits.opens(who, PAYABLES).html).xpath("//li[@data-kind]")
    return [" ".join(card.text_content().split()) for card in cards]


def list_drafts():
    db.session.rollback()
    return queries.list_papers(Paper.entered_at.is_(None))


@pytest.mark.each_database
def test_a_claim_is_followed_and_a_voucher_alone_pays_it(staff):
    works = staff.works
    *earlier, _payment, account = papers.ramp(works)
    papers.record(works, *earlier, account)
    assert list_tasks(works) == ["有¥64,780.00应付未付"]
    assert f"还应付给{papers.FIRM}¥64,780" in staff.visits.opens("resident01", f"/projects/{works.code}").text
    owed, retention = list_payables(staff, "auditor")
    assert ("¥64,780.00" in owed, "已等15天" in owed, "¥2,820.00" in retention) == (True, True, True)

    staff.print("payment")
    (draft,) = list_drafts()
    assert list_tasks(works) == ["付款申请已填好，请签字后交上去"]
    staff.visits.presses("worker1", PAYABLES, PAYABLES, handed_in=str(draft.id))
    assert "已交上去，等待付款" in list_payables(staff)[0]
    works.pass_days(7)
    returned_on = (works.today() - timedelta(3)).isoformat()
    staff.visits.presses(
        "worker1", PAYABLES, PAYABLES, returned=str(draft.id), happened_on=returned_on, remark="抬头有误"
    )
    claim, _retention = list_payables(staff)
    assert ("抬头有误" in claim, "录入）" in claim, "已等22天" in claim) == (True, True, True)
    assert list_tasks(works) == ["付款申请被退回，请修改后再交"]

    staff.type(staff.open(), payment1={"day": works.today(), "amount": "64780"})
    assert list_drafts() == []
    assert "已付款，凭证尚未确认" in list_payables(staff)[0]
    (paid,) = papers.confirm(works)
    assert (paid.id, paid.withheld) == (draft.id, Money.yuan(2_820))
    assert len(list_payables(staff)) == 1


def test_retention_becomes_a_task_when_it_falls_due(staff):
    works = staff.works
    papers.record(works, *papers.ramp(works))
    assert list_tasks(works) == []
    works.clock.forward(timedelta(days=351))
    assert list_tasks(works) == ["质保金¥2,820.00已到期"]
    assert "|2,820.00" in word.read_text(staff.print("release")).replace("¥", "")


def test_retention_falls_due_by_its_own_period_while_the_warranty_runs_on(staff):
    works = staff.works
    ramp = papers.ramp(works)
    ramp[2].warranty_months, ramp[2].retention_months = 24, 12
    papers.record(works, *ramp)
    works.clock.forward(timedelta(days=351))
    assert list_tasks(works) == ["质保金¥2,820.00已到期"]
    page = works.app.test_client().get(f"/projects/{works.code}/warranty").text
    assert f"{day(add_months(ramp[6].day, 12))}起可退还" in page
    assert works.project.retention_until > works.today() + timedelta(days=300)


def test_one_cover_sheet_lists_several_claims(staff):
    works = staff.works
    bought_on = (works.today() - timedelta(20)).isoformat()
    row = {"lines-0-seller": "街坊商店", "lines-0-amount": "2864.50", "lines-0-day": bought_on}
    staff.print("reimbursement", party="李明", **row)
    staff.print("payment", party="设计室", amount="1500")
    assert "个人垫付" in (advanced := list_payables(staff)[0])
    assert "已等20天" in advanced
    assert "尚未勾选" in staff.visits.presses("worker1", PAYABLES, PAYABLES, 422, cover="1").errors

    ticked = [str(draft.id) for draft in list_drafts()]
    form = staff.visits.opens("worker1", PAYABLES).form(PAYABLES)
    answer = staff.visits.browser("worker1").post(
        PAYABLES, data=form.values | {"ticked": ticked, "cover": "1"}
    )
    cover = staff.download(answer.location)
    assert f"|1|小区无障碍坡道|{works.code}|李明|报销|2,864.50|2|" in word.read_text(cover)
    assert "肆仟叁佰陆拾肆元伍角" in word.read_text(cover)
    assert word.read_codes(cover) == []

    staff.visits.presses("worker1", PAYABLES, PAYABLES, ticked=ticked, handed_in="ticked")
    assert [draft.claim.step for draft in list_drafts()] == ["handed_in", "handed_in"]
    staff.visits.sees("resident01", PAYABLES, 403)


def test_a_request_on_screen_is_listed_until_it_is_sent(works):
    works.to_execution().requested("advance", 4_000)
    (claim,) = list_payables(PaperPages(works))
    assert "¥4,000.00" in claim
    assert "待核对" in claim


def test_the_task_and_the_page_name_the_likely_next_paper(staff):
    works, named = staff.works, []
    comparison, notice, contract, *_between, acceptance, payment, _account = papers.ramp(works)
    for step in ((comparison, notice), (contract,), (acceptance, payment)):
        papers.record(works, *step)
        page = html.fromstring(staff.open().html)
        leading = page.xpath("//*[@id='enter']//details[@id and not(ancestor::details)]/@id")
        named.append((leading, [task for task in list_tasks(works) if "应付" not in task]))
    assert named[:2] == [
        (["contract1", "payment1", "other-papers"], ["签订合同后，录入合同"]),
        (["acceptance1", "payment1", "change1", "other-papers"], ["做完后请居民监督员一起验收，录入验收单"]),
    ]
    assert named[2][0] == ["payment1", "account1", "review1", "other-papers"]
