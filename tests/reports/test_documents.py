"""The ledger, register, reports and dossier explain variations, recoveries, reimbursements and corrections."""

import csv
import re
from dataclasses import replace
from datetime import timedelta
from decimal import Decimal
from io import BytesIO, StringIO
from zipfile import ZipFile

import pytest
from docx import Document
from execution.money.funds.test_budget_cuts import CUT, record_cut
from execution.money.funds.test_income_reversals import reverse_latest_income
from openpyxl import load_workbook
from pypdf import PdfReader

from builders.corrections import CorrectionForms
from builders.old_purchases import accept_purchase, release_claim, store_purchase
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.tables import tables
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.execution.imported.ledger_parser import read_ledger
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.news import list_news
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.reports.review.glance import load_findings
from micro_projects.supervision.audits import sample_actions
from micro_projects.supervision.audits.actions import open_audit
from micro_projects.tables import Choices
from micro_projects.web.formatting import day
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LEDGER, REGISTER = "/reports/QH/2026/ledger.xlsx", "/reports/QH/findings"
HEX_DIGITS = re.compile("[0-9a-f]{32}")


@pytest.fixture
def works(inside, clock, founded, request):
    builder = Works(inside, clock, founded)
    builder.begin(getattr(request, "param", Ruleset()))
    builder.oversee()
    return builder


@cached_state
def pay_varied_contract(works):
    """Pay a contract of ¥14,000 with a variation of ¥1,000, then recover ¥200 of a finding's ¥3,000.25."""
    works.to_execution(amount=14_000).paid("advance", 4_000)
    pages = ProjectPages(works)
    pages.vary(1_000)
    pages.press("officer", "/variation")
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 8_000, 2)
    visits = Visits(works.app, works.clock)
    url = visits.sends(
        "auditor",
        f"/findings/new/project/{works.code}?payment=2",
        severity="serious",
        text="多计工程量。实测比结算少十二米。",
        amount="3000.25",
        office="contractor",
        others="worker",
        deadline=str(works.today() + timedelta(days=60)),
    )
    visits.presses("finance", url, "/recovery", amount="200", reference="HD-1")
    for login in ("contractor1", "worker1", "finance"):
        visits.presses(login, url, "/answer", text="已经重新测量。")
    return works


def download(works, path, login=""):
    return CorrectionForms(works).read(path, login).file


def read_first_row(works, path):
    sheet = load_workbook(BytesIO(download(works, path))).active
    return {
        heading.value: cell.hyperlink.target if cell.hyperlink else cell.value
        for heading, cell in zip(sheet[3], sheet[4], strict=True)
    }


def read_table(works, name):
    return list(
        csv.DictReader(StringIO(download(works, f"/open-data/FT-LH/2026/{name}.csv").decode("utf-8-sig")))
    )


def read_dossier(works):
    return read_pdf(download(works, f"/projects/{works.code}/dossier.pdf"))


def read_pdf(body):
    pages = PdfReader(BytesIO(body)).pages
    return "".join("".join(page.extract_text().split()) for page in pages)


@pytest.mark.each_database
def test_the_ledger_explains_a_variation_and_a_recovery_and_can_be_imported(works):
    row = read_first_row(pay_varied_contract(works), LEDGER)
    assert (
        " ".join(list(row)[8:18])
        == "承接单位 立项日期 验收日期 立项金额 合同金额 累计安排 已拨付 质保金 结余退回 已立项待支付"
    )
    assert (row["合同金额"], row["变更金额"], row["变更后合同金额"]) == (14_000, 1_000, 15_000)
    assert (row["已拨付"] + row["质保金"], row["已追回"], row["结余退回"]) == (14_800, 200, 0)
    assert row["累计安排"] - 14_800 == row["累计退回"] == row["其他退回"] + 200

    ledger = read_ledger(download(works, LEDGER), Choices())
    assert ledger.read.faults == []
    (entry,) = ledger.entries
    assert (entry.line.contracted, entry.line.paid) == (Money.yuan(15_000), Money.yuan(row["已拨付"]))


def test_a_recovery_is_a_negative_payment_until_it_is_reversed(works, tmp_path):
    *_, recovery = payments = read_table(pay_varied_contract(works), "payments")
    (project,) = read_table(works, "projects")
    assert (recovery["kind"], recovery["net_cny"], recovery["finding"]) == (
        "recovery",
        "-200.00",
        f"{works.code}-F1",
    )
    assert sum(Decimal(row["net_cny"]) for row in payments) == Decimal(project["paid_cny"])
    assert recovery["repaid_cny"] == "200.00"
    for column in ("paid_cny", "stands_cny"):  # programs written for 1.1.0 subtract repayments themselves
        assert sum(Decimal(row[column]) for row in payments) - 200 == Decimal(project["paid_cny"])
    assert project["recovered_cny"] == "200.00"
    as_released = replace(export.dataset(works.founded.place(), 2026), version=Version.V0_2)
    assert [row["number"] for row in tables.rows(as_released, "payments")] == [1, 2, 3]

    month = f"{works.today():%Y-%m}"
    works.pass_days(31)
    reverse_latest_income(works)
    assert read_table(works, "payments")[-1]["net_cny"] == "0.00"
    assert [read_first_row(works, LEDGER + query)["已追回"] for query in (f"?month={month}", "")] == [200, 0]
    CorrectionForms(works).assert_sound(tmp_path)


@pytest.mark.each_database
def test_a_closed_finding_shows_its_addressees_deadline_and_unrecovered_money(works):
    row = read_first_row(pay_varied_contract(works), f"{REGISTER}.xlsx")
    assert row["责任方"] == "承接单位；社区工作者；财务"
    assert row["下一步期限"].date() < row["期限"].date() == works.today() + timedelta(days=60)

    visits, url = Visits(works.app, works.clock), f"/findings/{works.code}-F1"
    visits.presses("auditor", url, "/review", outcome="close", text="余款另案追缴。")
    for path in (url, f"{REGISTER}?status=unrecovered"):
        text = visits.sees("", path)
        for expected in ("¥2,800.25", "已办结，有款项尚未追回", row["责任方"]):
            assert expected in text
    oversight = works.app.url_map.bind("").build("oversight.project", {"code": works.code})
    assert "¥2,800.25" in visits.sees("", oversight)
    assert load_findings([works.project.id]) == {works.code: [2]}  # closing does not clear the auditor's grid
    closed = read_first_row(works, f"{REGISTER}.xlsx")
    assert (closed["尚未追回"], closed["期限"]) == (2_800.25, row["期限"])
    assert "复查意见：余款另案追缴。" in closed["答复和复查"]
    assert read_table(works, "findings")[0]["outstanding_cny"] == "2800.25"

    visits.presses("finance", url, "/recovery", amount="2800.25", reference="HD-2")
    assert "暂无发现事项" in visits.sees("", f"{REGISTER}?status=unrecovered")


@pytest.mark.parametrize("name", ["annual", "audit"])
def test_reports_have_the_structure_and_typography_of_an_official_report(works, name):
    report = Document(
        BytesIO(download(pay_varied_contract(works), f"/reports/QH/2026/{name}.docx", "auditor"))
    )
    page, styles = report.sections[0], {paragraph.text: paragraph.style for paragraph in report.paragraphs}
    margins = (page.top_margin, page.bottom_margin, page.left_margin, page.right_margin)
    assert [round(margin.mm) for margin in margins] == [37, 35, 28, 26]
    assert page.even_page_footer.part.element.xpath("//w:fldSimple/@w:instr") == ["PAGE"]
    for text, font in (
        ("一、总体情况", "SimHei"),
        (f"（一）{works.project.title}：多计工程量", "KaiTi"),
        ("特此报告。", "FangSong"),
        ("附件1", "SimHei"),
    ):
        assert (styles[text].element.xpath(".//w:rFonts/@w:eastAsia"), styles[text].font.size.pt) == (
            [font],
            16,
        )
    assert "逾期0条。涉及金额3,000.25元，已追回200.00元，尚未追回2,800.25元。" in "".join(styles)
    assert f"{works.project.title}\n{works.code}" in [table.cell(1, 1).text for table in report.tables]


def read_word_tables(report):
    tables = ([[cell.text for cell in row.cells] for row in table.rows] for table in report.tables)
    return {headings[0]: rows for headings, *rows in tables}


@pytest.mark.each_database
def test_the_annual_report_reconciles_a_cut_and_returns_to_the_fen(works):
    visits = Visits(pay_varied_contract(works).app, works.clock)
    record_cut(visits, "3000.01")
    visits.presses("district", CUT, "/confirm")
    report = Document(BytesIO(download(works, "/reports/QH/2026/annual.docx")))
    found = read_word_tables(report)
    *rows, total = found["资金来源"]
    assert [row[:2] for row in rows if row[0]] == [["年初拨款", "2,000,000.00"], ["资金调减", "-3,000.01"]]
    assert rows[-1][2:] == ["未安排", "1,982,199.99"]
    assert total == ["合计", "1,996,999.99"] * 2
    assert found["序号"][-1][5:8] == ["19,000.00", "4,200.00", "14,800.00"]
    assert ["资金调减", "1", "3,000.01"] in found["类别"]
    (cut,) = [row for row in found["日期"] if row[1] == "资金调减"]
    assert cut[3:5] == [works.as_(login).name for login in ("finance", "district")]
    for sentence in ("调减后为1,996,999.99元", "安排给项目14,800.00元", "均未收到异议"):
        assert sentence in report.element.xml


@pytest.mark.each_database
def test_the_dossier_names_payee_invoice_and_signers_and_lists_what_is_missing(works):
    public = read_dossier(pay_varied_contract(works))
    invoice = project_queries.payment(works.project.id, 1).invoice_number
    for fact in (
        "收款方青禾1号工程有限公司",
        f"发票号码{invoice}",
        "申请付款姓名不公开",
        f"核对{works.as_('worker1').name}",
        f"拨付{works.as_('finance').name}",
        f"定标人{works.as_('officer').name}",
        f"验收确认人{works.as_('officer').name}",
        "验收共同签署人",
    ):
        assert fact in public
    assert "更正前" not in public
    for text in (public, CorrectionForms(works).open("", "/dossier").text):
        assert "第1号付款申请的发票" in text
        assert "合同的签章文本" in text
    with ZipFile(BytesIO(download(works, f"/projects/{works.code}/dossier.zip", "finance"))) as archive:
        assert f"申请付款{works.as_('contractor1').name}" in read_pdf(archive.read("dossier.pdf"))


def test_an_audit_report_counts_the_sampled_items_that_nobody_examined(works):
    pay_varied_contract(works).pass_days(1)
    db.session.rollback()
    with begin_write() as now:
        dates = [works.today() + timedelta(days=days) for days in (-300, -1, 30)]
        audit = open_audit(works.as_("auditor"), works.founded.place(), "年度审计", "有无多付？", *dates, now)
        sample_actions.sample(works.as_("auditor"), audit, "payments", 2, now)
    samples = Document(BytesIO(download(works, f"/audits/{audit.code}/report.docx", "auditor"))).tables[0]
    assert [row.cells[-1].text for row in samples.rows] == ["尚未核查", "2"]


@pytest.mark.parametrize("works", [Ruleset(procedure="simplified", by_kind=True)], indirect=True)
def test_a_reimbursed_worker_is_no_contractor_and_the_archive_names_the_receipt(works):
    forms = CorrectionForms(works.born(Money.yuan(6_000), "service"))
    store_purchase(works)
    assert "购买方未核对" in forms.open("officer", "/payments/1").text
    release_claim(accept_purchase(works))
    row = read_first_row(works, LEDGER)
    assert (row["承接单位"], row["报销人"]) == (None, works.as_("worker1").name)
    assert read_table(works, "payments")[0]["payee_type"] == "reimbursed_staff"
    texts = {tail: forms.open("", tail).text for tail in ("", "/payments", "/payments/1", "/acceptance")}
    texts["dossier"] = read_dossier(works)
    assert not [
        (name, found)
        for name, text in texts.items()
        for found in re.findall(".{0,9}(?<!没有)承接单位.{0,9}", text)
    ]
    assert not HEX_DIGITS.search(texts["dossier"])
    with ZipFile(BytesIO(download(works, f"/projects/{works.code}/dossier.zip", "worker1"))) as archive:
        assert re.search(r"protected/\d{3}-\d{8}-第1号请款-票据-0*120034\.jpg", " ".join(archive.namelist()))

    form = f"/findings/new/project/{works.code}"
    Visits(works.app, works.clock).sends(
        "auditor", form, severity="defect", text="少一箱", office="contractor"
    )
    assert read_first_row(works, f"{REGISTER}.xlsx")["责任方"] == "社区工作者"


def test_correction_of_no_amount_is_only_counted_in_the_annual_report(works):
    forms = CorrectionForms(works.to_execution(amount=15_000))
    forms.correct("officer", works.code, "contract", {"number": "HT-2026-009"})
    forms.confirm("finance", works.code)
    annual, audit = (
        Document(BytesIO(download(works, f"/reports/QH/2026/{name}.docx", "auditor"))).element.xml
        for name in ("annual", "audit")
    )
    assert "另有1处记录已公开更正" in annual
    assert ["例外事项明细表" in report for report in (annual, audit)] == [False, True]


def test_exports_show_a_corrected_contract_with_a_link_to_its_history(works, tmp_path):
    forms = CorrectionForms(works.to_execution(amount=15_000))
    history = f"http://127.0.0.1/corrections/{works.code}"
    forms.correct("officer", works.code, "contract", {"amount": "15500"})
    assert read_first_row(works, LEDGER)["更正记录"] is None
    assert read_table(works, "projects")[0]["corrections_url"] == ""
    forms.confirm("finance", works.code)
    row, (project,) = read_first_row(works, LEDGER), read_table(works, "projects")
    assert (row["合同金额"], row["更正记录"]) == (15_500, history)
    assert (project["contract_cny"], project["corrections_url"]) == ("15500.00", history)
    assert history in Document(BytesIO(download(works, "/reports/QH/2026/annual.docx"))).element.xml
    dossier = read_dossier(works)
    assert history in dossier
    assert "合同¥15,500.00" in dossier
    assert f"同意人{works.as_('finance').name}" in dossier
    assert "盐" not in dossier
    assert not HEX_DIGITS.search(dossier)
    forms.assert_sound(tmp_path, works.code)

    row = read_first_row(works.replaced(), LEDGER)
    assert (row["合同金额"], row["提前结束的合同"]) == (None, 15_500)


def test_checkers_are_told_of_a_delivery_without_the_photo_that_its_contract_requires(works):
    works.to_execution().delivered(1)
    pages = CorrectionForms(works)
    for page in (
        pages.open("officer", "/delivery").text,
        pages.sign_in("auditor").get(f"/audit/projects/{works.code}").text,
    ):
        assert "合同要求节点“第1步”附照片" in page
        assert "“第2步”附照片" not in page
        assert "未发现异常" not in page


def test_news_gives_the_day_on_which_the_start_was_recorded(works):
    works.to_execution()
    assert project_queries.contract(works.project.id).starts_on > works.today()
    assert list_news(works.project)[0]["when"] == f"{day(works.today())}登记"


@pytest.mark.parametrize("works", [Ruleset(by_kind=True)], indirect=True)
def test_contract_without_retention_is_not_said_to_have_repaid_it(works):
    works.born(kind="service").registered().procuring().quoted().awarded().contracted().executing()
    page = CorrectionForms(works).open("", "/warranty").text
    assert "不留质保金" in page
    assert "付清" not in page
