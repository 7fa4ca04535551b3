"""The menus lead to the visitor's community, and staff only to pages they may open."""

import re
from itertools import permutations

import pytest

from builders import cycles
from micro_projects.community.places import queries as place_queries
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.terms import takes_office

pytestmark = pytest.mark.founded


def read_menu(client, name="nav", path="/help"):
    found = re.search(rf'<nav class="{name}".*?</nav>', client.get(path, follow_redirects=True).text, re.S)
    links = re.findall(r'<a href="([^"]+)"[^>]*>(.*?)</a>', found[0]) if found else []
    return {re.sub("<[^>]+>", "", label): url for url, label in links}


def read_staff_pages(client):
    """Return the staff's pages by label: each entry of the menu, or else its tabs."""
    pages = {}
    for label, url in read_menu(client, path="/desk").items():
        pages |= read_menu(client, "job-tabs wrap", url) or {label: url}
    return pages


def sign_in(client, login):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def assert_links_open(client, menu):
    for url in menu.values():
        # Report links redirect to the latest year.
        page = client.get(url, follow_redirects=url.startswith("/reports"))
        assert page.status_code == 200, url
        assert not page.history or page.request.path.startswith("/reports/")


def test_all_menu_links_work_before_first_cycle(client):
    menu = read_menu(client, path="/nowhere")
    assert list(menu)[:8] == ["首页", "提案", "投票", "公示", "项目", "议事会", "随手拍", "我的"]
    assert_links_open(client, menu)


def test_menu_uses_last_visited_community_for_visitors_and_own_for_residents(client):
    client.get("/c/FT-XM")
    assert read_menu(client)["公示"] == "/c/FT-XM/notices"
    sign_in(client, "resident01")
    assert read_menu(client, path="/c/FT-XM")["公示"] == "/c/FT-XM/notices"
    assert read_menu(client)["公示"] == "/c/FT-LH/notices"
    assert "工作台" not in client.get("/").text
    assert list(read_menu(client, "tab-bar")) == ["首页", "提案", "投票", "项目", "我的"]


def test_empty_pages_where_residents_can_start_nothing_are_only_in_staff_menus(client):
    empty = {"协商会", "社区地图", "项目库"}
    menu = read_menu(client, path="/c/FT-XM")
    assert {"邻里调解", "邻里互助"} <= menu.keys()
    assert not empty & menu.keys()
    sign_in(client, "worker9")
    assert empty <= read_menu(client, path="/c/FT-XM").keys()


def test_disabled_features_are_hidden_from_menu(app, client):
    assert {"随手拍", "邻里调解"} <= read_menu(client).keys()
    with app.app_context(), begin_write():
        place_queries.community("FT-LH").unused_features = "service_requests mediation"
    assert not {"随手拍", "邻里调解"} & read_menu(client).keys()


@pytest.mark.integration
@pytest.mark.parametrize(
    ("login", "expected"),
    [
        ("worker1", "/counter"),
        ("worker9", "/c/FT-XM/roll"),
        ("moderator", "/c/FT-LH/sessions/new"),
        ("council01", "/c/FT-LH/council/interests"),
        ("officer", "/c/FT-LH/objections"),
        ("finance", "/c/FT-LH/bank"),
        ("auditor", "/audit"),
        ("admin", "/people"),
    ],
)
def test_staff_can_open_everything_in_their_menu(client, login, expected):
    sign_in(client, login)
    urls = read_staff_pages(client).values()
    assert expected in urls
    assert "/c/FT-LH/votes" not in urls
    assert [url for url in urls if client.get(url, follow_redirects=True).status_code != 200] == []


@pytest.mark.parametrize(
    ("came_from", "back"), [("/me", "/me"), ("//elsewhere.example", "/"), ("/help", "/")]
)
def test_large_print_back_link_works_without_javascript(client, settings, came_from, back):
    client.post("/preferences", data={"size": "large"})
    assert (
        f'href="{back}" data-back'
        in client.get("/help", headers={"Referer": settings.base_url + came_from}).text
    )


@pytest.mark.parametrize("language", ["zh", "en"])
def test_no_entry_of_the_staff_menu_contains_anothers_name(inside, founded, client, language):
    for role in ("worker", "moderator", "auditor"):
        takes_office(founded, "admin", role, "FT-LH")
    sign_in(client, "admin")
    client.post("/preferences", data={"lang": language})
    assert len(read_menu(client)) == 6
    labels = [label.lower() for label in read_staff_pages(client)]
    assert len(labels) > 15
    assert [(one, other) for one, other in permutations(labels, 2) if one in other] == []


def test_shared_pages_keep_the_menu_of_the_side_that_staff_came_from(client):
    sign_in(client, "worker1")
    assert read_menu(client, "tab-bar")["居民版网站"] == "/"
    assert "工作台" in client.get("/").text
    assert "投票" in read_menu(client, path="/c/FT-LH/notices")
    client.get("/desk")
    assert "居民" in read_menu(client, path="/c/FT-LH/notices")


def test_plan_and_money_opens_the_plan_until_there_is_a_batch_to_count(inside, founded, clock, client):
    sign_in(client, "moderator")
    assert list(read_menu(client)) == ["待办", "进度看板", "会议", "计划和资金"]
    assert read_menu(client)["计划和资金"] == "/c/FT-LH/cycles/new"
    cycles.opened(founded, clock.now())
    assert read_menu(client)["计划和资金"] == "/reports/FT-LH"


def test_help_opens_on_the_readers_role(client):
    sign_in(client, "worker1")
    assert "<h1>社区工作者指南</h1>" in client.get("/help").text
    assert "服务窗口地址" in client.get("/help?reader=resident").text


def test_refusal_names_the_role_that_can_take_the_step(client):
    sign_in(client, "worker9")
    assert "<strong>管理员</strong>" in client.get("/people").text
    elsewhere = client.get("/c/FT-LH/roll").text
    assert "<strong>社区工作者、管理员</strong>" in elsewhere
    assert "本人辖区" in elsewhere
