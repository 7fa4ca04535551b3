"""Unreachable residents get one paper notification, with public information only."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from pypdf import PdfReader
from sqlalchemy import update

from micro_projects.community.messaging import adapters, sending
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
AT = "/delivery/FT-LH"
PRINT = "打印通知条（PDF）"


@pytest.fixture
def story(inside, clock, founded, provider):
    """Ideas are asked for; on the roll are two who share a door, one without a door, one with a telephone, one account."""
    scenario = VotingScenario(inside, clock, founded)
    with begin_write() as at:
        db.session.execute(
            update(RollEntry)
            .where(RollEntry.person_id != scenario.actor("resident01").id)
            .values(removed_at=at, removed_reason="moved")
        )
        for name, phone, door in (
            ("周一", "", "9-901"),
            ("周二", "", "9-901"),
            ("周三", "", ""),
            ("周四", "13900000004", "9-902"),
        ):
            person = people_actions.add_person(CLOCK_ACTOR, name, at, phone=phone)
            people_actions.enrol(founded.community, None, person.id, door, at)
    scenario.open_cycle()
    scenario.ask_for_ideas()
    return scenario


def tick_and_send(story):
    tick(story.app)
    sending.send_due(story.app, adapters.configured(story.app.extensions["settings"]))
    db.session.rollback()


def print_slips(client, **more):
    """The page's first button, as it has it."""
    key = re.search(r'name="occasion" value="([^"]+)"', client.get(AT).text)
    assert key
    return client.post(AT, data={"occasion": key[1], **more})


def pdf_text(answer):
    assert answer.mimetype == "application/pdf"
    return "".join(page.extract_text() for page in PdfReader(BytesIO(answer.data)).pages).replace("\n", "")


def test_more_slips_than_anybody_would_deliver_are_no_task(client, story, monkeypatch):
    monkeypatch.setattr("micro_projects.community.messaging.tasks.MOST_TO_VISIT", 2)
    tick_and_send(story)
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    assert "送达通知条" not in client.get("/desk").text
    assert f'href="{AT}"' in client.get("/c/FT-LH/roll").text


@pytest.mark.each_database
def test_each_household_gets_one_slip(client, story):
    tick_and_send(story)
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    assert "3 位居民无法接收通知" in client.get("/desk").text
    assert "3 人尚未收到通知" in client.get(AT).text
    text = pdf_text(print_slips(client))
    assert text.count("征集已开始") == 2
    assert text.count("9-901") == 1
    assert "周三" in text, "no door is known"
    assert "周一" not in text
    page = client.get(AT).text
    assert PRINT not in page
    assert "送达通知条" not in client.get("/desk").text
    rows = db.session.query(Dispatch).filter_by(channel="paper").all()
    assert [row.state for row in rows] == ["sent"] * 3
    again = print_slips(client, again=rows[0].at.isoformat())
    assert pdf_text(again) == text, "paper jams"
    assert db.session.query(Dispatch).filter_by(channel="paper").count() == 3


def test_rejected_phone_number_falls_back_to_paper(client, story, provider):
    provider.answers += [400] * 9
    tick_and_send(story)
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    assert "5 人尚未收到通知" in client.get(AT).text, "including the account holder whose SMS failed"
    assert "9-902" in pdf_text(print_slips(client))


def test_only_roll_managers_can_print_slips(client, story):
    tick_and_send(story)
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD})
    assert client.get(AT).status_code == 403
    assert client.post(AT).status_code == 403
    client.post("/sign-out")
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    for wrong in ({}, {"occasion": "x"}, {"occasion": "1-proposing-began", "again": "yesterday"}):
        answer = client.post(AT, data=wrong)
        assert (answer.status_code, "当前待打印的通知条" in answer.text) == (409, True)


def test_reprint_excludes_households_of_other_communities(client, story):
    tick_and_send(story)
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    print_slips(client)
    with begin_write() as at:
        moves = db.session.query(RollEntry).filter_by(household="9-901").first()
        moves.removed_at, moves.removed_reason = at, "moved"
        db.session.flush()
        people_actions.enrol(place_queries.place("FT-XM").id, None, moves.person_id, "77-707", at)
    text = pdf_text(
        print_slips(client, again=db.session.query(Dispatch).filter_by(channel="paper")[0].at.isoformat())
    )
    assert ("9-901" in text, "77-707" in text) == (True, False)
