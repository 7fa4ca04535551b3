"""Staff are signed out when idle, and hold their roles only on the allowed networks."""

from dataclasses import replace
from datetime import timedelta

import pytest

from config import WrongSetting, from_environment
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


@pytest.fixture
def environment(environment):
    return environment | {
        "MICRO_PROJECTS_STAFF_IDLE_MINUTES": "30",
        "MICRO_PROJECTS_STAFF_NETWORKS": "127.0.0.1, 10.8.0.0/16 2001:db8::/32",
    }


def sign_in(client, login):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def test_activity_keeps_staff_signed_in_but_polling_does_not(client, clock, read_log):
    sign_in(client, "admin")
    for mode in ("navigate", "navigate", "cors"):
        clock.forward(timedelta(minutes=29))
        assert client.get("/account", headers={"Sec-Fetch-Mode": mode}).status_code == 200
    clock.forward(timedelta(minutes=2))
    response = client.get("/account")
    assert read_log()[-1]["reason"] == "idle_timeout"
    assert "已自动退出" in client.get(response.location).text
    assert client.get("/account").status_code == 302
    sign_in(client, "admin")
    assert client.get("/account").status_code == 200


def test_text_submitted_after_the_timeout_is_shown_again(client, clock):
    sign_in(client, "worker1")
    clock.forward(timedelta(minutes=31))
    response = client.post(
        "/matters/any/answer", data={"text": "已联系物业维修。"}, headers={"Referer": "http://127.0.0.1/desk"}
    )
    assert (response.status_code, "已联系物业维修。" in response.text) == (400, True)


def test_staff_session_from_before_the_setting_ends(app, client, settings):
    app.extensions["settings"] = replace(settings, staff_idle_minutes=0)
    sign_in(client, "admin")
    app.extensions["settings"] = settings
    assert client.get("/account").status_code == 302


@pytest.mark.parametrize("login", ["resident01", "contractor1"])
def test_residents_and_volunteers_have_no_limits(client, clock, login):
    sign_in(client, login)
    clock.forward(timedelta(hours=5))
    page = client.get("/account", environ_overrides={"REMOTE_ADDR": "192.0.2.7"})
    assert (page.status_code, "办公网络" in page.text) == (200, False)


@pytest.mark.parametrize(
    ("login", "path"),
    [("admin", "/people"), ("auditor", "/audit/journal"), ("moderator", "/c/FT-LH/conversations/new")],
)
def test_staff_roles_apply_only_on_allowed_networks(client, login, path):
    sign_in(client, login)
    for address in ("10.9.0.1", "2001:db9::1", "unknown"):
        outside = {"environ_overrides": {"REMOTE_ADDR": address}, "headers": {"X-Forwarded-For": "10.8.0.1"}}
        page = client.get(path, **outside)
        assert (page.status_code, "您当前未连接办公网络" in page.text) == (403, True)
        assert client.get("/account", **outside).status_code == 200
    for address in ("10.8.3.4", "::ffff:10.8.3.4", "2001:db8::1"):
        assert client.get(path, environ_overrides={"REMOTE_ADDR": address}).status_code == 200


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("STAFF_NETWORKS", "office"),
        ("STAFF_NETWORKS", "10.8.0.1/16"),
        ("STAFF_IDLE_MINUTES", "30m"),
        ("SECURITY_LOG_DAYS", "183"),
    ],
)
def test_invalid_limit_stops_startup(environment, name, value):
    with pytest.raises(WrongSetting, match=name):
        from_environment(environment | {f"MICRO_PROJECTS_{name}": value})
