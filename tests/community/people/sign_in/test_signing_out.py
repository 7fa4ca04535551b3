"""However a sign-in ends in its browser, a copy of its cookies stops working at once."""

from __future__ import annotations

import resource
import time
from contextlib import contextmanager
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.phones import admit_phone, copy_browser, move_in_together, open_with_cookie, read_cookie
from micro_projects.community.people import queries
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.extensions import db
from micro_projects.ops import migrations
from micro_projects.server.scheduler import tick
from micro_projects.web import transactions
from support.founded import PASSWORD
from support.one_migration import downgrade_alone, find_revision

pytestmark = pytest.mark.founded

NEW_PASSWORD = "门口有三棵很高的老榕树呀"
ENDINGS = {
    "signing out": ("/sign-out", {}),
    "somebody else signs in": ("/sign-in", {"login": "resident02", "password": PASSWORD}),
    "ending other sign-ins": ("/account/sign-ins/end", {}),
    "changing the password": ("/account", {"old": PASSWORD, "new": NEW_PASSWORD}),
}


def sign_in(client, login="resident01", remember=""):
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "remember": remember})
    return client


def is_signed_in(client):
    return client.get("/account").status_code == 200


@pytest.mark.parametrize("ending", ENDINGS)
@pytest.mark.parametrize(("login", "remember"), [("resident01", ""), ("resident01", "y"), ("finance", "")])
def test_copy_ends_with_the_sign_in(client, login, remember, ending):
    copy = copy_browser(sign_in(client, login, remember))
    assert is_signed_in(copy)
    path, data = ENDINGS[ending]
    assert client.post(path, data=data).status_code == 303
    assert not is_signed_in(copy)


@pytest.mark.essential
@pytest.mark.each_database
def test_signing_out_ends_only_that_browser(app, client):
    other = sign_in(app.test_client())
    copy = copy_browser(sign_in(client))
    client.post("/sign-out")
    assert (is_signed_in(copy), is_signed_in(other)) == (False, True)


def test_copy_cannot_set_the_first_password(inside):
    phone = admit_phone(inside, queries.account("resident01").person_id)
    assert is_signed_in(phone)
    copy = copy_browser(phone)
    phone.post("/sign-out", data={"anyway": "1"})
    answer = copy.post("/account/password", data={"login": "resident01", "password": NEW_PASSWORD})
    assert answer.location.startswith("/sign-in")


@pytest.mark.parametrize("path", ["/sign-out", "/account/switch"])
def test_password_sign_in_on_a_households_phone_ends_when_it_is_handed_back(inside, path):
    owner = queries.account("resident02").person_id
    phone = sign_in(admit_phone(inside, owner), "finance")
    copy = open_with_cookie(inside, read_cookie(phone, "login"), "login")
    assert is_signed_in(copy)
    phone.post(path, data={"person": owner})
    assert (is_signed_in(copy), is_signed_in(phone)) == (False, True)


def test_signing_out_works_while_a_clock_jump_pauses_writes(app, client):
    class Jumped:
        def leapt(self, _now):
            return timedelta(days=400)

    copy = copy_browser(sign_in(client))
    app.extensions["steady"] = Jumped()
    assert client.post("/account/sign-ins/end").refusal == transactions.CLOCK_LEAPT.code
    client.post("/sign-out")
    assert not is_signed_in(copy)


@contextmanager
def fill_disk():
    """No file can take another byte."""
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)


@pytest.mark.logs_errors
@pytest.mark.parametrize("kind", ["one-off", "remembered", "shared"])
def test_signing_out_on_a_full_disk_ends_a_copy_at_once_and_for_good(inside, client, home, kind):
    other = sign_in(inside.test_client())
    if kind == "shared":
        browser = admit_phone(inside, *move_in_together("resident02", "resident03"))
    else:
        browser = sign_in(client, remember="y" if kind == "remembered" else "")
    copy = copy_browser(browser)
    assert is_signed_in(copy)
    with fill_disk():
        answer = browser.post("/sign-out", data={"anyway": "1"})
    assert not is_signed_in(copy)
    assert answer.status_code == 303
    assert list(home.glob("signed-out-*"))

    tick(inside)
    assert not list(home.glob("signed-out-*"))
    assert (is_signed_in(copy), is_signed_in(other)) == (False, True)


@pytest.mark.parametrize(
    ("login", "remember", "lasts"),
    [
        ("resident01", "", False),
        ("resident01", "y", True),
        ("finance", "y", False),
        ("contractor1", "", False),
    ],
)
def test_one_off_sign_in_ends_after_twelve_hours_however_it_is_used(
    client, monkeypatch, login, remember, lasts
):
    began = time.time()
    copy = copy_browser(sign_in(client, login, remember))
    monkeypatch.setattr(time, "time", lambda: began + 11.9 * 3600)
    assert is_signed_in(copy)
    assert copy.post("/account/sign-ins/end").status_code == 303  # a new token does not prolong it
    monkeypatch.setattr(time, "time", lambda: began + 12.1 * 3600)
    assert is_signed_in(copy) == lasts


@pytest.mark.each_database
def test_upgrade_keeps_remembered_phones(inside):
    phone = admit_phone(inside, queries.account("resident01").person_id)
    sign_in(inside.test_client(), "finance")
    revision = find_revision("sign_ins")
    downgrade_alone(revision)
    migrations.upgrade(db.engine, revision)
    assert len(db.session.scalars(select(SignInToken)).all()) == 1
    assert is_signed_in(phone)
