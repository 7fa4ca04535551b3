"""A first-time visitor finds short pages, and can vote in five clicks."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from playwright.sync_api import expect

from support.first_screen import find_long_front_pages

if TYPE_CHECKING:
    from playwright.sync_api import Locator, Page

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def test_the_first_pages_are_short_on_a_phone_and_show_what_can_be_done(page: Page) -> None:
    assert find_long_front_pages(page, "/", "/c/FT-LH") == {}
    with page.expect_navigation():
        page.get_by_role("button", name="我是居民").click()
    assert find_long_front_pages(page, "/", "/c/FT-LH") == {}
    for path in ("/", "/c/FT-LH"):
        page.goto(path)
        for target in (
            "/rounds/FT-LH-2026B2-R1/vote",
            "/notices/FT-LH-2026-003-E1",
            "/sessions/FT-LH-2026-S06",
            "/c/FT-LH/2026B3/proposals/new",
            "/c/FT-LH/2026B3/proposals",
            "/c/FT-LH/2026/batches",
        ):
            expect(page.locator(f"main a[href='{target}']").first).to_be_visible()
        expect(page.get_by_role("button", name="报名参加")).to_be_visible()


def test_visitor_can_vote_in_five_clicks_from_home_page(page: Page) -> None:
    page.goto("/")
    presses = 0

    def press(what: Locator) -> None:
        nonlocal presses
        presses += 1
        what.first.click()

    press(page.get_by_role("button", name="我是居民"))
    press(page.get_by_role("checkbox"))
    press(page.get_by_role("button", name="下一步：核对"))
    press(page.get_by_role("button", name="确认投票"))
    expect(page.get_by_role("heading", level=1)).to_have_text("您的选票已记录", timeout=60_000)
    assert presses <= 5
