"""Contact addresses are stored as entered and receive only their owner's messages."""

from __future__ import annotations

import re

import pytest

from builders import counter
from builders.visitors import Visits
from micro_projects.community.messaging import adapters, sending
from micro_projects.community.messaging.transport import Message, SendError
from micro_projects.community.people import queries as people_queries
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
AT = "/letters/outside"


@pytest.fixture
def visits(inside, clock, founded):
    return Visits(inside, clock)


def stored_address(kind):
    return people_queries.secret(counter.person_of("resident05"), kind)


def test_preferences_form_saves_and_clears_addresses(visits):
    visits.presses("resident05", AT, "/outside", channel="sms", mail="five@example.cn", wecom="five")
    assert (stored_address("mail"), stored_address("wecom")) == ("five@example.cn", "five")
    visits.presses("resident05", AT, "/outside", channel="mail", wecom="")
    assert (stored_address("mail"), stored_address("wecom")) == ("five@example.cn", None)
    assert read_refusal(visits.presses("resident05", AT, "/outside", 422, mail="")) == "no_address"
    assert stored_address("mail") == "five@example.cn"


@pytest.mark.parametrize("channel", ["mail", "wecom"])
def test_code_is_revoked_when_its_address_changes(visits, channel):
    def serves_after(address):
        visits.sends("resident05", AT, channel=channel, least="0", **{channel: address})
        return visits.app.test_client().post("/activate", data={"code": code}).status_code == 303

    counter.override_settings(visits, sms_url="")
    visits.sends("resident05", AT, channel=channel, least="1", **{channel: "old@example.cn"})
    (person,) = people_queries.persons([counter.person_of("resident05")])
    visits.sends("worker1", f"/people/FT-LH/codes/{person.token}")
    got = []
    sending.send_due(visits.app, {channel: lambda to, message: got.append(message.text)})
    code = re.search(r"#([\w-]+)", got[0])[1]
    assert serves_after("old@example.cn")
    assert not serves_after("new@example.cn")


def test_wecom_broadcast_id_is_rejected_as_account(visits, settings, provider):
    visits.sends("resident05", AT, 422, channel="wecom", wecom="@all", least="0")
    with pytest.raises(SendError):
        adapters.configured(settings)["wecom"]("@all", Message("1", "", "请答复。"))
    assert provider.told == []


@pytest.mark.each_database
@pytest.mark.parametrize(("channel", "reached"), [("mail", [counter.NEW_PHONE]), ("", [])])
@pytest.mark.parametrize("deleted", ["contacts", "close"])
def test_missing_preferred_address_falls_back_to_phone(visits, deleted, channel, reached):
    person = counter.person_of("resident05")
    visits.sends("resident05", AT, channel=channel, least="0", mail="five@example.cn")
    visits.sends("resident05", f"/account/data/{deleted}")
    at = f"/c/FT-LH/roll/{people_queries.entry_of(person).code}/mend"
    visits.sends("worker1", at, grid="", why="", phone=counter.NEW_PHONE)  # of which they are told
    visits.days(1)
    got = []
    sending.send_due(visits.app, {"sms": lambda to, message: got.append(to)})
    assert got == reached
