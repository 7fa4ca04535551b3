"""The pages of a round over HTTP, as different people."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable

import pytest
from sqlalchemy import update

from micro_projects.deliberation.ballot_box.models import SLOTS, BoxPart
from micro_projects.extensions import db
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import casting, queries, record_content
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

SignIn = Callable[[str], None]


def page(client: Client, address: str, status: int = 200) -> str:
    answer = client.get(address)
    assert answer.status_code == status, answer.get_data(as_text=True)
    return answer.get_data(as_text=True)


def test_resident_reviews_and_casts_one_ballot_on_web(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    code, (a, b, _) = voting.round.code, voting.codes
    assert f'/join?next=/rounds/{code}"' in page(client, f"/rounds/{code}")
    assert client.get(f"/rounds/{code}/vote").status_code == 302
    sign_in("resident01")
    assert "请您投票" in page(client, f"/rounds/{code}")
    assert "最多可选 3 项" in page(client, f"/rounds/{code}/vote")
    review = client.post(f"/rounds/{code}/vote", data={"choices": [a, b]})
    assert review.status_code == 200
    assert "请核对" in review.get_data(as_text=True)
    assert review.headers["Cache-Control"] == "no-store"
    assert not queries.turnout(voting.round.id)
    cast = client.post(f"/rounds/{code}/ballot", data={"choices": [a, b]})
    assert (cast.status_code, cast.headers["Location"]) == (303, f"/rounds/{code}/ballot")
    assert cast.headers["Cache-Control"] == "no-store"
    assert re.search(r"<h1>您的选票已记录</h1>", page(client, f"/rounds/{code}/ballot"))
    recorded = page(client, f"/rounds/{code}/recorded")
    assert re.search(r"<h1>您的选票已记录</h1>", recorded)
    assert a not in recorded
    assert "您已经投过票" in page(client, f"/rounds/{code}")
    again = client.post(f"/rounds/{code}/ballot", data={"choices": [b]})
    assert again.status_code == 409
    assert queries.turnout(voting.round.id) == {"web": 1}


def test_going_back_from_review_keeps_choices(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    code, (a, *_) = voting.round.code, voting.codes
    sign_in("resident01")
    back = client.post(f"/rounds/{code}/ballot", data={"choices": [a], "change": "1"}).get_data(as_text=True)
    assert re.search(rf'value="{a}" checked', back)
    assert not queries.turnout(voting.round.id)


def test_empty_invalid_and_late_ballots_are_refused_with_choices_kept(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    code = voting.round.code
    sign_in("resident01")
    empty = client.post(f"/rounds/{code}/vote", data={})
    assert empty.status_code == 422
    assert empty.refusal == "nothing_chosen"
    wrong = client.post(f"/rounds/{code}/ballot", data={"choices": [voting.codes[0], "nonsense"]})
    assert wrong.status_code == 422
    assert "checked" in wrong.get_data(as_text=True)
    voting.clock.move_to(voting.round.closes_at)
    late = client.post(f"/rounds/{code}/ballot", data={"choices": [voting.codes[0]]})
    assert late.status_code == 409
    assert late.refusal == "round_closed"
    assert not queries.turnout(voting.round.id)


def test_non_voters_get_403_when_casting(client: Client, voting: VotingScenario, sign_in: SignIn) -> None:
    code, a = voting.round.code, voting.codes[0]
    sign_in("officer")
    assert client.post(f"/rounds/{code}/ballot", data={"choices": [a]}).status_code == 403
    sign_in("neighbour01")
    assert client.post(f"/rounds/{code}/ballot", data={"choices": [a]}).status_code == 403
    assert "您不在本轮投票名册中" in page(client, f"/rounds/{code}/vote")
    assert page(client, "/rounds/FT-LH-1999-R1", 404)


def test_staff_see_the_next_steps_instead_of_a_note_about_the_roll(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    for login, is_staff in (("officer", True), ("neighbour01", False)):
        sign_in(login)
        text = page(client, f"/rounds/{voting.round.code}")
        assert ('id="next-steps"' in text) is is_staff
        assert ("您不在本轮投票名册中" in text) is not is_staff


def test_ballot_order_is_shuffled_once_per_session(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    url, seen = f"/rounds/{voting.round.code}/vote", set()
    for _ in range(25):
        sign_in("resident01")
        first, again = (re.findall(r'name="choices" value="([^"]+)"', page(client, url)) for _ in range(2))
        assert again == first
        seen.add(tuple(first))
        client.post("/sign-out")
    assert len(seen) > 3  # of six orders


def test_counts_are_hidden_until_counted(client: Client, voting: VotingScenario, sign_in: SignIn) -> None:
    code, (a, b, c) = voting.round.code, voting.codes
    addresses = [
        f"/rounds/{code}{rest}" for rest in ("", "/result", "/records.csv", "/records.pb", "/result.json")
    ]
    addresses += [f"/rounds/{code}/vote", f"/rounds/{code}/recorded", "/c/FT-LH/2026/rounds"]

    def pages(login: str) -> list[str]:
        client.post("/sign-out")
        if login:
            sign_in(login)
        texts = [client.get(address).get_data(as_text=True) for address in addresses]
        hidden = re.compile(
            r'<input[^>]*(?:csrf_token|name="once"|name="turn-)[^>]*>|(?:nonce|data-ballot-key)="[^"]*"|id="request-id">\w+'
        )
        # the ballot lists the same projects in another order each time
        return ["".join(sorted(hidden.sub("", text))).strip() for text in texts]

    # as many voters, other choices: every page is the same, whoever looks
    voting.cast_many([[a]] * 16, first=10)
    looking = ("", "resident01", "moderator", "officer", "auditor", "admin")
    first = [pages(login) for login in looking]
    with begin_write() as at:
        voter = queries.get_voter_status(voting.round.id, voting.actor("resident10").id)
        other = casting.seal(voting.round, voter, "web", Ballot((b, c)), "", at).sealed
        db.session.execute(update(BoxPart).values(sealed=(other * 16).ljust(SLOTS * len(other), b"\0")))
    for login, before in zip(looking, first, strict=True):
        for address, was, now in zip(addresses, before, pages(login), strict=True):
            assert now == was, (login, address)
    assert client.get(f"/rounds/{code}/records.csv").status_code == 409


def test_result_page_and_exports_match_cast_ballots(client: Client, voting: VotingScenario) -> None:
    code, (a, b, c) = voting.round.code, voting.codes
    cast = [[a, b]] * 12 + [[b]] * 8 + [[c]] * 3
    voting.cast_many(cast)
    voting.close()
    text = page(client, f"/rounds/{code}/result")
    assert "2 个项目入选" in text
    row = text.partition("长者饭堂</a></h3>")[2].partition("</li>")[0]
    assert ("入选</strong>" in row, "未入选" in row) == (True, False)
    assert "最低要求为 5 票，尚差 2 票" in text
    csv = page(client, f"/rounds/{code}/records.csv")
    plain: Counter[str] = Counter()
    for line in csv.splitlines()[1:]:
        plain.update(line.split(",")[1].split())
    assert plain == {a: 12, b: 20, c: 3}
    pb = page(client, f"/rounds/{code}/records.pb")
    assert "greedy-threshold" in pb
    voting.adopt()
    assert "看公示" in page(client, f"/rounds/{code}/result")


def test_individual_ballots_are_not_published_for_small_round(client: Client, voting: VotingScenario) -> None:
    code = voting.round.code
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    assert client.get(f"/rounds/{code}/records.csv").status_code == 409
    assert client.get(f"/rounds/{code}/records.pb").status_code == 409
    text = page(client, f"/rounds/{code}/result")
    assert "records.csv" not in text
    assert "仅有 16 张选票" in text
    assert all(record_content.ballot(c).projects for _, c in queries.records(voting.round.id))


@pytest.mark.parametrize("state", ["frozen", "open", "counted", "adopted"])
@pytest.mark.parametrize("login", ["", "resident01", "moderator"])
def test_round_pages_stay_within_query_budget(
    client: Client, frozen: VotingScenario, sign_in: SignIn, state: str, login: str
) -> None:
    if state != "frozen":
        frozen.to(frozen.round.opens_at)
    if state in ("counted", "adopted"):
        frozen.cast_many([[frozen.codes[0]]] * 20)
        frozen.close()
    if state == "adopted":
        frozen.adopt()
    assert frozen.round.state == state
    if login:
        sign_in(login)
    code = frozen.round.code
    for rest in ("", "/result", "/vote", "/recorded"):
        if rest in ("/vote", "/recorded") and login != "resident01":
            continue
        with record_statements() as asked:
            page(client, f"/rounds/{code}{rest}")
        for_next_steps = 5 if login == "moderator" and not rest else 0
        if for_next_steps and state == "counted":
            for_next_steps += 14  # who may take each call of the vote check
        for_roll_and_check = 5 if rest == "/result" else int(state in ("counted", "adopted") and not rest)
        for_winners = int(state == "adopted" and rest in ("", "/result"))  # the check names them
        budget = (12 if login else 8) + for_next_steps + for_roll_and_check + for_winners
        assert len(asked) <= budget, (rest, asked)
