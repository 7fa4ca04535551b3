"""Silence suspends nobody, and staff answer for a contractor that works on paper."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest

from builders import warranty
from builders.projects import SUPERVISOR, Works, credit
from builders.visitors import Visits
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.contractors import performance_records, queries
from micro_projects.execution.contractors.suspension_actions import suspend
from micro_projects.execution.on_screen.milestones.actions import deliver, inspect, verify
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from micro_projects.supervision.oversight.findings.actions import raise_finding
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

pytestmark = [pytest.mark.founded, pytest.mark.integration]
REGISTER = f"/contractors/{credit(1)}"


@cached_state
def finish_on_paper(works: Works) -> None:
    warranty.finish_project(works)
    with begin_write():  # as an earlier release left them
        for number in (1, 2):
            warranty.get_contractor(works, number).on_paper = True


@pytest.fixture
def paper(works: Works) -> Works:
    finish_on_paper(works)
    return works


def visit(works: Works) -> Visits:
    """Return new browsers, because sessions end while days pass."""
    return Visits(works.app, works.clock)


def find_task(works: Works, who: str, path: str) -> str:
    """Return the link of the task whose address contains `path`; empty without one."""
    links = re.findall(r'href="([^"#]+)', visit(works).opens(who, "/desk").html)
    return next((link for link in links if path in link), "")


def read_log(works: Works, kind: str = "paper_entered", language: str = "zh") -> str:
    """Return the page of the project's latest entry of this kind."""
    db.session.rollback()
    entries = [
        entry for entry in log_queries.entries_of(works.project.ref) if entry.kind == f"project.{kind}"
    ]
    visits = visit(works)
    visits.browser("").set_cookie("lang", language, domain="127.0.0.1")
    return visits.sees("", f"/disclosures/QH/{entries[-1].index}")


def is_suspended(works: Works) -> bool:
    db.session.rollback()
    return queries.suspended_until(warranty.get_contractor(works, 1).id, works.now) is not None


def test_worker_enters_a_paper_suppliers_repair_with_its_real_day(paper: Works) -> None:
    visit(paper).sends("resident10", f"/matters/new?about={paper.code}", topic="work", text="踏板松动")
    repaired_on = paper.today() + timedelta(days=2)
    paper.pass_days(9)
    page = find_task(paper, "worker1", "/matters/")
    visits = visit(paper)
    assert "您正在为" in visits.sees("worker1", page)
    future = (paper.today() + timedelta(days=1)).isoformat()
    refused = visits.presses("worker1", page, "/answer", 422, text="已紧固", done_on=future)
    assert 'data-refusal="real_day_ahead"' in refused.html
    assert "实际日期不能晚于今天" in refused.text
    visits.presses("worker1", page, "/answer", text="已紧固", done_on=repaired_on.isoformat())
    public = visits.opens("", page)
    assert re.search("承接单位（.+代录）", public.text)
    assert f'datetime="{repaired_on}"' in public.html
    assert "录入）" in public.text
    assert "维修答复由工作人员代录" in read_log(paper)
    visits.presses("resident10", page, "/reply", solved="yes")
    paper.pass_days(20)
    assert not find_task(paper, "officer", "/hearings/")


def test_repair_entered_after_its_deadline_harms_nobody(paper: Works) -> None:
    repaired_on = (paper.today() + timedelta(days=2)).isoformat()
    warranty.leave_defect_unrepaired(paper)
    paper.pass_days(12)
    contractor_id = warranty.get_contractor(paper, 1).id
    assert queries.suspensions(contractor_id) == []
    assert performance_records.defects(contractor_id) == (1, 0, 1)
    page = f"/matters/{paper.code}-M1"
    visit(paper).presses("worker1", page, "/answer", text="早已修好", done_on=repaired_on)
    assert performance_records.defects(contractor_id) == (1, 1, 0)
    decision = find_task(paper, "officer", "/hearings/1/decide")
    visit(paper).presses("officer", decision, "/decide", outcome="clear", reason="按期修复，登记晚了")
    assert "按期修复，登记晚了" in read_log(paper, "suspension_decided")
    assert not find_task(paper, "officer", "/hearings/")
    assert queries.suspensions(contractor_id) == []


@pytest.mark.each_database
def test_officer_suspends_after_five_working_days_and_district_lifts(paper: Works) -> None:
    warranty.leave_defect_unrepaired(paper)
    answer = find_task(paper, "worker1", "/hearings/1/answer")
    decision = answer.replace("/answer", "/decide")
    visits = visit(paper)
    early = visits.presses("officer", decision, "/decide", 409, outcome="suspend", reason="拒绝维修")
    assert 'data-refusal="suspension_still_hearing"' in early.html
    visits.sees("contractor2", answer, 403)
    visits.presses("worker1", answer, "/answer", text="师傅说不归他管")
    assert "师傅说不归他管" in visits.sees("officer", decision)
    assert "情况说明由工作人员代录" in read_log(paper)
    paper.pass_days(14)
    visit(paper).presses("officer", decision, "/decide", outcome="suspend", reason="拒绝维修")
    assert not is_suspended(paper)
    paper.pass_days(14)
    assert is_suspended(paper)
    visits = visit(paper)
    review = f"/notices/{paper.code}-E7/suspension"
    assert review in visits.opens("district", REGISTER).html
    visits.sees("officer", review, 403)
    visits.presses("district", review, "/suspension", outcome="clear", reason="已经补修")
    assert not is_suspended(paper)
    public = visits.sees("", REGISTER)
    assert "复核理由：已经补修" in public
    assert "自动恢复" not in public
    paper.pass_days(1)
    assert [finding for finding in examine(paper.app) if "suspension" in finding.what] == []


@pytest.mark.parametrize(("outcome", "stands"), [("clear", False), ("suspend", True)])
def test_schedulers_running_notice_waits_for_the_districts_review(
    paper: Works, outcome: str, stands: bool
) -> None:
    with begin_write() as now:
        suspension = suspend(paper.as_("officer"), paper.project, "defect", "逾期没有答复。", now)
        suspension.awaits_review = True
    review = find_task(paper, "district", "-E7/suspension")
    visit(paper).presses("district", review, "/suspension", 409, outcome="suspend", reason="属实")
    paper.pass_days(21)
    assert not is_suspended(paper)
    assert "待复核，尚未生效" in visit(paper).sees("", REGISTER)
    visit(paper).presses("district", review, "/suspension", outcome=outcome, reason="已到现场核实")
    assert is_suspended(paper) is stands
    assert not find_task(paper, "district", "-E7/suspension")


def test_worker_enters_a_paper_suppliers_answer_to_a_finding(paper: Works) -> None:
    with begin_write() as now:
        raise_finding(
            paper.as_("affairs"), paper.project.subject, "defect", "漆面脱落", now, office="contractor"
        )
    page = find_task(paper, "worker1", "/findings/")
    visits = visit(paper)
    assert "公开记录将注明由您代录" in visits.sees("worker1", page)
    visits.presses("worker1", page, "/answer", office="contractor", text="已重新刷漆")
    assert "代承接单位录入" in visits.sees("", page)
    assert "对发现事项的答复由工作人员代录" in read_log(paper)


def test_overdue_step_is_published_as_unrecorded_in_both_languages(works: Works) -> None:
    works.born().pass_days(40)
    assert "“邀请报价”尚无办理记录，由街道专员负责" in read_log(works, "overdue")
    english = read_log(works, "overdue", "en")
    assert re.search("nothing was recorded for the step “[A-Za-z ]+” by .+? Responsible: [A-Za-z]", english)


def test_monthly_notice_says_later_that_the_work_was_done_in_time(works: Works) -> None:
    works.to_execution()
    done_on = works.today()
    works.pass_days(45)
    notice = f"/notices/{works.code}-E2"
    before = visit(works).sees("", notice)
    assert "到期尚无记录的环节" in before
    assert "补录的情况" not in before
    works.pass_days(1)
    milestone = project_queries.milestone(works.project.id, 1)
    with begin_write() as now:
        deliver(works.as_("contractor1"), works.project, milestone, "做完了", now, done_on=done_on)
        inspect(works.as_(SUPERVISOR), works.project, milestone, True, "属实", now)
        verify(works.as_("worker1"), works.project, milestone, True, "属实", now)
    assert "节点“第1步”在本公示发布前已经完成" in visit(works).sees("", notice)
