"""Neither a tab's saved draft nor a live page's refresh lets older input undo a newer save."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from builders.council import Council
from builders.proposals import Story
from builders.visitors import Visits
from support.founded import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]


def open_as(page: Page, login: str, path: str) -> None:
    page.goto(f"/sign-in?next={path}")
    page.locator("[name=login]").fill(login)
    page.locator("[name=password]").fill(PASSWORD)
    page.locator("[name=password]").press("Enter")
    page.wait_for_url(lambda url: "/sign-in" not in url)


def test_restored_draft_keeps_a_choice_saved_meanwhile(inside, clock, founded, page: Page) -> None:
    path = f"/proposals/{Story(inside, clock, founded).begin().draft().code}/edit"
    open_as(page, "resident01", path)
    page.locator("[name=title]").fill("两张长椅")
    Visits(inside, clock).presses("worker1", path, "/edit", kind="goods")
    page.reload()
    expect(page.locator("[name=title]")).to_have_value("两张长椅")
    expect(page.locator("[name=kind][value=goods]")).to_be_checked()


def test_live_page_refuses_text_begun_before_a_newer_save(inside, clock, founded, page: Page) -> None:
    council = Council(inside, clock, founded)
    council.convene("楼道堆物")
    council.open()
    council.open_item()
    number = council.move("main", "每月清理一次楼道").number
    path = f"/sessions/{council.code}/chair"
    open_as(page, "moderator", path)
    page.get_by_text("更正动议文字").click()
    page.locator(f"#reword-{number}").fill("每月清理两次楼道")
    Visits(inside, clock).presses("moderator", path, "/reword", text="每周清理一次楼道")
    expect(page.locator("main")).to_contain_text("每周清理一次楼道")
    page.get_by_role("button", name="保存修改").click()
    expect(page.locator("[data-saved-meanwhile]")).to_contain_text("每周清理一次楼道")
    page.get_by_role("button", name="保存修改").click()
    expect(page.locator("[data-saved-meanwhile]")).to_have_count(0)
