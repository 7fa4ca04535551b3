"""Signing in with the phone number on record."""

import pytest

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.models import PersonSecret
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]
PHONE = "13912345678"


def give_phone(login):
    with begin_write():
        own = {"person_id": queries.account(login).person_id, "kind": "phone"}
        secret = db.session.scalar(db.select(PersonSecret).filter_by(**own)) or PersonSecret(**own)
        secret.blind_index = queries.vault().index("phone", PHONE)
        db.session.add(secret)


def sign_in(client, login=PHONE, password=PASSWORD):
    return client.post("/sign-in", data={"login": login, "password": password})


@pytest.mark.parametrize("typed", [PHONE, "+86 139-1234-5678", "１３９ １２３４ ５６７８"])
def test_phone_number_signs_in_to_matching_account(client, typed):
    give_phone("resident01")
    assert sign_in(client, typed).status_code == 303
    assert ">resident01<" in client.get("/account").text


def test_password_distinguishes_accounts_sharing_a_phone(client):
    give_phone("resident01")
    give_phone("resident02")
    assert sign_in(client).refusal == "ambiguous_phone"
    with begin_write():
        queries.account("resident02").password_hash = actions.hash_password("another long password")
    assert sign_in(client, password="another long password").status_code == 303
    assert ">resident02<" in client.get("/account").text


def test_closed_account_cannot_sign_in_by_phone(client):
    give_phone("resident01")
    with begin_write() as now:
        queries.account("resident01").closed_at = now
    assert sign_in(client).status_code == 422


def test_all_phone_number_formats_share_one_rate_limit(client):
    give_phone("resident01")
    for n in range(1, rules.ATTEMPTS + 1):
        assert sign_in(client, f"{PHONE[:n]} {PHONE[n:]}", "wrong").status_code == 422
    assert sign_in(client).status_code == 429
