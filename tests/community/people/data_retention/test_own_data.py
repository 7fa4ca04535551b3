"""Viewing, exporting and erasing one's own data, and automatic deletion of expired data."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
from flask import Flask

from builders import counter
from builders.visitors import Visits
from micro_projects.community.people import actions, queries
from micro_projects.community.people.models import Account, Person, PersonKey, RollEntry
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def sign_in(client: Client, login: str) -> int:
    return client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code


def test_owner_can_view_and_export_all_personal_data(
    app: Flask, client: Client, founded: Founded, clock: ManualClock
) -> None:
    with app.app_context():
        who = founded.actor("resident07", clock.now()).id
        name = queries.secret(who, "name")
    assert name
    assert sign_in(client, "resident07") == 303
    assert name in client.get("/account/data").text
    export = json.loads(client.get("/account/data.json").data)
    assert export["登记的信息"]["姓名"] == name
    assert export["账号"] == "resident07"
    assert export["名册登记"]


def test_owner_can_delete_contacts_and_account(
    app: Flask, client: Client, founded: Founded, clock: ManualClock
) -> None:
    with app.app_context():
        who = founded.actor("resident07", clock.now()).id
        with begin_write():
            actions.keep_secret(who, "phone", "13800000007")
    sign_in(client, "resident07")
    assert "13800000007" in client.get("/account/data").text
    assert client.post("/account/data/contacts").status_code == 303
    assert "13800000007" not in client.get("/account/data").text
    assert client.post("/account/data/close").status_code == 303
    assert client.get("/account").status_code == 302
    assert sign_in(client, "resident07") == 422
    with app.app_context():
        assert queries.entry_of(who) is not None


def test_office_holder_cannot_delete_contacts_or_close_account(client: Client) -> None:
    sign_in(client, "worker1")
    for what in ("contacts", "close"):
        refused = client.post(f"/account/data/{what}")
        assert refused.status_code == 409
        assert refused.refusal == "holds_office"


def test_name_is_erased_three_years_after_leaving(
    inside: Flask, founded: Founded, clock: ManualClock
) -> None:
    people = {login: founded.actor(login, clock.now()).id for login in ("resident07", "resident08")}
    account = queries.account("resident07")
    assert account is not None
    with begin_write() as now:
        account.closed_at = now
        for person in people.values():
            entry = queries.entry_of(person)
            assert entry is not None
            entry.removed_at, entry.removed_reason = now, "搬走"
    clock.forward(timedelta(days=3 * 365))
    tick(inside)
    assert queries.secret(people["resident07"], "name")
    clock.forward(timedelta(days=1))
    tick(inside)
    db.session.rollback()
    db.session.expire_all()
    assert db.session.get_one(PersonKey, people["resident07"]).wrapped is None
    assert queries.secret(people["resident07"], "name") is None
    assert db.session.get_one(Person, people["resident07"]).public_name
    assert queries.secret(people["resident08"], "name"), "whoever has an account is still here"


def test_export_includes_own_encrypted_texts(visits: Visits) -> None:
    for who, text in (
        ("resident05", "妈妈下不了楼"),
        ("resident06", "别人的事"),
        ("resident05", "想学书法"),
    ):
        visits.sends(who, "/c/FT-LH/needs/new", category="care", text=text)
    visits.sends("resident05", "/account/household", household="9-902")
    export = json.loads(visits.browser("resident05").get("/account/data.json").data)
    assert [item["words"] for item in export["登记的需求"]] == ["妈妈下不了楼", "想学书法"]
    assert [item["household"] for item in export["请社区核对的登记"]] == ["9-902"]


def test_page_explains_data_is_retained_while_account_is_open(visits: Visits) -> None:
    assert "如账号未注销，信息将一直保留" in visits.sees("resident05", "/account/data")
    person = counter.person_of("resident05")
    counter.remove_resident(visits, person)
    visits.days(4 * 365)
    assert queries.secret(person, "name")
    Visits(visits.app, visits.clock).sends("resident05", "/account/data/close")
    visits.days(1)
    assert not queries.secret(person, "name")


def test_address_and_account_are_erased_with_name(visits: Visits) -> None:
    person, stays = counter.person_of("resident05"), counter.person_of("resident06")
    counter.remove_resident(visits, person)
    visits.sends("resident05", "/account/data/close")
    visits.days(3 * 365 + 1)
    entry = db.session.query(RollEntry).filter_by(person_id=person).one()
    assert (entry.household, entry.age_band, entry.sex) == ("", None, None)
    assert queries.entry_of(stays).household
    assert not queries.login_taken("resident05")  # it may have been a name or a telephone
    assert queries.account(db.session.get_one(Account, person).login) is None  # nobody opens it again


def test_nonresident_sees_retention_start_date(visits: Visits) -> None:
    assert "从未列入名册，上述期限自最后一次任职结束起算" in visits.sees("officer", "/account/data")
    assert "承接单位人员的信息，须在该任职结束满 6 年" in visits.sees("officer", "/account/data")


def test_departed_resident_is_not_told_they_can_vote(visits: Visits) -> None:
    assert "您仍在名册上" in visits.sees("resident05", "/account/data")
    counter.remove_resident(visits, counter.person_of("resident05"))
    assert "您仍在名册上" not in visits.sees("resident05", "/account/data")


def test_a_resident_is_told_who_can_ask_for_a_redaction(client: Client) -> None:
    """Only an officer has the button on a disclosure's page."""
    assert sign_in(client, "resident07") == 303
    assert "由街道专员或区专员提出遮盖" in client.get("/account/data").text
