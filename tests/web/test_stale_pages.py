"""Signing, deciding or editing from a stale page first shows what has changed."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest

from builders import conditions
from builders.council import Council
from builders.neighbours import create_partner_and_need
from builders.oversight import SupervisionScenario
from builders.pictures import picture
from builders.projects import SUPERVISOR, Works
from builders.proposals import TEXT, Story
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.exchange.models import Need
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.versions import actions as version_actions
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.optimistic_lock import CHANGED, SHOWN
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
STALE_MESSAGE = "您打开页面后内容已发生变化"


@pytest.fixture
def visits(inside, clock, founded) -> Visits:
    return Visits(inside, clock)


@pytest.fixture
def story(inside, clock, founded) -> Story:
    return Story(inside, clock, founded).begin()


def assert_stale_then_resubmit(visits: Visits, who: str, old, end: str, **typed):
    """The old page's press is refused in words; the page that says so does it."""
    conflict_page = visits.presses(who, old, end, 409, **typed)
    assert STALE_MESSAGE in conflict_page.text
    assert "请修改以下内容" not in conflict_page.text
    return visits.presses(who, conflict_page, end, **typed)


@pytest.mark.each_database
def test_signing_minutes_corrected_since_page_load_is_refused(inside, clock, founded, visits) -> None:
    council = Council(inside, clock, founded)
    council.convene("楼道堆物")
    council.open()
    council.close()
    council.draw()
    old = visits.opens("moderator", f"/sessions/{council.code}/minutes")
    with begin_write() as now:
        minutes_actions.suggest(council.member(3), council.session, 1, "会议晚开了五分钟。", now)
        minutes_actions.decide_suggestion(council.moderator, council.session, 1, True, "", now)
    conflict_page = visits.presses("moderator", old, "/sign", 409)
    assert STALE_MESSAGE in conflict_page.text
    assert "五分钟" in conflict_page.text
    assert not any(line.at for line in session_queries.sign_lines(council.session.id))
    visits.presses("moderator", conflict_page, "/sign")
    assert [line.part for line in session_queries.sign_lines(council.session.id) if line.at] == ["chair"]


def amended(story: Story, proposal, title: str = "座椅和凉亭") -> None:
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, title=title), now)


@pytest.mark.parametrize(
    ("who", "page", "end", "typed"),
    [
        ("officer", "opinion/feasibility", "", {"favourable": "yes", "capacity": "officer"}),
        ("resident01", "amend", "", {"title": "两张座椅"}),
        ("worker1", "risk", "/confirm", {}),
    ],
)
def test_form_on_proposal_amended_since_page_load_is_refused(story, visits, who, page, end, typed) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now, ["risk"])
    amended(story, proposal, "座椅")
    old = visits.opens(who, f"/proposals/{proposal.code}/{page}")
    amended(story, proposal)
    assert_stale_then_resubmit(visits, who, old, end or page, **typed)


def test_risk_assessment_of_since_amended_proposal_is_refused(story, visits) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now, ["risk"])
    old = visits.opens("worker1", f"/proposals/{proposal.code}/risk/assess")
    amended(story, proposal)
    assert_stale_then_resubmit(visits, "worker1", old, "/assess")


def test_form_redisplayed_after_error_keeps_original_version_token(story, visits) -> None:
    proposal = story.deliberating()
    old = visits.opens("officer", f"/proposals/{proposal.code}/opinion/price")
    amended(story, proposal)
    mistaken = visits.presses("officer", old, "/price", 422, capacity="officer")
    assert mistaken.form("/price").values[SHOWN] == old.form("/price").values[SHOWN]


def corrected(story: Story, proposal, **words: str) -> None:
    with begin_write() as now:
        version_actions.correct(story.as_("resident01"), proposal, replace(TEXT, **words), now)


def test_seconding_proposal_edited_since_page_load_is_refused(story, visits) -> None:
    proposal = story.submitted()
    at = f"/proposals/{proposal.code}"
    old, tab = visits.opens("resident09", at), visits.opens("resident01", f"{at}/correct")
    corrected(story, proposal, title="把花园改成停车位")
    assert STALE_MESSAGE in visits.presses("resident09", old, "/second", 409).text
    assert proposal_queries.by_code(proposal.code).seconds == 0
    assert_stale_then_resubmit(visits, "resident01", tab, "/correct", title="花园里添座椅")
    visits.presses("resident09", at, "/second")
    assert proposal_queries.by_code(proposal.code).seconds == 1


def test_assisted_seconding_of_since_edited_proposal_is_refused(story, visits) -> None:
    proposal = story.submitted()
    people = (story.as_(f"resident{n}").person_id for n in (11, 12, 13))
    first, other, third = (proposal_queries.entry_of(person, proposal.place_id).code for person in people)
    asked = visits.opens("worker1", f"/proposals/{proposal.code}/second-for")
    served = visits.opens("worker1", f"/c/FT-LH/counter/{other}")
    name = people_queries.secret(story.as_("resident13").person_id, "name")
    sheet = visits.presses("worker1", f"/c/FT-LH/counter/seconds/{proposal.code}", proposal.code, names=name)
    corrected(story, proposal, title="把花园改成停车位")
    assert_stale_then_resubmit(visits, "worker1", asked, "/second-for", resident=first)
    assert_stale_then_resubmit(visits, "worker1", served, "/second")
    assert_stale_then_resubmit(visits, "worker1", sheet, proposal.code, enter="1", entry=third)
    db.session.expire_all()
    assert proposal_queries.by_code(proposal.code).seconds == 3


def test_screening_preparation_of_since_edited_proposal_is_refused(story, visits) -> None:
    proposal = story.seconded()
    old = visits.opens("worker1", f"/proposals/{proposal.code}/screening")
    corrected(story, proposal, title="把花园改成停车位")
    assert_stale_then_resubmit(visits, "worker1", old, "/prepare", note="看过现场，没有不合条款的地方。")


def test_stale_submit_page_can_neither_submit_nor_second(story, visits) -> None:
    other = story.submitted()
    at = f"/proposals/{story.draft(who='resident09').code}"
    old = visits.presses("resident09", f"{at}/edit", "/edit", go_on="1")
    corrected(story, other, wish="改成停车位，装两张座椅。")
    assert STALE_MESSAGE in visits.presses("resident09", old, "/second", 409).text
    visits.presses("resident09", f"{at}/submit", "/second")
    visits.presses("resident09", f"{at}/edit", "/edit", title="另一个标签页里写的", go_on="1")
    conflict_page = visits.presses("resident09", old, "/submit", 409)
    assert STALE_MESSAGE in conflict_page.text
    assert "另一个标签页里写的" in conflict_page.text
    assert visits.presses("resident09", conflict_page, "/submit").path.endswith("/receipt")


def test_post_without_version_token_applies_to_current_version(story, visits) -> None:
    proposal = story.submitted()
    corrected(story, proposal, title="花园里添座椅")
    assert visits.sends("resident09", f"/proposals/{proposal.code}/second") == f"/proposals/{proposal.code}"
    db.session.expire_all()
    assert proposal_queries.by_code(proposal.code).seconds == 1


def handed_in_again(works: Works, by: str) -> None:
    with begin_write() as now:
        milestone = project_queries.milestone(works.project.id, 1)
        milestone_actions.inspect(works.as_(by), works.project, milestone, False, "少了一张", now)
    works.delivered(1)


def test_stale_inspection_form_cannot_pass_redelivered_milestone(inside, clock, founded, visits) -> None:
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.to_execution().delivered(1)
    old = visits.opens(SUPERVISOR, f"/projects/{works.code}/milestones/1/inspect")
    handed_in_again(works, SUPERVISOR)
    assert_stale_then_resubmit(visits, SUPERVISOR, old, "/inspect", passed="yes")
    assert project_queries.milestone(works.project.id, 1).state == "inspected"


def test_delayed_phone_inspection_cannot_pass_redelivered_milestone(inside, clock, founded, visits) -> None:
    works = SupervisionScenario(inside, clock, founded)
    works.begin()
    works.drawn().registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    first, other = works.seated()[:2]
    at = f"/supervise/{works.code}/milestones/1"

    def sent(page):
        entry = {"key": "0123456789abcdef" * 2, "written_at": int(clock.now().timestamp()), "passed": "yes"}
        photo = {"photo": (BytesIO(picture()), "a.jpg"), "alt": "装好的座椅"}
        data = {SHOWN: page.form("/inspect").values[SHOWN], **entry, **photo}
        return visits.browser(first).post(at, data=data, headers={"Accept": "application/problem+json"})

    old = visits.opens(first, at)
    handed_in_again(works, other)
    late = sent(old)
    assert (late.status_code, late.json["title"]) == (409, CHANGED.why)
    assert project_queries.milestone(works.project.id, 1).state == "delivered"
    assert sent(visits.opens(first, at)).json["url"]
    assert project_queries.milestone(works.project.id, 1).state == "inspected"


def test_audit_response_and_report_on_replaced_draft_are_refused(inside, clock, founded, visits) -> None:
    today = clock.now().date()
    days = {"since": -300, "until": 0, "ends": 60}
    opened = {name: (today + timedelta(days=n)).isoformat() for name, n in days.items()}
    at = visits.sends(
        "auditor", "/audits/new", place="FT-LH", title="合同抽查", questions="拆分了吗？", **opened
    )
    visits.sends("auditor", f"{at}/hear", draft="没有发现问题")
    old, auditors = visits.opens("officer", at), visits.opens("auditor", at)
    visits.sends("auditor", f"{at}/resume")
    visits.sends("auditor", f"{at}/hear", draft="两份合同是拆分的")
    assert_stale_then_resubmit(visits, "officer", old, "/respond", text="没有意见")
    assert STALE_MESSAGE in visits.presses("auditor", auditors, "/report", 409).text
    assert STALE_MESSAGE in visits.presses("auditor", auditors, "/resume", 409).text
    mistaken = visits.presses("auditor", auditors, "/report", 422, report="")
    assert "两份合同是拆分的" in mistaken.text
    assert "正在审计" in visits.presses("auditor", mistaken, "/resume").text  # its other forms are new


def test_stale_answer_to_finding_sent_back_meanwhile_is_refused(inside, clock, founded, visits) -> None:
    works = SupervisionScenario(inside, clock, founded)
    works.begin()
    finding = works.drawn().found()
    old = visits.opens("officer", f"/findings/{finding.code}")
    works.answered(finding)
    with begin_write() as now:
        finding_actions.send_back(works.as_(works.seated()[0]), finding, "还是松的", now)
    assert_stale_then_resubmit(visits, "officer", old, "/answer", text="已经拧紧")


def test_stale_rating_of_need_completed_again_is_refused(founded, visits) -> None:
    create_partner_and_need()
    at = f"/needs/{db.session.scalar(db.select(Need)).code}"
    visits.sends("contractor4", f"{at}/finish", text="理过了")
    old = visits.opens("resident30", at)
    visits.sends("worker1", f"{at}/reply", done="0")
    visits.sends("contractor4", f"{at}/take")
    visits.sends("contractor4", f"{at}/finish", text="今天又去了一次")
    assert_stale_then_resubmit(visits, "resident30", old, "/reply", done="0")
