"""The result page: chart, explanations and ties, from stored data and within its query budget."""

from __future__ import annotations

import re
from inspect import unwrap
from pathlib import Path
from random import Random

import pytest
from werkzeug.test import TestResponse

from micro_projects.voting.counting import count, explain
from micro_projects.voting.decryption import explanation_json
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.exclusive_groups import actions as exclusive_group_actions
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support import voids
from support.client import Client
from support.statements import record_statements
from support.voting import VotingScenario, import_round
from support.work_counter import count_calls

pytestmark = pytest.mark.integration

HEAD = """META
key;value
description;A round
country;Poland
unit;Somewhere
instance;2024
num_projects;{projects}
num_votes;{ballots}
budget;{budget}
vote_type;approval
rule;{rule}
currency;PLN
PROJECTS
project_id;cost;name
"""
BY_HAND = "bridge;600;The bridge\nwell;500;The well\nlamp;500;The lamp\n"
BALLOTS = ["bridge,well"] * 5 + ["bridge"] + ["lamp"] * 4


def import_test_round(
    story: VotingScenario, folder: Path, rule: str, projects: str, ballots: list[str], budget: int
) -> str:
    path = folder / "round.pb"
    head = HEAD.format(rule=rule, budget=budget, projects=projects.count("\n"), ballots=len(ballots))
    votes = "".join(f"{n};{ballot}\n" for n, ballot in enumerate(ballots))
    path.write_text(f"{head}{projects}VOTES\nvoter_id;vote\n{votes}")
    return import_round(path, story.actor("admin"))


def text(answer: TestResponse, status: int = 200) -> str:
    assert answer.status_code == status
    return answer.get_data(as_text=True)


def test_result_page_shows_the_ranking_and_where_the_money_ran_short(
    story: VotingScenario, client: Client, tmp_path: Path
) -> None:
    code = import_test_round(story, tmp_path, "greedy", BY_HAND, BALLOTS, 1_000)
    page = text(client.get(f"/rounds/{code}/result"))
    assert "10 人投票，1 个项目入选</h2>" in page
    assert "<p>共 600.00 PLN，预算 1,000.00 PLN。" in page
    well = page[page.index('id="p-well"') : page.index('id="p-lamp"')]
    assert "资金到此不足，仅剩400.00 PLN" in well
    assert re.findall(r'<rect class="bar-(\w+)"', well) == ["track", "unfunded"]
    assert f'href="/rounds/{code}/result/2"' in well
    assert "累计 600.00 PLN" in page
    assert 'x1="80.00%"' in page, "the budget is a line across the spending"
    reason = text(client.get(f"/rounds/{code}/result/2"))
    assert (
        "<p>未入选：得 5 票，排第 2 位；费用 500.00 PLN，轮到该项目时仅剩 400.00 PLN，尚差 100.00 PLN。"
        in reason
    )
    assert "已投票者中再有 2 人支持，该项目即可入选；费用不高于 400.00 PLN，也可入选。" in reason
    text(client.get(f"/rounds/{code}/result/9"), 404)


def test_the_line_says_so_when_a_cheaper_project_below_it_wins(story, client, tmp_path):
    code = import_test_round(
        story, tmp_path, "greedy", BY_HAND.replace("500;The lamp", "300;The lamp"), BALLOTS, 1_000
    )
    page = text(client.get(f"/rounds/{code}/result"))
    assert "余款400.00 PLN，只够更便宜的项目" in page
    assert "余款够用" in page.partition('id="p-lamp"')[2]


def test_result_page_explains_equal_shares_round_by_round(
    story: VotingScenario, client: Client, tmp_path: Path
) -> None:
    code = import_test_round(story, tmp_path, "equalshares", BY_HAND, BALLOTS, 1_200)
    ranking = text(client.get(f"/rounds/{code}/result"))
    assert "得票多的项目不一定入选" in ranking
    assert "ranking-cut" not in ranking, "no single budget runs out"
    page = "".join(
        text(client.get(url)) for url in re.findall(f'href="(/rounds/{code}/result/\\d)"', ranking)
    )
    assert "入选（第 1 轮）：费用 600.00 PLN，从 6 位支持者的份额中分摊，每人最多分摊 100.00 PLN。" in page
    assert "5 位支持者的初始份额合计 600.00 PLN，原本足以支付费用 500.00 PLN" in page
    assert "支持者的份额已用于：“The bridge” 500.00 PLN。" in page
    assert (
        "4 位支持者的初始份额为每人 120.00 PLN，合计 480.00 PLN，不足以支付费用 500.00 PLN；至少需要 5 人支持。"
        in page
    )
    assert "均等份额法" in ranking
    detail_page = text(client.get(f"/rounds/{code}/result/2"))
    assert "支持者份额的去向" in detail_page
    assert re.search(r"还剩.*?100\.00 PLN.*?初始份额合计.*?600\.00 PLN", detail_page, re.S)
    assert re.search(r"第 1 轮.*?The bridge.*?6.*?5", detail_page, re.S)


def test_result_page_shows_both_orders_of_decisive_tie(
    story: VotingScenario, client: Client, tmp_path: Path
) -> None:
    projects = "a;5;Arch\nb;5;Bench\nc;1;Curb\n"
    code = import_test_round(story, tmp_path, "greedy", projects, ["a,b"] * 3 + ["c"], 6)
    page = text(client.get(f"/rounds/{code}/result"))
    assert "影响结果的并列情况" in page
    assert "按此顺序，入选项目为 “Arch”；如改为 “Bench”、“Arch”，入选项目为 “Bench”。" in page


def test_result_page_uses_stored_explanations_without_recounting(
    story: VotingScenario, client: Client, tmp_path: Path
) -> None:
    """Nothing is counted to show it, however many ballots there are."""
    code = import_test_round(story, tmp_path, "equalshares", BY_HAND, BALLOTS, 1_200)
    round_ = queries.round_or_404(code)
    for line in queries.result(round_.id):
        assert line.allocation
        assert explanation_json.read(line.allocation.explanation).project == line.project.code
    with count_calls() as ran:
        text(client.get(f"/rounds/{code}/result"))
    assert ran[explanation_json.read.__code__]
    assert [
        function
        for function in (decryption_queries.counted, count, explain)
        if ran[unwrap(function).__code__]
    ] == []


@pytest.mark.parametrize("rule", ["greedy", "equalshares"])
def test_result_page_with_200_projects_stays_within_query_budget(
    story: VotingScenario, client: Client, tmp_path: Path, rule: str
) -> None:
    chance = Random(7)
    names = [f"p{n}" for n in range(200)]
    projects = "".join(f"{name};{chance.randint(10, 900)};Project {name}\n" for name in names)
    ballots = [",".join(chance.sample(names, 8)) for _ in range(300)]
    code = import_test_round(story, tmp_path, rule, projects, ballots, 20_000)
    client.get(f"/rounds/{code}/result")
    with record_statements() as asked:
        page = text(client.get(f"/rounds/{code}/result"))
    assert len(asked) <= 8
    assert page.count('id="p-p') == 200


def test_project_excluded_by_group_shows_that_reason_not_lack_of_money(story: VotingScenario, sees) -> None:
    story.open_cycle(rule="mes")
    a, b, c = (
        proposal.code
        for proposal in story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    )
    with begin_write() as now:
        exclusive_group_actions.make(story.actor("moderator"), story.cycle, "同一块地", [a, b], now)
    story.freeze()
    voids.adopted(story, [[a, b]] * 12 + [[a, c]] * 8)
    page = sees("resident02", f"/rounds/{story.round.code}/result/3")
    assert ("每组最多入选一个" in page, "逐轮比较有效票" in page, "资金不足" in page) == (True, True, False)
