"""Planning, carrying and opening a cycle over HTTP, and the notice of its rules (C1)."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from lxml import html

from builders.cycles import opened
from builders.visitors import Visits
from micro_projects.cycles import actions, queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.web.transactions import begin_write
from support.drawings import read_cycle
from support.founded import PASSWORD

pytestmark = pytest.mark.founded

TYPED = {
    "year": "2026",
    "proposing_from": "2026-03-20",
    "proposing_to": "2026-04-20",
    "deliberating_from": "2026-05-06",
    "voting_from": "2026-06-15",
    "executing_from": "2026-07-20",
    "pool": "2,000,000",
    "variation_reserve": "5",
    "urgent_reserve": "5%",
    "carry_over": "0",
    "cap_service": "200000",
    "cap_goods": "200000",
    "cap_works": "400000",
    "proposals_per_resident": "3",
    "seconders": "3",
    "days_d1": "5",
    "days_d2": "5",
    "days_d3": "5",
    "resolve_by": "residents",
    "ballot_form": "approval",
    "ballot_choices": "3",
    "ballot_points": "10",
    "channels": ["web", "paper"],
    "entering_days": "3",
    "receipts": "y",
    "add_step": "1",
    "overshoot": "0",
    "round_days": "10",
    "rule": "greedy_threshold",
    "min_score_floor": "5",
    "min_score_share": "1",
    "min_turnout": "5",
}
NEW = "/c/FT-LH/cycles/new"


def sign_in(client, login):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


def plan(client, **changed):
    return client.post(NEW, data={**TYPED, "confirm": "1", **changed})


def approve_in_council(app, founded, clock):

    with app.app_context(), begin_write() as now:
        actions.apply_council_decision(
            queries.cycle("FT-LH", 2026).id, carried=True, by=founded.actor("moderator", clock.now()), now=now
        )


def test_the_preview_shows_what_will_be_public_and_writes_nothing(client, app, founded):
    sign_in(client, "worker1")
    assert client.get(NEW).status_code == 200
    page = client.post(NEW, data={**TYPED, "preview": "1"}).get_data(as_text=True)
    assert "¥2,000,000.00" in page
    assert "附议人数" in page
    assert "默认为5 人" in page
    assert 'name="pool" value="2,000,000"' in page
    assert client.get("/c/FT-LH/2026").status_code == 404


def test_back_from_the_preview_keeps_what_was_typed(client, founded):
    sign_in(client, "moderator")
    page = client.post(NEW, data={**TYPED, "back": "1"}).get_data(as_text=True)
    assert 'value="2026-04-20"' in page


def test_cycle_is_planned_approved_and_opened(client, app, founded, clock):
    sign_in(client, "worker1")
    answer = plan(client)
    assert answer.status_code == 303
    assert answer.headers["Location"] == "/c/FT-LH/2026"
    page = client.get("/c/FT-LH/2026").get_data(as_text=True)
    assert "待居民议事会表决" in page
    assert "筹备" in page

    sign_in(client, "officer")
    assert "暂无法启动" in client.get("/c/FT-LH/2026/open").get_data(as_text=True)
    assert client.post("/c/FT-LH/2026/open").status_code == 409

    approve_in_council(app, founded, clock)
    tasks = client.get("/desk").get_data(as_text=True)
    assert "核对并启动2026年第1批" in tasks
    assert "预览将公开的内容" in client.get("/c/FT-LH/2026/open").get_data(as_text=True)
    assert client.post("/c/FT-LH/2026/open").headers["Location"] == "/c/FT-LH/2026"
    assert client.post("/c/FT-LH/2026/open").status_code == 409

    page = client.get("/c/FT-LH/2026").get_data(as_text=True)
    assert "规则正在公示" in page
    assert "FT-LH-2026-C1" in page
    assert "FT-LH-2026-C1" in client.get("/").get_data(as_text=True)


@pytest.mark.integration
@pytest.mark.parametrize(
    ("changed", "said"),
    [
        ({"pool": "很多"}, "请填写金额（元），最多保留两位小数，例如 12000"),
        ({"pool": "0"}, "取值须在¥1.00至"),
        ({"cap_works": "3,000,000"}, "不得超过居民投票可用的¥1,800,000.00"),
        ({"days_d1": "0"}, "取值须在1 个工作日至30 个工作日之间。期限过短则居民来不及查看"),
        ({"seconders": "abc"}, "请填写整数"),
        ({"ballot_form": "points", "ballot_points": "0"}, "取值须在1 分至100 分"),
        ({"channels": ["booth", "letter_code"]}, "网上和纸质须至少选择一种"),
        ({"channels": []}, "请填写此项"),
        ({"channels": ["paper"]}, "仅使用纸质选票时没有加密选票"),
        ({"overshoot": "8"}, "因此其金额不得高于应急预备金"),
        ({"add_step": "0.01"}, "取值须在¥0.10至¥1,000.00"),
        ({"entering_days": "9"}, "取值须在1 个工作日至3 个工作日之间。时间越长，选票越难保管"),
        ({"variation_reserve": "60"}, "取值须在0%至50%"),
        ({"variation_reserve": "30", "urgent_reserve": "30"}, "不能超过年度资金的一半"),
        ({"retention": "150"}, "请填写 0 至 100 之间的数"),
        ({"retention": "50"}, "取值须在0%至10%之间。比例过高"),
        ({"majority": "1/0"}, "请填写 0 至 100 之间的数"),
        ({"quorum": ""}, "请填写此项"),
        ({"min_score_floor": "0"}, "如设为零票，未得票的项目也会入选"),
        ({"penalty": "0.5", "penalty_most": "0.1"}, "不得大于“逾期违约金上限”"),
        ({"convene_days": "30"}, "“会议提前通知天数”所需时间，议事会来不及开会"),
        ({"evaluation_least": "90"}, "不得大于“受益居民评价抽样人数”"),
        ({"evaluate_after_days": "365"}, "须长于“启用后首次评价天数”"),
        ({"quotations_from": "500000"}, "所有项目均无需比价"),
        ({"year": "2026", "days_d2": "25"}, "须长于“公示工作日”"),
        ({"proposing_to": "2026-02-30"}, "请填写日期，例如 2026-03-02"),
        ({"proposing_to": "2026-03-01", "proposing_from": "2026-02-02"}, "截止日期已过"),
        ({"voting_from": "2026-05-01"}, "先后顺序有误"),
        ({"rule": "whoever"}, "Not a valid choice"),
    ],
)
def test_invalid_numbers_show_errors_and_keep_input(client, founded, changed, said):
    sign_in(client, "worker1")
    answer = plan(client, **changed)
    page = answer.get_data(as_text=True)
    assert answer.status_code == 422
    if said != "Not a valid choice":
        assert said in page
    assert 'value="2026-05-06"' in page
    assert client.get("/c/FT-LH/2026").status_code == 404


def test_a_year_has_one_cycle(client, founded):
    sign_in(client, "worker1")
    assert plan(client).status_code == 303
    answer = plan(client)
    assert answer.status_code == 409
    assert answer.refusal == "cycle_exists"


@pytest.mark.parametrize("login", ["resident01", "officer", "worker9", "auditor"])
def test_only_moderators_and_workers_of_the_place_plan(client, founded, login):
    sign_in(client, login)
    assert client.get(NEW).status_code == 403
    assert plan(client).status_code == 403


def test_worker_cannot_open_cycle(client, app, founded, clock):
    sign_in(client, "worker1")
    plan(client)
    approve_in_council(app, founded, clock)
    assert client.get("/c/FT-LH/2026/open").status_code == 403
    assert client.post("/c/FT-LH/2026/open").status_code == 403


def test_proposing_begins_when_the_notice_is_over_and_the_day_has_come(client, app, founded, clock):
    from micro_projects.server.scheduler import tick

    sign_in(client, "worker1")
    plan(client)
    approve_in_council(app, founded, clock)
    sign_in(client, "officer")
    client.post("/c/FT-LH/2026/open")
    clock.forward(timedelta(days=30))
    tick(app)
    page = client.get("/c/FT-LH/2026").get_data(as_text=True)
    assert read_cycle(page).startswith("now")
    assert "还有19天" in page


def test_last_years_rules_are_filled_in_and_what_differs_is_marked(client, app, founded, clock):
    with app.app_context():
        opened(founded, clock.now(), Ruleset(seconders=4), year=2025)
    sign_in(client, "worker1")
    page = client.get(NEW).get_data(as_text=True)
    assert re.search(r'name="seconders"[^>]*value="4"', page)
    assert "沿用上年规则（2025年第1批）" in page
    typed = {**TYPED, "quorum": "3/4", "seconders": "6", "unit": "household"}
    page = client.post(NEW, data={**typed, "preview": "1"}).get_data(as_text=True)
    assert "与2025年第1批不同的规则" in page
    assert "2025年第1批：4 人" in page
    assert "2025年第1批：成员的 ⅔" in page
    assert client.post(NEW, data={**typed, "confirm": "1"}).status_code == 303
    page = client.get("/c/FT-LH/2026/rules").get_data(as_text=True)
    assert "条与2025年第1批不同" in page
    assert "一户一票" in page
    assert "75%" in page


def test_a_plan_asks_for_budget_and_dates_and_limits_follow_each_change(inside, founded, clock):
    visits = Visits(inside, clock)
    page = visits.opens("moderator", NEW)
    asked = "//main//input[@type!='hidden'][not(ancestor::details[not(@open)])]/@name"
    assert set(html.fromstring(page.html).xpath(asked)) == {
        *list(TYPED)[:7],
        "resolve_by",
        "simplified_resolve_by",
        "carry_over",
    }
    for typed in (
        {"pool": "10000", "preview": "1"},
        {"back": "1"},
        {"pool": "80000", "preview": "1"},
        {"confirm": "1"},
    ):
        page = visits.presses("moderator", page, "/new", **typed)
    assert "莲花社区2026年第1批" in page.text
    assert set(queries.cycle("FT-LH", 2026).pack.caps.values()) == {72_000_00}


def test_form_input_does_not_leak_into_next_request(client, founded):
    sign_in(client, "worker1")
    usual = client.get(NEW).text.partition('<details class="more fold"')[2].partition("</form>")[0]
    assert re.search(rf'name="seconders"[^>]*value="{Ruleset().seconders}"', usual)
    page = plan(client, seconders="03", year="x").text
    assert re.search(r'name="seconders"[^>]*value="03"', page)
    assert usual in client.get(NEW).text


def test_default_rules_use_request_language(client, founded):
    sign_in(client, "worker1")
    for lang in ("en", "zh", "en"):
        page = client.get(NEW, headers={"Accept-Language": lang}).text
        hint = re.search(r'id="seconders-hint">(.*?)</p>', page)[1]
        assert ("默认为" in hint) == (lang == "zh")


def test_rejected_cycle_can_be_planned_again(client, app, founded, clock):
    sign_in(client, "moderator")
    assert "莲花社区尚未启动本年度" in client.get("/desk").get_data(as_text=True)
    assert plan(client, quorum="100").status_code == 303
    assert "尚未启动本年度" not in client.get("/desk").get_data(as_text=True)
    with app.app_context(), begin_write() as now:
        cycle = queries.cycle("FT-LH", 2026)
        actions.apply_council_decision(cycle.id, carried=False, by=founded.actor("moderator", now), now=now)
    page = client.get(NEW).get_data(as_text=True)
    assert 'value="2026"' in page
    assert 'value="100"' in page
    assert plan(client, quorum="2/3").status_code == 303
    with app.app_context():
        cycle = queries.cycle("FT-LH", 2026)
        assert (cycle.state, cycle.pack.quorum) == ("planned", 6667)
        assert len(queries.phases(cycle.id)) == 4
    approve_in_council(app, founded, clock)
    sign_in(client, "officer")
    assert client.post("/c/FT-LH/2026/open").status_code == 303


def test_planned_cycle_does_not_hide_running_one_and_is_translated(client, app, founded, clock):
    with app.app_context():
        opened(founded, clock.now(), year=2026)
    sign_in(client, "moderator")
    assert plan(client, year="2027", quorum="3/4").status_code == 303
    for address in ("/", "/c/FT-LH"):
        assert "规则正在公示" in client.get(address).get_data(as_text=True)
    client.set_cookie("lang", "en", domain="127.0.0.1")
    page = client.get(NEW).get_data(as_text=True)
    assert "One vote for each household" in page
    form = page.partition('data-draft="cycle')[2].partition("</form>")[0]
    assert 'name="quorum"' in form
    assert not re.findall(r"[\u4e00-\u9fff]+", form)


def test_suggested_dates_allow_for_holidays(client, founded, clock):
    clock.forward(timedelta(days=206))  # 24 September, before Mid-Autumn and National Day
    sign_in(client, "moderator")
    first = re.search(r'name="proposing_from"[^>]*value="([^"]+)"', client.get(NEW).text)[1]
    assert first == "2026-10-10"


@pytest.mark.parametrize(("first_day", "is_early"), [("2026-03-12", True), ("2026-03-13", False)])
def test_early_start_gets_a_warning_and_is_still_accepted(client, founded, first_day, is_early):
    sign_in(client, "worker1")
    preview = client.post(NEW, data={**TYPED, "proposing_from": first_day, "preview": "1"})
    assert (preview.status_code, "预计2026-03-13才能开始征集" in preview.text) == (200, is_early)
    assert plan(client, proposing_from=first_day).status_code == 303


def test_proposing_cannot_end_before_the_rules_can_take_effect(client, founded):
    sign_in(client, "worker1")
    page = client.post(
        NEW, data={**TYPED, "proposing_from": "2026-03-03", "proposing_to": "2026-03-12", "preview": "1"}
    )
    assert (page.status_code, "最早于2026-03-13开始" in page.text) == (422, True)
