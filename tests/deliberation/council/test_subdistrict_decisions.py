"""A sub-district's decision on a referred item is not presented as a council vote."""

from __future__ import annotations

import re
from datetime import date, timedelta

import pytest
from deliberation.council.test_referred_items import OTHER, call_vote_with_four_eligible
from neighbourhood.problem_reports.test_urgent import order_urgent_project

from builders.council import Council
from builders.cycles import dates
from builders.objections import Objecting
from builders.problem_reports import Neighbourhood
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.proposals import Story
from builders.resolving import carry_first_item, close_and_sign_minutes, priced_proposal
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.motions import vote_effects
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal.page_queries import load_history
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening import decision_actions
from micro_projects.web.transactions import begin_write
from support.statements import record_statements
from support.task_lists import find_task_lines, list_package_tasks
from support.terms import takes_office
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
URGENT = "/proposals/FT-LH-2026-001"


def decides(council: Council, who: str, grant: bool) -> None:
    with begin_write() as now:
        vote_effects.decide_in_office(
            council.as_(who), council.session, council.motion(), grant, "已核实。", now
        )


@pytest.mark.each_database
@pytest.mark.parametrize("grant", [True, False])
def test_page_notification_and_result_name_deciding_body(council: Council, grant: bool) -> None:
    story, proposal = priced_proposal(council)
    carry_first_item(council)
    story.pass_until(proposal, "on_ballot")
    assert call_vote_with_four_eligible(council) == "to_office"
    close_and_sign_minutes(council)
    decides(council, "officer", grant)
    story.pass_days(1)
    visits = Objecting(story)
    for path in (f"/proposals/{proposal.code}", "/letters", "/rounds/FT-LH-2026-R1/result"):
        page = visits.sees("resident01", path)
        assert "街道代为决定" in page, path
        untrue = (
            "议事会表决入选",
            "议事会表决未入选",
            "议事会表决通过",
            "议事会表决未通过",
            "议事会表决，您",
        )
        assert [phrase for phrase in untrue if phrase in page] == []
    story.pass_days(1)
    inbox = visits.sees("resident20", "/letters")
    assert ("由街道代为决定" in inbox, "议事会表决结果" in inbox) == (True, False)


@pytest.fixture
def urgent(council: Council, client) -> Objecting:
    """What `officer` ordered lies with the sub-district."""
    here = Neighbourhood(council.app, council.clock, council.founded)
    here.begin()
    order_urgent_project(here, client)
    here.pass_days(8)
    assert call_vote_with_four_eligible(council) == "to_office"
    return Objecting(here)


@pytest.mark.parametrize("grant", [True, False])
def test_subdistrict_ruling_on_urgent_order_is_not_attributed_to_council(
    council: Council, urgent: Objecting, grant: bool
) -> None:
    decides(council, "officer2", grant)
    assert "街道代为决定" in urgent.sees("", URGENT)
    for path in (URGENT, "/letters", "/", "/c/FT-LH/2026/proposals?part=urgent"):
        page = urgent.sees("worker1", path)
        untrue = ("议事会已追认", "议事会未追认", "议事会追认", "议事会未予追认", "议事会不同意")
        assert [phrase for phrase in untrue if phrase in page] == [], path


def officers_with_task(council: Council) -> list[str]:
    """On whose desk it is."""
    return [
        who for who in ("officer", "officer2") if find_task_lines(council.as_(who), council.now, "对移交街道")
    ]


def remove_other_officers(council: Council) -> None:
    """The sub-district has no officer but `officer`."""
    with begin_write() as now:
        for other in people_queries.holders(council.session.path, now, ("officer",)):
            if other.person_id != council.as_("officer").id:
                db.session.get_one(RoleHolding, other[0]).until_on = date(2026, 1, 2)


def test_officer_ratifies_own_order_only_if_no_other_officer_exists(
    council: Council, urgent: Objecting
) -> None:
    with pytest.raises(Refused, match="own_order"):
        decides(council, "officer", True)
    assert officers_with_task(council) == ["officer2"]
    assert 'value="grant"' not in urgent.browser("officer").get(f"/sessions/{council.code}").text
    remove_other_officers(council)
    assert "officer" in officers_with_task(council)
    decides(council, "officer", True)
    assert "已追认" in urgent.sees("", URGENT)


def contested(council: Council, what: str) -> Objecting:
    """An appeal against what `officer` screened out, or a review of their refusal, lies with the sub-district."""
    story = Story(council.app, council.clock, council.founded).begin()
    proposal = story.screened(False) if what == "appeal" else story.selected()
    with begin_write() as now:
        if what == "appeal":
            screening_actions.appeal(story.as_("resident01"), proposal, "不在负面清单里。", now)
        else:
            ruling = decision_actions.Ruling(False, "纪12号", None, "不符合消防标准。", "safety")
            decision_actions.decide(story.as_("officer"), proposal, ruling, now)
    assert call_vote_with_four_eligible(council) == "to_office"
    return Objecting(story)


@pytest.mark.each_database
@pytest.mark.parametrize("what", ["appeal", "review"])
def test_officer_confirms_own_decision_only_if_no_other_officer_exists(council: Council, what: str) -> None:
    page = contested(council, what).browser("officer").get(f"/sessions/{council.code}").text
    assert ('value="grant"' in page, 'value="deny"' in page) == (True, False)
    with pytest.raises(Refused, match="own_decision"):
        decides(council, "officer", False)
    assert officers_with_task(council) == ["officer2"]
    remove_other_officers(council)
    assert "officer" in officers_with_task(council)
    decides(council, "officer", False)
    assert council.motion().state == "denied"


def test_officer_cannot_deny_review_of_own_refusal_by_delay(council: Council) -> None:
    contested(council, "review")
    council.clock.forward(timedelta(days=60))
    assert officers_with_task(council) == ["officer2"]
    with pytest.raises(Refused, match="own_decision"):
        decides(council, "officer", False)
    decides(council, "officer2", False)
    assert council.motion().state == "denied"


@pytest.mark.parametrize("what", ["appeal", "review"])
@pytest.mark.parametrize(("who", "grant"), [("officer", True), ("officer2", False)])
def test_subdistrict_appeal_or_review_ruling_is_not_attributed_to_council(
    council: Council, what: str, who: str, grant: bool
) -> None:
    visits, own = contested(council, what), "/proposals/FT-LH-2026-001"
    decides(council, who, grant)
    assert "街道代为决定" in visits.sees("", own)
    untrue = (
        "议事会：",
        "议事会决定维持",
        "议事会已",
        "议事会提请",
        "议事会不提请",
        "议事会经表决",
        "议事会准予",
    )
    for path in (own, "/letters", "/log/QH/entries"):
        page = visits.sees("resident01", path)
        assert [phrase for phrase in untrue if phrase in page] == [], path


@pytest.mark.each_database
def test_officer_with_conflict_of_interest_gets_no_decision_task(council: Council) -> None:
    visits = contested(council, "appeal")
    takes_office(council.founded, "resident01", "officer", "FT")
    author = council.founded.actor("resident01", council.now)
    assert not find_task_lines(author, council.now, "对移交街道")
    page = visits.browser("resident01").get(f"/sessions/{council.code}").text
    assert ('value="grant"' in page, 'value="deny"' in page, "有利害关系" in page) == (False, False, True)
    assert officers_with_task(council) == ["officer2"]


def test_task_query_count_does_not_grow_with_own_decision_reviews(council: Council) -> None:
    story = Story(council.app, council.clock, council.founded).begin()
    for proposal in (story.screened(False), story.screened(False, OTHER, "resident02")):
        with begin_write() as now:
            screening_actions.appeal(
                people_queries.actor(proposal.author_id, now), proposal, "不在清单里。", now
            )

    def statements(who: str) -> int:
        actor = council.as_(who)
        db.session.rollback()
        with record_statements() as every:
            list_package_tasks("council", actor, council.now)
        return len(every)

    assert call_vote_with_four_eligible(council) == "to_office"
    with_one_review = statements("officer")
    council.open_item(2)
    for n in range(1, 18):
        council.recuse(n, 2)
    assert council.call(2) == "to_office"
    assert officers_with_task(council) == ["officer2"]
    assert statements("officer") == statements("officer2") <= with_one_review


@pytest.mark.each_database
@pytest.mark.parametrize("typed", ["by_office", '纪"BY OFFICE'])
def test_officer_input_cannot_imitate_subdistrict_decision(council: Council, typed: str) -> None:
    story = Story(council.app, council.clock, council.founded).begin()
    proposal = story.selected()
    with begin_write() as now:
        ruling = decision_actions.Ruling(False, typed, None, "不符合消防标准。", "safety")
        decision_actions.decide(story.as_("officer"), proposal, ruling, now)
    assert load_history(proposal.id)[-1].act == "proposal.refuse"
    assert "街道代为决定" not in Objecting(story).sees("", f"/proposals/{proposal.code}")


@pytest.fixture
def building(council: Council) -> ProjectPages:
    """A project whose work is being done."""
    works = Works(council.app, council.clock, council.founded)
    works.begin()
    works.oversee()
    return ProjectPages(works.to_execution())


def decide_in_subdistrict(council: Council, grant: bool) -> None:
    assert call_vote_with_four_eligible(council) == "to_office"
    decides(council, "officer", grant)


@pytest.mark.parametrize("grant", [True, False])
def test_subdistrict_variation_is_not_attributed_to_council(
    council: Council, building: ProjectPages, grant: bool
) -> None:
    building.vary(1_900)
    decide_in_subdistrict(council, grant)
    plan = building.read("", "/plan")
    assert ("动议已通过，待街道确认" if grant else "动议未通过") in plan
    if grant:
        assert "变更动议已通过，经您确认后公示" in building.read("officer", "/variation")
        building.press("officer", "/variation")
        entry = log_queries.entries_of(building.works.project.ref)[-1]
        assert (entry.kind, "街道代为决定" in entry.sentence) == ("notice.E6", True)


@pytest.mark.parametrize("grant", [True, False])
def test_subdistrict_termination_is_not_attributed_to_council(
    council: Council, building: ProjectPages, grant: bool
) -> None:
    building.works.put_to_terminate()
    decide_in_subdistrict(council, grant)
    if grant:
        assert "终止动议通过" in building.read("")
    else:
        assert re.search("街道代为决定，项目“[^”]+”不予终止", building.letters("contractor1"))


@pytest.mark.parametrize("grant", [True, False])
def test_subdistrict_cycle_decision_is_not_attributed_to_council(council: Council, grant: bool) -> None:
    with begin_write() as now:
        cycle_actions.plan(council.moderator, council.founded.place(), 2026, Ruleset(), dates(now), now)
    with council.app.test_request_context():
        decide_in_subdistrict(council, grant)
    visits = Visits(council.app, council.clock)
    for path in ("/c/FT-LH", "/c/FT-LH/2026", "/c/FT-LH/2026/open"):
        assert not re.search("议事会(已经?同意|已通过|没有同意|未同意)", visits.sees("officer", path)), path


def test_subdistrict_result_adoption_is_not_attributed_to_council(council: Council) -> None:
    story = VotingScenario(council.app, council.clock, council.founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.to(story.freeze().opens_at)
    story.cast_many([[story.codes[0]]] * 16)
    round_ = story.close()
    story.check()
    with begin_write() as now:
        stay = {council.member(n).id for n in range(1, 5)}
        for holder in people_queries.holders(round_.path, now, ("council_member",)):
            if holder.person_id not in stay:
                db.session.get_one(RoleHolding, holder[0]).until_on = now.date()
    with council.app.test_request_context():
        council.convene()
    council.open(4)
    council.open_item()
    assert council.call() == "to_office"
    decides(council, "officer", True)
    entry = next(logged for logged in log_queries.entries_of(round_.ref) if logged.kind == "round.adopted")
    assert "由街道代为确认" in entry.sentence
    page = Visits(council.app, council.clock).sees("", f"/rounds/{round_.code}")
    assert "议事会确认" not in page
