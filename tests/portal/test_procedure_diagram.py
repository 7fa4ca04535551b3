"""Pages name 三议三公开 and draw it truthfully, whatever became of a batch, proposal or project."""

import re
from datetime import timedelta

import pytest
from lxml import html

from builders.objections import latest_notice
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.proposals import Story
from builders.simplified import Batch
from micro_projects.cycles.presets import build_ruleset
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.portal import queries
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support import voids
from support.drawings import read_cycle, read_cycle_links, read_stops
from support.voting import VotingScenario

pytestmark = pytest.mark.founded
BATCH = "/c/FT-LH/2026"


@pytest.fixture
def story(inside, clock, founded):
    return VotingScenario(inside, clock, founded)


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder


def read_current_step(client):
    (link,) = html.fromstring(client.get("/").text).xpath("//*[@aria-current='step']//a")
    return link.text, link.get("href")


@pytest.mark.each_database
@pytest.mark.essential
def test_the_current_step_links_to_its_page_as_the_batch_advances(story, client):
    story.open_cycle()
    story.ask_for_ideas()
    assert read_current_step(client) == ("提议", "/c/FT-LH/2026/proposals")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    assert read_current_step(client) == ("决议", "/rounds/FT-LH-2026-R1")
    notice = voids.adopted(story, [story.codes] * 20)
    assert read_current_step(client) == ("表决结果", "/notices/FT-LH-2026-D3")
    story.to(notice.gate_unconfirmed_at)
    assert read_current_step(client) == ("实施", "/c/FT-LH/2026/projects")

    voids.approve(story, story.codes[0])
    for page in (client.get(f"/{kind}/{story.codes[0]}").text for kind in ("proposals", "projects")):
        assert read_cycle(page) == "past " * 6 + "now"
        assert list(read_cycle_links(page).values()) == [f"/notices/FT-LH-2026-D{n}" for n in (1, 2, 3)]


@pytest.mark.parametrize(
    ("language", "name"), [("zh", "三议三公开"), ("en", "Three discussions, three disclosures")]
)
def test_the_procedure_is_the_first_section_and_is_drawn_once(story, client, language, name):
    story.open_cycle()
    main = client.get("/", headers={"Accept-Language": language}).text.partition("<main")[2]
    assert re.search("<h2>(.*?)</h2>", main)[1] == name
    assert main.count('class="cycle ') == 1


def test_a_lost_vote_stops_the_proposal_and_links_the_result(story, client):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "花园长椅": 20_000})
    story.freeze()
    winner, loser = story.codes
    voids.adopted(story, [[winner]] * 20)
    page = client.get(f"/proposals/{loser}").text
    assert read_cycle(page) == "past past past past stopped past skipped"
    assert read_cycle_links(page)["表决结果"] == "/notices/FT-LH-2026-D3"


def test_the_result_of_a_void_round_is_no_longer_drawn_as_disclosed(story, client):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    (code,) = story.codes
    notice = voids.adopted(story, [[code]] * 20)
    assert "表决结果" in read_cycle_links(client.get(BATCH).text)
    voids.uphold(story, voids.object_to(story, notice, code))
    for url in (BATCH, f"/proposals/{code}", f"/notices/{notice.code}"):
        page = client.get(url).text
        assert read_cycle(page) == "past past past past now next next", url
        assert "表决结果" not in read_cycle_links(page), url


def test_an_open_objection_is_drawn_as_a_hold(story, client):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    notice = voids.adopted(story, [story.codes] * 20)
    voids.acknowledge_at_deadline(story, voids.object_to(story, notice))
    story.to(max(story.clock.now(), notice.ends_at + timedelta(minutes=1)))
    for url in ("/", f"/proposals/{story.codes[0]}", f"/notices/{notice.code}"):
        assert read_cycle(client.get(url).text) == "past past past past past held next", url


def test_a_proposal_that_failed_screening_links_the_list_that_reports_it(inside, clock, founded, client):
    story = Story(inside, clock, founded).begin()
    failed = story.screened(passed=False, who="resident02")
    story.deliberating()
    page = client.get(f"/proposals/{failed.code}").text
    assert read_cycle(page) == "stopped past " + " ".join(["skipped"] * 5)
    assert read_cycle_links(page) == {"提案清单": "/notices/FT-LH-2026-D1"}


def test_a_simplified_batch_promises_no_shortlisting_by_the_council_or_residents_vote(
    inside, clock, founded, client
):
    batch = Batch(inside, clock, founded).begin(build_ruleset())
    proposal = batch.review()
    batch.close_window()
    page = client.get(BATCH).text
    assert read_cycle(page) == "past now next next next next next"
    assert read_cycle_links(page)["提案清单"] == f"/notices/{latest_notice(proposal, 'D1').code}"
    assert re.findall('cycle-meaning">([^<]+)', page)[1:3] == [
        "大家公开讨论，完善提案",
        "议事会表决选出要办的事",
    ]


def test_a_new_community_draws_nothing_as_done(client, inside):
    for url in ("/", "/c/FT-LH", "/c/FT-LH/notices", "/c/FT-LH/sessions", "/reports/FT-LH/2026"):
        page = client.get(url)
        assert page.status_code == 200, url
        assert re.findall(r"is-past|¥0\b", page.text) == [], url
    assert "本年度尚无资金入账" in page.text
    assert read_cycle(client.get("/").text).split() == ["next"] * 7


def test_home_lists_every_open_notice_of_its_community(works, client):
    project = works.born().project
    with begin_write() as now:
        sentence = build_message("公示")
        codes = [
            post_notice(works.as_("officer"), "E6", project.subject, [], sentence, now, facts={}).code
            for _number in range(queries.RUNNING + 2)
        ]
    for url in ("/", "/c/FT-LH"):
        assert set(codes) <= set(re.findall('href="/notices/([^"]+)"', client.get(url).text)), url


def test_a_paused_and_then_terminated_project_is_not_drawn_as_under_way(works, client):
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    url = f"/projects/{works.code}"
    assert [position for position, _words in read_stops(client.get(url).text)][:4] == ["past"] * 3 + ["now"]
    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "雨季", works.today() + timedelta(days=20), now
        )
    page = client.get(url).text
    assert read_cycle(page).endswith("paused")
    assert [position for position, _words in read_stops(page)][2:5] == ["past", "paused", "next"]

    works.terminating()
    ProjectPages(works).press("officer", "/terminate")
    page = client.get(url).text
    assert read_cycle(page).endswith("stopped")
    assert [position for position, _words in read_stops(page)] == ["past"] * 3 + ["stopped"]


def test_a_projects_notice_draws_the_cycle_and_its_money_card_adds_up(works, client):
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    assert read_cycle(client.get(f"/notices/{works.code}-E1").text).endswith("now")
    rows = html.fromstring(client.get(f"/projects/{works.code}").text).xpath("//dl[@class='sums']/div")
    sums = {row[0].text: float(row[1].text.strip("¥").replace(",", "")) for row in rows}
    assert (sums.pop("立项金额"), sums.pop("已签约资金")) == (18_000, 16_000)
    assert "已支付" in sums
    assert sum(sums.values()) == 7_000
