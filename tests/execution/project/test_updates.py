"""An update heads the page, the card, the shared text, the weekly news, the monthly notice and the annual report."""

from datetime import timedelta
from io import BytesIO

import pytest
from docx import Document

from builders import papers
from builders.corrections import CorrectionForms
from builders.projects import SUPERVISOR
from micro_projects.demo.visitor import Stuck
from micro_projects.execution.project import queries
from micro_projects.kernel.money import Money
from micro_projects.supervision.oversight.queries import inspection
from micro_projects.web.formatting import short_day
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
REASON = "邻居担心挡光，正在协商"


@pytest.fixture
def forms(works):
    works.born(Money.yuan(18_000), "works", title="小区无障碍坡道")
    return CorrectionForms(works)


def post(forms, works, login="worker1", text=REASON, **fields):
    values = {name: str(value) for name, value in fields.items()}
    return forms.sign_in(login).submit(f"/projects/{works.code}/photos/new", text=text, **values)


def read_annual_report(forms):
    report = Document(BytesIO(forms.read("/reports/FT-LH/2026/annual.docx", "officer").file))
    return "\n".join(paragraph.text for paragraph in report.paragraphs)


@pytest.mark.parametrize("on_paper", [True, False])
def test_pause_is_told_everywhere_and_changes_no_deadline(works, forms, on_paper):
    if on_paper:
        until = works.today() + timedelta(days=60)
        papers.record(works, papers.paper(works, "contract", yuan=16_000, until=until))
    else:
        works.registered().procuring().quoted().awarded().contracted().executing()
        until = queries.contract(works.project.id).ends_on
    works.pass_days(8)
    since, resumes_on = works.today() - timedelta(days=7), works.today() + timedelta(days=35)
    finishes_on = resumes_on + timedelta(days=40)
    tasks = [(task.what, task.due_at) for task in queries.list_open_tasks(works.project.id)]
    state, code = works.project.state, works.code
    login = "worker1" if on_paper else SUPERVISOR
    assert f"/projects/{code}/photos/new" in forms.read(f"/projects/{code}", login).html
    post(
        forms,
        works,
        login,
        status="paused",
        happened_on=since,
        resumes_on=resumes_on,
        finishes_on=finishes_on,
    )

    headline = f"{short_day(since)}起暂停，预计{short_day(resumes_on)}恢复"
    dates = f"预计{short_day(finishes_on)}完成；合同约定{short_day(until)}完成"
    for url in (f"/projects/{code}", "/c/FT-LH/projects", "/", f"/pass-on/photo/{code}-V1"):
        text = forms.read(url).text
        assert [part for part in (headline, REASON, dates) if part not in text] == [], url
    page = forms.read(f"/projects/{code}").text
    assert "录入）" in page
    assert "项目暂停实施" in page
    assert "无人提出问题" not in page
    assert f"小区无障碍坡道：{headline}。{REASON}。" in forms.read("/pass-on/week/FT-LH").text
    assert f"小区无障碍坡道：{headline}。{REASON}。" in read_annual_report(forms)
    assert works.project.state == state
    assert [(task.what, task.due_at) for task in queries.list_open_tasks(works.project.id)] == tasks

    works.pass_days(36)
    assert f"原预计{short_day(resumes_on)}恢复，尚未登记恢复" in forms.read(f"/projects/{code}").text
    notices = [url for url in forms.read(f"/projects/{code}").links if f"/notices/{code}-E2" in url]
    notice = forms.read(notices[0]).text
    assert REASON in notice
    assert "起暂停" in notice
    assert "没有登记新进展" not in notice


def test_wrong_update_is_corrected_or_hidden_with_its_copy_in_the_monthly_notice(works, forms):
    papers.record(works, papers.paper(works, "contract", yuan=16_000))
    code, today = works.code, works.today()
    with pytest.raises(Stuck, match="没有选择“已暂停”"):
        post(forms, works, status="started", resumes_on=today)
    with pytest.raises(Stuck, match="两年以内"):
        post(forms, works, status="paused", resumes_on=today - timedelta(days=1))
    post(forms, works, status="paused", resumes_on=today + timedelta(days=50))
    works.pass_days(32)
    pages = (f"/projects/{code}", f"/projects/{code}/photos", "/c/FT-LH/projects", f"/notices/{code}-E2")

    forms.correct("worker1", code, "update", {"work_status": "started", "text": "已经进场放线"})
    forms.confirm("officer", code)
    for url in pages:
        assert "已经进场放线" in forms.read(url).text, url
    assert f"{short_day(today)}已开始实施" in forms.read(pages[0]).text
    assert "已开始实施。" in forms.read(pages[-1]).text
    assert "已暂停已开工或开始" in forms.read(f"/corrections/{code}").text
    assert "已更正" in forms.read(f"/inspections/{code}-V1").text

    hide = f"/words/inspection.{inspection(f'{code}-V1').id}/hide"
    forms.sign_in("officer").submit(hide, ground="personal", reason="涉及住户")
    for url in (*pages, "/pass-on/week/FT-LH", f"/corrections/{code}"):
        text = forms.read(url).text
        assert "已经进场放线" not in text, url
        assert REASON not in text, url
    assert "已开始实施" not in forms.read(pages[0]).text
    assert findings() == []


def test_weekly_news_and_annual_report_tell_what_happened_without_any_update(works, forms):
    papers.record(works, papers.paper(works, "contract", yuan=16_000))
    week = forms.read("/pass-on/week/FT-LH").text
    assert f"小区无障碍坡道：{short_day(works.today())}签订合同" in week
    assert "收到新提案0件" not in week
    papers.record(works, papers.paper(works, "account", is_partial=True, text="地下有燃气管道，无法施工"))
    assert "已停止，未完成。理由：地下有燃气管道，无法施工。" in read_annual_report(forms)
