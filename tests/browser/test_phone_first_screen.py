"""On a phone, front pages stay short, lists start with their content, and seconding does not reload the page."""

import pytest
from playwright.sync_api import expect

from builders.projects import Works
from builders.proposals import Story
from micro_projects.community.places.actions import add_place
from micro_projects.community.places.queries import place
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support import axe
from support.first_screen import find_long_front_pages
from support.founded import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.founded]


@pytest.fixture
def phone(page):
    page.set_viewport_size({"width": 390, "height": 760})
    return page


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded).begin()


def open_as_resident(page, url):
    db.session.rollback()
    page.goto(f"/sign-in?next={url}")
    page.fill("[name=login]", "resident45")
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url(f"**{url}")


def test_first_proposal_and_running_notices_need_no_scrolling_or_unfolding(phone, story):
    story.advanced()
    db.session.rollback()
    phone.goto("/c/FT-LH/2026/proposals")
    title = phone.locator(".card h3").first.bounding_box()
    assert title["y"] + title["height"] < phone.locator(".tab-bar").bounding_box()["y"]
    phone.goto("/")  # test_enlarged_text.py checks its first screen
    expect(phone.locator("main a[href^='/notices/']").last).to_be_visible()

    phone.goto("/c/FT-LH/2026/proposals")
    phone.locator(".list-filters > summary").click()
    assert axe.find_problems(phone) == []
    phone.get_by_label("按类别筛选").select_option("goods")
    phone.get_by_role("button", name="筛选").click()
    expect(phone.locator(".list-filters > summary strong")).to_have_count(1)


def test_a_busy_communitys_front_pages_stay_short_and_keep_every_open_notice(phone, inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    project = works.born().project
    with begin_write() as now:
        for number in range(12):
            post_notice(works.as_("officer"), "E6", project.subject, [], build_message("公示"), now, facts={})
            add_place(CLOCK_ACTOR, place("FT"), "community", f"FT-N{number}", f"第{number}社区", "", now)
    db.session.rollback()
    assert find_long_front_pages(phone, "/", "/c/FT-LH") == {}
    notices = phone.locator(".brief-notice a[href*='-E6']:visible")
    assert 0 < notices.count() <= 3
    phone.get_by_text("其余正在公示的事项").click()
    expect(notices).to_have_count(12)
    assert axe.find_problems(phone) == []


def test_seconding_updates_the_page_in_place(phone, story):
    url = f"/proposals/{story.submitted().code}"
    open_as_resident(phone, url)
    phone.evaluate("window.isSamePage = true")
    with phone.expect_response(f"**{url}/second") as answer:
        phone.get_by_role("button", name="附议", exact=True).click()
    expect(phone.get_by_text("您已经附议过这件提案")).to_be_focused()
    assert phone.evaluate("window.isSamePage")
    assert int(answer.value.headers["content-length"]) < 4000


def test_seconding_after_the_sign_in_ended_shows_the_ordinary_answer(phone, story):
    proposal = story.submitted()
    open_as_resident(phone, f"/proposals/{proposal.code}")
    phone.context.clear_cookies()
    with phone.expect_navigation():
        phone.get_by_role("button", name="附议", exact=True).click()
    db.session.rollback()
    assert proposal.seconds == 0
