"""Links that a walk found dead are shown only to those who may follow them."""

import pytest

from builders.phones import admit_phone, move_in_together
from builders.projects import Works
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.places.queries import community
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


@pytest.fixture
def works(inside, clock, founded):
    return Works(inside, clock, founded).begin()


def test_a_shared_phone_is_not_led_to_private_pages(inside):
    own = admit_phone(inside, *move_in_together("resident03"))
    shared = admit_phone(inside, *move_in_together("resident02", "resident01"))
    for page, link in (
        ("/me", 'href="/letters"'),
        ("/search?q=消息", 'href="/letters"'),
        ("/privacy", ">我的数据</a>"),
        ("/c/FT-LH/mediation", 'href="/private"'),
        ("/c/FT-LH/council", ">换届交接</a>"),
    ):
        assert link in own.get(page).text, page
        assert link not in shared.get(page).text, page


def test_a_dossier_asks_only_the_poster_for_a_photo_of_the_board(works):
    works.to_execution()
    visits, dossier = Visits(works.app, works.clock), f"/projects/{works.code}/dossier"
    assert "/posting/1" in visits.opens("worker1", dossier).html
    assert "/posting/1" not in visits.opens("finance", dossier).html


@pytest.mark.parametrize("page", ["/c/FT-LH/2026/proposals", "/c/FT-LH/pool"])
def test_only_those_who_may_propose_are_asked_to(works, page):
    visits = Visits(works.app, works.clock)
    assert "/c/FT-LH/propose" in visits.opens("resident01", page).html
    assert "/c/FT-LH/propose" not in visits.opens("contractor1", page).html


def test_a_call_for_proposals_is_passed_on_without_a_link_to_the_form(works):
    page = Visits(works.app, works.clock).opens("contractor1", "/pass-on/call/FT-LH-2026").html
    assert "/proposals/new" in page
    assert '/proposals/new"' not in page


def test_a_phone_that_is_handed_over_leaves_a_draft(works):
    phone = admit_phone(works.app, *move_in_together("resident02", "resident01"))
    saved = phone.post("/c/FT-LH/2026/proposals/new", data={"title": "添置长椅", "save": "1"})
    page = phone.get(saved.location.partition("/edit")[0]).text
    assert "添置长椅" in page
    assert 'name="next" value="/me"' in page


def test_a_new_role_holders_phone_loses_buttons_and_its_links_lead_to_signing_in(inside, clock, founded):
    proposal = Story(inside, clock, founded).begin().deliberating()
    (person_id,) = move_in_together("resident09")
    phone = admit_phone(inside, person_id)
    offers = {"/me": 'href="/roll"', f"/proposals/{proposal.code}": "/follow"}
    assert all(offer in phone.get(page).text for page, offer in offers.items())
    with begin_write() as now:
        add_role_holding(CLOCK_ACTOR, community("FT-LH").id, person_id, "moderator", now.date(), None, now)
    assert not any(offer in phone.get(page).text for page, offer in offers.items())
    page = phone.get("/roll", follow_redirects=True)
    assert (page.status_code, page.request.path) == (200, "/sign-in")
    assert "我有社区发放的激活单" in page.text
