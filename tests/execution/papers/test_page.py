"""The page on which papers are entered, confirmed and corrected."""

from datetime import timedelta
from io import BytesIO

import pytest

from builders import invoices, papers
from builders.paper_pages import PaperPages
from builders.pictures import picture
from builders.second_person import make_administrator
from micro_projects.community.files.models import File
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.execution.papers import queries
from micro_projects.execution.papers.models import Paper
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently
from support.lookups import locate_part

pytestmark = pytest.mark.founded


@pytest.fixture
def staff(approved):
    return PaperPages(approved)


def stored(works):
    return queries.list_papers(Paper.project_id == works.project.id)


def test_an_error_keeps_what_was_typed_and_uploaded(approved, staff):
    tomorrow = approved.today() + timedelta(days=1)
    page = staff.type(
        staff.open(),
        status=422,
        contract1={
            "day": tomorrow,
            "party": "青禾工程队",
            "amount": "88000",
            "scans": (BytesIO(picture()), "合同.jpg"),
        },
        delivery1={"day": approved.today(), "text": "坡道完工", "scans": []},
    )
    assert "合同 · 签订日期：单据日期不能晚于今天" in page.errors
    assert "完工或送货单 · 照片或扫描件：请上传" in page.errors
    assert stored(approved) == []

    staff.type(page, contract1={"day": approved.today(), "scans": []}, delivery1={})
    contract, delivery = stored(approved)
    assert (contract.party, contract.amount, len(contract.scans)) == ("青禾工程队", Money.yuan(88_000), 1)
    assert delivery.text == "坡道完工"
    assert 'alt="单据照片，点击放大"' in staff.open("finance").html


def test_later_papers_are_prefilled_and_ignored_if_untouched(approved, staff):
    papers.record(approved, papers.ramp(approved)[0])
    page = staff.open()
    values = page.form("/papers").values
    assert (values["contract1-party"], values["contract1-amount"]) == (papers.FIRM, "88000.00")
    assert staff.type(page, status=422).refusal == "no_paper_chosen"


def test_an_invoice_fills_in_its_payment(approved, staff):
    page = staff.type(
        staff.open(), payment1={"day": approved.today(), "scans": (BytesIO(invoices.xml()), "发票.xml")}
    )
    assert (page.form("/papers").values["payment1-lines-0-amount"], stored(approved)) == ("4000.00", [])
    staff.type(page, payment1={"scans": []})
    (payment,) = stored(approved)
    assert (payment.party, payment.amount) == ("青禾1号工程有限公司", Money.yuan(4_000))
    assert [line.invoice_number for line in payment.lines] == [invoices.NUMBER]


def test_a_page_with_thousands_of_fields_is_saved(approved, staff):
    row = {"seller": "街坊商店", "amount": "10", "day": approved.today(), "share": "5"}
    claim = {
        f"lines-{number}-{name}": value
        for number in range(40)
        for name, value in (row | {"invoice_number": f"{700_100 + number}"}).items()
    }
    claims = {f"reimbursement{number}": claim | {"scans": []} for number in range(1, 16)}
    staff.type(staff.open(), "draft", delivery1={}, **claims)
    assert sum(len(paper.lines) for paper in stored(approved)) == 600


def test_a_draft_is_kept_edited_and_deleted(approved, staff):
    signer = str(approved.as_("officer").id)
    change = {"amount": "500", "is_reduction": "y", "signers": signer, "outsiders": "刘工、Li Ming"}
    page = staff.type(staff.open(), "draft", change1=change, delivery1={"text": "待完工", "scans": []})
    assert "尚未提交的草稿" in page.text
    change, delivery = stored(approved)
    assert (change.day, change.entered_at) == (None, None)

    page = staff.open(query=f"?draft={change.id}")
    staff.type(page, change1={"day": approved.today(), "text": "取消扶手", "scans": []})
    staff.visits.presses("worker1", staff.open(), f"/drafts/{delivery.id}/delete")
    (change,) = stored(approved)
    assert (change.amount, len(change.scans)) == (Money.yuan(-500), 1)
    assert [signer.name for signer in change.signers] == ["", "刘工", "Li Ming"]
    assert change.entered_at is not None


def test_a_paper_changed_after_it_was_shown_is_not_confirmed(approved, staff):
    (payment,) = papers.enter(approved, papers.paper(approved, "payment", yuan=100))
    shown = staff.open("finance")
    staff.type(staff.open(query=f"?draft={payment.id}"), payment1={"amount": "9000", "scans": []})
    page = staff.confirm(shown, status=409)
    assert page.refusal == "changed_since_shown"
    assert "¥9,000.00" in page.text
    assert stored(approved)[0].confirmed_at is None


def test_an_administrator_is_told_who_can_confirm_instead_of_being_offered_it(approved, staff):
    papers.enter(approved, papers.paper(approved, "payment", yuan=100))
    assert 'id="confirm"' in staff.open("finance").html
    make_administrator(approved, "finance")
    page = staff.open("finance")
    assert 'id="confirm"' not in page.html
    assert "可请其中一位登录核对" in page.text


def test_returned_papers_become_drafts_with_the_reason(approved, staff):
    papers.enter(approved, papers.paper(approved, "payment", yuan=100))
    staff.confirm(staff.open("finance"), reason="金额与原件不符", **{"return": "1"})
    assert "已退回：金额与原件不符" in staff.open().text
    assert "金额与原件不符" in staff.visits.sees("worker1", "/letters")
    assert stored(approved)[0].entered_at is None


def test_a_wrong_paper_is_replaced_by_two_people(approved, staff):
    papers.record(approved, papers.paper(approved, "payment", yuan=6_200))
    page = staff.open(query="?correct=1")
    staff.type(page, reason="数字抄反了", payment1={"amount": "2600", "scans": []})
    assert load_standing(approved.project.id).paid == Money.yuan(6_200)

    page = staff.open("finance")
    _withdrawal, replacement = page.form("/confirm").values["paper"]
    assert staff.confirm(page, status=409, paper=replacement).refusal == "paper_still_counts"
    assert "已撤回 · 数字抄反了" in staff.confirm(page).text
    assert load_standing(approved.project.id).paid == Money.yuan(2_600)


def test_a_paper_is_withdrawn_without_a_replacement(approved, staff):
    papers.record(approved, papers.paper(approved, "payment", yuan=6_200))
    staff.type(staff.open(query="?correct=1"), "withdraw", reason="属于另一个项目")
    staff.confirm(staff.open("finance"))
    assert load_standing(approved.project.id).paid == Money(0)


@pytest.mark.each_database
def test_a_second_correction_is_shown_the_first_and_keeps_what_was_typed(approved, staff):
    papers.record(approved, papers.paper(approved, "payment", yuan=600))
    first, second = staff.open("officer", "?correct=1"), staff.open(query="?correct=1")
    staff.type(first, who="officer", reason="少抄了十元", payment1={"amount": "610"})
    yesterday = approved.today() - timedelta(days=1)
    page = staff.type(second, status=409, reason="日期抄错", payment1={"day": yesterday})
    pending = queries.find_replacement(queries.get_by_number(approved.project.id, 1).id)
    assert page.refusal == "changed_since_shown"
    assert all(words in page.text for words in ("少抄了十元", "¥610.00"))
    assert (pending.amount, len(pending.scans)) == (Money.yuan(610), 2)

    staff.type(page, reason=page.form("/papers").values["reason"], payment1={"amount": "610", "scans": []})
    assert "已被他人改动" in staff.visits.sees("officer", "/letters")
    staff.confirm(staff.open("finance"))
    replacement, withdrawal = (queries.get_by_number(approved.project.id, n) for n in (2, 1))
    assert (replacement.day, replacement.amount, len(replacement.scans)) == (yesterday, Money.yuan(610), 2)
    assert queries.find_withdrawal(withdrawal.id).text == "日期抄错"


@pytest.mark.each_database
def test_of_a_racing_correction_and_withdrawal_only_one_is_saved(approved, staff, app):
    (wrong,) = papers.record(approved, papers.paper(approved, "payment", yuan=600))
    wrong_id = wrong.id

    def prepare(who, **typed):
        form, browser = staff.open(who, "?correct=1").form("/papers"), staff.visits.browser(who)
        return lambda: browser.post(form.action, data=form.values | typed).status_code

    correct = prepare("officer", button="enter", reason="少抄了十元", **{"payment1-amount": "610"})
    statuses = run_concurrently(app, [correct, prepare("worker1", button="withdraw", reason="属于别的项目")])
    assert sorted(statuses) == [303, 409]
    assert (queries.find_replacement(wrong_id) is not None) is (statuses[0] == 303)


def test_a_correction_whose_replacement_was_dropped_meanwhile_keeps_the_first_scan(approved, staff):
    papers.record(approved, papers.paper(approved, "payment", yuan=600))
    staff.type(staff.open(query="?correct=1"), reason="抄错", payment1={"amount": "610", "scans": []})
    page = staff.open(query="?correct=1")
    staff.type(staff.open("officer", "?correct=1"), "withdraw", who="officer", reason="属于别的项目")
    page = staff.type(page, status=409, reason="抄错", payment1={"amount": "620", "scans": []})
    assert "属于别的项目" in page.text
    staff.type(page, reason="抄错", payment1={"scans": []})
    assert [paper.amount for paper in stored(approved) if paper.replaces_id] == [Money.yuan(620)]


def test_a_paper_whose_scan_is_lost_is_confirmed_only_with_a_new_one(approved, staff):
    (payment,) = papers.enter(approved, papers.paper(approved, "payment", yuan=100))
    locate_part(db.session.get_one(File, payment.scans[0].file_id).token, "document").unlink()
    page = staff.confirm(staff.open("finance"), status=409)
    assert page.refusal == "paper_scan_lost"
    staff.confirm(page, reason="原件打不开", **{"return": "1"})
    page = staff.type(staff.open(query=f"?draft={payment.id}"), status=422, payment1={})
    assert "第1个文件已丢失" in page.errors
    staff.type(page, payment1={"kept_scans": [], "scans": []})
    staff.confirm(staff.open("finance"))
    assert load_standing(approved.project.id).paid == Money.yuan(100)


def test_only_used_sections_count_towards_the_limit_which_is_explained(approved, staff):
    payments = {f"payment{number}": {"text": "讲课费", "scans": []} for number in range(1, 40)}
    page = staff.type(staff.open(), "payment", **payments)
    assert "payment40-text" in page.form("/papers").values
    page = staff.type(page, "payment", payment40={"text": "讲课费", "scans": []})
    assert "一次最多录入40份单据" in page.errors
    staff.type(page, "draft")
    assert len(stored(approved)) == 40


def test_the_actions_refuse_steps_on_screen_too(works):
    works.to_execution()
    papers.record(works, papers.paper(works, "payment", yuan=100))
    until = works.today() + timedelta(days=9)
    with pytest.raises(Refused, match="project_on_paper"), begin_write() as now:
        pause_actions.suspend(works.as_("officer"), works.project, "连日下雨", until, now)


def test_steps_on_screen_end_with_the_first_paper(approved, staff, pages):
    assert pages.offers("officer", "/procure")
    papers.record(approved, papers.paper(approved, "payment", yuan=100))
    assert not pages.offers("officer", "/procure")
    assert pages.offers("officer", "/papers")
    assert (
        staff.visits.sees("officer", f"/projects/{approved.code}/procure", 409).refusal == "project_on_paper"
    )
