"""Assisted voting: links to each permitted channel, and opening a ballot with a voting code."""

from __future__ import annotations

import pytest

from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.kernel import base32
from micro_projects.voting.codes import actions as code_actions
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.lookups import list_roll_entries
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]

COUNTER = "/c/FT-LH/counter"


@pytest.fixture
def voting(inside, clock, founded):
    """Three proposals on the ballot of an open round."""
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    return story


def test_paper_and_voting_code_channels_prefill_voter(client, voting):
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    entry = list_roll_entries(voting.founded.community)[200]
    with record_statements() as asked:
        page = client.get(f"{COUNTER}/{entry.code}").get_data(as_text=True)
    assert len(asked) <= 13, asked
    allowed = voting.round.channels.split()
    assert "paper" in allowed
    assert "letter_code" in allowed
    assert "登记交票" in page
    at = f"/rounds/{voting.round.code}"
    found = client.post(f"{at}/paper/hand-in", data={"who": entry.code}).get_data(as_text=True)
    assert f'value="{entry.code}" checked' in found
    letter = client.post(f"{at}/letters/one", data={"entry": entry.code})
    assert letter.mimetype == "application/pdf"

    code = base32.generate_code(18)
    with begin_write() as now:
        code_actions.issue(voting.actor("worker1"), voting.round, {entry.id: code}, now, again=True)
    opened = client.post(COUNTER, data={"q": f"http://127.0.0.1/vote#{base32.grouped(code, 3)}"})
    assert opened.headers["Location"] == "/vote/ballot"
    ballot = client.get("/vote/ballot").get_data(as_text=True)
    assert people_queries.names([entry.person_id])[entry.person_id] in ballot
    wrong = client.post(COUNTER, data={"q": base32.generate_code(18)})
    assert "您输入的激活码不存在" in wrong.get_data(as_text=True)


@pytest.mark.parametrize("channels", ["web", "web booth"])
def test_counter_mentions_open_round_that_has_no_counter_channel(inside, clock, founded, channels):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle(channels=channels)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    page = Visits(inside, clock).sees(
        "worker1", f"{COUNTER}/{list_roll_entries(founded.community)[200].code}"
    )
    assert ("暂无进行中的投票" in page, "投票正在进行，但目前无法在窗口投票" in page) == (False, True)


def test_oversized_household_shows_truncation_note(inside, clock, founded):
    with begin_write() as now:
        by = founded.actor("admin", now)
        for _ in range(51):
            person = people_actions.add_person(by, "周一", now)
            people_actions.enrol(founded.community, None, person.id, "集体户", now)
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    worker, at = Visits(inside, clock).browser("worker1"), f"/rounds/{story.round.code}"
    assert "仅列出前20位" in worker.post(f"{at}/paper/hand-in", data={"who": "集体户"}).text
    assert "仅列出前50位" in worker.post(f"{at}/letters/find", data={"household": "集体户"}).text
    few = list_roll_entries(founded.community)[200].household
    assert "仅列出前" not in worker.post(f"{at}/paper/hand-in", data={"who": few}).text


def test_a_batch_can_be_printed_again_after_hundreds_of_single_letters(inside, clock, voting):
    *batch, single = list_roll_entries(voting.founded.community)[200:203]
    by = voting.actor("worker1")
    for entries in (batch, *[[single]] * 201):
        with begin_write() as now:
            code_actions.issue(
                by, voting.round, {entry.id: base32.generate_code(18) for entry in entries}, now, again=True
            )
    page = Visits(inside, clock).browser("worker1").get(f"/rounds/{voting.round.code}/letters").text
    assert "/letters/1/again" in page
    assert ("第2批" in page, "第3批" in page, "较早的批次" in page) == (False, True, True)
