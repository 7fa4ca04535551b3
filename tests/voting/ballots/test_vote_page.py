"""Voting without JavaScript: filtering, comparing and reviewing preserve choices and keep them out of URLs."""

from __future__ import annotations

import re
from collections.abc import Callable
from random import Random

import pytest

from builders.markers import extract_text
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.voting.ballots import list as ballot_list
from micro_projects.voting.ballots.list import ProjectFilter
from micro_projects.voting.ballots.queries import BallotLine
from micro_projects.voting.paper import printing
from micro_projects.voting.paper.models import PaperRun
from micro_projects.voting.rounds import queries, receipts
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.statements import PROPOSAL, record_statements
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

SignIn = Callable[[str], None]
LINES = [
    BallotLine(1, "R-001", "夜间照明", Money.yuan(45_000), "", "works", "第2网格东门"),
    BallotLine(2, "R-002", "长者饭堂", Money.yuan(60_000), "A", "service", "第1网格"),
    BallotLine(3, "R-003", "长者课堂", Money.yuan(9_000), "A", "service", "第2网格二楼"),
]


def listed(html: str) -> list[str]:
    """The codes on the ballot, in the order of the page."""
    return re.findall(r'type="checkbox" name="choices" value="([^"]+)"', html)


def ticked(html: str) -> set[str]:
    return set(re.findall(r'name="choices" value="([^"]+)" checked', html))


@pytest.mark.parametrize(
    ("sought", "found"),
    [
        (ProjectFilter(), {1, 2, 3}),
        (ProjectFilter(words="长者"), {2, 3}),
        (ProjectFilter(words="长者 二楼"), {3}),
        (ProjectFilter(words="r-001"), {1}),
        (ProjectFilter(grid="第2网格"), {1, 3}),
        (ProjectFilter(kind="works"), {1}),
        (ProjectFilter(cost=45_000_00), {1, 3}),
        (ProjectFilter(words="没有的"), set()),
    ],
)
def test_ballot_filter_matches_expected_projects(sought: ProjectFilter, found: set[int]) -> None:
    assert {line.place for line in LINES if sought.finds(line)} == found


@pytest.mark.parametrize(
    ("grid", "other"),
    [("网格1", "网格12"), ("1号网格", "11号网格"), ("一网格", "十一网格"), ("网格十", "网格十二")],
)
def test_grid_filter_does_not_match_longer_grid_number(grid: str, other: str) -> None:
    places = (f"{grid}东门", f"{grid} 3栋", f"{other}东门")
    lines = [BallotLine(1, "R-001", "路灯", Money.yuan(900), "", "works", place) for place in places]
    assert [ProjectFilter(grid=grid).finds(line) for line in lines] == [True, True, False]


def test_invalid_filter_values_are_ignored() -> None:
    assert ballot_list.build_filter("", "", "spaceship", "-5") == ProjectFilter()


def test_submitted_ballot_order_is_kept_and_invalid_order_is_reshuffled() -> None:
    drawn = ballot_list.order("", LINES, Random(4))
    assert ballot_list.order(ballot_list.encode_order(drawn), LINES, Random(5)) == drawn
    for invalid in ("1 2", "1 2 2", "1 2 9", "x y z"):
        assert {line.code for line in ballot_list.order(invalid, LINES, Random(1))} == {
            "R-001",
            "R-002",
            "R-003",
        }


def test_every_ballot_order_is_equally_likely() -> None:
    chance, seen = Random(2026), {}
    for _ in range(6000):
        order = ballot_list.encode_order(ballot_list.order("", LINES, chance))
        seen[order] = seen.get(order, 0) + 1
    assert len(seen) == 6
    assert all(850 < times < 1150 for times in seen.values())


def test_filtering_and_comparing_keep_choices_and_order(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    address, (a, b, c) = f"/rounds/{voting.round.code}/vote", voting.codes
    sign_in("resident01")
    first = client.get(address).text
    order = re.search(r'name="order" value="([^"]+)"', first)
    assert order is not None
    data = {"choices": [a], "order": order[1], "do": "filter", "words": "照明"}
    narrowed = client.post(address, data=data)
    assert narrowed.status_code == 200
    assert set(listed(narrowed.text)) == {a, b}  # b is found, a is chosen and stays
    assert ticked(narrowed.text) == {a}
    both = client.post(address, data={"choices": [a, b], "order": order[1], "do": "compare"}).text
    assert both.count("不方便。") == 2
    assert re.findall(r'type="hidden" name="choices" value="([^"]+)"', both) == [a, b]
    assert "0 个项目" not in both
    assert (
        client.post(address, data={"do": "compare", "compared": [a, b, c, "x"]}).status_code == 200
    )  # three are on the ballot
    back = client.post(address, data={"choices": [a, b], "order": order[1], "do": "choose"}).text
    assert ticked(back) == {a, b}
    assert listed(back) == listed(first)
    assert not queries.turnout(voting.round.id)


def test_choices_never_appear_in_urls_titles_headers_or_logs(
    client: Client, voting: VotingScenario, sign_in: SignIn, caplog: pytest.LogCaptureFixture
) -> None:
    address, a = f"/rounds/{voting.round.code}", voting.codes[0]
    sign_in("resident01")
    for path, data in (
        ("/vote", {"choices": [a]}),
        ("/vote", {"choices": [a], "do": "filter"}),
        ("/vote", {"choices": [a], "do": "compare"}),
        ("/ballot", {"choices": [a], "change": "1"}),
        ("/ballot", {"choices": [a], "word": "玉兰花"}),
    ):
        answer = client.post(address + path, data=data)
        assert answer.headers["Cache-Control"] == "no-store"
        assert answer.headers.get("Location", f"{address}/ballot") == f"{address}/ballot"
        assert a not in "".join(re.findall(r"<title>.*?</title>", answer.text))
        assert a not in "".join(re.findall(r'(?:action|formaction)="([^"]*)"', answer.text))
        assert "data-draft" not in answer.text
        assert 'autocomplete="off"' in answer.text or path == "/ballot"
        assert a not in str(answer.headers)
    assert a not in caplog.text
    assert "玉兰花" not in caplog.text


RECEIPT = re.compile(r'receipt-code"[^>]*>([0-9A-Z-]{29})<')


def test_any_client_is_redirected_to_its_receipt(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    address, chosen = f"/rounds/{voting.round.code}/ballot", {"choices": voting.codes[0], "word": "玉兰花"}
    sign_in("resident01")
    chosen["sheet"] = "one page, sent three times"
    for asks in ({}, {"Accept": "*/*"}):
        cast = client.post(address, data=chosen, headers=asks)
        assert (cast.status_code, cast.headers["Cache-Control"]) == (303, "no-store")
        page = client.get(cast.location).text
        assert "玉兰花" in page
        assert len(RECEIPT.findall(page)) == 1
    assert client.post(address, data=chosen, headers={"Accept": "*/*", "Origin": "null"}).status_code == 303
    assert queries.turnout(voting.round.id) == {"web": 1}


def test_receipt_matches_first_ballot_and_survives_reload(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    address, a = f"/rounds/{voting.round.code}", voting.codes[0]
    sign_in("resident01")
    cast = client.post(f"{address}/ballot", data={"choices": [a], "word": " 玉兰花 "})
    assert (cast.status_code, cast.headers["Location"]) == (303, f"{address}/ballot")
    page = client.get(f"{address}/ballot")
    (code,) = RECEIPT.findall(page.text)
    assert page.headers["Cache-Control"] == "no-store"
    assert "玉兰花" in page.text
    assert RECEIPT.findall(client.get(f"{address}/ballot").text) == [code]
    assert "再次查看回执码" in client.get(f"{address}/recorded").text
    client.post(f"{address}/ballot", data={"choices": [a], "word": "玉兰花"})
    (last,) = RECEIPT.findall(client.get(f"{address}/ballot").text)
    assert last == code  # the second ballot was refused
    assert last not in client.get(f"{address}/recorded").text
    voting.cast_many([[a]] * 20, first=2)
    voting.close()
    records = client.get(f"{address}/records.csv").text + "".join(
        text for _, text in queries.records(voting.round.id)
    )
    assert receipts.hash_of(last, "玉兰花") in records
    assert (
        client.get(f"{address}/ballot").headers["Location"] == f"{address}/recorded"
    )  # counted: it would tell


def test_ballot_form_submitted_twice_gives_same_receipt(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    """A double click without scripts, or "back" and once more: the code already copied down stays right."""
    address, a = f"/rounds/{voting.round.code}", voting.codes[0]
    sign_in("resident01")
    review = client.post(f"{address}/vote", data={"choices": [a]}).text
    (sheet,) = re.findall(r'name="sheet" value="([^"]+)"', review)
    codes = set()
    for _ in range(2):
        client.post(f"{address}/ballot", data={"choices": [a], "sheet": sheet})
        codes |= set(RECEIPT.findall(client.get(f"{address}/ballot").text))
    assert len(codes) == 1
    sign_in("resident02")  # the same page in another's hands is another ballot
    client.post(f"{address}/ballot", data={"choices": [a], "sheet": sheet})
    assert codes.isdisjoint(RECEIPT.findall(client.get(f"{address}/ballot").text))


def test_receipt_is_hidden_after_sign_out(client: Client, voting: VotingScenario, sign_in: SignIn) -> None:
    address, a = f"/rounds/{voting.round.code}", voting.codes[0]
    sign_in("resident01")
    client.post(f"{address}/ballot", data={"choices": [a]})
    assert client.get(f"{address}/ballot").status_code == 200
    client.post("/sign-out")
    sign_in("resident01")
    assert client.get(f"{address}/ballot").headers["Location"] == f"{address}/recorded"


def test_overlong_receipt_word_is_refused_with_choices_kept(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    address, a = f"/rounds/{voting.round.code}", voting.codes[0]
    sign_in("resident01")
    answer = client.post(f"{address}/ballot", data={"choices": [a], "word": "长" * 61})
    assert answer.status_code == 422
    assert answer.refusal == "long_word"
    assert f'type="hidden" name="choices" value="{a}"' in answer.text
    assert not queries.turnout(voting.round.id)


def test_a_round_without_receipts_gives_none(story: VotingScenario, client: Client, sign_in: SignIn) -> None:
    story.open_cycle(receipts=False)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    story.to(story.round.opens_at)
    address, a = f"/rounds/{story.round.code}", story.codes[0]
    sign_in("resident01")
    assert 'name="word"' not in client.post(f"{address}/vote", data={"choices": [a]}).text
    assert client.post(f"{address}/ballot", data={"choices": [a], "word": "x"}).status_code == 303
    answer = client.get(f"{address}/ballot")
    assert "回执码" not in answer.text
    assert "您的选票已记录" in answer.text


def test_proposal_on_ballot_links_to_round_within_query_budget(
    voting: VotingScenario, client: Client
) -> None:
    on_it = next(iter(queries.terms(voting.round).costs))
    client.get(f"/proposals/{on_it}")  # what is read once per process is read here
    with record_statements() as asked:
        page = client.get(f"/proposals/{on_it}").text
    assert len(asked) <= PROPOSAL
    closes = last_minute(voting.round.closes_at)
    assert f"已列入居民投票，现可投票，{closes}截止。" in page
    assert f'href="/rounds/{voting.round.code}"' in page


def test_hidden_option_stays_on_the_ballot_with_an_explanation(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    with begin_write() as now:
        proposal = proposal_queries.by_id(queries.projects(voting.round.id)[0].proposal_id)
        mask_actions.hide("review", proposal, proposal.place_id, now)
    sign_in("resident01")
    page = client.get(f"/rounds/{voting.round.code}/vote").text
    assert set(listed(page)) == set(voting.codes)
    sheet = printing.printed(voting.round, PaperRun(first=1, last=1), ["12345678"], now)
    for ballot in (page, extract_text(sheet)):
        assert ballot.count("因内容审核不予显示，您仍可选择") == 1


def test_review_says_that_choices_over_the_budget_still_count(
    client: Client, story: VotingScenario, sign_in: SignIn
) -> None:
    story.open_cycle(pool=500_000_00)
    story.advance({"长者饭堂": 190_000, "夜间照明": 180_000, "健身角": 170_000})
    story.freeze()
    story.to(story.round.opens_at)
    sign_in("resident01")
    for chosen, is_over in ((story.codes[:1], False), (story.codes, True)):
        review = client.post(f"/rounds/{story.round.code}/vote", data={"choices": chosen})
        assert (review.status_code, "选票仍然有效" in review.text) == (200, is_over)
