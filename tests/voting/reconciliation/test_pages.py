"""Content and query counts of the round, reconciliation and recount pages after closing."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import timedelta

import pytest
from click.testing import Result
from flask import Flask
from sqlalchemy import text

from micro_projects.db.triggers import TRIGGERS
from micro_projects.extensions import db
from micro_projects.voting.commands import round_group
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.rounds import queries
from support import papers, voids
from support.client import Client
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

SignIn = Callable[[str], None]
SIGNED_OUT, SIGNED_IN = 8, 12
WITH_JOBS = 21  # staff see their next steps on the round's page, which read its vote check
WITH_CALLS = WITH_JOBS + 13  # and who may take each of its calls


CLOSED_ROUND = SIGNED_OUT + 1  # with its vote check


def read(client: Client, address: str, most: int) -> str:
    with record_statements() as asked:
        answer = client.get(address)
    assert answer.status_code == 200, answer.get_data(as_text=True)[:2000]
    assert len(asked) <= most, "\n".join(asked)
    return str(answer.get_data(as_text=True))


def entering(story: VotingScenario, in_box: int) -> list[str]:
    """Twenty on the web, two handed in; `in_box` of them are found in the box, read by two and finished."""
    a, b, _c = story.codes
    story.cast_many([[a], [a, b]] * 10)
    serials = papers.handed_in(story, ["resident21", "resident22"], spare=0)
    papers.to_entering(story)
    if in_box:
        for worker in ("worker1", "worker2"):
            papers.enter_full_pass(story, worker, dict.fromkeys(serials[:in_box], "1"))
        papers.finish(story, in_box)
        story.to(story.clock.now())
    return serials


def test_round_page_shows_paper_entry_progress_and_overdue_state(
    client: Client, voting: VotingScenario
) -> None:
    address = f"/rounds/{voting.round.code}"
    assert "当前进度" in read(client, address, SIGNED_OUT)
    entering(voting, 0)
    page = read(client, address, CLOSED_ROUND)
    assert "当前环节为“录入纸质选票”" in page
    assert "纸质选票录入完成后开始核对" in read(client, f"{address}/reconciliation", SIGNED_OUT)
    voting.to(reconciliation_queries.entering_until(voting.round))
    assert "已逾期" in read(client, address, CLOSED_ROUND)


def test_worker_previews_and_publishes_explanation_of_difference(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    entering(voting, 1)
    address = f"/rounds/{voting.round.code}"
    page = read(client, address, CLOSED_ROUND)
    assert "票数有差异" in page
    assert "少 1 张" in page
    assert "填写书面说明" not in page
    assert "<textarea" not in read(client, f"{address}/reconciliation", SIGNED_OUT)
    sign_in("resident01")
    assert client.post(f"{address}/reconciliation", data={"paper": "不是我的事。"}).status_code == 403
    sign_in("worker1")
    assert "填写书面说明" in read(client, address, WITH_JOBS)
    form = read(client, f"{address}/reconciliation", SIGNED_IN)
    assert 'name="paper"' in form
    assert 'name="sealed"' not in form
    empty = client.post(f"{address}/reconciliation", data={"paper": " "})
    assert empty.status_code == 422
    client.confirms = False
    shown = client.post(f"{address}/reconciliation", data={"paper": "第二张没有投进票箱。"})
    assert "第二张没有投进票箱" in shown.get_data(as_text=True)  # what would be published is seen first
    assert not reconciliation_queries.explained(reconciliation_queries.in_force(voting.round.id))
    client.confirms = True
    done = client.post(f"{address}/reconciliation", data={"paper": "第二张没有投进票箱。"})
    assert done.status_code == 303
    voting.to(voting.clock.now())
    assert voting.round.state == "counted"
    page = read(client, f"{address}/reconciliation", SIGNED_IN)
    assert "经系统验证，差异不影响入选项目" in page
    assert "第二张没有投进票箱。" in page
    sign_in("moderator")
    assert "投给哪些项目，均不影响入选结果" in read(client, address, WITH_CALLS)


def test_a_void_round_asks_for_no_explanation(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    entering(voting, 1)
    address = f"/rounds/{voting.round.code}"
    voids.void(voting)
    sign_in("worker1")
    late = client.post(f"{address}/reconciliation", data={"paper": "找不到了。"})
    assert (late.status_code, "没有待说明的差异" in late.text) == (409, True)
    for page in (client.get(address).text, client.get(f"{address}/reconciliation").text, late.text):
        assert "无需再处理差异" in page
        assert not [phrase for phrase in ("方可开票", "填写书面说明", "提交书面说明") if phrase in page]


def blanks_out(story: VotingScenario) -> str:
    """Closed with three sheets at the counter and none handed in; the round's address."""
    story.cast_many([[story.codes[0]]] * 20)
    papers.handed_in(story, [], spare=3)
    story.close()
    return f"/rounds/{story.round.code}"


def test_blank_sheets_returned_before_deadline_cause_no_difference(voting: VotingScenario, sees) -> None:
    address = blanks_out(voting)
    voting.to(reconciliation_queries.entering_until(voting.round) - timedelta(minutes=1))
    assert "票数有差异" not in sees("resident01", address)
    assert "已发出的空白选票登记退回后" in sees("resident01", f"{address}/reconciliation")
    assert "未使用的空白选票" in sees("worker1", "/desk")
    papers.take_back(voting, 1, 3)
    voting.to(voting.clock.now())
    assert (voting.round.state, reconciliation_queries.first_due(voting.round.id)) == ("counted", None)


def test_blank_sheets_not_returned_by_deadline_become_a_difference(voting: VotingScenario, sees) -> None:
    address = blanks_out(voting)
    voting.to(reconciliation_queries.entering_until(voting.round))
    assert "少 3 张" in sees("resident01", address)
    tasks = sees("worker1", "/desk")
    assert ("书面说明" in tasks, "未使用的空白选票" in tasks) == (True, False)


def test_explanation_from_stale_page_is_refused_when_difference_changed(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    address = f"{blanks_out(voting)}/reconciliation"
    voting.to(reconciliation_queries.entering_until(voting.round))
    sign_in("worker1")

    def hidden(page: str) -> dict[str, str]:
        return dict(re.findall(r'name="(page-shown)" value="([^"]*)"', page))

    shown = hidden(client.get(address).text)
    papers.take_back(voting, 1, 2)
    voting.to(voting.clock.now())
    stale = client.post(address, data={"sheets": "三张都丢了。", **shown})
    assert (stale.status_code, "少 1 张" in stale.text, "三张都丢了。" in stale.text) == (409, True, True)
    assert client.post(address, data={"sheets": "丢了一张。", **hidden(stale.text)}).status_code == 303


def test_page_shows_example_of_how_missing_ballot_could_change_result(
    client: Client, voting: VotingScenario, sign_in: SignIn
) -> None:
    a, b, c = voting.codes
    voting.cast_many([[a, b]] * 16 + [[a, c]] * 4)
    serials = papers.handed_in(voting, ["resident21", "resident22"], spare=0)
    papers.to_entering(voting)
    for worker in ("worker1", "worker2"):
        papers.enter_full_pass(voting, worker, {serials[0]: "1"})
    papers.finish(voting, 1)
    voting.to(voting.clock.now())
    sign_in("worker1")
    client.post(f"/rounds/{voting.round.code}/reconciliation", data={"paper": "找不到。"})
    voting.to(voting.clock.now())
    page = read(client, f"/rounds/{voting.round.code}/reconciliation", SIGNED_IN)
    assert "假设缺少的选票中有 1 张选择了“健身角”" in page
    assert "“健身角”将入选。" in page
    page = read(client, f"/rounds/{voting.round.code}", WITH_JOBS)
    assert "只能经议事会表决作废后重新投票" in page
    assert "作废动议已由系统列入议程" in page


@pytest.fixture
def few(voting: VotingScenario) -> VotingScenario:
    """Fifteen ballots: too few to publish each record."""
    voting.cast_many([[voting.codes[0]]] * 15)
    assert voting.close().state == "counted"
    return voting


def recount(app: Flask, code: str) -> Result:
    return app.test_cli_runner().invoke(round_group, ["recount", code])


def test_auditor_can_recount_unpublished_ballots(
    client: Client, few: VotingScenario, sign_in: SignIn
) -> None:
    address = f"/rounds/{few.round.code}/recount"
    sign_in("resident01")
    assert client.get(address).status_code == 403
    sign_in("auditor")
    assert "完全一致" in read(client, address, WITH_CALLS)
    found = recount(few.app, few.round.code)
    assert (found.exit_code, found.output.splitlines()[-1]) == (
        0,
        f"{few.round.code}: 15 ballots kept, 15 records counted: the same",
    )


def test_recount_reports_tampered_ballot_record(client: Client, few: VotingScenario, sign_in: SignIn) -> None:
    """A record changed behind the program's back."""
    for name in ("cast_vote_record_no_update",):
        assert name in TRIGGERS
        db.session.execute(text(f"DROP TRIGGER {name}"))
    first = queries.records(few.round.id)[0][0]
    changed = f'{{"choices":["{few.codes[1]}"]}}'
    db.session.execute(
        text("UPDATE cast_vote_record SET content = :content WHERE id = :id"),
        {"content": changed, "id": first},
    )
    db.session.commit()
    found = recount(few.app, few.round.code)
    assert found.exit_code == 1
    assert "DIFFERS" in found.output
    sign_in("auditor")
    assert "不一致" in read(client, f"/rounds/{few.round.code}/recount", SIGNED_IN)


def test_recount_is_refused_before_count(client: Client, voting: VotingScenario, sign_in: SignIn) -> None:
    sign_in("auditor")
    assert client.get(f"/rounds/{voting.round.code}/recount").status_code == 409
    assert recount(voting.app, voting.round.code).exit_code == 1
