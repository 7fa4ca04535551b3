"""The task list orders all packages' items by deadline and explains what blocks them."""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import parse_qs, urlsplit

import pytest

from builders import cycles
from builders.visitors import Visits
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.actions import add_place
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.tasks import TaskItem
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.hook_registration import register_for_test
from support.terms import end_staff_role, takes_office

pytestmark = pytest.mark.founded


def sign_in(client, login):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


@pytest.fixture
def some_items(app, clock, monkeypatch):
    now = clock.now()
    items = [
        TaskItem("没有期限的事", "front.help_page", {}),
        TaskItem("下周的事", "front.help_page", {}, now + timedelta(days=6)),
        TaskItem("今天的事", "front.help_page", {}, now.replace(microsecond=0) + timedelta(hours=15)),
        TaskItem(
            "拨付%(amount)s",
            "front.help_page",
            {},
            now - timedelta(days=1),
            {"amount": Money.yuan(5)},
            ("最后一步",),
        ),
        TaskItem("没有页面的事", "nowhere.page", {}),
    ]
    register_for_test(monkeypatch, web_hookspecs.list_desk_items.bind("test", lambda who, now: items))
    return items


def test_tasks_are_sorted_by_deadline_and_show_blockers(client, founded, some_items):
    sign_in(client, "finance")
    page = client.get("/desk").get_data(as_text=True)
    order = [page.index(word) for word in ("拨付¥5.00", "今天的事", "下周的事", "没有期限的事")]
    assert order == sorted(order)
    assert "有 1 件已逾期" in page
    assert "今天截止" in page
    assert "最后一步" in page
    assert "没有页面的事" not in page


def test_empty_task_list_explains_next_step(client, founded):
    sign_in(client, "finance")
    page = client.get("/desk").get_data(as_text=True)
    assert "暂无待办事项" in page
    assert "年度工作启动后" in page


def test_former_staff_see_no_role_message_instead_of_no_cycle(inside, founded, clock):
    cycles.opened(founded, clock.now())
    end_staff_role(founded, "moderator", "moderator")
    page = Visits(inside, clock).sees("moderator", "/desk")
    assert "尚未启动本年度" not in page
    assert "您目前未担任职务" in page


def test_task_list_explains_that_term_has_not_started_yet(inside, founded, clock):
    end_staff_role(founded, "moderator", "moderator")
    takes_office(founded, "moderator", "moderator", "FT-LH", in_days=1)
    assert "已登记的任期自起始日生效" in Visits(inside, clock).sees("moderator", "/desk")


def test_grid_worker_task_list_links_to_community_cycle(inside, founded, clock):
    cycles.opened(founded, clock.now())
    end_staff_role(founded, "committee", "committee")
    takes_office(founded, "committee", "worker", "FT-LH-G1")
    assert "查看本年度后续日程" in Visits(inside, clock).sees("committee", "/desk")


def test_task_list_finds_cycle_among_communities_without_one(inside, founded, clock):
    cycles.opened(founded, clock.now())
    with begin_write() as now:
        for number in range(5):
            add_place(
                CLOCK_ACTOR,
                place_queries.place("FT"),
                "community",
                f"FT-A{number}",
                f"新{number}社区",
                "New",
                now,
            )
    assert "查看本年度后续日程" in Visits(inside, clock).sees("finance", "/desk")


def test_task_list_redirects_anonymous_user_to_sign_in(client, founded):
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
def test_anonymous_post_redirects_to_sign_in_with_error_and_return_url(
    client, founded, pressed, on, afterwards
):
    on = on.replace("http://localhost", client.application.extensions["settings"].base_url)
    location = client.post(pressed, headers={"Referer": on}).headers["Location"]
    assert parse_qs(urlsplit(location).query).get("next") == afterwards
    assert "提交失败" in client.get(location).get_data(as_text=True)


def test_health_readiness_robots_and_help_endpoints_respond(client, founded):
    assert client.get("/healthz").get_data(as_text=True) == "ok\n"
    assert client.get("/readyz").status_code == 503  # nothing ticks in a test
    (client.application.extensions["settings"].home / "last_tick").touch()
    assert client.get("/readyz").status_code == 200
    assert "Disallow: /desk" in client.get("/robots.txt").get_data(as_text=True)
    assert "0000-1234567" in client.get("/help").get_data(as_text=True)


def test_language_and_text_size_preferences_persist_and_redirect_back(client, founded):
    answer = client.post("/preferences", data={"lang": "en", "next": "/help"})
    assert answer.headers["Location"] == "/help"
    assert "Assisted service" in client.get("/help").get_data(as_text=True)
    client.post("/preferences", data={"size": "large", "next": "https://evil.example"})
    assert 'data-size="large"' in client.get("/").get_data(as_text=True)
