"""Voting through the API: one ballot, safe retries, and nothing stored that reveals a choice."""

import re
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from threading import Barrier

import pytest
from sqlalchemy import delete, select

from micro_projects.api.models import ApiRequest
from micro_projects.extensions import db
from micro_projects.voting.rounds import queries, receipts
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
ROUND = "/rounds/FT-LH-2026-R1"
BALLOT = f"{ROUND}/ballot"


def count_votes(voting, api):
    """Close the round and return each project's score."""
    voting.close()
    scores = {row["code"]: int(row["score"]) for row in api.get(f"{ROUND}/result")["projects"]}
    return [scores[code] for code in voting.codes]


def test_a_late_retry_does_not_undo_a_changed_vote(voting, connect):
    api, (first, second, _) = connect("resident01"), voting.codes
    cast = partial(api.post, BALLOT, status=200)
    assert api.get(BALLOT) == {"eligible": True, "channel": None}
    assert cast({"choices": ["x"]}, status=422)["type"].endswith(":not_on_ballot")
    receipt = cast({"choices": [first]}, key="1")["receipt"]
    assert receipts.is_well_formed(receipt)
    assert cast({"choices": [first]}, key="1") == {"receipt": receipt}
    changed = cast({"choices": [second], "word": "桂花"}, key="2")["receipt"]
    assert cast({"choices": [first]}, key="1") == {"receipt": None}
    assert api.get(BALLOT)["channel"] == "web"
    assert api.send("GET", f"{ROUND}/result").json["type"].endswith(":not_counted")
    assert count_votes(voting, api) == [0, 1, 0]
    assert receipts.hash_of(changed, "桂花") in queries.records(voting.round.id)[0][1]
    assert cast({"choices": [second]}, key="2") == {"receipt": None}
    cast({"choices": [first]}, key="3", status=409)


def test_idempotency_record_does_not_depend_on_choices(voting, connect):
    api, stored = connect("resident01"), set()
    for code in voting.codes:
        receipt = api.post(BALLOT, {"choices": [code]}, 200, key="1")
        row = db.session.scalars(select(ApiRequest)).one()
        stored.add((row.key_hash, row.fingerprint))
        assert re.fullmatch("[0-9a-f]{16}", row.result)
        with begin_write():
            db.session.execute(delete(ApiRequest))
    assert len(stored) == 1
    assert connect("resident01").post(BALLOT, {"choices": [code]}, 200, key="1") != receipt, "needs the token"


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

    for key in "12345":
        by_page = [partial(browser.post, BALLOT, data={"choices": codes[0]}) for browser in browsers]
        by_api = [
            partial(api.send, "POST", BALLOT, one, json={"choices": [codes[1]]}) for one in (key, key, None)
        ]
        with ThreadPoolExecutor(5) as pool:
            responses = list(pool.map(run, by_page + by_api))
        assert [one.status_code for one in responses] == [303, 303, 200, 200, 200]
        assert sum("Idempotency-Replayed" in one.headers for one in responses) == 1
    assert (queries.sealed_count(voting.round.id), api.get(ROUND)["turnout"]) == (1, 1)
    assert count_votes(voting, api) in ([1, 0, 0], [0, 1, 0])
