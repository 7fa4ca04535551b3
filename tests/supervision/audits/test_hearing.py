"""Responses to a draft audit report: who responds, what is published and who may read the papers."""

from __future__ import annotations

from datetime import timedelta
from io import BytesIO

import pytest
from supervision.audits.test_lifecycle import open_test_audit, read_latest_log_part

from builders import outages
from builders.oversight import SupervisionScenario
from builders.pictures import picture
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from micro_projects.supervision.audits import queries
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.each_database
def test_district_audit_hearing_includes_lower_offices_and_waits_for_deadline(
    works: SupervisionScenario,
) -> None:
    visits, today = Visits(works.app, works.clock), works.today()
    term = {"since": today - timedelta(days=9), "until": today, "ends": today + timedelta(days=60)}
    fields = {"place": "QH", "title": "全区抽查", "questions": "有没有拆分？"}
    at = visits.sends("auditor", "/audits/new", **fields, **{k: v.isoformat() for k, v in term.items()})
    visits.presses("auditor", at, "/hear", draft="莲花社区拆分了合同")
    for who in ("officer", "worker1"):
        assert "征求您的意见" in visits.sees(who, "/letters")
        assert "提出书面意见" in visits.sees(who, "/desk")
        visits.presses(who, at, "/respond", text=f"{who}不同意")
    assert "拆分了合同" not in visits.sees("resident05", at)
    assert read_refusal(visits.presses("auditor", at, "/report", 409, report="拆分了")) == "still_hearing"
    assert "征求意见中" in visits.sees("auditor", "/desk")
    works.pass_days(20)
    page = Visits(works.app, works.clock).presses("auditor", at, "/report", report="拆分了")
    assert "worker1不同意" in page.text


def test_outage_extends_hearing_deadline(works: SupervisionScenario) -> None:
    code = open_test_audit(works).code
    at = f"/audits/{code}"
    Visits(works.app, works.clock).presses("auditor", at, "/hear", draft="合同拆分了")
    db.session.rollback()
    first = queries.audit(code).hear_until
    works.clock.move_to(first - timedelta(hours=1))
    outages.simulate_outage(works.clock, first + timedelta(hours=1), served=False)
    lasting = Visits(works.app, works.clock).presses("auditor", at, "/report", 409, report="拆分了").text
    assert "相应顺延" in lasting
    visits = Visits(works.app, works.clock)
    assert "期限将顺延" in visits.sees("officer", at)
    for who in ("officer", "auditor"):
        assert last_minute(first) not in visits.sees(who, at)
    page_text = visits.presses("officer", at, "/respond", 409, text="没有拆分").text
    assert ("新期限确定后方可办理" in page_text, "没有拆分" in page_text) == (True, True)
    outages.record_heartbeat(served=True)
    early = Visits(works.app, works.clock).presses("auditor", at, "/report", 409, report="拆分了").text
    tick(works.app)
    db.session.rollback()
    visits, until = Visits(works.app, works.clock), queries.audit(code).hear_until
    assert until > works.clock.now()
    assert f"请在{last_minute(until)}后" in early
    assert f"期限顺延至{last_minute(until)}" in visits.sees("officer", "/letters")
    assert "征求意见期已满" not in visits.sees("auditor", "/letters")
    visits.presses("auditor", at, "/report", 409, report="拆分了")
    visits.presses("officer", at, "/respond", text="没有拆分")
    works.clock.move_to(until)
    tick(works.app)
    assert "征求意见期已满" in Visits(works.app, works.clock).sees("auditor", "/letters")


def test_responses_to_withdrawn_draft_are_not_published(works: SupervisionScenario) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    visits.presses("auditor", at, "/hear", draft="初稿：没有问题")
    visits.presses("officer", at, "/respond", text="完全同意")
    works.clock.forward(timedelta(minutes=5))
    assert "完全同意" in visits.presses("auditor", at, "/resume").text
    visits.presses("auditor", at, "/hear", draft="二稿：合同拆分了")
    visits.presses("worker1", at, "/respond", text="没有拆分")
    works.clock.forward(timedelta(minutes=5))
    visits.presses("auditor", at, "/report", report="合同拆分了")
    assert read_latest_log_part("audit.reported", "response-1") == "没有拆分"
    assert "没有拆分" in visits.sees("", at)
    assert "完全同意" not in visits.sees("", at)


@pytest.mark.each_database
def test_auditor_on_audited_staff_can_respond_but_not_read_working_papers(works: SupervisionScenario) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    paper = {"title": "怀疑拆分", "text": "两份合同同一天签", "document": (BytesIO(picture()), "a.jpg")}
    visits.sends("auditor", f"{at}/papers/new", **paper)
    with begin_write() as now:
        place, person = works.founded.community, works.person("officer")
        people_actions.add_role_holding(
            works.as_("admin"), place, person, "auditor", works.today(), None, now
        )
    for tail in ("/papers", "/papers/new"):
        visits.sees("officer", at + tail, 404)
    assert "/papers" not in visits.opens("officer", at).html
    assert ["请联系管理员增设" in visits.sees(who, at) for who in ("officer", "auditor")] == [True, False]
    assert "怀疑拆分" in visits.sees("auditor", "/audit/files")
    assert "怀疑拆分" not in visits.sees("officer", "/audit/files")
    assert "合同抽查" not in visits.sees("officer", "/desk")
    visits.presses("auditor", at, "/hear", draft="初稿")
    assert "提出书面意见" in visits.sees("officer", "/desk")
    assert f"{at}/report" not in visits.opens("officer", at).html
