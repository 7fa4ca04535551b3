"""Sign-in messages, throttling instead of lock-out, and ending sessions when the password changes."""

from __future__ import annotations

import pytest

from support.client import read_refusal
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.fast]


def sign_in(client, login, password=PASSWORD):
    return client.post("/sign-in", data={"login": login, "password": password, "next": ""})


@pytest.mark.each_database
def test_correct_password_opens_task_list(client, founded):
    answer = sign_in(client, "resident01")
    assert answer.status_code == 303
    assert answer.headers["Location"] == "/desk"
    assert client.get("/desk").status_code == 200


@pytest.mark.parametrize(("login", "password"), [("resident01", "wrong"), ("nobody", PASSWORD)])
def test_failed_sign_in_shows_generic_error_and_keeps_login(client, founded, login, password):
    answer = sign_in(client, login, password)
    page = answer.get_data(as_text=True)
    assert answer.status_code == 422
    assert read_refusal(page) == "wrong_sign_in"
    assert "向管理员领取激活单" in page  # to everybody: a password may have ended with an office
    assert f'value="{login}"' in page


def test_sign_in_is_rate_limited_per_address(client, founded, clock):
    for _ in range(10):
        sign_in(client, "resident01", "wrong")
    assert sign_in(client, "resident01").status_code == 429
    elsewhere = client.post(
        "/sign-in",
        data={"login": "resident01", "password": PASSWORD, "next": ""},
        environ_base={"REMOTE_ADDR": "127.0.0.9"},
    )
    assert elsewhere.status_code == 303


@pytest.mark.parametrize(
    "target", ["https://evil.example/", "//evil.example", "/\\evil.example", "javascript:x"]
)
def test_next_parameter_never_redirects_off_site(client, founded, target):
    answer = client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": target})
    assert answer.headers["Location"] == "/desk"


def test_a_changed_password_ends_other_sign_ins(app, founded):
    first, second = app.test_client(), app.test_client()
    sign_in(first, "resident02")
    sign_in(second, "resident02")
    new = "一句好记又足够长的新密码"
    assert first.post("/account", data={"old": PASSWORD, "new": new}).status_code == 303
    assert first.get("/desk").status_code == 200
    assert second.get("/desk").status_code == 302
    assert sign_in(app.test_client(), "resident02", new).status_code == 303
