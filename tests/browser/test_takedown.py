"""A proposal is reported, hidden, appealed and restored on a phone."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

import pytest

from builders.proposals import TEXT, Story
from support.founded import PASSWORD

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]
TITLE = "治一治三栋的老顽固"


def open_as(page: Page, login: str, path: str) -> None:
    page.context.clear_cookies()
    page.goto(f"/sign-in?next={path}")
    page.fill("[name=login]", login)
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url(lambda url: "/sign-in" not in url)


def read_as_visitor(page: Page, path: str) -> str:
    page.context.clear_cookies()
    page.goto(path)
    return page.content()


def publish(page: Page, button: str) -> None:
    with page.expect_navigation():
        page.get_by_role("button", name=button).click()
    assert TITLE not in page.inner_text("main")
    with page.expect_navigation():
        page.click("main button.act")


def test_proposal_is_reported_hidden_appealed_and_restored(inside, clock, founded, page: Page) -> None:
    url = f"/proposals/{Story(inside, clock, founded).begin().submitted(replace(TEXT, title=TITLE)).code}"
    page.set_viewport_size({"width": 390, "height": 844})

    open_as(page, "resident08", url)
    page.get_by_role("link", name="举报不当内容").click()
    page.get_by_role("link", name="举报", exact=True).click()
    page.get_by_label("辱骂、攻击他人").check()
    page.fill("[name=text]", "标题在骂邻居。")
    page.get_by_role("button", name="提交举报").click()
    page.get_by_text("已收到您的举报").wait_for()

    open_as(page, "moderator", url)
    page.get_by_role("link", name="举报不当内容").click()
    page.get_by_role("link", name="立即隐藏").click()
    page.get_by_label("辱骂、攻击他人").check()
    page.fill("[name=reason]", "标题攻击邻居。")
    publish(page, "立即隐藏")
    hidden_page = read_as_visitor(page, url)
    assert TITLE not in hidden_page
    assert "辱骂、攻击他人" in hidden_page

    open_as(page, "resident01", url)
    page.get_by_role("link", name="查看决定或申诉").click()
    page.fill("[name=text]", "老顽固说的是那盏修不好的路灯。")
    page.get_by_role("button", name="提出申诉").click()
    page.get_by_text("作者已提出申诉").wait_for()

    open_as(page, "affairs", "/desk")
    page.locator("main a[href^='/words/reviews/']").first.click()
    page.fill("#read-reason", "处理申诉")
    page.get_by_role("button", name="查看（将留下记录）").click()
    page.get_by_text(TITLE).wait_for()
    page.get_by_label("成立，恢复显示").check()
    page.fill("#appeal-reason", "说的是路灯，不是人。")
    publish(page, "作出决定")
    assert TITLE in read_as_visitor(page, url)
