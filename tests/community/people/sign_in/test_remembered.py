"""Residents stay signed in for a year on their own phone, with or without a password; role holders never do."""

from __future__ import annotations

import re
from datetime import timedelta
from urllib.parse import urlsplit

import pytest

from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation.queries import last_code, without_password
from micro_projects.community.people.sign_in import resident_actions
from micro_projects.community.people.sign_in.resident_queries import rests_on_phone
from micro_projects.community.people.sign_in.resident_views import sign_in_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = pytest.mark.founded

NEW_PASSWORD = "门口有三棵很高的老榕树呀"


def get_host(client):
    return urlsplit(client.application.extensions["settings"].base_url).hostname


def sign_in(client, login="resident01", password=PASSWORD, remember="y"):
    return client.post("/sign-in", data={"login": login, "password": password, "remember": remember})


def close_browser(client):
    assert client.get_cookie("login", get_host(client)).expires is None
    client.delete_cookie("login", domain=get_host(client))


def is_signed_in(client):
    return client.get("/account").status_code == 200


def grant_role(person_id):
    with begin_write() as at:
        place = place_queries.community("FT-LH")
        actions.add_role_holding(CLOCK_ACTOR, place.id, person_id, "moderator", at.date(), None, at)


def admit(app, person_id):
    """Return the phone of a resident whom staff have just confirmed."""
    phone = app.test_client()
    with app.app_context(), app.test_request_context():
        with begin_write() as at:
            account = resident_actions.open_without_password(person_id, at)
        sign_in_resident(account, now())
        response = app.process_response(app.response_class())
    [cookie] = [line for line in response.headers.getlist("Set-Cookie") if line.startswith("remembered=")]
    phone.set_cookie("remembered", cookie.split(";")[0].partition("=")[2], domain=get_host(phone))
    return phone


@pytest.fixture
def resident_id(inside):
    return queries.account("resident01").person_id


def test_resident_is_remembered_for_a_year_by_the_applications_clock(client, clock):
    sign_in(client)
    assert client.get_cookie("remembered", get_host(client)).max_age == 365 * 24 * 3600
    close_browser(client)
    clock.forward(timedelta(days=364))
    assert is_signed_in(client)
    clock.forward(timedelta(days=1))
    assert not is_signed_in(client)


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
    client.post("/sign-out")
    assert not is_signed_in(client)


def test_api_ignores_a_remembered_phone(client):
    sign_in(client)
    assert client.get("/api/v1/me").status_code == 401


def test_ending_other_sign_ins_keeps_only_this_phone(app, client):
    lost_phone = app.test_client()
    sign_in(lost_phone)
    sign_in(client)
    client.post("/account/sign-ins/end")
    close_browser(client)
    assert is_signed_in(client)
    assert not is_signed_in(lost_phone)


def test_remembered_phone_does_not_gain_a_role(client, resident_id):
    sign_in(client)
    grant_role(resident_id)
    assert not is_signed_in(client)
    assert "本机不再保持登录" in client.get("/sign-in").text
    sign_in(client)
    assert is_signed_in(client)


def test_recovery_ends_earlier_sign_ins_and_the_password(inside, client, resident_id):
    sign_in(client)
    assert is_signed_in(admit(inside, resident_id))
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
        admit(inside, queries.account("worker1").person_id)
    assert refusal.value.refusal.code == "role_needs_slip"


def test_password_is_asked_for_before_it_is_needed(inside, resident_id):
    phone = admit(inside, resident_id)
    for path in ("/sign-in", "/activate", "/account/phone", "/account/two-step"):
        assert phone.get(path).location.startswith(f"/account/password?next={path}")
    assert phone.post("/sign-out").location.startswith("/account/password")
    assert is_signed_in(phone)
    phone.post("/sign-out", data={"anyway": "1"})
    assert not is_signed_in(phone)


def test_resident_signs_in_again_with_their_name_door_and_first_password(inside, resident_id):
    phone = admit(inside, resident_id)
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
    phone = admit(inside, resident_id)
    if sets_password:
        phone.post("/account/password", data={"login": "resident01", "password": NEW_PASSWORD})
    assert is_signed_in(phone)
    grant_role(resident_id)
    assert not is_signed_in(phone)
    assert without_password([resident_id]) == [resident_id]
    with begin_write() as at:
        place = place_queries.community("FT-LH")
        activation_actions.put_in_force(
            CLOCK_ACTOR, place.id, activation_actions.generate_codes([resident_id]), at
        )
        slip_id = last_code(resident_id).id
        activation_actions.activate(CLOCK_ACTOR, slip_id, "", actions.hash_password(PASSWORD), at)
    assert not rests_on_phone(resident_id)
