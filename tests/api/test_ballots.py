"""Voting through the API: one ballot, safe retries, and nothing stored that reveals a choice."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial
from threading import Barrier

import pytest
from sqlalchemy import select

from micro_projects.api.models import ApiRequest
from micro_projects.extensions import db
from micro_projects.voting.rounds import queries, receipts

pytestmark = pytest.mark.founded
ROUND = "/rounds/FT-LH-2026-R1"
BALLOT = f"{ROUND}/ballot"


def count_votes(voting, api):
    """Close the round and return each project's score."""
    voting.close()
    scores = {row["code"]: int(row["score"]) for row in api.get(f"{ROUND}/result")["projects"]}
    return [scores[code] for code in voting.codes]


def test_first_ballot_is_final_and_a_retry_returns_its_receipt(voting, connect):
    api, (first, second, _) = connect("resident01"), voting.codes
    cast = partial(api.post, BALLOT, status=200)
    assert api.get(BALLOT) == {"eligible": True, "channel": None}
    assert cast({"choices": ["x"]}, status=422)["type"].endswith(":not_on_ballot")
    receipt = cast({"choices": [first], "word": "桂花"}, key="1")["receipt"]
    assert cast({"choices": [second]}, key="2", status=409)["type"].endswith(":already_voted")
    assert cast({"choices": [first], "word": "桂花"}, key="1") == {"receipt": receipt}
    for _ in range(2):
        assert api.send("POST", f"{ROUND}/missing-ballot").status_code == 204
    assert queries.count_missing_ballots(voting.round.id) == 1
    assert api.get(BALLOT)["channel"] == "web"
    assert api.send("GET", f"{ROUND}/result").json["type"].endswith(":not_counted")
    assert count_votes(voting, api) == [1, 0, 0]
    assert receipts.hash_of(receipt, "桂花") in queries.records(voting.round.id)[0][1]
    assert cast({"choices": [first]}, key="1") == {"receipt": None}
    cast({"choices": [first]}, key="3", status=409)


def test_idempotency_record_does_not_depend_on_choices(voting, connect):
    api = connect("resident01")
    api.post(BALLOT, {"choices": voting.codes[:1]}, 200, key="1")
    row = db.session.scalars(select(ApiRequest)).one()
    assert row.result == ""
    replay = api.send("POST", BALLOT, "1", json={"choices": voting.codes[1:]})
    assert (replay.status_code, replay.headers["Idempotency-Replayed"]) == (200, "true")
    connect("resident01").post(
        BALLOT, {"choices": voting.codes[:1]}, 409, key="1"
    )  # the receipt needs the token


@pytest.mark.integration
@pytest.mark.parametrize("voting", [{"ballot_form": "ranked"}, {"ballot_form": "points"}], indirect=True)
def test_ranks_and_points_are_counted(voting, connect):
    api = connect("resident01")
    points = [3, 1] if api.get(ROUND)["form"] == "points" else []
    api.post(BALLOT, {"choices": voting.codes, "points": [1]}, 422)
    api.post(BALLOT, {"choices": [voting.codes[2], voting.codes[0]], "points": points}, 200)
    first, second, third = count_votes(voting, api)
    assert third > first > second


@pytest.mark.each_database
def test_one_voter_racing_over_page_and_api_has_one_ballot(voting, connect):
    api, codes, barrier = connect("resident01"), voting.codes, Barrier(5, timeout=60)
    browsers = [connect("resident01").browser for _ in range(2)]
    db.session.rollback()

    def run(send):
        barrier.wait()
        return send()

    by_page = [partial(browser.post, BALLOT, data={"choices": codes[0]}) for browser in browsers]
    by_api = [
        partial(api.send, "POST", BALLOT, key, json={"choices": [codes[1]]}) for key in ("1", "1", None)
    ]
    with ThreadPoolExecutor(5) as pool:
        statuses = [one.status_code for one in pool.map(run, by_page + by_api)]
    assert statuses[2] == statuses[3], "a retry is answered like its original"
    assert sorted(statuses[:3] + statuses[4:])[1:] == [409] * 3
    assert (queries.sealed_count(voting.round.id), api.get(ROUND)["turnout"]) == (1, 1)
    assert count_votes(voting, api) in ([1, 0, 0], [0, 1, 0])
