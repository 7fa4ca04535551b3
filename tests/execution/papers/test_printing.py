"""Forms are filled from the project and its papers, and printing saves their draft."""

import re
from dataclasses import replace
from io import BytesIO

import pytest
from execution.papers.test_pile import Desk, shoot

from builders import invoices, papers
from builders import word_files as word
from builders.paper_pages import PaperPages
from builders.pictures import picture
from builders.proposals import TEXT
from micro_projects.execution.papers import queries, sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.queries import find_code
from micro_projects.execution.papers.printing.rules import FORMS, ONLY_UPLOADED
from micro_projects.execution.papers.sheet_models import PrintedSheet
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.hookspecs import proposal_approved
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
TEMPLATE = "/c/FT-LH/form-templates/application"


@pytest.fixture
def staff(approved):
    return PaperPages(approved)


def stored(works, kind):
    db.session.rollback()
    return queries.list_papers(Paper.project_id == works.project.id, Paper.kind == kind)


def offered(staff):
    shown = staff.open().html.partition('id="print"')[2].partition("<details")[0]
    return [link.partition('"')[0] for link in shown.split("/forms/")[1:]]


def test_a_comparison_is_typed_once(approved, staff):
    assert offered(staff) == ["application", "comparison"]
    assert "中选单位：请填写此项" in staff.prepare("comparison", status=422).errors
    bids = {"lines-0-seller": "北岭市政", "lines-0-amount": "91000", "lines-1-seller": "南山建设"}
    form = staff.print(
        "comparison", party=papers.FIRM, amount="88000.5", **bids, **{"lines-1-amount": "89500"}
    )
    (draft,) = stored(approved, "comparison")
    assert (draft.day, draft.entered_at, word.read_codes(form)) == (None, None, [find_code(draft)])
    text = word.read_text(form)
    assert f"|1|{papers.FIRM}|88,000.50|中选|2|南山建设|89,500.00||3|北岭市政|91,000.00|" in text
    assert "捌万捌仟元伍角整" in text
    assert "小区无障碍坡道" in text

    assert word.read_codes(staff.print("comparison")) == word.read_codes(form)
    staff.type(staff.open(query=f"?draft={draft.id}"), comparison1={"day": approved.today()})
    (entered,) = stored(approved, "comparison")
    assert (entered.amount, len(entered.lines)) == (Money(88_000_50), 3)
    assert (
        staff.visits.sees("worker1", f"{staff.forms}/comparison/file?draft={draft.id}", 404).refusal
        == "no_draft"
    )


def test_the_balance_and_the_final_account_follow_from_earlier_papers(approved, staff):
    papers.record(approved, *papers.ramp(approved)[:-2])
    assert offered(staff) == ["application", "payment", "account"]
    text = word.read_text(staff.print("payment"))
    (_advance, balance) = stored(approved, "payment")
    assert (balance.party, balance.amount, balance.withheld) == (
        papers.FIRM,
        Money.yuan(64_780),
        Money.yuan(2_820),
    )
    assert "|此前已付|26,400.00|付后累计|91,180.00|" in text

    text = word.read_text(staff.print("account"))
    assert "|付款合计|26,400.00|尚未支付|64,780.00|质保金|2,820.00|" in text
    assert "玖万肆仟元整|¥94,000.00" in text


def test_an_uploaded_invoice_fills_in_a_reimbursement(staff):
    page = staff.prepare("reimbursement", party="李明", scans=(BytesIO(invoices.xml()), "发票.xml"))
    text = word.read_text(staff.print("reimbursement", page=page))
    assert f"|{invoices.NUMBER}|4,000.00|" in text
    assert "肆仟元整" in text


def test_the_amount_is_the_total_of_all_receipts_however_many_rows_were_added(approved, staff):
    def row(number, yuan):
        cells = {"seller": "街坊商店", "day": approved.today().isoformat(), "amount": yuan}
        return {f"lines-{number}-{name}": value for name, value in cells.items()}

    page = staff.prepare("reimbursement", button="reimbursement1", party="李明", **{"lines-0-amount": "100"})
    assert not page.errors
    text = word.read_text(staff.print("reimbursement", page=page, **row(0, "100"), **row(1, "20.05")))
    assert "壹佰贰拾元零伍分|¥120.05" in text


def test_photographs_are_printed_but_are_not_the_signed_acceptance(approved, staff):
    form = staff.print(
        "acceptance", scans=[(BytesIO(picture(size=(600, n))), "现场.jpg") for n in (400, 800)]
    )
    assert sum(name.endswith(".jpg") for name in word.read_parts(form)) == 2
    page = staff.open(query=f"?draft={stored(approved, 'acceptance')[0].id}")
    signed = {"day": approved.today(), "is_passed": "yes"}
    assert "请上传单据" in staff.type(page, status=422, acceptance1=signed | {"scans": []}).errors
    staff.type(page, acceptance1=signed)
    assert len(stored(approved, "acceptance")[0].scans) == 3


def test_printing_a_returned_paper_again_loses_nothing(approved, staff):
    papers.enter(approved, papers.paper(approved, "acceptance", outsiders=["刘工"], is_passed=False))
    staff.confirm(staff.open("finance"), reason="缺盖章", **{"return": "1"})
    form = staff.print("acceptance")
    (paper,) = stored(approved, "acceptance")
    assert (paper.day, paper.is_passed, len(paper.signers), len(paper.scans)) == (
        approved.today(),
        False,
        4,
        1,
    )
    assert len([name for name in word.read_parts(form) if "/media/" in name]) == 1


def test_a_draft_that_changed_is_not_printed_under_its_old_code(approved, staff):
    staff.print("payment", party="街坊商店", amount="100")
    query = f"?draft={stored(approved, 'payment')[0].id}"
    staff.type(staff.open(query=query), "draft", payment1={"amount": "900", "scans": []})
    staff.visits.sees("worker1", f"{staff.forms}/payment/file{query}", 302)


def test_an_application_has_the_proposal_and_its_notices(works):
    proposal = works.selected(replace(TEXT, problem="台阶太高。" * 600))
    with begin_write() as now:
        proposal_approved.emit(proposal, works.as_("officer"), now)
    works.code = proposal.code
    text = word.read_text(PaperPages(works).print("application"))
    assert f"台阶太高……（全文见提案{proposal.code}）|项目内容|{TEXT.wish}|" in text
    assert re.search(r"日提议公开。.*日商议公开。", text)


def test_a_signed_application_changes_nothing_and_may_precede_approval(approved, staff):
    day = approved.project.born_at.date().replace(year=2020)
    papers.record(approved, papers.paper(approved, "application", day))
    assert approved.project.state == "funded"
    assert offered(staff) == ["comparison"]
    assert "日期早于立项" not in staff.open().text


def test_the_upload_says_when_the_code_cannot_go_where_it_was_asked_for(staff):
    def upload(url, place):
        body = word.build(word.paragraph("{{项目名称}}", xml=place))
        staff.visits.presses("worker1", url, url, file=(BytesIO(body), "表.docx"))
        return staff.visits.opens("worker1", url).text

    small = word.text_box(word.paragraph("{{二维码}}"), "width:25mm;height:12mm")
    assert "二维码将另印在空白处" in upload(TEMPLATE, small)
    assert len(word.read_codes(staff.print("application"))) == 1
    assert "data-code-fault" not in upload(TEMPLATE, word.runs("{{二维码}}"))
    assert "data-code-fault" not in upload(TEMPLATE.replace("application", "cover"), small)


def test_an_office_uses_its_own_template_and_returns_to_ours(staff):
    def upload(who, path, title, status=200):
        body = word.build(word.paragraph(title, "{{项目", "名称}}{{立项金额大写}}{{项目地点}}"))
        return staff.visits.presses(who, path, path, status, file=(BytesIO(body), "申报表.docx"))

    page = upload("officer", TEMPLATE.replace("FT-LH", staff.works.project.path.split("/")[-3]), "街道：")
    assert "街道：幸福里小区加装无障碍坡道玖万元整" in page.text
    assert "项目地点 是否应为：" in page.text
    assert word.read_text(staff.print("application")) == "|街道：小区无障碍坡道玖万元整"

    upload("worker1", TEMPLATE, "社区：")
    refused = staff.visits.presses("worker1", TEMPLATE, TEMPLATE, 422, file=(BytesIO(b"text"), "表.doc"))
    assert "另存为" in refused.errors
    form = staff.print("application")
    assert word.read_text(form).startswith("|社区：")
    assert len(word.read_codes(form)) == 1
    download = staff.visits.browser("worker1").get
    assert "{{项目名称}}" in word.read_text(download(f"{TEMPLATE}/current.docx").data)
    assert "项目申报表" in word.read_text(download(f"{TEMPLATE}/standard.docx").data)
    assert "社区：幸福里" in word.read_text(download(f"{TEMPLATE}/example.docx").data)

    staff.visits.presses("worker1", TEMPLATE, "/delete")
    assert word.read_text(staff.print("application")).startswith("|街道：")
    staff.visits.sees("worker1", page.path, 403)
    staff.visits.sees("resident01", f"{staff.forms}/application/file", 403)


def test_the_confirmer_sees_what_changed_after_any_printing(approved, staff):
    staff.print("reimbursement", party="李明", amount="30")
    query = f"?draft={stored(approved, 'reimbursement')[0].id}"
    again = staff.visits.opens(papers.TYPIST, f"{staff.forms}/reimbursement{query}")
    staff.print("reimbursement", page=again, amount="80")
    staff.type(staff.open(query=query), reimbursement1={"day": approved.today()})
    page = staff.open(papers.CONFIRMER)
    assert re.findall("打印后改过 (.*?)。", page.text) == ["报销金额：曾打印为“¥30.00”，现在填的是“¥80.00”"]
    staff.confirm(page)
    assert {sheet.version for sheet in db.session.query(PrintedSheet)} == {""}


def test_forms_signed_at_one_sitting_agree_and_ask_for_nothing_twice(approved, staff):
    staff.print("application", sheet={"breakdown": "坡道12米，每米7,000元", "schedule": "5月"})
    staff.print("comparison", party=papers.FIRM, amount="84000")
    refused = staff.prepare("acceptance", status=422, sheet={"delivered_on": "昨天"})
    assert "尚未录入合同" in refused.text
    text = word.read_text(
        staff.print("acceptance", sheet={"delivered_on": "2026-05-09", "delivered": "已建成"})
    )
    for said in ("|84,000.00|", "|2026年5月9日|", "|坡道12米，每米7,000元|", "|已建成|"):
        assert said in text
    invoice = {"lines-0-invoice_number": "0012345", "lines-0-day": "2026-05-10", "lines-0-amount": "84000"}
    text = word.read_text(staff.print("payment", **invoice))
    assert f"|{papers.FIRM}|2026-05-10|0012345|84,000.00|" in text
    text = word.read_text(staff.print("account"))
    assert "|验收日期|见验收单|" in text
    assert "|付款合计|0.00|尚未支付|84,000.00|" in text


def test_an_activity_has_its_own_acceptance(approved, staff):
    approved.born(Money.yuan(3_000), "service", "resident02", title="中秋游园")
    text = word.read_text(staff.print("acceptance", sheet={"delivered_on": "2026-05-09", "attendance": "86"}))
    assert "|举办日期|2026年5月9日|参加人数|86|" in text
    assert "质保期" not in text


TYPED = {
    "comparison": {"party": papers.FIRM, "amount": "88000"},
    "change": {"text": "增加排水沟", "amount": "800"},
    "handover": {"maintainer": "小区物业"},
    "payment": {"amount": "1000"},
    "reimbursement": {"party": "李明", "amount": "30"},
    "release": {"party": papers.FIRM, "amount": "100"},
}


def record_contract(works, party=papers.FIRM):
    return papers.record(works, papers.paper(works, "contract", yuan=40_000, party=party))[0]


def bring_back(works, kind, **typed):
    """Upload a printed form, add what is written by hand, and return what its confirmer is told has changed."""
    draft, desk = stored(works, kind)[-1], Desk(works)
    signed = {"day": works.today().isoformat(), "signers": works.as_("officer").id, "is_passed": "yes"}
    desk.press(desk.upload(shoot(find_code(draft))), "enter", {draft: signed | typed})
    assert draft.entered_at
    return sheets.describe_changes([draft])[draft.id]


@pytest.mark.parametrize("kind", [kind for kind in FORMS if kind not in ONLY_UPLOADED])
def test_a_form_that_was_only_dated_and_signed_has_not_changed(approved, staff, kind):
    record_contract(approved)
    papers.record(approved, papers.paper(approved, "payment", yuan=9_000, withheld=300))
    staff.print(kind, **TYPED.get(kind, {}))
    assert bring_back(approved, kind) == []


def test_a_contract_that_was_entered_after_printing_is_no_change(approved, staff):
    staff.print("change", **TYPED["change"])
    record_contract(approved)
    assert bring_back(approved, "change") == []


def test_a_change_that_was_moved_to_another_contract_is_shown(approved, staff):
    first, second = record_contract(approved), record_contract(approved, "南山建设")
    staff.print("change", deal=first.deal, **TYPED["change"])
    (line,) = bring_back(approved, "change", deal=second.deal)
    assert f"曾打印为“{papers.FIRM}”，现在填的是“南山建设”" in line


def test_a_payment_form_shows_an_award_that_was_made_on_screen(works):
    works.born().registered(1).procuring().quoted().awarded()
    assert "中选金额|16,000.00|" in word.read_text(PaperPages(works).print("payment", amount="4000"))
