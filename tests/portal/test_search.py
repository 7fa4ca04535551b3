"""Search finds two-character words, indexes on disclosure and treats queries as text."""

from __future__ import annotations

import html
import random
import re
from datetime import timedelta

import pytest

from micro_projects.neighbourhood.duty_lists import actions as duty_list_actions
from micro_projects.neighbourhood.duty_lists.table import Entry
from micro_projects.portal import search_index, search_rules
from micro_projects.portal.search_queries import search_any
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = pytest.mark.founded


def index_documents(app, clock, *documents):
    with app.app_context(), begin_write() as now:
        for kind, code, title, body in documents:
            search_index.put(kind, code, "QH/FT/FT-LH/", title, body, now)


def search_codes(app, typed, kind="", path="", before=0):
    with app.app_context():
        terms = search_rules.tokenize_query(typed)
        rows = search_any([terms] if terms else [], [kind] if kind else [], path, before, 30)
        return [row.code for row in rows]


@pytest.fixture
def filled(app, founded, clock):
    index_documents(
        app,
        clock,
        ("proposal", "A-1", "小区路灯不亮", "三栋到五栋之间晚上看不见路，老人容易摔倒。"),
        ("proposal", "A-2", "加装电梯", "七楼的老人下不了楼。LED 灯带也要换。"),
        ("notice", "N-1", "提议公开", "2026年共有两件提案：路灯、电梯。"),
    )
    return app


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("typed", "codes"),
    [
        ("路灯", ["N-1", "A-1"]),
        ("老人", ["A-2", "A-1"]),
        ("老人 电梯", ["A-2"]),
        ("led", ["A-2"]),
        ("ＬＥＤ", ["A-2"]),
        ("灯", ["A-1"]),
        ("A-2", ["A-2"]),
        ("滑梯", []),
        ("", []),
        ("%' OR 1=1 --", []),
    ],
)
def test_search_query_returns_expected_codes(filled, typed, codes):
    assert search_codes(filled, typed) == codes


@pytest.mark.each_database
def test_text_with_overlong_word_is_searchable_by_other_words(app, founded, clock):
    unspaced = "".join(map(chr, random.Random(1).sample(range(ord("가"), ord("힣")), 1500)))
    index_documents(app, clock, ("proposal", "A-1", "小区路灯不亮", f"{unspaced} 老人容易摔倒。"))
    assert search_codes(app, "摔倒") == ["A-1"]


def test_search_matches_synonyms_and_ranks_proposal_above_notice(filled, client, clock):
    index_documents(filled, clock, ("proposal", "A-3", "电动自行车充电棚", "飞线充电不安全。"))
    assert "电动自行车充电棚" in client.get("/search?q=电瓶车").text
    page = client.get("/search?q=夜灯").text
    assert page.index("/proposals/A-1") < page.index("/notices/N-1")
    assert page.count("/proposals/A-1") == 1
    assert "注册 · 忘记密码" in client.get("/search?q=忘记密码").text


def test_search_filters_by_kind_area_and_cursor(filled):
    assert search_codes(filled, "路灯", kind="notice") == ["N-1"]
    assert search_codes(filled, "路灯", path="QH/FT/FT-XM/") == []
    assert search_codes(filled, "路灯", before=3) == ["A-1"]


def test_reindexing_removes_old_search_terms(filled, clock):
    index_documents(filled, clock, ("proposal", "A-1", "小区楼道灯", "换了说法。"))
    assert search_codes(filled, "路灯") == ["N-1"]
    assert search_codes(filled, "楼道") == ["A-1"]


def test_search_page_shows_results_and_empty_states_and_escapes_query(filled, client):
    page = client.get("/search?q=路灯").get_data(as_text=True)
    assert "小区路灯不亮" in page
    assert 'href="/proposals/A-1"' in page
    assert "未找到相关内容" in client.get("/search?q=滑梯").get_data(as_text=True)
    assert "输入关键词（如" in client.get("/search").get_data(as_text=True)
    assert "&lt;script&gt;" in client.get("/search?q=<script>").get_data(as_text=True)
    assert client.get("/search?q=路灯&after=abc&kind=nothing").status_code == 200


def test_posted_notice_is_searchable_immediately(client, app, founded, clock):
    from builders.cycles import dates
    from micro_projects.cycles import actions, queries
    from micro_projects.cycles.ruleset.definition import Ruleset

    with app.test_request_context():
        at = clock.now()
        with begin_write() as now:
            actions.plan(founded.actor("worker1", at), founded.place(), 2026, Ruleset(), dates(now), now)
        cycle = queries.cycle("FT-LH", 2026)
        with begin_write() as now:
            actions.apply_council_decision(cycle.id, carried=True, by=founded.actor("moderator", at), now=now)
        with begin_write() as now:
            actions.open_cycle(founded.actor("officer", at), queries.cycle("FT-LH", 2026), now)
    assert "FT-LH-2026-C1" in client.get("/search?q=实施细则").get_data(as_text=True)
    assert search_codes(app, "年度资金") == ["FT-LH-2026-C1"]

    index_documents(
        app, clock, ("project", "FT-LH-2026", "中心花园长椅", "")
    )  # the code that the notice is about
    page = client.get("/search?q=实施细则").get_data(as_text=True)
    assert re.search(r"C1\">[^<]+ · 中心花园长椅</a>\s*<span class=\"soft\">公示 · 莲花社区", page)


def test_search_for_the_budget_leads_to_the_figures(filled, client):
    page = client.get("/search?q=budget", headers={"Accept-Language": "en"}).get_data(as_text=True)
    assert "Budget, spending and statistics" in page


def test_excerpt_keeps_fields_apart(filled, client, clock):
    index_documents(filled, clock, ("proposal", "A-3", "长椅", "没有座位。\n\n东门  公交站\n老人"))
    assert "没有座位。 / 东门 公交站 / 老人" in client.get("/search?q=长椅").get_data(as_text=True)


def test_search_tolerates_one_typo_and_finds_help_topics(filled, client):
    close = client.get("/search?q=装电体").text
    assert "以下是相近结果" in close
    assert "加装电梯" in close
    assert "未找到相关内容" in client.get("/search?q=A-9").text
    for typed in ("附议", "忘记密码", "名册"):
        page = client.get(f"/search?q={typed}").text
        assert "帮助" in page
        assert "未找到相关内容" not in page


@pytest.mark.each_database
def test_long_service_list_publishes_in_few_queries_and_is_indexed_by_next_tick(inside, founded, clock):
    def publish(description, numbers):
        clock.forward(timedelta(minutes=1))
        by, place = founded.actor("worker1", clock.now()), founded.place()
        with record_statements() as statements, begin_write() as now:
            duty_list_actions.publish(
                by, place, "services", [Entry(f"service{n}", description) for n in numbers], now
            )
        assert len(statements) < 40
        tick(inside)

    def search_titles(typed):
        return {
            row.title for row in search_any([search_rules.tokenize_query(typed)], ["services"], "", 0, 500)
        }

    publish("理发", range(200))
    assert search_titles("理发") == {f"service{n}" for n in range(200)}
    publish("磨刀", range(80, 220))
    assert search_titles("理发") == set()
    assert search_titles("磨刀") == {f"service{n}" for n in range(80, 220)}


def test_top_search_result_is_not_repeated_on_next_page(filled, client, clock):
    index_documents(filled, clock, *[("notice", f"N-{n}", "路灯的公示", "") for n in range(2, 40)])
    first = client.get("/search?q=路灯").text
    second = client.get(html.unescape(re.search(r'href="([^"]*after=[^"]*)"', first)[1])).text
    assert 'href="/notices/N-1"' in second
    assert (first.count('href="/proposals/A-1"'), second.count('href="/proposals/A-1"')) == (1, 0)


@pytest.mark.parametrize("typed", ["3栋", "第2网格", "Ｂ区", "3栋 台阶"])
def test_search_finds_building_or_grid_number_inside_sentence(filled, clock, typed):
    index_documents(filled, clock, ("proposal", "X-9", "修台阶", "就在第2网格的B区东边，３栋楼下。"))
    assert search_codes(filled, typed) == ["X-9"]
    assert search_codes(filled, "3号") == []


def test_search_for_a_danger_shows_emergency_numbers(client):
    pages = [
        client.get("/search", query_string={"q": typed}).text for typed in ("电线漏电", "gas leak", "饮水机")
    ]
    assert ['href="tel:119"' in page for page in pages] == [True, True, False]
