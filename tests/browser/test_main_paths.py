"""Residents' and workers' main paths in a browser, with and without JavaScript."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest

from micro_projects.demo.pictures import picture
from support.code import ROOT

if TYPE_CHECKING:
    from playwright.sync_api import Page

    from tests.browser.conftest import Person

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.essential]

CYCLE, ROUND = "/c/FT-LH/2026", "/rounds/FT-LH-2026-R1"
NEW = f"{CYCLE}/proposals/new"
EITHER_WAY = pytest.mark.parametrize("script", [True, False], ids=["script", "plain"])


def fill_proposal_form(page: Page, title: str) -> None:
    """Fill in the form of a proposal as somebody who never saw it before would: from top to bottom."""
    page.goto(NEW)
    page.get_by_label("标题").fill(title)
    page.get_by_label("目前存在的问题").fill("雨天站牌下没有遮挡，老人和孩子淋雨等车。")
    page.get_by_label("建议做法").fill("装一个六米长的雨棚，带一排座位。")
    page.get_by_label("地点").fill("莲花路北口公交站")
    page.get_by_text("类别、受益人").click()
    page.get_by_label("受益人群").fill("每天约 400 位乘车的居民")
    page.get_by_label("工程").check()
    page.get_by_label("预计费用").fill("86000")


def submit_proposal(page: Page, clicks: int = 1) -> None:
    """Submit the form, and confirm if an earlier test left a similar proposal."""
    page.get_by_role("button", name="提交提案").click(click_count=clicks)
    page.wait_for_url(re.compile("/(submit|receipt)$"))
    if page.url.endswith("/submit"):
        page.get_by_role("button", name="提交提案").click(click_count=clicks)
    page.wait_for_url("**/receipt")


def test_draft_survives_rejected_submission_but_not_sign_out(person: Person) -> None:
    page = person("proposing", "resident53").new_page()
    fill_proposal_form(page, "没有送到的提案")
    page.evaluate("document.querySelector('main [name=csrf_token]').value = 'of yesterday'")
    page.get_by_role("button", name="提交提案").click()
    page.get_by_role("link", name="返回上一页").click()
    page.wait_for_load_state()
    assert page.get_by_label("标题").input_value() == "没有送到的提案"
    page.goto("/account")
    page.get_by_role("button", name="退出登录").click()
    page.wait_for_url(lambda url: "/account" not in url)
    assert page.evaluate("sessionStorage.length") == 0


@EITHER_WAY
def test_a_resident_drafts_submits_and_gets_a_receipt_and_a_neighbour_seconds(
    person: Person, script: bool
) -> None:
    author = person("proposing", "resident50" if script else "resident51", script=script).new_page()
    title = f"公交站加装雨棚{'甲' if script else '乙'}"
    author.goto("/")
    author.get_by_role("link", name="我要提案").click()
    assert author.url.endswith(NEW)
    fill_proposal_form(author, title)
    submit_proposal(author)
    assert author.get_by_role("heading", level=1).inner_text() == "提案已收到"
    code = re.search(r"FT-LH-2026-\d{3}", author.inner_text("main"))
    assert code is not None
    author.goto("/me")
    assert author.get_by_role("link", name=title).is_visible()

    neighbour = person("proposing", "resident52", script=script).new_page()
    neighbour.goto(f"/proposals/{code[0]}")
    neighbour.get_by_role("button", name="附议", exact=True).click()
    neighbour.get_by_text("您已经附议过这件提案").wait_for()
    assert "已有1人" in neighbour.inner_text("main").replace(" ", "")


def test_incomplete_form_keeps_input(person: Person) -> None:
    page = person("proposing", "resident53", script=False).new_page()
    page.goto(NEW)
    page.get_by_label("标题").fill("楼下装一排晾衣架")
    page.get_by_label("预计费用").fill("一万")
    page.get_by_role("button", name="提交提案").click()
    assert page.get_by_label("标题").input_value() == "楼下装一排晾衣架"
    assert page.get_by_label("预计费用").input_value() == "一万"
    assert page.get_by_role("alert").is_visible()


def test_a_double_click_files_once_and_the_back_button_leads_to_the_receipt(person: Person) -> None:
    page = person("proposing", "resident54").new_page()
    fill_proposal_form(page, "健身角换一张乒乓球台")
    submit_proposal(page, clicks=2)
    page.goto(f"{CYCLE}/proposals?q=乒乓球台")
    assert page.locator("main .card").count() == 1

    plain = person("proposing", "resident54", script=False).new_page()
    fill_proposal_form(plain, "健身角加一盏灯")
    submit_proposal(plain)
    plain.wait_for_load_state()
    receipt = plain.url
    plain.go_back()
    plain.wait_for_load_state()
    if plain.get_by_role("button", name="提交提案").count():
        plain.get_by_role("button", name="提交提案").click()
    assert plain.url == receipt
    assert plain.get_by_role("heading", level=1).inner_text() == "提案已收到"
    plain.goto(f"{CYCLE}/proposals?q=加一盏灯")
    assert plain.locator("main .card").count() == 1


@EITHER_WAY
def test_resident_votes_and_then_changes_vote(person: Person, script: bool) -> None:
    page = person("voting", "resident41" if script else "resident42", script=script).new_page()
    page.goto("/")
    page.get_by_role("link", name="去投票").click()
    for title in ("三号楼前坡道加装扶手和防滑条", "中心花园增设遮阳座椅"):
        page.get_by_label(title).check()
    page.get_by_role("button", name="下一步：核对").click()
    assert page.get_by_role("heading", level=1).inner_text() == "选票尚未提交，请核对"
    page.get_by_role("button", name="确认投票").click()
    page.get_by_role("heading", name="您的选票已记录", level=1).wait_for()

    page.goto(page.url.replace("/ballot", "/vote"))
    assert page.get_by_role("heading", level=1).inner_text() == "您已经投过票"
    page.goto("/")
    assert "您的选票已经收到" in page.inner_text("main")


@EITHER_WAY
def test_a_worker_reports_a_notice_posted(person: Person, script: bool) -> None:
    page = person("noticed", "worker1" if script else "worker2", script=script).new_page()
    page.goto("/notices/FT-LH-2026-D1")
    page.get_by_role("link", name="登记线下张贴").click()
    where = "三号楼一层公告栏" if script else "四号楼一层公告栏"
    page.get_by_label("张贴地点").fill(where)
    photo = picture("board", 0)
    page.get_by_label("张贴后的照片").set_input_files(
        {"name": "board.jpg", "mimeType": "image/jpeg", "buffer": photo}
    )
    page.get_by_label("照片说明").fill("公告栏上贴好的公示")
    with page.expect_navigation():
        page.get_by_role("button", name="登记已张贴").click()
    page.wait_for_url("**/notices/FT-LH-2026-D1")
    assert where in page.inner_text("main")


@EITHER_WAY
def test_a_visitor_finds_where_a_projects_money_went(person: Person, script: bool) -> None:
    page = person("over", script=script).new_page()
    page.goto("/c/FT-LH")
    page.get_by_role("link", name="暂无在办项目，查看往期项目").click()
    page.get_by_role("link", name="三号楼前坡道加装扶手和防滑条", exact=True).click()
    page.wait_for_load_state()
    assert "已支付" in page.inner_text("main")
    page.locator("summary", has_text="详细账目").click()
    assert "资金去向" in page.inner_text("main")
    page.get_by_role("link", name="资金明细").click()
    page.wait_for_load_state()
    assert page.locator("main table tbody tr").count() > 5


def test_form_can_be_submitted_once_after_printing(person: Person) -> None:
    page = person("proposing").new_page()
    page.set_content('<form data-once><button formtarget="_blank">print</button><button>send</button></form>')
    page.add_script_tag(path=ROOT / "static/js/once.js")
    page.evaluate(
        "addEventListener('submit', (e) => { (window.went ??= []).push(!e.defaultPrevented); e.preventDefault(); })"
    )
    for button in ("print", "send", "send"):
        page.get_by_text(button).click(force=True)
    assert page.evaluate("went") == [True, True, False]


def test_contract_totals_in_browser_match_server_parsing(person: Person) -> None:
    page = person("proposing").new_page()
    page.set_content(
        '<form><input name="amount" value="５万"><input name="advance" value="1.5千">'
        '<input name="milestones-0-amount" value="48,000"><input name="milestones-0-weight" value="100">'
        '<p data-sums data-weights="{sum}" data-payments="{left}" data-over="over" hidden></p></form>'
    )
    page.add_script_tag(path=ROOT / "static/js/contract_sums.js", type="module")
    assert page.locator("[data-sums]:not([hidden])").inner_text() == "100 ¥500.00"
    page.fill("[name=milestones-0-weight]", "10²")
    assert page.locator("[data-sums]").inner_text() == "0 ¥500.00"
