"""Calls with the first release's arguments still work."""

import sys
from importlib import import_module
from types import SimpleNamespace

import pytest

from micro_projects.community.inbox.models import Notification
from micro_projects.demo.old_signatures import accept_code_keyword, accept_single_claim
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.fast


@pytest.mark.founded
def test_bulk_functions_still_accept_single_person(inside, founded, clock) -> None:
    sys.modules.pop("micro_projects.voting.paper_letters", None)
    with pytest.warns(DeprecationWarning, match="is now"):
        letters = import_module("micro_projects.voting.paper_letters")
    first, other = (founded.actor(login, clock.now()).id for login in ("resident01", "resident02"))
    round_ = SimpleNamespace(code="FT-LH-2026-R1", unit="person", place_id=founded.community)
    with begin_write() as now:
        letters.handed_in(first, round_, now)
        letters.handed_in([other], round_, now)
    assert {
        notification.person_id
        for notification in db.session.query(Notification)
        if round_.code in notification.url
    } == {
        first,
        other,
    }


def test_demo_steps_accept_their_first_signatures() -> None:
    pay = accept_single_claim(lambda stage, claims, pause=None: claims)
    assert (
        pay("stage", "work", "advance", 5)
        == pay("stage", [("work", "advance", 5)])
        == [("work", "advance", 5)]
    )
    see_through = accept_code_keyword(lambda stage, *codes: codes)
    assert see_through("stage", code="D1") == see_through("stage", "D1") == ("D1",)
