"""Holding a payment, rejecting an answer, withdrawing a finding and resigning, through the pages."""

from __future__ import annotations

import pytest
from supervision.oversight.findings.test_findings import disclosed_kinds

from builders.oversight import SupervisionScenario
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.project import parties
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.oversight import queries
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_withdrawn_finding_lifts_hold_and_is_not_counted_as_defect(works: SupervisionScenario) -> None:
    at = f"/findings/{works.drawn().found().code}"
    visits, (first, second) = Visits(works.app, works.clock), works.seated()
    defects = db.select(execution_hookspecs.select_defect_count(Project.id)).where(
        Project.id == works.project.id
    )
    defects = defects.select_from(Project)
    stale = visits.opens(second, at)
    assert "下一笔付款已暂缓" in visits.presses(first, at, "/hold").text
    assert db.session.scalar(defects) == 1
    assert read_refusal(visits.presses(second, stale, "/hold", 409)) == "already_held"
    visits.presses(first, at, "/drop", 422, text="")
    answering = visits.opens("worker1", at)
    page = visits.presses(first, at, "/drop", text="看错了楼")
    assert "已经拧紧" in visits.presses("worker1", answering, "/answer", 409, text="已经拧紧").text
    assert "提出人已撤回" in page.text
    assert "复查：已办结" not in page.text
    assert "由提出人撤回" in visits.sees("worker1", "/letters")
    assert parties.holds(works.project) == []
    assert {"finding.hold", "finding.dropped", "finding.hold_lifted"} <= set(disclosed_kinds(works))
    assert db.session.scalar(defects) == 0


def test_hold_is_refused_while_review_of_answer_is_overdue(works: SupervisionScenario) -> None:
    at = f"/findings/{works.answered(works.drawn().found()).code}"
    visits, first = Visits(works.app, works.clock), works.seated()[0]
    works.pass_days(12)
    assert "/hold" not in visits.opens(first, at).html
    assert read_refusal(visits.sends(first, f"{at}/hold", 409)) == "review_first"
    page = visits.presses(first, at, "/review", outcome="send_back", text="还是松的")
    assert "等待书面答复" in page.text
    assert "复查未通过" in visits.sees("worker1", "/letters")
    assert "下一笔付款已暂缓" in visits.presses(first, page, "/hold").text


def test_new_draw_is_due_after_all_supervisors_resign(works: SupervisionScenario) -> None:
    works.drawn().registered().procuring().quoted().awarded()
    at = f"/projects/{works.code}/oversight"
    visits, (first, second), (kin, *others) = (
        Visits(works.app, works.clock),
        works.seated(),
        works.standing_by(),
    )
    link_to_bidder(works, kin)
    assert "/leave" not in visits.presses(first, at, "/leave").html
    assert len(works.seated()) == 2
    assert kin not in works.seated() + works.standing_by()
    for login in (second, *others):
        page = visits.presses(login, at, "/leave")
    left = [seat.left_for for seat in queries.seats(works.project.id)]
    assert sorted(left) == ["conflict", *["resigned"] * 4]
    assert "目前没有在任的居民监督员" in page.text
    assert "项目已结束" not in page.text
    assert "准备监督员抽签" in visits.sees("worker1", at)


def test_supervisor_is_not_offered_a_third_payment_hold(works: SupervisionScenario) -> None:
    works.drawn()
    *held, third = (f"/findings/{works.found(text=f'第{n}处').code}" for n in range(3))
    visits, (first, second) = Visits(works.app, works.clock), works.seated()
    new = f"/findings/new/project/{works.code}"
    stale = visits.opens(first, new)
    for at in held:
        visits.presses(first, at, "/hold")
    for login, offered in ((first, False), (second, True)):
        assert ("/hold" in visits.opens(login, third).html) is offered
        assert ('name="hold"' in visits.opens(login, new).html) is offered
    visits.presses(first, stale, works.code, 409, severity="defect", text="第四处", hold="y")


def test_review_from_stale_page_is_refused_when_answer_changed(works: SupervisionScenario) -> None:
    at = f"/findings/{works.answered(works.drawn().found()).code}"
    visits, first = Visits(works.app, works.clock), works.seated()[0]
    stale = visits.opens(first, at)
    visits.presses(first, at, "/review", outcome="send_back", text="还是松的")
    visits.presses("worker1", at, "/answer", text="不打算再修")
    page = visits.presses(first, stale, "/review", 409, outcome="close")
    assert read_refusal(page) == "changed_since_shown"
    assert "不打算再修" in page.text
    assert "该事项已办结" in visits.presses(first, page, "/review", outcome="close").text
