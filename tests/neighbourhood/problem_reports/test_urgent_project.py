"""Pages, search and open data do not claim that an urgent project was seconded, listed in D1 or voted on."""

from __future__ import annotations

import pytest
from neighbourhood.problem_reports.test_urgent import (
    URGENT_FIELDS,
    decided_early,
    order_urgent_project,
    ratify,
    urgent_order_on_notice,
)
from neighbourhood.test_pages import text

from builders.objections import latest_notice
from builders.problem_reports import Neighbourhood
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention import actions as data_retention_actions
from micro_projects.execution.on_screen.acceptance import rules as acceptance_rules
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.problem_reports import actions
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.proposals.similar.queries import similar
from micro_projects.supervision.evaluations import hookspecs as evaluation_hookspecs
from micro_projects.supervision.oversight.rules import CHECKS
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
CODE = "FT-LH-2026-001"
TO_PROJECT = f'href="/projects/{CODE}"'


@pytest.fixture
def born(here: Neighbourhood, client):
    """The matter of an urgent project whose notice is over."""
    here.begin()
    report = order_urgent_project(here, client)
    here.pass_days(8)
    here.code = CODE
    return here.read(report)


def test_open_data_includes_urgent_project_details(born, here: Neighbourhood, client) -> None:
    here.procuring().pass_days(0.01)
    at = "/open-data/FT-LH/2026"
    assert f"{CODE},井盖缺失（第2网格）,works,第2网格," in client.get(f"{at}/projects.csv").text
    (project,) = client.get(f"{at}/oc4ids.json").json["projects"]
    assert project["description"] == URGENT_FIELDS["urgent-wish"]
    tender = client.get(f"{at}/ocds-releases.json").json["releases"][-1]["tender"]
    assert tender["mainProcurementCategory"] == "works"
    assert URGENT_FIELDS["urgent-wish"] in text(client.get("/notices/FT-LH-2026-E8"))


def test_urgent_project_is_searchable(born, client) -> None:
    assert TO_PROJECT in client.get("/search?q=井盖").text


def test_urgent_proposal_and_report_pages_link_to_project(born, here: Neighbourhood, client) -> None:
    assert TO_PROJECT in client.get(f"/proposals/{CODE}").text
    ratify(here, born, "lose")
    for page in (f"/matters/{born.code}", f"/proposals/{CODE}"):
        assert TO_PROJECT in client.get(page).text
    assert "街道已应急立项，议事会未予追认。" in text(client.get(f"/proposals/{CODE}"))


def test_urgent_proposal_page_shows_handler_and_no_author_or_supporters(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    pages = [visits.sees("", f"/proposals/{CODE}")]
    visits.decides(visits.takes_up(visits.objects("resident02", latest_notice(proposal, "E8"), CODE)))
    for page in (*pages, visits.sees("", f"/proposals/{CODE}")):
        assert [word for word in ("经办人", "提案人", "代为填写", "附议人数") if word in page] == ["经办人"]


def test_urgent_project_pages_and_checklists_do_not_mention_resident_vote(
    born, here: Neighbourhood, client
) -> None:
    texts = [text(client.get(f"/c/FT-LH/2026/{page}")) for page in ("projects", "money")]
    texts += [*CHECKS.values(), *(look.text for look in acceptance_rules.build_checklist("works", ()))]
    assert [content for content in texts if "居民表决" in content or "居民选出" in content] == []


def test_unsolved_urgent_project_follow_up_is_confirmed_by_original_reporter(
    born, here: Neighbourhood
) -> None:
    with begin_write() as now:
        evaluation_hookspecs.project_judged_unsolved.emit(project_queries.project(CODE), CLOCK_ACTOR, now)
    again = here.answer(queries.by_code(f"{CODE}-M1"), "worker1")
    assert here.says(again, solved=True).state == "solved"


def test_cancelled_urgent_order_page_does_not_say_withdrawn(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    visits.decides(visits.takes_up(visits.objects("resident02", latest_notice(proposal, "E8"), CODE)))
    assert "已撤回" not in visits.sees("", f"/proposals/{CODE}")


@pytest.mark.each_database
@pytest.mark.parametrize("ratified", [False, True])
def test_lists_show_cancelled_urgent_order_as_void_instead_of_withdrawn(
    here: Neighbourhood, client, ratified
) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    at = visits.takes_up(visits.objects("resident02", latest_notice(proposal, "E8"), CODE))
    if ratified:
        decided_early(here, proposal, True)
    visits.decides(at)
    page = visits.sees("", "/c/FT-LH/2026")
    assert [word for word in ("已撤回", "已追认", "应急立项作废") if word in page] == ["应急立项作废"]
    assert similar(proposal.place_id, proposal.title, "") == []


def test_urgent_order_is_excluded_from_received_count_and_indicators(born, client) -> None:
    page = text(client.get("/c/FT-LH/2026/proposals"))
    assert ("共收到 0 件提案" in page, "应急立项（1）" in page) == (True, True)
    assert "提案立项率" not in text(client.get("/c/FT-LH/2026/indicators"))  # no proposal has been decided


def test_empty_project_list_does_not_mention_resident_vote(here: Neighbourhood, client) -> None:
    here.begin()
    page = text(client.get("/c/FT-LH/2026/projects"))
    assert ("暂无项目" in page, "居民表决" in page) == (True, False)


@pytest.mark.parametrize(("neighbour", "asked"), [("resident06", "resident06"), ("", "worker1")])
def test_unsolved_urgent_project_follow_up_skips_reporter_with_closed_account(
    here: Neighbourhood, client, neighbour: str, asked: str
) -> None:
    here.begin()
    report = here.trouble("井盖没了", grid="FT-LH-G2")
    if neighbour:
        with begin_write() as now:
            actions.join_in(here.as_(neighbour), report, now)
    Visits(here.app, here.clock).sends("officer", f"/matters/{report.code}/urgent", **URGENT_FIELDS)
    here.pass_days(8)
    with begin_write() as now:
        data_retention_actions.close_account(here.as_("resident05"), now)
        evaluation_hookspecs.project_judged_unsolved.emit(project_queries.project(CODE), CLOCK_ACTOR, now)
    assert queries.by_code(f"{CODE}-M1").reporter_id == here.as_(asked).id


@pytest.mark.each_database
def test_unsolved_follow_up_does_not_reveal_reporter_in_assisted_service(born, here: Neighbourhood) -> None:
    with begin_write() as now:
        evaluation_hookspecs.project_judged_unsolved.emit(project_queries.project(CODE), CLOCK_ACTOR, now)
    entry = people_queries.entry_of(born.reporter_id)
    assert f"{CODE}-M1" not in Visits(here.app, here.clock).sees("worker2", f"/c/FT-LH/counter/{entry.code}")


def test_share_text_of_urgent_order_mentions_pending_objection(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    visits.objects("resident02", latest_notice(proposal, "E8"), CODE)
    assert "有异议尚未办结，暂时不能付款或追认" in visits.sees("", f"/pass-on/proposal/{CODE}")


def test_urgent_proposal_page_never_asks_for_professional_opinion(here: Neighbourhood, client) -> None:
    _, proposal, visits = urgent_order_on_notice(here, client)
    assert "专业意见" not in visits.sees("", f"/proposals/{CODE}")
    visits.decides(visits.takes_up(visits.objects("resident02", latest_notice(proposal, "E8"), CODE)))
    assert "专业意见" not in visits.sees("", f"/proposals/{CODE}")
