"""Open discussions with questions, objections, amendments, recusals and requests for a session."""

from contextlib import closing
from contextvars import Context
from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader
from sqlalchemy import select

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.open_discussion import SUMMARY, URL
from builders.page_navigation import Person
from builders.proposals import TEXT
from builders.resolving import verify_bundle
from builders.simplified import TEA
from micro_projects.community.people.actions import add_role_holding, end_role
from micro_projects.community.people.models import RoleHolding
from micro_projects.deliberation.council import integrity as council_integrity
from micro_projects.deliberation.council.summaries import next_steps, queries, rules
from micro_projects.deliberation.council.summaries.integrity import check_summaries
from micro_projects.deliberation.discussion.amendments.actions import amend, offer_merge
from micro_projects.deliberation.discussion.questions.actions import answer, ask
from micro_projects.demo import small_ideas
from micro_projects.demo.browsing import browser
from micro_projects.demo.skipping.council_tasks import plan_summaries
from micro_projects.demo.skipping.tasks import Community
from micro_projects.demo.stage import Stage
from micro_projects.disclosure.printouts import pdf_generation
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops.doctor import examine
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def read_pdf(response):
    return "".join(
        word for page in PdfReader(BytesIO(response.data)).pages for word in page.extract_text().split()
    )


def test_the_counter_opens_the_discussion_in_the_residents_name(batch):
    tea, _ = batch.open_pair()
    entry = proposal_queries.entry_of(batch.as_("resident20").id, tea.place_id)
    url = f"/proposals/{tea.code}/discussion?resident={entry.code}"
    assert url in batch.read("worker1", f"/c/FT-LH/counter/{entry.code}")
    assert f'value="{entry.code}"' in batch.read("worker1", url)


def test_silence_advances_nothing_and_a_member_replaces_a_late_moderator(batch):
    tea, _ = batch.open_pair()
    batch.pass_days(30)
    assert tea.state == "deliberating"
    assert batch.list_tasks("council01") == [next_steps.WRITE]
    batch.summarise("council01")
    assert tea.state == "advanced"
    assert "商议小结" in batch.read("worker1", f"/proposals/{tea.code}")


@pytest.mark.parametrize("moderator_first", [True, False])
def test_a_member_summarises_the_moderators_own_proposal(batch, moderator_first):
    tea, own = batch.open_pair("resident30")  # not of the first author's household
    with begin_write() as now:
        place, admin = batch.founded.place(), batch.as_("admin")
        for holding in db.session.scalars(
            select(RoleHolding).filter_by(place_id=place.id, role="moderator")
        ).all():
            end_role(admin, place, holding, now.date(), now)
        add_role_holding(admin, place.id, own.author_id, "moderator", now.date(), None, now)
    batch.pass_days(2)
    assert "共2件，您的小结只包括1件" in batch.read("resident30")
    if moderator_first:
        batch.summarise("resident30")
        assert (tea.state, own.state) == ("advanced", "deliberating")
        batch.summarise("resident30", 403)
    batch.summarise("council05")
    assert (tea.state, own.state) == ("advanced", "advanced")
    assert len(queries.list_summaries(batch.cycle_id)) == 1 + moderator_first


@pytest.mark.each_database
def test_a_question_at_the_counter_during_d1_delays_the_summary_but_a_late_one_does_not(batch, client):
    tea = batch.review()
    batch.close_window()
    assert URL in client.get(f"/proposals/{tea.code}").text
    assert "发表评论或提问" in batch.read("worker1", f"/proposals/{tea.code}/discussion")
    batch.summarise(status=409)
    batch.go_to(latest_notice(tea, "D1").ends_at - timedelta(hours=9))
    with begin_write() as now:
        entry = proposal_queries.entry_of(batch.as_("resident20").id, tea.place_id)
        question = ask(batch.as_("worker1"), tea, "officer", "有人接送吗？", now, entry=entry)
    assert "有提问待街道专员答复，截止时间为<time" in batch.read("moderator")
    batch.clear_notice(tea, "D1")
    batch.pass_days(2)
    assert batch.list_statuses() == ["question"]
    assert [row.status for row in queries.list_open_proposals(batch.cycle, question.due_at)] == ["ready"]
    with begin_write() as now:
        answer(batch.as_("officer"), question, tea, "有志愿者接送。", now)
        ask(batch.as_("resident21"), tea, "officer", "几点开始？", now)
    assert batch.list_tasks("moderator") == [next_steps.WRITE]


def test_an_amended_text_needs_new_opinions_and_more_time(batch):
    tea, _ = batch.open_pair()
    batch.pass_days(2)
    with begin_write() as now:
        amend(batch.as_("resident01"), tea, replace(TEA, location="小广场"), now)
    assert batch.list_statuses() == ["no_opinion", "ready"]
    with begin_write() as now:
        conditions.give_opinions(batch.as_("officer"), tea, TEA.estimate, now)
    assert batch.list_statuses() == ["running", "ready"]
    batch.pass_days(7)
    assert batch.list_statuses() == ["ready", "ready"]


def test_a_merge_offer_delays_the_summary_and_a_withdrawn_proposal_is_left_out(batch):
    tea = batch.review()
    seats = batch.review(TEXT, "resident02")
    batch.close_window()
    with begin_write() as now:
        offer_merge(batch.as_("resident01"), tea, [seats], TEA, now)
    batch.clear_notice(tea, "D1")
    assert batch.list_statuses() == ["merge", "merge"]
    Objecting(batch).sends("resident02", f"/proposals/{seats.code}/withdraw", reason="不需要了。")
    batch.council.tick()
    batch.summarise()
    assert (tea.state, seats.state) == ("advanced", "withdrawn")


def test_a_proposal_that_outgrows_the_limit_needs_a_session(batch):
    _, seats = batch.open_pair()
    with begin_write() as now:
        conditions.give_opinions(batch.as_("officer"), seats, Money.yuan(25_000), now)
    batch.clear_notice(seats, "D1")
    batch.summarise()
    assert seats.state == "deliberating"
    assert batch.list_motions() == ["proposal.advance", "proposal.resolve"]


def test_a_proposal_under_objection_is_left_out_and_stays_in_its_batch(batch):
    tea, seats = batch.review(), batch.review(TEXT, "resident02")
    batch.close_window()
    Objecting(batch).objects("resident20", latest_notice(seats, "D1"), seats.code)
    batch.clear_notice(tea, "D1")
    batch.pass_days(2)
    assert batch.list_statuses() == ["ready", "held"]
    moderator = Person(batch.app, "moderator")
    moderator.client.confirms = False
    for page in (moderator.open(URL), moderator.press(URL, "预览小结", text=SUMMARY)):
        assert f"小结不包括：{seats.code} {seats.title}。" in page.text
        assert "由本批次的后续会议表决" in page.text
    batch.summarise()
    batch.meet_conditions(tea)
    session = batch.council.convene(days=20)
    batch.clear_notice(tea, "D2")
    batch.go_to(session.starts_at)
    assert (tea.state, batch.list_statuses(), batch.list_tasks("moderator")) == (
        "on_ballot",
        ["held"],
        [next_steps.FOLLOW],
    )


@pytest.mark.parametrize(("outcome", "status"), [("procedure", "running"), ("substance", "rerun")])
def test_an_upheld_objection_to_the_summary_reopens_the_discussion(batch, outcome, status):
    tea, _ = batch.open_pair()
    batch.pass_days(2)
    batch.summarise()
    users, first = Objecting(batch), latest_notice(tea, "D2")
    users.decides(users.takes_up(users.objects("resident20", first, tea.code)), outcome)
    assert batch.list_statuses()[0] == status
    batch.pass_days(2)
    batch.summarise(status=303 if outcome == "procedure" else 409)
    assert (latest_notice(tea, "D2").id != first.id) == (outcome == "procedure")


def test_a_third_of_the_members_require_a_session(batch):
    batch.open_pair()
    batch.pass_days(2)
    needed = rules.count_requests_needed(len(queries.load_council(batch.cycle, batch.now).member_ids))
    for number in range(1, needed):
        batch.request_session(f"council{number:02d}")
    batch.request_session("council01", 409)
    batch.request_session("moderator9", 403)
    assert batch.list_motions() == []
    batch.request_session(f"council{needed:02d}")
    assert batch.list_motions() == ["proposal.advance"] * 2
    assert "改为开会商议" in batch.read("moderator", "/letters")
    batch.summarise(status=409)


@pytest.mark.parametrize("form", ["商议小结", "议事会会议"])
def test_both_forms_reach_approval_and_appear_in_the_reports(batch, tmp_path, form):
    tea, seats = batch.open_pair()
    batch.meet_conditions(tea, seats)
    if form == "商议小结":
        batch.pass_days(2)
        batch.summarise()
    else:
        batch.request_session("moderator")
        batch.carry_all()
    batch.clear_notice(tea, "D2")
    batch.carry_all()
    batch.clear_notice(tea, "D3")
    batch.approve(tea)
    assert verify_bundle(batch.council, "FT-LH/2026", tmp_path) == []
    assert [finding for finding in examine(batch.app) if finding.check != "schema"] == []
    report = batch.read("auditor", "/reports/FT-LH/2026/disclosures")
    assert f'<span class="note">{form}</span>' in report
    assert "没有记录" not in report
    assert report.count("未按时") == report.count("未按时核对意见箱") > 0  # nobody checked the box
    dossier = Objecting(batch).browser("auditor").get(f"/projects/{tea.code}/dossier.pdf")
    assert form in read_pdf(dossier)


def test_doctor_reports_an_advance_without_a_summary_and_a_summary_after_a_request(batch):
    tea, _ = batch.open_pair()
    batch.pass_days(2)
    with begin_write() as now:
        transition_proposal(tea, "advance", by=batch.as_("moderator"), at=now)
    batch.summarise()
    findings = [finding.what for finding in council_integrity.check_decided_by_motion()]
    assert [text.partition(":")[0] for text in findings if "advance" in text] == [f"proposal {tea.id}"]
    assert list(check_summaries()) == []
    with begin_write() as now:
        batch.cycle.deliberation_requested_at = now - timedelta(days=1)
    assert len(list(check_summaries())) == 1


def test_the_demo_writes_a_summary_that_is_printed_for_the_board(batch, app, clock, client):
    tea = batch.review()
    batch.close_window()
    with closing(Stage(app, clock, lambda: browser(app), PASSWORD, print)) as stage:
        community = Community(stage, None)
        assert list(plan_summaries(community)) == []
        batch.clear_notice(tea, "D1")
        (task,) = plan_summaries(community)
        db.session.rollback()
        Context().run(task.run)  # outside the test's application context
    sign_due(app)
    while pdf_generation.make_due(app):
        pass
    assert small_ideas.SUMMARY in read_pdf(client.get(f"/notices/{latest_notice(tea, 'D2').code}.pdf"))
