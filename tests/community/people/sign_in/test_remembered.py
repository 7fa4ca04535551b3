"""Residents stay signed in for a year on their own phone, with or without a password; no phone carries a role."""

from __future__ import annotations

import re
from datetime import timedelta
from urllib.parse import urlsplit

import pytest
from flask import url_for
from sqlalchemy import select

from builders.phones import admit_phone, close_browser, open_with_cookie, read_cookie
from micro_projects.community.messaging.actions import save_preferences
from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation.queries import last_code, without_password
from micro_projects.community.people.sign_in import resident_actions
from micro_projects.community.people.sign_in.resident_queries import rests_on_phone
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web import remembered_phone
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = pytest.mark.founded

NEW_PASSWORD = "门口有三棵很高的老榕树呀"


def get_host(client):
    return urlsplit(client.application.extensions["settings"].base_url).hostname


def sign_in(client, login="resident01", password=PASSWORD, remember="y"):
    return client.post("/sign-in", data={"login": login, "password": password, "remember": remember})


def is_signed_in(client):
    return client.get("/account").status_code == 200


def grant_role(person_id):
    with begin_write() as at:
        place = place_queries.community("FT-LH")
        actions.add_role_holding(CLOCK_ACTOR, place.id, person_id, "moderator", at.date(), None, at)


@pytest.fixture
def resident_id(inside):
    return queries.account("resident01").person_id


@pytest.mark.essential
def test_year_starts_again_with_each_use_and_its_end_is_explained(client, clock):
    sign_in(client)
    assert client.get_cookie("remembered", get_host(client)).max_age == 400 * 24 * 3600
    for _visit in range(2):
        clock.forward(timedelta(days=364))
        assert is_signed_in(client)
    clock.forward(timedelta(days=365))
    assert not is_signed_in(client)
    assert "登录已过期" in client.get("/").text


@pytest.mark.essential
@pytest.mark.each_database
def test_phone_needs_no_secret_key_and_the_stored_hash_opens_nothing(inside, resident_id, monkeypatch):
    cookie = read_cookie(admit_phone(inside, resident_id))
    monkeypatch.setitem(inside.config, "SECRET_KEY", "the key of a restored site")
    assert is_signed_in(open_with_cookie(inside, cookie))
    stored = db.session.scalars(select(SignInToken)).one()
    with inside.test_request_context():  # a backup's reader has the database and the personal-data key
        remembered_phone.store_tokens([stored.token_hash.hex(), stored.phone.hex()], now())
        forged = inside.process_response(inside.response_class()).headers["Set-Cookie"]
    assert not is_signed_in(open_with_cookie(inside, forged.split(";")[0].partition("=")[2]))


@pytest.mark.parametrize("cookie", ["x", "WzFd.x", "..", "中"])
def test_damaged_cookie_is_a_visitor(app, cookie):
    assert not is_signed_in(open_with_cookie(app, cookie))


@pytest.mark.parametrize(("login", "remember"), [("resident01", ""), ("worker1", "y")])
def test_borrowed_phones_and_role_holders_are_not_remembered(client, login, remember):
    sign_in(client, "resident02")
    sign_in(client, login, remember=remember)
    assert is_signed_in(client)
    close_browser(client)
    assert not is_signed_in(client)


def test_counter_remembers_no_resident(client):
    sign_in(client, "worker1")
    client.post("/sign-out")
    assert 'name="remember"' not in client.get("/sign-in").text
    sign_in(client)
    close_browser(client)
    assert not is_signed_in(client)


def test_signing_out_forgets_the_resident(client):
    sign_in(client)
    copy = open_with_cookie(client.application, read_cookie(client))
    client.post("/sign-out")
    assert not is_signed_in(client)
    assert not is_signed_in(copy)


def test_api_ignores_a_remembered_phone(client):
    sign_in(client)
    assert client.get("/api/v1/me").status_code == 401


def test_ending_other_sign_ins_keeps_only_this_phone(app, client):
    lost_phone = app.test_client()
    sign_in(lost_phone)
    sign_in(client)
    copy = open_with_cookie(app, read_cookie(client))
    client.post("/account/sign-ins/end")
    assert not is_signed_in(copy)
    close_browser(client)
    assert is_signed_in(client)
    assert not is_signed_in(lost_phone)


@pytest.mark.essential
def test_remembered_phone_gains_a_role_only_by_the_password_which_ends_other_phones(app, client, resident_id):
    other_phone = app.test_client()
    sign_in(other_phone)
    sign_in(client)
    grant_role(resident_id)
    asked = client.get("/desk", follow_redirects=True)
    assert (asked.request.full_path, "您已担任职务" in asked.text) == ("/sign-in?next=/desk", True)
    sign_in(client)
    assert client.get("/desk").status_code == 200
    close_browser(client)
    for phone in (client, other_phone):
        assert not is_signed_in(phone)
        assert "本机不再保持登录" in phone.get("/sign-in").text


def test_recovery_ends_earlier_sign_ins_and_the_password(inside, client, resident_id):
    sign_in(client)
    assert is_signed_in(admit_phone(inside, resident_id))
    assert not is_signed_in(client)
    assert sign_in(client).status_code == 422
    assert sign_in(client, password="!").status_code == 422


def test_ended_sign_in_cannot_renew_itself(resident_id):
    epoch = queries.account("resident01").epoch
    with begin_write() as at:
        resident_actions.open_without_password(resident_id, at)
    with pytest.raises(Refused) as refusal, begin_write() as at:
        resident_actions.end_own_sign_ins(queries.actor(resident_id, at), epoch, at)
    assert refusal.value.refusal.code == "not_allowed"


def test_role_holder_cannot_be_admitted_without_a_password(inside):
    with pytest.raises(Refused) as refusal:
        admit_phone(inside, queries.account("worker1").person_id)
    assert refusal.value.refusal.code == "role_needs_slip"


def test_password_is_asked_for_before_it_is_needed(inside, resident_id):
    phone = admit_phone(inside, resident_id)
    for path in ("/account/phone", "/account/two-step"):
        assert phone.get(path).location.startswith(f"/account/password?next={path}")
    assert phone.post("/sign-out").location.startswith("/account/password")
    assert is_signed_in(phone)
    phone.post("/sign-out", data={"anyway": "1"})
    assert not is_signed_in(phone)


def test_resident_signs_in_again_with_their_name_door_and_first_password(inside, resident_id):
    phone = admit_phone(inside, resident_id)
    name = queries.secret(resident_id, "name")
    page = phone.post("/sign-out").location
    login = re.search(f'value="({name}[0-9]+)"', phone.get(page).text)[1]
    assert phone.post(page, data={"login": name, "password": NEW_PASSWORD}).refusal == "login_is_name"
    assert phone.post(page, data={"login": "resident02", "password": NEW_PASSWORD}).refusal == "login_taken"
    phone.post(page, data={"login": login, "password": NEW_PASSWORD})
    assert not is_signed_in(phone)
    sign_in(phone, login, NEW_PASSWORD)
    assert is_signed_in(phone)


def test_first_password_form_cannot_replace_a_password(client):
    sign_in(client)
    client.post("/account/password", data={"login": "resident01", "password": NEW_PASSWORD})
    assert sign_in(client, password=NEW_PASSWORD).status_code == 422


@pytest.mark.parametrize("sets_password", [False, True])
def test_admitted_resident_needs_a_slip_for_a_role(inside, resident_id, sets_password):
    phone = admit_phone(inside, resident_id)
    if sets_password:
        phone.post("/account/password", data={"login": "resident01", "password": NEW_PASSWORD})
    assert is_signed_in(phone)
    grant_role(resident_id)
    assert is_signed_in(phone)
    assert phone.post("/account/password", data={"password": NEW_PASSWORD}).refusal == "role_not_activated"
    assert sign_in(inside.test_client(), password=NEW_PASSWORD).status_code == 422
    assert without_password([resident_id]) == [resident_id]
    with begin_write() as at:
        place = place_queries.community("FT-LH")
        activation_actions.put_in_force(
            CLOCK_ACTOR, place.id, activation_actions.generate_codes([resident_id]), at
        )
        slip_id = last_code(resident_id).id
        activation_actions.activate(CLOCK_ACTOR, slip_id, "", actions.hash_password(PASSWORD), at)
    assert not rests_on_phone(resident_id)
    assert not is_signed_in(phone)


@pytest.mark.essential
def test_address_set_on_an_admitted_phone_gets_no_activation_code_for_a_role(inside, resident_id):
    admit_phone(inside, resident_id)
    with begin_write() as at:
        save_preferences(queries.actor(resident_id, at), "", 0, "", at, mail="impostor@example.org")
    assert queries.secret(resident_id, "mail")
    grant_role(resident_id)
    assert not queries.secret(resident_id, "mail")


def test_resident_without_a_password_is_offered_one_before_a_download_leaves_wechat(inside, resident_id):
    phone = admit_phone(inside, resident_id)
    with inside.test_request_context():
        download = url_for("front.own_data_file")
    page = phone.get(download, headers={"User-Agent": "MicroMessenger/8", "Accept": "text/html"}).text
    assert f"/account/password?next={download}" in page


def test_sign_in_page_leads_a_remembered_resident_on_instead_of_asking_for_a_password(inside, resident_id):
    page = admit_phone(inside, resident_id).get("/sign-in?next=/help").text
    assert (
        page.index('href="/help">本机已登录')
        < page.index("<summary>使用密码登录")
        < page.index('name="password"')
    )
