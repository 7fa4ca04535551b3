"""A button on a stale page never acts on a record that replaced the one shown."""

from __future__ import annotations

from datetime import timedelta

import pytest
from deliberation.council.test_pages import tokens

from builders.council import Council
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.sessions import petition_queries
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SESSIONS = "/c/FT-LH/sessions"
COMMITTEE = "/c/FT-LH/council/committee"


@pytest.mark.parametrize("who", ["resident02", "worker1"])
def test_stale_page_cannot_sign_different_petition(council: Council, who: str) -> None:
    visits, place = Visits(council.app, council.clock), council.founded.place().id
    typed = (
        {"entry": people_queries.entry_of(council.founded.actor("resident02", council.now).id).code}
        if who == "worker1"
        else {}
    )
    visits.sends("resident01", f"{SESSIONS}/requirement", by="residents", topic="电梯停运")
    council.clock.forward(timedelta(days=30, minutes=-5))
    visits = Visits(council.app, council.clock)
    old = visits.opens(who, SESSIONS)
    council.clock.forward(timedelta(minutes=10))
    visits.days(0)
    visits.sends("resident03", f"{SESSIONS}/requirement", by="residents", topic="取消广场舞")
    page = visits.presses(who, old, "/sign", 409, **typed)
    assert "取消广场舞" in page.text
    assert petition_queries.requirement(place, "residents")[1] == 1
    visits.presses(who, page, "/sign", **typed)
    assert petition_queries.requirement(place, "residents")[1] == 2


def test_stale_page_cannot_withdraw_different_committee_draft(council: Council) -> None:
    visits, place = Visits(council.app, council.clock), council.founded.place().id
    drafted = {
        "members": tokens(council, 1, 2, 3, 4, 5),
        "purposes": ["project.vary"],
        "until_on": "2027-01-01",
    }
    visits.sends("moderator", f"{COMMITTEE}/draft", limit="50000", **drafted)
    old = visits.opens("moderator", COMMITTEE)
    visits.presses("moderator", COMMITTEE, "/withdraw")
    visits.sends("moderator", f"{COMMITTEE}/draft", limit="20000", **drafted)
    visits.presses("moderator", old, "/withdraw", 409)
    assert committee_queries.drafted(place) is not None


def test_empty_assisted_form_is_not_attributed_to_worker(council: Council) -> None:
    visits, place = Visits(council.app, council.clock), council.founded.place().id
    with begin_write() as now:
        people_actions.enrol(place, None, council.as_("worker1").id, "9-901", now)
    session = f"/sessions/{council.convene('电梯').code}"
    visits.sends("resident01", f"{SESSIONS}/requirement", by="residents", topic="电梯停运")
    for page, end in ((SESSIONS, "/sign"), (session, "/observe")):
        assert read_refusal(visits.presses("worker1", page, end, 422, entry=" ")) == "for_whom"
    assert petition_queries.requirement(place, "residents")[1] == 1
    visits.presses("worker1", SESSIONS, "/sign")
    assert petition_queries.requirement(place, "residents")[1] == 2
