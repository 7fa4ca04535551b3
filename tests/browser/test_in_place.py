"""A support and a comment change their page without reloading it."""

import pytest
from playwright.sync_api import expect

from builders.proposals import Story
from micro_projects.proposals.proposal import actions
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]


@pytest.fixture
def story(inside, clock, founded, live_server):
    return Story(inside, clock, founded).begin()


def open_as_neighbour(page, proposal):
    page.goto(f"/sign-in?next=/proposals/{proposal.code}")
    page.fill("[name=login]", "resident02")
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url("**/proposals/*")
    page.evaluate("window.isSamePage = true")


def support(page):
    page.get_by_role("button", name="附议", exact=True).click()
    expect(page.locator(".outcome")).to_contain_text("您已经附议过这件提案")


def test_support_updates_the_count_and_offers_to_invite_neighbours(story, page):
    open_as_neighbour(page, story.submitted())
    support(page)
    expect(page.locator("#status-sentence")).to_contain_text("已有1人，需要5人")
    expect(page.locator("[data-main-action]")).to_have_text("邀请邻居附议")
    assert page.evaluate("window.isSamePage")


def test_later_support_updates_the_figure(story, page):
    open_as_neighbour(page, story.seconded())
    support(page)
    expect(page.locator("#support-count dd")).to_have_text("6 人")
    assert page.evaluate("window.isSamePage")


def test_last_needed_support_shows_the_next_stage_on_the_whole_page(story, page):
    proposal = story.submitted()
    for number in range(10, 14):
        with begin_write() as now:
            actions.second(story.as_(f"resident{number}"), proposal, now)
    open_as_neighbour(page, proposal)
    support(page)
    expect(page.locator("#support-count dd")).to_have_text("5 人")
    assert not page.evaluate("window.isSamePage")


def test_comments_appear_newest_first_and_a_refused_one_shows_why(story, page):
    open_as_neighbour(page, story.submitted())
    for text in ("<b>扶手</b>做双层。", "再加一盏灯。"):
        page.fill("#say [name=text]", text)
        page.locator("#say [type=submit]").click()
        expect(page.locator("article.post").first).to_contain_text(text)
    expect(page.locator("#stance-tabs a").first).to_have_text("全部 2")
    expect(page.locator("#say [name=text]")).to_have_value("")
    assert page.evaluate("[window.isSamePage, sessionStorage.length]") == [True, 0]

    page.fill("#say [name=text]", "好" * 1001)
    page.locator("#say [type=submit]").click()
    expect(page.locator("#say [name=text]")).to_have_attribute("aria-invalid", "true")
    expect(page.locator("article.post")).to_have_count(2)


def tap_twice(page, button, *, waits_for=None):
    """Tap the same spot twice, at once or as soon as the answer is shown. Return the list of posts."""
    posts = []
    page.on("request", lambda request: request.method == "POST" and posts.append(request.url))
    page.clock.set_fixed_time("2026-03-02")  # however slow the server, the taps belong together
    button.scroll_into_view_if_needed()
    box = button.bounding_box()
    spot = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
    page.mouse.click(*spot)
    if waits_for:
        waits_for.wait_for()
    page.mouse.click(*spot)
    return posts


@pytest.mark.parametrize("is_answered_between", [False, True])
def test_double_tap_posts_once_and_stays(story, page, is_answered_between):
    open_as_neighbour(page, story.submitted())
    supported = page.locator(".outcome", has_text="您已经附议过这件提案")
    button = page.get_by_role("button", name="附议", exact=True)
    posts = tap_twice(page, button, waits_for=is_answered_between and supported)
    supported.wait_for()
    page.fill("#say [name=text]", "再加一盏灯。")
    comments = page.locator("article.post")
    tap_twice(page, page.locator("#say [type=submit]"), waits_for=is_answered_between and comments)
    expect(comments).to_have_count(1)
    assert (len(posts), page.evaluate("window.isSamePage")) == (2, True)
