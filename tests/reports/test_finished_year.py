"""Reports and dossiers on a year that went through the whole procedure."""

import hashlib
from datetime import timedelta
from io import BytesIO
from zipfile import ZipFile

import pytest
from docx import Document
from openpyxl import load_workbook
from pypdf import PdfReader
from sqlalchemy import func, select

from micro_projects.community.files.models import File
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.writer import current_log
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.extensions import db
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits.actions import open_audit
from micro_projects.supervision.audits.flags.unmask_models import Unmasking
from micro_projects.web.formatting import money
from micro_projects.web.transactions import begin_write
from support import axe
from support.founded import PASSWORD
from support.plain_sql import sql

pytestmark = [pytest.mark.played, pytest.mark.xdist_group("played")]
CODE = "FT-LH-2026-001"


def sign_in(app, login):
    client = app.test_client()
    client.post("/sign-in", data={"login": login, "password": PASSWORD})
    return client


def read_dossier(client):
    pages = PdfReader(BytesIO(client.get(f"/projects/{CODE}/dossier.pdf").data)).pages
    return "".join("".join(page.extract_text().split()) for page in pages)


def read_draft(response):
    return "".join(Document(BytesIO(response.data)).element.xpath("//w:t/text()"))


def test_report_totals_match_ledger_exactly(inside, client):
    paid = db.session.scalar(select(func.sum(LedgerAccount.balance)).where(LedgerAccount.kind == "paid"))
    *_, total = load_workbook(BytesIO(client.get("/reports/QH/2026/ledger.xlsx").data)).active.values
    allocated, *uses = (round(yuan * 100) for yuan in (*total[13:18], *total[24:26]))
    assert uses[0] == paid.fen > 0
    assert allocated == sum(uses)
    assert money(paid) in client.get("/reports/QH/2026").text
    assert f"已拨付{paid.fen / 100:,.2f}元" in read_draft(client.get("/reports/QH/2026/annual.docx"))


def test_the_overview_sorts_and_filters(client):
    for sort, first in (("-paid", "FT-LH"), ("paid", "FT-XM"), ("turnout", "FT-LH")):
        table = client.get(f"/reports/QH/2026?sort={sort}").text.partition('id="communities"')[2]
        assert min(("FT-LH", "FT-XM"), key=table.index) == first
    assert f"{CODE}/dossier" in client.get("/reports/QH/2026?kind=works").text
    assert f"{CODE}/dossier" not in client.get("/reports/QH/2026?kind=goods").text


def test_a_regular_year_is_compliant_and_every_cell_has_evidence(inside, client, clock):
    rows = load_report(load_scope("QH", 2026), clock.now()).rows
    checks = {check for row in rows for cell in row.cells for check in cell.checks.values()}
    assert len(rows) >= 5
    assert [check for check in checks if not check.passed] == []
    assert {client.get(check.url).status_code for check in checks} == {200}
    sheet = load_workbook(BytesIO(client.get("/reports/QH/2026/disclosures.xlsx").data)).active
    assert (sheet["F4"].value, sheet["F4"].hyperlink.target) == (
        "合规",
        "http://127.0.0.1/notices/FT-LH-2026-D1",
    )


@pytest.mark.parametrize(
    ("trigger", "change"),
    [
        ("content_part_fixed", "content_part SET body = CAST('x' AS BLOB) WHERE name = 'facts' AND"),
        ("log_entry_no_update", "log_entry SET entry = CAST(entry || ' ' AS BLOB) WHERE"),
    ],
)
def test_an_altered_notice_fails_its_check(inside, clock, trigger, change):
    index = log_queries.notice("FT-LH-2026-D2").log_index
    sql(f"DROP TRIGGER {trigger}")
    sql(f'UPDATE {change} "index" = {index}')
    row = load_report(load_scope("QH", 2026), clock.now()).rows[0]
    assert (row.exceptions, row.cells[3].failures) == (1, [("日志核验未通过", f"/disclosures/QH/{index}")])


def test_the_dossier_has_every_chapter_and_respects_redactions(inside, client, founded):
    entry = log_queries.entry_of(log_queries.notice("FT-LH-2026-D1"))
    (redacted_text,) = [
        "".join(part.body.decode().split()) for part in log_queries.parts(entry) if part.name == "said-3"
    ]
    text = read_dossier(client)
    assert "没有记录" not in text
    assert "合同的签章文本" in text
    assert redacted_text in text
    with begin_write() as now:
        officer, district = founded.actor("officer", now), founded.actor("district", now)
        request = redaction_actions.request(
            officer, entry, current_log(), ["said-3"], "personal", "个人信息保护法", now
        )
        redaction_actions.confirm(district, request, current_log(), now)
    assert redacted_text not in read_dossier(client)


def test_protected_attachments_require_staff_role_or_logged_audit_access(inside, founded):
    def list_protected(response):
        with response, ZipFile(BytesIO(response.data)) as archive:
            assert {"dossier.pdf", "index.xlsx"} <= set(archive.namelist())
            names = [name for name in archive.namelist() if name.startswith("protected/")]
            return [hashlib.sha256(archive.read(name)).digest() for name in names]

    url = f"/projects/{CODE}/dossier"
    for login in ("resident01", "contractor1", "worker9"):
        assert sign_in(inside, login).get(f"{url}.zip").status_code == 403
    protected = list_protected(sign_in(inside, "worker1").get(f"{url}.zip"))
    assert protected
    assert set(protected) <= set(db.session.scalars(select(File.sha256).where(~File.public)))
    auditor = sign_in(inside, "auditor")
    assert list_protected(auditor.get(f"{url}.zip")) == []
    assert auditor.post(url, data={"reason": "核对发票"}).status_code == 403
    with begin_write() as now:
        dates = [now.date() + timedelta(days=days) for days in (-500, -1, 30)]
        code = open_audit(
            founded.actor("auditor", now), founded.place(), "年度审计", "有无拆分？", *dates, now
        ).code
    assert list_protected(auditor.post(url, data={"reason": "核对发票"})) == protected
    assert db.session.scalar(select(func.count()).where(Unmasking.reason == "核对发票")) == len(protected)
    draft = read_draft(auditor.get(f"/audits/{code}/report.docx"))
    assert "有无拆分？" in draft
    assert "2026年资金和项目情况" in draft
    assert f"{CODE}-F" in read_draft(auditor.get("/reports/QH/2026/audit.docx"))


@pytest.mark.parametrize(("login", "link"), [("auditor", "总体情况"), ("district", "全部社区的总体情况")])
def test_each_report_is_two_clicks_from_the_start_page(page, login, link):
    page.goto("/sign-in")
    page.fill("[name=login]", login)
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url("**/audit" if login == "auditor" else "**/board/QH")
    main = page.locator("main")
    main.get_by_role("link", name=link, exact=True).click()
    page.wait_for_url("**/reports/QH/2026")
    for name, signature in (
        ("项目台账（Excel）", b"PK"),
        ("年度报告草稿（Word）", b"PK"),
        ("档案（PDF）", b"%PDF"),
    ):
        url = main.get_by_role("link", name=name).first.get_attribute("href")
        assert page.request.get(url).body().startswith(signature)
    assert not axe.find_problems(page)
    main.get_by_role("link", name="公开合规检查").click()
    page.wait_for_url("**/disclosures")
    assert not axe.find_problems(page)
