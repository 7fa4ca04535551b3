"""A saved form draft is restored only for its owner."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.proposals import Story
from support.founded import PASSWORD
from support.lookups import list_roll_entries

if TYPE_CHECKING:
    from flask import Flask
    from playwright.sync_api import Page

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]
NEW, TROUBLE = "/c/FT-LH/2026/proposals/new", "/c/FT-LH/matters/new"


@pytest.fixture
def story(inside: Flask, clock: ManualClock, founded: Founded, live_server: str) -> Story:
    """Proposals are collected."""
    return Story(inside, clock, founded).begin()


def sign_in_and_open(page: Page, login: str, to: str) -> None:
    """The sign-in before has run out; somebody signs in, in the same tab."""
    page.context.clear_cookies()
    page.goto("/sign-in")
    page.fill("[name=login]", login)
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url("**/board/FT-LH" if login == "worker1" else "**/desk")
    page.goto(to)


def test_draft_is_restored_only_for_its_author(story: Story, page: Page) -> None:
    sign_in_and_open(page, "resident01", NEW)
    page.fill("[name=title]", "楼上的空调滴水")
    sign_in_and_open(page, "resident02", NEW)
    assert page.input_value("[name=title]") == ""
    sign_in_and_open(page, "resident01", NEW)
    assert page.input_value("[name=title]") == "楼上的空调滴水"


def test_assisted_draft_is_restored_only_for_same_resident(story: Story, page: Page) -> None:
    first, second = list_roll_entries(story.founded.community)[40:42]
    sign_in_and_open(page, "worker1", f"{NEW}?resident={first.code}")
    page.fill("[name=title]", "楼上的空调滴水")
    page.goto(f"{NEW}?resident={second.code}")
    assert page.input_value("[name=title]") == ""
    page.goto(f"{NEW}?resident={first.code}")
    assert page.input_value("[name=title]") == "楼上的空调滴水"


def test_a_visitors_name_and_number_are_not_kept(page: Page) -> None:
    page.goto(TROUBLE)
    page.get_by_text("是否需要我们联系您").click()
    page.fill("[name=name]", "王秀兰")
    page.fill("[name=contact]", "13800138000")
    page.fill("[name=text]", "路灯不亮")
    page.goto("/")
    page.goto(TROUBLE)
    assert [page.input_value(f"[name={one}]") for one in ("name", "contact", "text")] == ["", "", "路灯不亮"]


def test_unsaved_edit_is_restored_unless_saved_elsewhere(story: Story, page: Page) -> None:
    edit = f"/proposals/{story.draft().code}/edit"
    sign_in_and_open(page, "resident01", edit)
    page.fill("[name=title]", "改过的标题")
    sign_in_and_open(page, "resident01", edit)
    assert page.input_value("[name=title]") == "改过的标题"

    other = page.context.new_page()  # what was saved meanwhile is newer
    other.goto(edit)
    other.fill("[name=title]", "在别处存下的标题")
    with other.expect_navigation():
        other.click("[name=save]")
    page.goto("/")
    page.goto(edit)
    assert page.input_value("[name=title]") == "在别处存下的标题"


def test_submitted_draft_is_not_restored_in_old_browser(story: Story, page: Page) -> None:
    page.add_init_script("performance.getEntriesByType = () => []")
    sign_in_and_open(page, "resident01", NEW)
    page.fill("[name=title]", "楼上的空调滴水")
    with page.expect_navigation():
        page.click("[name=save]")
    page.goto(NEW)
    assert page.input_value("[name=title]") == ""


def test_the_sign_in_page_is_not_shown_as_a_similar_proposal(story: Story, page: Page) -> None:
    sign_in_and_open(page, "resident01", NEW)
    page.context.clear_cookies()
    page.evaluate("""() => {
      const whole = fetch;
      window.fetch = async (to, how) => {
        const answer = await whole(to, how);
        const html = await answer.text();
        if (to.includes("similar")) setTimeout(() => (window.answered = true));
        return { ok: answer.ok, text: async () => html };
      };
    }""")
    page.fill("[name=title]", "楼上的空调滴水")
    page.wait_for_function("() => window.answered")
    assert page.inner_html("[data-similar]") == ""


def test_draft_omits_assisted_residents_name(page: Page) -> None:
    sign_in_and_open(page, "worker1", TROUBLE)
    page.get_by_text("代居民填写", exact=True).click()
    page.fill("[name=name]", "王秀兰")
    page.goto("/")
    page.goto(TROUBLE)
    assert page.input_value("[name=name]") == ""
