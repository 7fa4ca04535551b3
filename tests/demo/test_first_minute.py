"""A first-time visitor can vote in five clicks."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from playwright.sync_api import expect

if TYPE_CHECKING:
    from playwright.sync_api import Locator, Page

pytestmark = [pytest.mark.browser, pytest.mark.slow]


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
