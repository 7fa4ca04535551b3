"""Between a vote's old closing minute and the clock's next step, no channel says that it is over unless it is."""

from __future__ import annotations

from datetime import timedelta

import pytest
from voting.without_account.test_booths import cast, check_in, open_booth, typed
from voting.without_account.test_letters import SignIn, print_one, public_code

from makers import outages
from makers.visits import Visits
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.rounds import keys, queries
from micro_projects.web.formatting import last_minute
from support import papers, voids
from support.client import Client
from support.statements import counted
from support.voting import Story

pytestmark = pytest.mark.integration

HOUR, OWED = timedelta(hours=1), "耽误的时间还要补上"


def test_no_channel_takes_a_ballot_or_calls_the_vote_closed(
    client: Client, voting: Story, sign_in: SignIn
) -> None:
    closes, choice = voting.round.closes_at, voting.codes[0]
    sign_in("worker1")
    letter = print_one(client, voting, "resident03")
    papers.handed_in(voting, [])
    voting.to(closes - 4 * HOUR)
    shift, tablet = open_booth(voting), voting.app.test_client()
    outages.down(voting.clock, closes - timedelta(minutes=1))
    assert typed(tablet, shift, check_in(voting, shift).code)[0] == 303
    voting.clock.move_to(closes)
    sign_in("resident02")
    web = client.post(f"/rounds/{voting.round.code}/ballot", data={"choices": [choice]})
    by_letter = client.post("/vote", data={"code": letter})
    answers = [(response.status_code, response.text) for response in (web, by_letter)] + [
        cast(tablet, shift, choice)
    ]
    assert [(status, OWED in page, "已经截止" in page) for status, page in answers] == [
        (409, True, False)
    ] * 3
    with pytest.raises(Refused, match="days_owed"):
        papers.hand_in(voting, "resident04", 1)
    assert sum(queries.turnout(voting.round.id).values()) == 0
    voting.to(closes)
    papers.hand_in(voting, "resident04", 1)
    assert client.post("/vote", data={"code": letter}).status_code == 303


@pytest.mark.parametrize("why", ["brief", "made_up", "extended", "key_lost"])
def test_a_vote_that_gets_no_days_is_closed(voting: Story, why: str) -> None:
    if why == "extended":
        assert voting.close().extended_from is not None
    voting.to(voting.round.closes_at - (timedelta(minutes=10) if why == "brief" else 4 * HOUR))
    outages.down(voting.clock, voting.round.closes_at + HOUR)
    if why == "made_up":
        voting.to(voting.clock.now())
        voting.clock.move_to(voting.round.closes_at)
    if why == "key_lost":
        keys.destroy(voting.round.code)
    with pytest.raises(Refused, match="round_closed"):
        voting.cast("resident01", voting.codes[0])


def test_nor_does_the_cycles_station_the_list_of_booths_or_the_printing_of_letters(
    client: Client, voting: Story, sign_in: SignIn
) -> None:
    voting.to(voting.round.closes_at - HOUR)
    outages.down(voting.clock, voting.round.closes_at + HOUR)
    sign_in("worker1")
    letters = f"/rounds/{voting.round.code}/letters"
    for at in ("/", "/c/FT-LH", letters, f"/rounds/{voting.round.code}/booths"):
        page = client.get(at).text
        assert ("投票时间还要顺延" in page, "已经截止" in page) == (True, False)
    for page in ("", "/result", "/paper/hand-in"):
        answer = client.get(f"/rounds/{voting.round.code}{page}")
        assert answer.status_code == 200
        assert last_minute(voting.round.closes_at) not in answer.text, page
    refusal_page = client.post(f"{letters}/one", data={"entry": public_code(voting, "resident03")}).text
    assert (OWED in refusal_page, "已经截止" in refusal_page) == (True, False)


def test_a_results_notice_reads_as_over_unless_days_are_owed_and_at_no_cost(voting: Story) -> None:
    notice = voids.adopted(voting, [[voting.codes[0]]] * 17)
    visits, pages = Visits(voting.app, voting.clock), ("/c/FT-LH", f"/rounds/{voting.round.code}/result")

    def read() -> tuple[list[bool], int]:
        owed = ["公示期还要顺延" in visits.sees("", at) for at in pages]
        with counted() as asked:
            for at in pages:
                visits.sees("", at)
        return owed, len(asked)

    usual = read()
    outages.down(voting.clock, voting.clock.now() + HOUR)  # too short to count
    voting.clock.move_to(notice.ends_at - HOUR)
    outages.down(voting.clock, notice.ends_at + HOUR)
    assert (usual[0], read()[0]) == ([False, False], [True, True])
    voting.to(voting.clock.now())
    voting.clock.move_to(notice.ends_at)
    assert read() == usual
    assert "公示期已满" in visits.sees("", pages[0])
