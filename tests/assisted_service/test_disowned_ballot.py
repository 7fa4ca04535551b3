"""After a recovery, a ballot cast by somebody else can be denied while the vote is open, and never removed."""

from datetime import timedelta

import pytest

from builders.joining import apply, confirm_one
from builders.sole_community import open_browser
from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.clock import ManualClock
from micro_projects.voting.rounds import queries as round_queries
from support import open_round
from support.founded import PASSWORD

pytestmark = pytest.mark.integration
CODE = "FT-LH-2026-R1"
ROUND = f"/rounds/{CODE}"
REVIEW = "/account/review"


@pytest.fixture
def database_url(databases, database_kind, run_folder, home):
    return open_round.url(databases, database_kind, run_folder, home)


@pytest.fixture
def clock(database_url, run_folder):
    return ManualClock(open_round.opened_at(run_folder, database_url))


def sign_in(app, login):
    browser = open_browser(app)
    browser.submit("/sign-in", login=login, password=PASSWORD)
    return browser


def vote(browser):
    page = browser.get(f"{ROUND}/vote")
    review = browser.submit(page, "/vote", choices=page.form("/vote").choices["choices"][:1])
    browser.submit(review, "/ballot")


@pytest.fixture
def owner(app, clock):
    """The phone of a resident who came from the vote's page and recovered an account that has voted."""
    vote(sign_in(app, "resident01"))
    clock.forward(timedelta(hours=1))
    with app.app_context():
        person_id = people_queries.account("resident01").person_id
        name, flat = people_queries.secret(person_id, "name"), people_queries.entry_of(person_id).household
    assert f'href="/join?next={ROUND}"' in open_browser(app).get(ROUND).text
    phone, line = apply(app, name, flat, "/join?place=FT-LH")
    confirm_one(sign_in(app, "worker1"), line, place="FT-LH")
    phone.get("/join/status")
    return phone


def test_open_vote_offers_i_have_not_voted(owner):
    page = owner.submit(REVIEW, ballot="1")
    assert "已无法撤销" not in page.text
    owner.submit(page, "/not-voted")
    assert "已记下“没有投过票”的声明" in owner.get(REVIEW).text


def test_closed_vote_says_that_the_ballot_stands(app, clock, owner):
    with app.app_context():
        clock.move_to(round_queries.round_or_404(CODE).closes_at)
    page = owner.get(REVIEW).text
    assert "/not-voted" not in page
    assert "公示期内提出异议" in page
