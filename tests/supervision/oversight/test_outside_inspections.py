"""An office without an account inspects, and orders rectification."""

from datetime import timedelta
from io import BytesIO

import pytest
from docx import Document
from sqlalchemy import select

from builders.markers import find_stored
from builders.pictures import PDF
from builders.visitors import Visits
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks import sources
from micro_projects.extensions import db
from micro_projects.reports.dossier.inspections import describe_inspections
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.outside import queries
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.integration, pytest.mark.founded]

OFFICE = "莲花街道办事处"
FOUND = "台账缺少签收单"


@pytest.fixture
def visits(works):
    works.drawn()
    return Visits(works.app, works.clock)


def days_ago(visits, days):
    return visits.clock.now().astimezone(ZONE).date() - timedelta(days)


def enter(works, visits, status=303, who="worker1", **typed):
    fields = {
        "office_name": OFFICE,
        "happened_on": days_ago(visits, 7),
        "year": works.project.born_at.year,
        "result": "rectify",
        "text": FOUND,
        "scans": (BytesIO(PDF), "notice.pdf"),
    }
    return visits.sends(who, "/c/FT-LH/inspections/new", status, **(fields | typed))


def list_log_kinds():
    db.session.rollback()
    return db.session.scalars(select(LogEntry.kind)).all()


@pytest.mark.fast
@pytest.mark.each_database
def test_a_notice_typed_after_its_deadline_is_answered_in_time_and_closed_by_two_people(works, visits):
    url = enter(works, visits, deadline_on=days_ago(visits, 2), projects=works.project.id)
    visits.sees("", url, 404)
    visits.sends("worker1", f"{url}/confirm", 403)
    assert f'href="{url}"' in visits.opens("finance", "/desk").html
    visits.presses("finance", url, "/confirm")
    visits.days(7)

    finding = f"/findings/{works.code}-F1"
    days = f"{day(days_ago(visits, 14), weekday=False)}（{day(days_ago(visits, 7), weekday=False)}录入）"
    for path in (f"/projects/{works.code}", finding, "/reports/FT-LH/findings"):
        page = visits.opens("", path).text
        assert OFFICE in page
        assert FOUND in page
    assert "逾期0条" in page
    assert days in visits.opens("", f"/projects/{works.code}").text
    assert f'href="{finding}"' in visits.opens("worker1", "/desk").html
    visits.presses("worker1", finding, "/answer", 422, text="已补齐", given_on=days_ago(visits, 15))
    answered = visits.presses("worker1", finding, "/answer", text="已补齐", given_on=days_ago(visits, 9))
    assert "按期答复" in answered.text

    visits.sends("worker1", f"{finding}/verdict", 403, outcome="close")
    visits.sends("affairs", f"{finding}/review", 403, outcome="close")
    assert f'href="{finding}"' in visits.opens("finance", "/desk").html
    closed = visits.presses("finance", finding, "/verdict", outcome="close", given_on=days_ago(visits, 1))
    assert "该事项已办结" in closed.text
    assert "finding.overdue" not in list_log_kinds()
    with works.app.test_request_context():
        (sheet,) = describe_inspections(works.project, queries.list_for_project(works.project.id))
    lines = dict(sheet["lines"])
    assert (lines["检查日期"], lines["检查意见"], lines["检查结果"]) == (days, FOUND, "要求整改：已办结")
    assert lines["书面答复"].endswith("录入）\n已补齐")
    assert not findings()


def test_a_notice_for_the_year_is_followed_when_the_worker_confirmed_it_and_the_office_wants_more(
    works, visits
):
    visits.presses("worker1", enter(works, visits, who="finance", happened_on=""), "/confirm")
    year = works.project.born_at.year
    finding = f"/findings/FT-LH-{year}-F1"
    assert "检查单位未定期限" in visits.opens("", finding).text
    visits.presses("worker1", finding, "/answer", text="已补齐")
    visits.presses(
        "finance", finding, "/verdict", outcome="send_back", text="还缺两张", deadline=days_ago(visits, -1)
    )
    visits.days(21)
    assert list_log_kinds().count("finding.overdue") == 1
    assert "年度工作的检查" in visits.opens("", f"/projects/{works.code}/oversight").text
    assert "还缺两张" in visits.presses("worker1", finding, "/answer", text="又补了两张").text


def test_a_clean_inspection_is_returned_mended_published_and_can_be_hidden(works, visits):
    assert "只有要求整改" in enter(works, visits, 422, result="clean", deadline_on=days_ago(visits, 0))
    assert FOUND in enter(works, visits, 422, happened_on=days_ago(visits, 400))
    assert "尚未上传原件" in enter(works, visits, 422, scans="")
    url = enter(works, visits, result="clean", text="", office_name="莲花街到办")
    seen_earlier = visits.opens("moderator", url)
    visits.presses("finance", url, "/return", reason="单位名称有误")
    visits.clock.forward(timedelta(minutes=1))
    visits.presses("worker1", f"{url}/edit", "/edit", office_name=OFFICE)
    visits.presses("moderator", seen_earlier, "/confirm", 409)
    assert "未发现问题" in visits.presses("finance", url, "/confirm").text
    visits.sends("worker1", f"{url}/delete", 409)

    report = visits.browser("worker1").get(f"/reports/FT-LH/{works.project.born_at.year}/annual.docx")
    cells = [cell.text for table in Document(BytesIO(report.data)).tables for cell in table._cells]
    assert "未发现问题" in cells
    assert any(OFFICE in cell for cell in cells)
    with begin_write() as now:
        inspection = queries.get_inspection("FT-LH-J1").inspection
        mask_actions.hide("test", inspection, inspection.place_id, now)
    entry = db.session.scalars(select(LogEntry).filter_by(kind="outside_inspection")).one()
    parts = db.session.scalars(select(ContentPart).filter_by(log_id=entry.log_id, index=entry.index))
    assert OFFICE not in visits.opens("", url).text
    assert not any(OFFICE.encode() in (part.shown_body or b"") for part in parts)


def test_a_mistyped_notice_is_corrected_and_withdrawn_with_a_second_person(works, visits):
    url = enter(works, visits, deadline_on=days_ago(visits, 1), projects=works.project.id)
    visits.presses("finance", url, "/confirm")
    form, finding = f"/corrections/{works.code}/outside_inspection/1", f"/findings/{works.code}-F1"
    values = {"new-text": "台账缺少验收单", "new-deadline_on": days_ago(visits, -9)}
    visits.presses("worker1", form, "/1", reason="抄错了", **values)
    visits.sends("finance", f"/corrections/{works.code}/1", choice="confirm")
    page = visits.opens("", finding).text
    assert "台账缺少验收单" in page
    assert day(days_ago(visits, -9)) in page
    visits.presses("worker1", form, "/1", reason="不是本项目", **{"new-is_withdrawn": "y"})
    visits.sends("finance", f"/corrections/{works.code}/2", choice="confirm")
    assert "已撤回" in visits.opens("", finding).text
    assert OFFICE not in visits.opens("", f"/projects/{works.code}").text
    assert not findings()


@pytest.mark.parametrize(
    ("result", "is_earlier_release"), [("remarks", False), ("rectify", False), ("rectify", True)]
)
def test_hiding_reaches_both_wordings_of_a_corrected_inspection(
    works, visits, monkeypatch, result, is_earlier_release
):
    url = enter(works, visits, result=result, text="老刘私分了三箱物资", projects=works.project.id)
    visits.presses("finance", url, "/confirm")
    history = f"/corrections/{works.code}"
    values = {"new-text": "老刘私分了五箱物资"}
    visits.presses("worker1", f"{history}/outside_inspection/1", "/1", reason="抄错了", **values)
    visits.sends("finance", f"{history}/1", choice="confirm")
    assert visits.opens("", history).text.count("老刘私分") == 2

    with monkeypatch.context() as patch, begin_write() as now:
        if is_earlier_release:
            patch.setattr(sources, "get_correction_kinds", lambda _table: ())
        inspection = queries.get_inspection("FT-LH-J1").inspection
        post = db.session.scalar(select(Finding)) or inspection
        mask_actions.hide("test", post, inspection.place_id, now)
    if is_earlier_release:
        assert "老刘私分" in visits.opens("", history).text
        run_upgrade_steps()
    assert [path for path in (history, url) if "老刘私分" in visits.opens("", path).text] == []
    assert not any("老刘私分".encode() in part.shown_body for part in db.session.scalars(select(ContentPart)))
    assert find_stored("老刘私分") == {"content_part.body"}

    with begin_write():
        mask_actions.lift("test")
    assert visits.opens("", history).text.count("老刘私分") == 2
    assert not findings()
