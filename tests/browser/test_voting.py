"""The ballot in a browser: number buttons, running total, filter, keyboard use and a round that closes meanwhile."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

import pytest
from playwright.sync_api import Error as PlaywrightError

from micro_projects.demo.founding import again
from micro_projects.voting.rounds import queries
from support import axe
from support.founded import PASSWORD
from support.voting import VotingScenario

if TYPE_CHECKING:
    from flask import Flask
    from playwright.sync_api import Page

    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]

TITLES = ("长者饭堂", "夜间照明", "健身角", "电梯扶手", "花园座椅", "雨棚", "四点半课堂")


@pytest.fixture
def ballot(app: Flask, clock: ManualClock, page: Page) -> Callable[[str], VotingScenario]:
    """Somebody signed in stands before a ballot of that form, with seven projects."""

    def opened(form: str) -> VotingScenario:
        with app.app_context():
            story = VotingScenario(app, clock, again())
            story.open_cycle(ballot_form=form, ballot_points=6)
            story.advance({title: 20_000 + 1_000 * n for n, title in enumerate(TITLES)})
            story.freeze()
            story.to(story.round.opens_at)
            code = story.round.code
        page.goto("/sign-in")
        page.fill("[name=login]", "resident01")
        page.fill("[name=password]", PASSWORD)
        page.click("main button[type=submit]")
        page.set_viewport_size({"width": 390, "height": 900})
        page.goto(f"/rounds/{code}/vote")
        return story

    return opened


def item(page: Page, title: str):  # type: ignore[no-untyped-def]
    return page.locator("li.choice", has_text=title)


def test_ranking_by_buttons_and_by_keyboard(page: Page, ballot: Callable[[str], VotingScenario]) -> None:
    ballot("ranked")
    item(page, "雨棚").get_by_role("button", name="加入排序").click()
    add = item(page, "健身角").get_by_role("button", name="加入排序")
    add.focus()
    page.keyboard.press("Enter")
    assert page.locator("[data-order]").inner_text() == "1 雨棚；2 健身角"
    item(page, "健身角").get_by_role("button", name="上移一位").press("Space")
    assert page.locator("[data-order]").inner_text() == "1 健身角；2 雨棚"
    item(page, "花园座椅").locator("input").fill("2")
    assert page.locator("[data-say]").inner_text() == "有两项名次相同，请修改其中一项"
    item(page, "花园座椅").locator("input").fill("")
    assert axe.find_problems(page) == [], "ranked"
    page.get_by_role("button", name="下一步：核对").click()
    page.wait_for_load_state()
    chosen = page.locator("ol.cast-list li strong").all_inner_texts()
    assert chosen == ["健身角", "雨棚"]
    page.get_by_role("button", name="返回修改").click()
    assert item(page, "健身角").locator("input").input_value() == "1"


def test_points_are_totalled_and_survive_filtering(
    page: Page, ballot: Callable[[str], VotingScenario]
) -> None:
    ballot("points")
    more = item(page, "夜间照明").get_by_role("button", name="加 1 分")
    for _ in range(4):
        more.click()
    item(page, "雨棚").locator("input").fill("1²")
    assert page.locator("[data-say]").inner_text() == "已分配 4 分，还剩 2 分"
    item(page, "雨棚").locator("input").fill("３")
    assert page.locator("[data-say]").inner_text() == "已分配 7 分，超出 1 分，请调整"
    item(page, "夜间照明").get_by_role("button", name="减 1 分").click()
    assert page.locator("[data-say]").inner_text() == "已分配 6 分，还剩 0 分"
    page.get_by_text("筛选项目").click()
    page.get_by_label("搜索名称或地点").fill("扶手")
    shown = page.locator("li.choice:visible label").all_inner_texts()
    assert {text.splitlines()[0] for text in shown} == {"电梯扶手", "夜间照明", "雨棚"}
    assert axe.find_problems(page) == [], "points, filtered"
    page.get_by_role("button", name="下一步：核对").click()
    page.wait_for_load_state()
    assert "6 分已全部分配" in page.inner_text("main")


def test_budgeted_ballot_counts_once_on_double_click_and_is_refused_after_close(
    page: Page, ballot: Callable[[str], VotingScenario]
) -> None:
    story = ballot("budgeted")
    other = page.context.new_page()
    other.goto(page.url)
    other.get_by_label("雨棚").check()
    other.get_by_role("button", name="下一步：核对").click()
    page.get_by_label("长者饭堂").check()
    assert "合计 ¥20,000，还剩 " in page.inner_text("[data-chosen]")
    page.get_by_role("button", name="下一步：核对").click()
    page.get_by_role("button", name="确认投票").dblclick()
    page.wait_for_url("**/ballot")
    page.get_by_role("heading", name="您的选票已记录", level=1).wait_for()
    receipt = page.locator(".receipt-code").inner_text()
    page.reload()
    assert page.locator(".receipt-code").inner_text() == receipt
    page.go_back()
    assert page.get_by_role("heading", level=1).inner_text() == "您已经投过票"
    page.go_forward()
    assert page.locator(".receipt-code").inner_text() == receipt
    assert page.get_by_role("button", name="打印本页").is_visible()
    assert axe.find_problems(page) == [], "cast"
    stored = "[localStorage.length, Object.keys(sessionStorage).filter((key) => !key.startsWith('draft-sent')).length]"
    assert page.evaluate(stored) == [0, 0]
    with story.app.app_context():
        story.clock.move_to(story.round.closes_at)
        assert queries.turnout(story.round.id) == {"web": 1}
    other.get_by_role("button", name="确认投票").click()
    other.get_by_text("投票已截止，这张选票未被计入").wait_for()


def test_going_back_after_casting_shows_no_choices(
    page: Page, ballot: Callable[[str], VotingScenario]
) -> None:
    ballot("approval")
    page.get_by_label("雨棚").check()
    for button in ("下一步：核对", "返回修改", "下一步：核对", "确认投票"):
        page.get_by_role("button", name=button).click()
        page.wait_for_load_state()
    page.get_by_role("heading", name="您的选票已记录", level=1).wait_for()
    for _ in range(3):
        with (
            page.expect_event("load"),
            suppress(PlaywrightError),
        ):  # the browser asks before it resends a form
            page.go_back()
        page.reload()
        assert page.get_by_role("heading", level=1).inner_text() == "您已经投过票"
        assert "雨棚" not in page.content()


def test_large_print_ballot_shows_one_project_at_a_time(
    page: Page, ballot: Callable[[str], VotingScenario]
) -> None:
    page.goto("/")
    page.get_by_role("button", name="大字").first.click()
    ballot("approval")
    shown = page.locator("li.choice:visible")
    assert shown.count() == 1
    titles = []
    for _ in TITLES:
        titles.append(shown.locator(".choice-head > span").first.inner_text())
        if titles[-1] in ("健身角", "雨棚"):
            shown.locator("input").check()
        if len(titles) < len(TITLES):
            assert "下一步" not in page.inner_text("main")
            assert page.locator(".button.act").all_inner_texts() == ["下一个"]
            page.get_by_role("button", name="下一个").click()
    assert sorted(titles) == sorted(TITLES)
    assert page.get_by_role("button", name="下一个").is_disabled()
    assert "已选 2 项" in page.locator("[data-say]").inner_text()
    assert axe.find_problems(page) == [], "one at a time"
    page.get_by_role("button", name="下一步：核对").click()
    page.wait_for_load_state()
    assert sorted(page.locator(".cast-list li strong").all_inner_texts()) == ["健身角", "雨棚"]
    page.get_by_role("button", name="确认投票").click()
    page.get_by_role("heading", name="您的选票已记录", level=1).wait_for()
    page.get_by_role("link", name="首页").click()
    page.wait_for_load_state()
    assert "您的选票已经收到" in page.locator(".easy-acts").inner_text()
    assert page.locator(".easy-acts a").count() <= 7


def test_each_project_is_read_aloud_once(page: Page, ballot: Callable[[str], VotingScenario]) -> None:
    page.add_init_script("window.heard = []; speechSynthesis.speak = (one) => heard.push(one.text)")
    page.goto("/")
    page.get_by_role("button", name="大字").first.click()
    ballot("approval")
    page.get_by_role("button", name="朗读").click()
    heard = page.evaluate("heard")
    assert [sum(title in utterance for utterance in heard) for title in TITLES] == [1] * len(TITLES)


def test_selection_survives_navigation_but_not_voter_change(
    page: Page, ballot: Callable[[str], VotingScenario]
) -> None:
    ballot("approval")
    url, titles = page.url, page.locator(".choice-head > span:first-child")
    order = titles.all_inner_texts()
    page.get_by_label("雨棚").check()
    page.get_by_label("健身角").check()
    item(page, "雨棚").get_by_text("查看全文").click()
    assert item(page, "雨棚").get_by_text("要解决的问题").is_visible()
    assert page.url == url
    assert axe.find_problems(page) == []
    for come_back in (page.go_back, lambda: page.goto(url)):
        page.locator(".tab-bar").get_by_role("link", name="提案").click()
        page.wait_for_url("**/2026/proposals")
        come_back()
        assert titles.all_inner_texts() == order
        assert {title for title in TITLES if page.get_by_label(title).is_checked()} == {"雨棚", "健身角"}
        assert "已选 2 项" in page.inner_text("[data-say]")

    page.context.clear_cookies()  # the session ends without signing out
    page.goto(url)
    page.fill("[name=login]", "resident02")
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url(url)
    assert page.locator("li.choice input:checked").count() == 0
    assert page.evaluate("sessionStorage.getItem('ballot')") is None


def test_large_print_offers_phone_help_and_keeps_back_button_visible(
    page: Page, ballot: Callable[[str], VotingScenario]
) -> None:
    ballot("approval")
    page.goto("/")
    page.get_by_role("button", name="大字").first.click()
    assert page.get_by_role("link", name="给社区打电话").get_attribute("href") == "tel:00001234567"
    assert axe.find_problems(page) == []
    for label, path in (("反映问题", "/matters/new"), ("我的事项", "/me")):
        page.get_by_role("link", name=label).click()
        page.wait_for_url(f"**{path}")
        assert axe.find_problems(page, label) == []
        page.evaluate("scrollTo({top: 5000, behavior: 'instant'})")
        assert page.evaluate("scrollY") > 100
        assert 0 <= page.locator("[data-back]").bounding_box()["y"] < 30
        page.click("[data-back]")
    page.wait_for_selector(".easy-acts")
    page.goto("/proposals/FT-LH-2026-001")
    assert page.locator(".prose").first.is_visible()
