"""Reports on a project that is under way."""

from io import BytesIO

import pytest
from openpyxl import load_workbook

from builders.projects import Works
from support.founded import PASSWORD
from support.statements import record_statements

pytestmark = pytest.mark.founded


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder.to_execution().paid("advance", 4_000)


def read_ledger(client, query=""):
    sheet = load_workbook(BytesIO(client.get(f"/reports/QH/2026/ledger.xlsx{query}").data)).active
    headings, *rows = sheet.iter_rows(min_row=3, values_only=True)
    return [dict(zip(headings, row, strict=True)) for row in rows]


@pytest.mark.each_database
@pytest.mark.fast
def test_the_ledger_of_a_past_month_ignores_what_happened_later(works, client):
    month = f"{works.today():%Y-%m}"
    works.pass_days(31)
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted()
    then, subtotal, total = read_ledger(client, f"?month={month}")
    assert (then["状态"], then["已拨付"], then["验收日期"]) == ("正在实施", 4_000, None)
    assert (subtotal["街道"], subtotal["已拨付"], total["已拨付"]) == ("福田坊街道", 4_000, 4_000)
    today = read_ledger(client)[0]
    assert today["已拨付"] + today["质保金"] == 7_000
    assert (then["已付出"], today["已付出"]) == (4_000, today["已拨付"])
    assert today["验收日期"]
    assert [row["街道"] for row in read_ledger(client, "?month=2026-01")] == ["合计"]


def test_overdue_project_appears_in_overview_and_officer_tasks(works, app):
    assert 'id="late"' not in app.test_client().get("/reports/QH/2026").text
    works.pass_days(120)
    late = app.test_client().get("/reports/QH/2026").text.partition('id="late"')[2].partition("</section>")[0]
    assert works.code in late
    assert "承接单位" in late
    for login, chases in (("officer", True), ("district", True), ("worker9", False)):
        client = app.test_client()
        client.post("/sign-in", data={"login": login, "password": PASSWORD})
        assert client.get("/desk").text.count(f'data-step="project.chase" data-code="{works.code}"') == chases


@pytest.mark.fast
def test_project_that_skipped_procedure_is_a_compliance_exception(works, client):
    assert client.get("/reports/FT/2026/disclosures").text.count('class="exception"') == 7
    assert works.code not in client.get("/reports/FT-XM/2026/disclosures").text
    checklist = client.get(f"/projects/{works.code}/dossier").text
    assert "缺少的材料" in checklist


def test_more_projects_need_no_more_queries(works, client):
    def count_queries():
        with record_statements() as statements:
            for page in ("", "/disclosures", "/ledger.xlsx", "/annual.docx"):
                assert client.get(f"/reports/QH/2026{page}").status_code == 200
        return len(statements)

    count_queries()
    before = count_queries()
    works.born(who="resident02").born(who="resident03")
    assert count_queries() == before


def test_bad_requests_are_explained_and_an_empty_year_has_reports(client):
    for path in ("nowhere/2026", "FT-LH-G1/2026", "QH/99999"):
        assert client.get(f"/reports/{path}").status_code == 404
    refused = client.get("/reports/QH/2026/ledger.xlsx?month=2026-13")
    assert refused.status_code == 422
    assert "2026-06" in refused.text
    assert "没有符合条件的项目" in client.get("/reports", follow_redirects=True).text
    assert [row["已拨付"] for row in read_ledger(client)] == [0]
