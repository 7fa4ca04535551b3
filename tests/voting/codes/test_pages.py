"""Voting code and booth pages keep their query budgets for any roll size, in both languages."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from builders.visitors import Visits
from micro_projects.demo.visitor import Page
from micro_projects.kernel import base32
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.lookups import list_roll_entries
from support.statements import record_statements
from support.voting import VotingScenario

VISITOR, SIGNED_IN = 8, 12


def test_code_and_booth_pages_stay_within_query_budget(
    client: Client, voting: VotingScenario, sign_in: Callable[[str], None]
) -> None:
    round_, worker = voting.round, voting.actor("worker1")
    entry = voting.actor("resident01").roll_entry(round_.place_id)
    assert entry is not None
    code = base32.generate_code(18)
    with begin_write() as now:
        code_actions.issue(worker, round_, {entry: code}, now)
    with begin_write() as now:
        shift = booth_actions.open_shift(worker, round_, "南门", round_.opens_at, round_.closes_at, now)
    with begin_write() as now:
        given = booth_actions.check_in(worker, round_, shift, entry, now)
    tablet, address = f"/booth/{shift.token}", f"/rounds/{round_.code}"

    def count_queries(path: str) -> int:
        assert client.get(path).status_code == 200, path
        with record_statements() as statements:
            client.get(path)
        return len(statements)

    client.post("/vote", data={"code": code})
    visitor = {path: count_queries(path) for path in ("/vote/ballot", "/vote", address, tablet)}
    client.post(tablet, data={"code": given.code})
    visitor[f"{tablet}/ballot"] = count_queries(f"{tablet}/ballot")
    assert visitor.pop(f"{tablet}/ballot") <= VISITOR + 1  # with each project's background
    assert visitor.pop("/vote/ballot") <= VISITOR + 2  # also with what the voter was told
    assert max(visitor.values()) <= VISITOR, visitor
    sign_in("worker1")
    signed_in = {
        p: count_queries(p)
        for p in (f"{address}/letters", f"{address}/booths", f"{address}/booths/1", address)
    }
    assert signed_in.pop(address) <= 18  # with the turnout and the worker's jobs
    assert max(signed_in.values()) <= SIGNED_IN, signed_in
    client.post("/preferences", data={"lang": "en", "next": "/"})
    for path in ("/vote", tablet, f"{address}/letters", f"{address}/booths", f"{address}/booths/1"):
        assert client.get(path).status_code == 200


@pytest.mark.parametrize("at_booth", [False, True])
def test_stale_review_page_cannot_cast_with_next_voters_code(voting: VotingScenario, at_booth: bool) -> None:
    round_, worker, visits = voting.round, voting.actor("worker1"), Visits(voting.app, voting.clock)
    entries = [voting.actor(login).roll_entry(round_.place_id) for login in ("resident01", "resident05")]
    with begin_write() as now:
        if at_booth:
            shift = booth_actions.open_shift(worker, round_, "南门", round_.opens_at, round_.closes_at, now)
            codes = [booth_actions.check_in(worker, round_, shift, entry, now).code for entry in entries]
        else:
            codes = [base32.generate_code(18), base32.generate_code(18)]
            code_actions.issue(worker, round_, dict(zip(entries, codes, strict=True)), now)
        start = f"/booth/{shift.token}" if at_booth else "/vote"

    def reviewed(code: str) -> Page:
        visits.sends("", start, code=code)
        return visits.presses("", f"{start}/ballot", "/ballot", choices=voting.codes[0])

    first, _second = reviewed(codes[0]), reviewed(codes[1])
    page = visits.presses("", first, "/cast", 200 if at_booth else 409)
    assert ("请重新输入现场码" if at_booth else "请再次输入投票码或现场码") in page.text
    assert not [entry for entry in entries if queries.get_entry_status(round_.id, entry).channel]
    review = reviewed(codes[0])
    voter = f"投票人：{voting.actor('resident01').name}"
    assert voter in review.text
    assert voter in visits.presses("", review, "/cast").text
    assert [bool(queries.get_entry_status(round_.id, entry).channel) for entry in entries] == [True, False]


def two_letters(voting: VotingScenario) -> list[str]:
    entries = [
        voting.actor(login).roll_entry(voting.round.place_id) for login in ("resident01", "resident05")
    ]
    codes = [base32.generate_code(18), base32.generate_code(18)]
    with begin_write() as now:
        code_actions.issue(voting.actor("worker1"), voting.round, dict(zip(entries, codes, strict=True)), now)
    return codes


@pytest.mark.parametrize(("at", "field"), [("/vote", "code"), ("/c/FT-LH/counter", "q")])
@pytest.mark.fast
def test_no_voter_is_shown_the_receipt_of_another(client, voting, sign_in, at: str, field: str) -> None:
    first, second = two_letters(voting)
    sign_in("worker1")
    client.post(at, data={field: first})
    receipt = client.post("/vote/cast", data={"choices": voting.codes[0]}).location
    assert "您的选票已记录" in client.get(receipt).text
    client.post(at, data={field: second})
    assert client.get(receipt).status_code == 303
    next_receipt = client.post("/vote/cast", data={"choices": voting.codes[1]}).location
    assert client.get(receipt).status_code == 303
    assert "您的选票已记录" in client.get(next_receipt).text


def test_worker_sign_out_ends_assisted_voting_session(client, voting, sign_in) -> None:
    sign_in("worker1")
    client.post("/c/FT-LH/counter", data={"q": two_letters(voting)[0]})
    assert client.get("/vote/ballot").status_code == 200
    client.post("/sign-out")
    assert client.get("/vote/ballot").status_code == 303


def test_earlier_check_in_url_does_not_show_next_voters_code(client, voting, sign_in) -> None:
    round_, worker = voting.round, voting.actor("worker1")
    with begin_write() as now:
        booth_actions.open_shift(worker, round_, "南门", round_.opens_at, round_.closes_at, now)
    sign_in("worker1")
    at = f"/rounds/{round_.code}/booths/1/check-in"
    codes = [entry.code for entry in list_roll_entries(round_.place_id)[:2]]
    first, second = (client.post(at, data={"entry": code}).location for code in codes)
    assert client.get(first).status_code == 303
    assert "请居民自行在平板上输入" in client.get(second).text
