"""A second ballot is refused on every channel, a resent one is not, and "I have not voted" counts once."""

import json
import re
from urllib.parse import urlsplit

import pytest
from sqlalchemy import text

from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.voting.booths import actions as booth_actions
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.codes.rules import LETTER_LENGTH
from micro_projects.voting.paper import numbers
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support import papers
from support.statements import record_statements

BUTTON = "我没有投过票"
RECORDED = "已记下“没有投过票”的声明"


def read_receipt(response):
    return re.search(r'class="receipt-code"[^>]*>(.*?)<', response.text)[1]


def read_words(response):
    return re.sub(r"<[^>]+>|\s", "", response.text)


def type_code(voting, client, channel, login):
    """Give a voter a new code and type it; return the channel's start page."""
    worker, round_, entry = voting.actor("worker1"), voting.round, papers.entry_of(voting, login).id
    start, code = "/vote", base32.generate_code(LETTER_LENGTH)
    with begin_write() as now:
        if channel == "letter":
            code_actions.issue(worker, round_, {entry: code}, now, again=True)
        else:
            shift = booth_actions.open_shift(worker, round_, "南门", now, round_.closes_at, now)
            start, code = (
                f"/booth/{shift.token}",
                booth_actions.check_in(worker, round_, shift, entry, now).code,
            )
    assert client.post(start, data={"code": code}).status_code == 303
    return start


def test_resending_returns_the_receipt_and_going_back_shows_no_choices(voting, client, sign_in):
    url, ballot = f"/rounds/{voting.round.code}", {"choices": voting.codes[0], "sheet": "this page's"}
    sign_in("resident01")
    assert "确认后不能更改" in client.post(f"{url}/vote", data=ballot).text
    receipts = {read_receipt(client.post(f"{url}/ballot", data=ballot, follow_redirects=True)) for _ in "12"}
    assert (len(receipts), queries.sealed_count(voting.round.id)) == (1, 1)
    steps = [client.post(f"{url}/vote", data=ballot | {"do": do}) for do in ("", "compare", "filter")]
    steps += [client.post(f"{url}/ballot", data=ballot | sent) for sent in ({"change": 1}, {"sheet": "new"})]
    assert [step.status_code for step in steps] == [200, 200, 200, 200, 409]
    for step in steps:
        assert "您已经投过票" in step.text
        assert not re.search(f"{voting.codes[0]}|长者饭堂", step.text)


def test_denial_counts_once_until_closing_and_is_published(voting, client, sign_in):
    url = f"/rounds/{voting.round.code}"
    voting.cast_many([voting.codes[:1]] * 20)
    sign_in("resident01")
    assert all(BUTTON in client.get(url + page).text for page in ("", "/vote", "/recorded"))
    for _ in range(2):
        assert RECORDED in client.post(f"{url}/not-voted", follow_redirects=True).text
    sign_in("resident30")  # has not voted
    client.post(f"{url}/not-voted")
    voting.close()
    sign_in("resident02")
    assert client.post(f"{url}/not-voted").refusal == "round_closed"
    query = (
        'SELECT body FROM content_part JOIN log_entry USING (log_id, "index") '
        "WHERE kind = 'round.counted' AND name = 'facts'"
    )
    assert json.loads(db.session.scalar(text(query)))["missing_ballots"] == 1


@pytest.mark.parametrize("channel", ["letter", "booth"])
def test_used_code_looks_unused_until_it_is_cast(voting, client, channel):
    ballot = {"choices": voting.codes[0]}
    start = type_code(voting, client, channel, "resident01")

    def probe():
        return [
            sorted(read_words(client.get(f"{start}/ballot"))),  # the projects come in any order
            read_words(client.post(f"{start}/ballot", data=ballot)),
            client.post(f"{start}/not-voted").location,
        ]

    unused = probe()
    voting.cast("resident01", voting.codes[1])
    refused = client.post(f"{start}/cast", data=ballot)
    assert (refused.status_code, BUTTON in refused.text) == (409, True)
    assert (queries.turnout(voting.round.id), queries.count_missing_ballots(voting.round.id)) == (
        {"web": 1},
        0,
    )
    assert probe() == unused
    assert queries.count_missing_ballots(voting.round.id) == 1
    assert RECORDED in client.get(unused[-1]).text


@pytest.mark.parametrize("channel", ["letter", "booth"])
def test_ballot_resent_by_code_returns_the_same_receipt(voting, client, channel):
    start = type_code(voting, client, channel, "resident01")
    domain = urlsplit(voting.app.extensions["settings"].base_url).hostname
    ticket, receipts = client.get_cookie("ballot-ticket", domain, start).value, set()
    for _ in range(2):  # the first answer, which ends the ticket, is lost
        client.set_cookie("ballot-ticket", ticket, domain=domain, path=start)
        sent = {"choices": voting.codes[0], "sheet": "this page's"}
        receipts.add(read_receipt(client.post(f"{start}/cast", data=sent, follow_redirects=True)))
    assert (len(receipts), queries.sealed_count(voting.round.id)) == (1, 1)


def test_worker_records_the_denial_of_a_resident_whose_paper_is_refused(voting, client, sign_in):
    papers.print_sheets(voting, 1)
    papers.hand_out(voting, 1, 1)
    voting.cast("resident01", voting.codes[0])
    entry, url = papers.entry_of(voting, "resident01"), f"/rounds/{voting.round.code}/paper/hand-in"
    sign_in("worker1")
    sent = {"voter": entry.code, "who": entry.code, "stub": numbers.stub(1)}
    assert "居民表示没有投过票" in client.post(f"{url}/voter", data=sent).text
    assert RECORDED in client.post(f"{url}/not-voted", data=sent, follow_redirects=True).text
    assert (queries.turnout(voting.round.id), queries.count_missing_ballots(voting.round.id)) == (
        {"web": 1},
        1,
    )
    voting.cast("resident02", voting.codes[0])
    other = sent | {"voter": papers.entry_of(voting, "resident02").code}
    assert client.post(f"{url}/not-voted", data=other).refusal  # that sheet is spoiled
    assert queries.count_missing_ballots(voting.round.id) == 1
    sign_in("resident01")
    assert "如未作过该声明" in client.get("/letters").text


def test_casting_in_a_browser_reads_no_name_and_no_motion(voting, client, sign_in):
    url, ballot = f"/rounds/{voting.round.code}/ballot", {"choices": voting.codes[0]}
    sign_in("resident01")
    with record_statements() as statements:
        assert client.post(url, data=ballot, headers={"Accept": "text/html"}).status_code == 303
    assert "ballot_box" in " ".join(statements)
    assert not re.search(r"\b(person_secret|motion)\b", " ".join(statements))
