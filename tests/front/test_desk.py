"""The desk: every package's items in order of deadline, overdue first, what blocks them in words."""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import parse_qs, urlsplit

import pytest

from makers import cycles
from makers.visits import Visits
from micro_projects.community.places import queries as places
from micro_projects.community.places.actions import add_place
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.money import Money
from micro_projects.web import hookspecs as web_hooks
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.register import beside
from support.terms import leaves, takes_office

pytestmark = pytest.mark.founded


def sign_in(client, login):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


@pytest.fixture
def some_items(app, clock, monkeypatch):
    now = clock.now()
    items = [
        DeskItem("没有期限的事", "front.help_page", {}),
        DeskItem("下周的事", "front.help_page", {}, now + timedelta(days=6)),
        DeskItem("今天的事", "front.help_page", {}, now.replace(microsecond=0) + timedelta(hours=15)),
        DeskItem(
            "拨付%(amount)s",
            "front.help_page",
            {},
            now - timedelta(days=1),
            {"amount": Money.yuan(5)},
            ("还差一步",),
        ),
        DeskItem("没有页面的事", "nowhere.page", {}),
    ]
    beside(monkeypatch, web_hooks.list_desk_items.bind("test", lambda who, now: items))
    return items


def test_in_order_with_what_blocks(client, founded, some_items):
    sign_in(client, "finance")
    page = client.get("/desk").get_data(as_text=True)
    order = [page.index(word) for word in ("拨付¥5.00", "今天的事", "下周的事", "没有期限的事")]
    assert order == sorted(order)
    assert "有 1 件已经逾期" in page
    assert "今天截止" in page
    assert "还差一步" in page
    assert "没有页面的事" not in page


def test_an_empty_desk_says_what_comes(client, founded):
    sign_in(client, "finance")
    page = client.get("/desk").get_data(as_text=True)
    assert "暂无待办事项" in page
    assert "年度启动以后" in page


def test_whose_term_has_ended_is_not_told_that_no_cycle_runs(inside, founded, clock):
    cycles.opened(founded, clock.now())
    leaves(founded, "moderator", "moderator")
    page = Visits(inside, clock).sees("moderator", "/desk")
    assert "还没有启动本年度" not in page
    assert "您现在没有任职" in page


def test_whose_term_begins_tomorrow_reads_that_it_counts_from_then(inside, founded, clock):
    leaves(founded, "moderator", "moderator")
    takes_office(founded, "moderator", "moderator", "FT-LH", in_days=1)
    assert "已经登记的任期，从开始那天起生效" in Visits(inside, clock).sees("moderator", "/desk")


def test_who_works_in_a_grid_sees_their_communitys_cycle(inside, founded, clock):
    cycles.opened(founded, clock.now())
    leaves(founded, "committee", "committee")
    takes_office(founded, "committee", "worker", "FT-LH-G1")
    assert "查看本年度接下来的日程" in Visits(inside, clock).sees("committee", "/desk")


def test_a_cycle_is_not_hidden_by_communities_that_have_none(inside, founded, clock):
    cycles.opened(founded, clock.now())
    with begin_write() as now:
        for number in range(5):
            add_place(
                CLOCK_ACTOR, places.place("FT"), "community", f"FT-A{number}", f"新{number}社区", "New", now
            )
    assert "查看本年度接下来的日程" in Visits(inside, clock).sees("finance", "/desk")


def test_a_visitor_is_asked_to_sign_in(client, founded):
    answer = client.get("/desk")
    assert answer.status_code == 302
    assert answer.headers["Location"] == "/sign-in?next=/desk"


@pytest.mark.parametrize(
    ("pressed", "on", "afterwards"),
    [
        ("/sessions/S1/leave", "http://localhost/sessions/S1/seat", ["/sessions/S1/seat"]),
        ("/sessions/S1/leave", "https://elsewhere.example/sessions/S1/seat", None),
        ("/c/FT-LH/sessions/new", "", ["/c/FT-LH/sessions/new"]),
    ],
)
def test_a_press_without_being_signed_in_says_so_and_leads_back_to_a_page(
    client, founded, pressed, on, afterwards
):
    on = on.replace("http://localhost", client.application.extensions["settings"].base_url)
    location = client.post(pressed, headers={"Referer": on}).headers["Location"]
    assert parse_qs(urlsplit(location).query).get("next") == afterwards
    assert "提交失败" in client.get(location).get_data(as_text=True)


def test_small_addresses(client, founded):
    assert client.get("/healthz").get_data(as_text=True) == "ok\n"
    assert client.get("/readyz").status_code == 503  # nothing ticks in a test
    (client.application.extensions["settings"].home / "last_tick").touch()
    assert client.get("/readyz").status_code == 200
    assert "Disallow: /desk" in client.get("/robots.txt").get_data(as_text=True)
    assert "0000-1234567" in client.get("/help").get_data(as_text=True)


def test_language_and_size_are_kept_and_lead_back(client, founded):
    answer = client.post("/preferences", data={"lang": "en", "next": "/help"})
    assert answer.headers["Location"] == "/help"
    assert "Assisted service" in client.get("/help").get_data(as_text=True)
    client.post("/preferences", data={"size": "large", "next": "https://evil.example"})
    assert 'data-size="large"' in client.get("/").get_data(as_text=True)
