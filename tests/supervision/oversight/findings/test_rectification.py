"""Findings with an amount and several addressees: answers, escalation and the register."""

from datetime import timedelta
from io import BytesIO

import pytest
from docx import Document
from openpyxl import load_workbook

from builders.pictures import PDF
from builders.visitors import Visits
from micro_projects.execution.project import parties
from micro_projects.extensions import db
from micro_projects.supervision.oversight.findings import queries
from support.notifications import count_notifications
from support.statements import record_statements

pytestmark = [pytest.mark.integration, pytest.mark.founded]


@pytest.fixture
def visits(works):
    works.drawn()
    return Visits(works.app, works.clock)


def raise_finding(works, visits, status=303, who="auditor", **fields):
    fields = {"severity": "defect", "text": "座椅少装两张", **fields}
    return visits.sends(who, f"/findings/new/project/{works.code}", status, **fields)


def list_task_holders(visits, url):
    logins = ("worker1", "finance", "officer", "district", "auditor")
    return {
        login
        for login in logins
        if f'href="{url}"' in visits.opens(login, "/desk").html.partition('id="passed-on"')[0]
    }


@pytest.mark.fast
@pytest.mark.each_database
def test_each_addressee_answers_before_the_review(works, visits):
    url = raise_finding(works, visits, office="worker", others="finance", amount="1,200.50")
    assert list_task_holders(visits, url) == {"worker1", "finance"}
    opened_earlier = visits.opens("finance", url)
    visits.presses("worker1", url, "/answer", text="已补装")
    assert list_task_holders(visits, url) == {"finance"}
    for login in ("worker1", "officer"):
        assert "替财务说" in visits.sends(login, f"{url}/answer", 409, text="替财务说", office="finance")
    visits.sends("auditor", f"{url}/review", 409, outcome="close", text="太早")
    assert "书面答复：财务" in visits.presses("finance", opened_earlier, "/answer", text="账已核对").text
    assert list_task_holders(visits, url) == {"auditor"}
    assert "¥1,200.50未追回" in visits.presses("auditor", url, "/review", 422, outcome="close").text
    assert (
        "该事项已办结"
        in visits.presses("auditor", url, "/review", outcome="close", text="已补装，不用退款").text
    )


def test_a_payment_hold_lasts_two_rounds_of_answers(works, visits):
    supervisor = works.seated()[0]
    url = raise_finding(works, visits, who=supervisor, office="worker", others="officer", hold="y")
    for still_held in (True, False):
        for login in ("worker1", "officer"):
            visits.presses(login, url, "/answer", text="已改")
        visits.presses(supervisor, url, "/review", outcome="send_back", text="没改好")
        db.session.rollback()
        assert bool(parties.holds(works.project)) == still_held
        assert bool(queries.last_chances(queries.open_rows(works.project.id))) != still_held


def test_documents_are_shown_with_the_finding_and_its_answer(works, visits):
    url = raise_finding(works, visits, document1=(BytesIO(PDF), "a.pdf"))
    visits.sends("worker1", f"{url}/answer", text="见回单", document3=(BytesIO(PDF + b"\n"), "b.pdf"))
    text = visits.sees("", url)
    assert text.index("F1 附件1") < text.index("见回单") < text.index("F1 附件2")


def test_invalid_finding_fields_are_refused_and_text_is_kept(works, visits):
    today = works.today()
    for fields in (
        {"amount": "0"},
        {"amount": "-5"},
        {"deadline": str(today)},
        {"deadline": str(today + timedelta(days=400))},
        {"office": "auditor"},
        {"others": "contractor"},  # there is no contract yet
        {"document1": (BytesIO(b"text"), "a.pdf")},
    ):
        assert "座椅少装两张" in raise_finding(works, visits, 422, **fields)
    assert not queries.of_subject(works.project.id)


def test_an_overdue_finding_escalates_until_it_is_answered(works, visits):
    def wait(days):
        works.pass_days(days)
        return Visits(works.app, works.clock)  # the sessions have expired

    url = raise_finding(works, visits, office="finance", deadline=str(works.today() + timedelta(days=20)))
    assert list_task_holders(wait(20), url) == {"finance"}
    visits = wait(1)
    assert list_task_holders(visits, url) == {"finance", "officer", "district"}
    assert "督办逾期问题" in visits.sees("officer", "/desk")
    assert "已提请街道督办" in visits.sees("officer", "/letters")
    assert "已提请" not in visits.sees("district", "/letters")
    for days, reminders in ((12, 1), (1, 1), (20, 2)):
        visits = wait(days)
        assert count_notifications("district", "已提请区里督办") == reminders
    assert "代为答复" in visits.presses("officer", url, "/answer", text="财务岗位空缺，已核对").text
    assert list_task_holders(visits, url) == {"auditor"}


@pytest.mark.each_database
def test_findings_register_matches_its_exports(works, visits):
    def count_queries():
        visits.sees("", "/reports/FT/findings")
        with record_statements() as statements:
            visits.sees("", "/reports/FT/findings")
        return len(statements)

    deadline = works.today() + timedelta(days=30)
    raise_finding(works, visits, amount="100.01", office="officer", deadline=str(deadline), text="=1+1")
    before = count_queries()
    raise_finding(works, visits, amount="200", severity="serious")
    visits.presses("auditor", raise_finding(works, visits, amount="999"), "/drop", text="看错了")
    assert count_queries() == before
    works.pass_days(10)

    assert "共3条发现事项，逾期1条。涉及金额¥300.01" in visits.sees("", "/reports/FT/findings")
    for query, count in (("status=overdue", 1), ("status=open&year=2026", 2)):
        assert f"共{count}条" in visits.sees("", f"/reports/FT/findings?{query}")
    none_found = visits.sees("", "/reports/FT/findings?year=2025")
    assert "暂无发现事项" in none_found
    assert "涉及金额" not in none_found
    assert "-F2" not in visits.sees("", "/reports/FT/findings?after=1")
    visits.sees("", "/reports/FT/findings?status=other", 404)
    download = visits.browser("").get
    sheet = load_workbook(BytesIO(download("/reports/FT/findings.xlsx").data)).active
    assert [cell.value for cell in sheet["K"][3:]] == [200, 100.01, None, 300.01]
    assert (sheet["D5"].data_type, sheet["I5"].value.date()) == ("s", deadline)
    draft = Document(BytesIO(download("/reports/FT/2026/annual.docx").data))
    (progress,) = (paragraph.text for paragraph in draft.paragraphs if "责任方：街道专员" in paragraph.text)
    assert "涉及金额100.01元" in progress
