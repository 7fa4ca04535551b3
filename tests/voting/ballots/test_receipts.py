"""A receipt finds its ballot only after counting; a voter's record shows only whether they voted."""

from __future__ import annotations

import csv
import io
import logging
import re
from pathlib import Path
from typing import Any

import pytest
from sqlalchemy import inspect, text

from micro_projects.extensions import db
from micro_projects.kernel import text as kernel_text
from micro_projects.voting.counting import Ballot
from micro_projects.voting.results import files as result_files
from micro_projects.voting.rounds import actions, receipts
from micro_projects.voting.rounds.receipts import Receipt
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario


def cast(story: VotingScenario, login: str, word: str, *codes: str) -> Receipt:
    by, round_ = story.actor(login), story.round
    with begin_write(shared=True) as now:
        receipt = actions.cast(by, round_, Ballot(codes), word, now)
    assert receipt is not None
    return receipt


@pytest.fixture
def counted(voting: VotingScenario) -> tuple[VotingScenario, list[Receipt]]:
    """22 ballots, counted; resident02 added a word."""
    a, b, c = voting.codes
    given = [receipts.new(""), cast(voting, "resident01", "", b, c)]
    given.append(cast(voting, "resident02", "荔枝树", a))
    given += [cast(voting, f"resident{n:02d}", "", a) for n in range(3, 23)]
    voting.close()
    return voting, given


def find(client: Any, story: VotingScenario, code: str, word: str = "") -> Any:
    return client.post(f"/rounds/{story.round.code}/find", data={"code": code, "word": word})


def test_receipt_code_finds_counted_ballot(
    counted: tuple[VotingScenario, list[Receipt]], client: Any
) -> None:
    story, (first, second, worded, *_rest) = counted
    round_ = story.round
    assert (round_.state, round_.ballots) == ("counted", 22)
    rows = list(csv.DictReader(io.StringIO(result_files.records_csv(round_))))
    by_receipt = {row["receipt"]: row["choices"].split() for row in rows}
    assert len(by_receipt) == len(rows) == 22  # two voters are never given the same record
    assert by_receipt[second.hash] == story.codes[1:]
    answer = find(client, story, second.code.lower().replace("-", " "))
    body = answer.get_data(as_text=True)
    assert answer.headers["Cache-Control"] == "no-store"
    record = next(row["record_id"] for row in rows if row["receipt"] == second.hash)
    assert record in body
    listed = re.findall(r"<li>([^<]*)</li>", body[body.index(record) :].split("</ol>")[0])
    assert listed == ["夜间照明", "健身角"]
    assert "未找到该回执码" in find(client, story, first.code).get_data(as_text=True)  # never cast
    assert "未找到该回执码" in find(client, story, worded.code).get_data(as_text=True).split("<template")[0]
    assert (
        "该选票已计入"
        in find(client, story, worded.code, " 荔枝树 ").get_data(as_text=True).split("<template")[0]
    )


def test_receipt_code_is_never_stored_or_logged(
    voting: VotingScenario, client: Any, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    receipt = cast(voting, "resident01", "榕树", voting.codes[0])
    voting.cast_many([[voting.codes[1]]] * 21, first=2)
    before = [dump_all_tables(), caplog.text]
    voting.close()
    find(client, voting, receipt.code, "榕树")
    for kept in (*before, dump_all_tables(), caplog.text):
        assert receipt.code not in kept
        assert receipt.code.replace("-", "") not in kept
        assert "榕树" not in kept
    assert receipt.hash not in before[0]  # sealed with the ballot: nobody reads it before opening
    assert receipt.hash in dump_all_tables()


def dump_all_tables() -> str:
    names = inspect(db.engine).get_table_names()
    return " ".join(repr(db.session.execute(text(f'SELECT * FROM "{name}"')).all()) for name in names)


def test_receipt_lookup_is_refused_before_count_or_for_small_round(
    voting: VotingScenario, client: Any
) -> None:
    receipt = cast(voting, "resident01", "", voting.codes[0])
    assert "计票后方可查询" in client.get(f"/rounds/{voting.round.code}/find").get_data(as_text=True)
    assert find(client, voting, receipt.code).status_code == 409
    voting.cast_many([[voting.codes[0]]] * 16, first=2)
    voting.close()
    assert voting.round.state == "counted"
    assert "不公布逐张记录" in client.get(f"/rounds/{voting.round.code}/find").get_data(as_text=True)
    assert find(client, voting, receipt.code).status_code == 409
    assert find(client, voting, "").status_code == 422


def test_my_votes_page_shows_participation_and_channel_but_no_choices(
    voting: VotingScenario, client: Any, sign_in: Any
) -> None:
    voting.cast("resident01", voting.codes[0])
    sign_in("resident01")
    response = client.get("/rounds/mine")
    assert response.headers["Cache-Control"] == "no-store"
    assert "有，网上" in response.get_data(as_text=True)
    assert not any(code in response.get_data(as_text=True) for code in voting.codes)
    sign_in("resident02")
    body = client.get("/rounds/mine").get_data(as_text=True)
    assert "没有" in body
    assert "有，网上" not in body
    sign_in("officer")
    assert "您尚未列入任何一轮的投票名册" in client.get("/rounds/mine").get_data(as_text=True)


@pytest.mark.browser
def test_browser_lookup_never_sends_receipt_code_to_server(
    counted: tuple[VotingScenario, list[Receipt]], live_server: str, page: Any
) -> None:
    story, (_first, second, worded, *_rest) = counted
    sent: list[str] = []
    page.on(
        "request", lambda request: sent.append(f"{request.method} {request.url} {request.post_data or ''}")
    )
    page.goto(f"{live_server}/rounds/{story.round.code}/find")
    page.get_by_label("回执码").fill(second.code.replace("-", " ").lower())
    page.get_by_role("button", name="搜索").click()
    page.get_by_text("查询成功").wait_for()
    assert page.locator("[data-found] li").all_inner_texts() == ["夜间照明", "健身角"]
    page.get_by_label("回执码").fill(worded.code)
    page.get_by_role("button", name="搜索").click()
    page.get_by_text("公布的记录中未找到").wait_for()
    page.get_by_label("自定义校验词").fill("荔枝树")
    page.get_by_role("button", name="搜索").click()
    page.get_by_text("查询成功").wait_for()
    assert not any(line.startswith("POST") for line in sent)
    assert not any(second.code[:5].lower() in line.lower() for line in sent)


@pytest.mark.browser
def test_browser_lookup_normalises_word_and_reports_network_errors_as_such(
    voting: VotingScenario, live_server: str, page: Any
) -> None:
    typed = "荔枝\u3000树  \u200b下 👩\u200d🌾❤\ufe0f"
    receipt = cast(voting, "resident01", kernel_text.clean_line(typed), voting.codes[0])
    voting.cast_many([voting.codes[:1]] * 20, first=2)
    voting.close()
    page.goto(f"{live_server}/rounds/{voting.round.code}/find")
    page.get_by_label("回执码").fill(receipt.code)
    page.get_by_label("自定义校验词").fill(typed)

    def found() -> str:
        page.evaluate("document.querySelector('[data-found]').replaceChildren()")
        page.get_by_role("button", name="搜索").click()
        return str(page.locator("[data-found] > *").inner_text())

    assert "查询成功" in found()
    for broken in (lambda route: route.fulfill(status=502, body="Bad Gateway"), lambda route: route.abort()):
        page.route("**/records.csv", broken, times=1)
        assert "查询失败" in found()


def test_script_and_server_use_same_receipt_hash_tag() -> None:
    script = (Path(__file__).parents[3] / "static/js/find_ballot.js").read_text()
    tag = re.search(r'const TAG = "([^"]*)"', script)
    assert tag is not None
    assert tag[1].replace("\\0", "\0").encode() == receipts._TAG
