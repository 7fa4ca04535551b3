"""An urgent order was never seconded, in D1 or voted on: pages, search and open data tell it as it is."""

from __future__ import annotations

import pytest
from neighbourhood.test_pages import text
from neighbourhood.troubles.test_urgent import WHY, decided_early, on_notice, ordered, ratify

from makers.objecting import newest
from makers.troubles import Neighbourhood
from makers.visits import Visits
from micro_projects.community.people import queries as people
from micro_projects.community.people.own_data import actions as own_data
from micro_projects.execution.acceptance import rules as acceptance
from micro_projects.execution.project import queries as projects
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.troubles import actions
from micro_projects.proposals.similar.queries import similar
from micro_projects.supervision.evaluations import hookspecs as evaluation_hooks
from micro_projects.supervision.oversight.rules import CHECKS
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
CODE = "FT-LH-2026-001"
TO_PROJECT = f'href="/projects/{CODE}"'


@pytest.fixture
def born(here: Neighbourhood, client):
    """The matter of an urgent project whose notice is over."""
    here.begin()
    report = ordered(here, client)
    here.pass_days(8)
    here.code = CODE
    return here.read(report)


def test_open_data_says_what_and_where_it_is(born, here: Neighbourhood, client) -> None:
    here.procuring().pass_days(0.01)
    at = "/open-data/FT-LH/2026"
    assert f"{CODE},井盖缺失（第2网格）,works,第2网格," in client.get(f"{at}/projects.csv").text
    (project,) = client.get(f"{at}/oc4ids.json").json["projects"]
    assert project["description"] == WHY["urgent-wish"]
    tender = client.get(f"{at}/ocds-releases.json").json["releases"][-1]["tender"]
    assert tender["mainProcurementCategory"] == "works"
    assert WHY["urgent-wish"] in text(client.get("/notices/FT-LH-2026-E8"))


def test_the_search_finds_its_project(born, client) -> None:
    assert TO_PROJECT in client.get("/search?q=井盖").text


def test_its_page_and_its_matters_lead_to_the_project(born, here: Neighbourhood, client) -> None:
    assert TO_PROJECT in client.get(f"/proposals/{CODE}").text
    ratify(here, born, "lose")
    for page in (f"/matters/{born.code}", f"/proposals/{CODE}"):
        assert TO_PROJECT in client.get(page).text
    assert "街道按应急立了项，议事会没有追认。" in text(client.get(f"/proposals/{CODE}"))


def test_its_page_names_who_carries_it_and_asks_for_no_seconds(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    pages = [visits.sees("", f"/proposals/{CODE}")]
    visits.decides(visits.takes_up(visits.objects("resident02", newest(proposal, "E8"), CODE)))
    for page in (*pages, visits.sees("", f"/proposals/{CODE}")):
        assert [word for word in ("经办人", "提案人", "代为填写", "附议人数") if word in page] == ["经办人"]


def test_nothing_about_its_project_says_that_residents_voted(born, here: Neighbourhood, client) -> None:
    texts = [text(client.get(f"/c/FT-LH/2026/{page}")) for page in ("projects", "money")]
    texts += [*CHECKS.values(), *(look.text for look in acceptance.listed("works", ()))]
    assert [content for content in texts if "居民表决" in content or "居民选出" in content] == []


def test_judged_unsolved_it_is_asked_of_who_reported_it_and_not_of_its_worker(
    born, here: Neighbourhood
) -> None:
    with begin_write() as now:
        evaluation_hooks.project_judged_unsolved.emit(projects.project(CODE), CLOCK_ACTOR, now)
    again = here.answer(queries.matter(f"{CODE}-M1"), "worker1")
    assert here.says(again, solved=True).state == "solved"


def test_a_stopped_order_is_not_called_withdrawn(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    visits.decides(visits.takes_up(visits.objects("resident02", newest(proposal, "E8"), CODE)))
    assert "已撤回" not in visits.sees("", f"/proposals/{CODE}")


@pytest.mark.each_database
@pytest.mark.parametrize("ratified", [False, True])
def test_nor_does_it_stand_or_count_as_withdrawn_in_any_list(here: Neighbourhood, client, ratified) -> None:
    _, proposal, visits = on_notice(here, client)
    at = visits.takes_up(visits.objects("resident02", newest(proposal, "E8"), CODE))
    if ratified:
        decided_early(here, proposal, True)
    visits.decides(at)
    for page in (visits.sees("worker1", "/desk"), visits.sees("", "/c/FT-LH/2026")):
        assert [word for word in ("已撤回", "已追认", "应急立项作废") if word in page] == ["应急立项作废"]
    assert similar(proposal.place_id, proposal.title, "") == []


def test_the_list_does_not_count_it_as_received_and_the_figure_says_that_it_does(born, client) -> None:
    page = text(client.get("/c/FT-LH/2026/proposals"))
    assert ("一共收到 0 件提案" in page, "应急立项（1）" in page) == (True, True)
    assert "按应急立的项也算在内" in text(client.get("/c/FT-LH/2026/indicators"))


def test_an_empty_list_of_projects_names_no_only_way_to_become_one(here: Neighbourhood, client) -> None:
    here.begin()
    page = text(client.get("/c/FT-LH/2026/projects"))
    assert ("还没有项目" in page, "居民表决" in page) == (True, False)


@pytest.mark.parametrize(("neighbour", "asked"), [("resident06", "resident06"), ("", "worker1")])
def test_judged_unsolved_it_is_not_asked_of_who_closed_their_account(
    here: Neighbourhood, client, neighbour: str, asked: str
) -> None:
    here.begin()
    report = here.trouble("井盖没了", grid="FT-LH-G2")
    if neighbour:
        with begin_write() as now:
            actions.join_in(here.as_(neighbour), report, now)
    Visits(here.app, here.clock).sends("officer", f"/matters/{report.code}/urgent", **WHY)
    here.pass_days(8)
    with begin_write() as now:
        own_data.close_account(here.as_("resident05"), now)
        evaluation_hooks.project_judged_unsolved.emit(projects.project(CODE), CLOCK_ACTOR, now)
    assert queries.matter(f"{CODE}-M1").reporter_id == here.as_(asked).id


@pytest.mark.each_database
def test_judged_unsolved_it_does_not_tell_the_counter_who_reported_it(born, here: Neighbourhood) -> None:
    with begin_write() as now:
        evaluation_hooks.project_judged_unsolved.emit(projects.project(CODE), CLOCK_ACTOR, now)
    entry = people.entry_of(born.reporter_id)
    assert f"{CODE}-M1" not in Visits(here.app, here.clock).sees("worker2", f"/c/FT-LH/counter/{entry.code}")


def test_what_is_passed_on_says_that_an_objection_holds_it(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    visits.objects("resident02", newest(proposal, "E8"), CODE)
    assert "有异议没有办结，暂时不能开工" in visits.sees("", f"/pass-on/proposal/{CODE}")


def test_its_page_waits_for_no_opinion_nor_does_that_of_one_stopped(here: Neighbourhood, client) -> None:
    _, proposal, visits = on_notice(here, client)
    assert "专业意见" not in visits.sees("", f"/proposals/{CODE}")
    visits.decides(visits.takes_up(visits.objects("resident02", newest(proposal, "E8"), CODE)))
    assert "专业意见" not in visits.sees("", f"/proposals/{CODE}")
