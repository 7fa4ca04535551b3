"""A standalone council of six lets its residents vote, and is offered a group message at each step."""

import html
import io
import re
from datetime import timedelta

import pytest
from journeys.test_small_council_year import BATCH, STAGES, STEPS, TEA, Year

from builders.sole_community import PLACE
from micro_projects.execution.project import queries as project_queries
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.voting.rounds import queries as round_queries

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
ROUND = f"{BATCH}-R1"


def list_offers(page):
    """Return the share pages that a page offers to staff."""
    offers = re.search(r'(?:aria-label="发到居民群"|id="group-news").*?</(?:nav|ul)>', page.text, re.DOTALL)
    return re.findall(r'href="/pass-on/([^"]+)"', offers[0]) if offers else []


def read_message(browser, offer):
    return html.unescape(
        re.search(r"data-copy>(.*?)</textarea>", browser.get(f"/pass-on/{offer}").text, re.DOTALL)[1]
    )


def open_vote(year):
    """Take an open batch to its residents' vote."""
    year.propose()
    year.screen()
    year.wait_until(year.post(f"{BATCH}-D1"))
    year.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")
    year.wait_until(year.post(f"{BATCH}-D2"))
    year.wait(days=1)


def visit_voters(year, ask, code=ROUND):
    """Have everybody take their calls from the task list, until the check is reported. Return the names asked.

    `ask` gives a name's answer. The reviewer upholds each denial.
    """
    path = f"/rounds/{code}/check"
    names = []
    while roles := [
        role for role, member in year.staff.items() if f'href="{path}"' in member.get("/desk").text
    ]:
        page = year.staff[roles[0]].get(path).text
        pattern = r'<legend>\s*\S+ (\S+)\s*</legend>.*?name="(voter\d+)"[^>]* value="(\w+)"'
        questions = re.findall(pattern, page, re.DOTALL)
        answers = {field: "upheld" if first == "upheld" else ask(name) for name, field, first in questions}
        year.submit(roles[0], path, **answers)
        names += [name for name, _field, first in questions if first != "upheld"]
    year.wait(minutes=1)
    return names


class WatchedYear(Year):
    """Collects what the pages after the council's submissions offer."""

    offered = ()

    def submit(self, *args, **fields):
        page = super().submit(*args, **fields)
        self.offered += tuple(list_offers(page))
        return page


def test_council_of_six_holds_a_residents_vote_and_tells_the_group(app, clock, tmp_path):
    year = WatchedYear(app, clock, decided_by="residents")
    moderator, resident = year.staff["moderator"], year.residents[0]
    year.open()
    assert list_offers(moderator.get("/desk")) == [f"call/{BATCH}", f"week/{PLACE}"]
    assert f"/c/{PLACE}/2026/proposals/new" in read_message(resident, f"call/{BATCH}")
    year.propose()
    assert "/proposals/new" not in read_message(resident, f"call/{BATCH}")

    year.screen()
    discussion_ends = year.post(f"{BATCH}-D1")
    assert f"join/{BATCH}" in list_offers(moderator.get("/desk"))
    year.wait_until(discussion_ends)
    assert list_offers(year.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")) == [f"join/{BATCH}"]
    assert "4月3日 周五 24:00前加入" in read_message(resident, f"join/{BATCH}")
    year.wait_until(year.post(f"{BATCH}-D2"))
    year.wait(days=1)
    assert resident.client.get(f"/pass-on/join/{BATCH}").status_code == 404
    assert list_offers(moderator.get("/desk")) == [f"round/{ROUND}", f"week/{PLACE}"]
    for voter in year.residents:
        voter.submit(voter.submit(f"/rounds/{ROUND}/vote", "/vote", choices=list(STAGES)), "/ballot")
    year.wait(days=4)
    year.wait(minutes=5)
    year.stage = "check the vote"
    assert len(visit_voters(year, lambda name: "yes")) == 5
    assert (year.submissions[year.stage], year.typed[year.stage]) == (4, 0)
    year.stage = "adopt"
    year.meet(clock.at + timedelta(days=5))
    assert f"round/{ROUND}" in list_offers(moderator.get("/desk"))
    assert "以下项目入选" in read_message(resident, f"round/{ROUND}")
    year.wait_until(year.post(f"{BATCH}-D3"))
    year.submit("officer", f"/bulk/{BATCH}/approval")
    year.wait(minutes=1)
    with app.app_context():
        assert round_queries.round_or_404(ROUND).ballots == len(year.residents)
        assert {project_queries.project(code).state for code in STAGES} == {"funded"}
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults

    year.deliver()
    assert f"proposal/{TEA}" in year.offered
    year.wait(days=14)
    year.wait(days=14)
    assert "请评价：修补东门台阶" in read_message(resident, f"week/{PLACE}")
    assert "欢迎您来打分" in read_message(resident, f"proposal/{STEPS}")
