"""Prior review with silence, appeals, recusal, redaction and both forms of deliberation."""

from contextlib import closing
from contextvars import Context
from datetime import timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from builders.local_rules import PAGE, REASON, TABLE
from builders.objections import Objecting, latest_notice
from builders.page_navigation import published_facts
from builders.proposals import TEXT
from builders.resolving import verify_bundle
from micro_projects.community.people.actions import add_role_holding
from micro_projects.demo.browsing import browser
from micro_projects.demo.skipping.proposal_tasks import plan_prior_reviews
from micro_projects.demo.skipping.tasks import Community
from micro_projects.demo.stage import Stage
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.prior_review.integrity import check_prior_reviews
from micro_projects.proposals.proposal import disclosure_actions, queries
from micro_projects.proposals.screening.actions import appeal_decided
from micro_projects.reports.dossier.queries import list_attachments, load_signed_files
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.integrity_checks import findings
from support.lapses import describe_lapses

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_silence_is_published_once_and_forwards_nothing(batch, client):
    tea = batch.review()
    batch.close_window()
    assert "请社区党委在" in batch.read("committee", "/letters")
    batch.pass_days(18)
    assert len(published_facts("prior_review.overdue")) == 1
    assert "审议已逾期" in client.get(PAGE).text
    assert queries.first_notice(batch.cycle_id, "D1") is None
    with pytest.raises(DBAPIError, match="proposal_prior_review"), begin_write():
        db.session.execute(text("UPDATE proposal SET prior_review = 'forwarded'"))
    with begin_write() as now:
        disclosure_actions.supplement(CLOCK_ACTOR, "D1", tea, now, why="procedure")
    assert [tea.code in finding.what for finding in check_prior_reviews()] == [True]


@pytest.mark.each_database
@pytest.mark.parametrize(("days_ago", "late", "excused"), [(18, 0, 1), (1, 1, 0)])
def test_an_overdue_review_is_judged_by_the_day_of_its_meeting(batch, days_ago, late, excused):
    tea = batch.review()
    batch.close_window()
    batch.pass_days(18)
    held_on = batch.now.astimezone(ZONE).date() - timedelta(days=days_ago)
    batch.record_review(held_on=str(held_on))
    overdue, backdated = describe_lapses(tea.path, batch.now, "overdue_step", "backdated_step")
    assert (len(overdue), len(backdated)) == (late, excused)
    assert day(held_on, weekday=False) in (overdue + backdated)[0]


def test_committee_proposal_reaches_the_dossier_through_review_and_open_discussion(batch, client, tmp_path):
    seats = batch.propose_as_committee()
    batch.send("officer", f"/proposals/{seats.code}/screening", passed="yes", reason="齐备。")
    batch.close_window()
    batch.record_review()
    batch.clear_notice(seats, "D1")
    batch.pass_days(2)
    batch.meet_conditions(seats)
    batch.summarise()
    batch.clear_notice(seats, "D2")
    batch.carry_all()
    batch.clear_notice(seats, "D3")
    batch.approve(seats)
    for kind in ("D1", "D2", "D3"):
        assert "居委会提案" in client.get(f"/notices/{latest_notice(seats, kind).code}").text
    assert "居委会提案" in client.get(f"/projects/{seats.code}").text
    project = db.session.scalars(select(Project)).one()
    assert "application" in load_signed_files(project).values()
    assert "前置审议记录" in [file.alt for file in list_attachments(project)]
    assert published_facts("deliberation.agenda_opinion") == []
    assert client.get("/c/FT-LH/2026/agenda-opinion").location == PAGE
    assert findings() == []
    assert verify_bundle(batch.council, "FT-LH/2026", tmp_path) == []


def test_council_readmits_a_returned_proposal_and_deliberates_in_session(batch):
    tea = batch.review()
    batch.close_window()
    batch.record_review(tea, login="worker1")
    batch.send("resident01", f"/proposals/{tea.code}/appeal", text="茶话会与管网无关。")
    assert batch.list_motions() == ["proposal.readmit"]
    batch.carry_all()
    batch.request_session("moderator")
    batch.clear_notice(tea, "D1")
    batch.carry_all()
    assert tea.state == "advanced"
    assert findings() == []


def test_proposal_readmitted_earlier_is_reviewed_but_cannot_be_returned(batch):
    seats = batch.seconded()
    batch.send("officer", f"/proposals/{seats.code}/screening", passed="no", ground="form", reason="缺材料。")
    batch.send("resident01", f"/proposals/{seats.code}/appeal", text="已经补齐。")
    with begin_write() as now:
        appeal_decided(seats.id, True, batch.as_("moderator"), now)
    batch.close_window()
    assert "不能再退回" in batch.record_review(seats, status=422)


def test_record_needs_a_scan_a_possible_date_and_an_impartial_local_recorder(batch):
    tea, seats = batch.review(), batch.review(TEXT, "resident02")
    assert tea.code not in batch.read("committee", TABLE)
    with begin_write() as now:
        add_role_holding(CLOCK_ACTOR, batch.cycle.place_id, tea.author_id, "committee", now.date(), None, now)
    batch.close_window()
    for login in ("moderator", "worker9"):
        assert Objecting(batch).browser(login).get(TABLE).status_code == 403
    assert "扫描件：请填写" in batch.record_review(status=422, document="")
    assert "请核对日期" in batch.record_review(status=422, held_on="2025-03-01")
    assert "登记社区党委的前置审议" not in batch.read("resident01", "/desk")  # recused from both
    for code in (tea.code, seats.code):
        assert "应当回避" in batch.record_review(login="resident01", status=422, url=TABLE, rows=[code])
    batch.record_review(rows=[seats.code])
    assert queries.first_notice(batch.cycle_id, "D1") is None
    batch.send("resident01", f"/proposals/{tea.code}/withdraw")
    batch.council.tick()
    assert queries.first_notice(batch.cycle_id, "D1") is not None


def test_redacted_reason_disappears_from_every_page(batch):
    tea = batch.review()
    batch.close_window()
    batch.record_review(tea)
    entry = db.session.scalars(select(LogEntry).filter_by(kind="prior_review.recorded")).one()
    log = db.session.get_one(Log, entry.log_id)
    names = [part.name for part in log_queries.parts(entry) if part.body == REASON.encode()]
    with begin_write() as now:
        request = redaction_actions.request(
            batch.as_("officer"), entry, log, names, "personal", "个人信息保护法", now
        )
        redaction_actions.confirm(batch.as_("district"), request, log, now)
    for url in (PAGE, f"/proposals/{tea.code}", f"/disclosures/{log.code}/{entry.index}"):
        page = batch.read("resident02", url)
        assert "遮盖" in page
        assert REASON not in page


def test_the_demo_records_a_waiting_review(batch, app, clock):
    tea = batch.review()
    batch.close_window()
    with closing(Stage(app, clock, lambda: browser(app), PASSWORD, print)) as stage:
        (task,) = plan_prior_reviews(Community(stage, None))
        db.session.rollback()
        Context().run(task.run)  # outside the test's application context
    db.session.expire_all()
    assert tea.prior_review == "forwarded"


def test_returned_proposal_is_not_described_as_failing_screening(batch):
    tea = batch.review()
    batch.close_window()
    batch.record_review(tea)
    notice = "/notices/FT-LH-2026-D1"
    assert "经初审和社区党委审议，0件" in batch.read("resident01", notice)
    for url in (notice, "/me", "/c/FT-LH/2026"):
        page = batch.read("resident01", url)
        assert "前置审议退回" in page, url
        assert "初审未通过" not in page.replace("初审未通过的，可申诉", ""), url  # a rule, not its status
    batch.send("resident01", f"/proposals/{tea.code}/appeal", text="茶话会与管网无关。")
    assert "》的申诉已收到" in batch.read("resident01", "/letters")
    assert "的提案人已提出申诉" in batch.read("moderator", "/letters")
    assert "申诉成立" not in batch.read("resident01", PAGE)
    batch.carry_all()
    assert "申诉成立" in batch.read("resident01", PAGE)
    assert "前置审议退回" not in batch.read("resident01", f"/notices/{latest_notice(tea, 'D1').code}")
