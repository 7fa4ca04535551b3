"""A pile is sent as soon as it is chosen, in several requests, and typed days survive the next upload."""

import pytest

from builders import papers
from builders.projects import Works
from builders.sheets import draw_sheet, photograph, print_draft
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from support.browser import expect_new_page
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.browser]


def choose(page, *bodies):
    files = [{"name": f"{n}.jpg", "mimeType": "image/jpeg", "buffer": body} for n, body in enumerate(bodies)]
    page.set_input_files("#files", files)


def test_sheets_go_from_the_camera_to_entered(page, inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.born(Money.yuan(90_000), "works", title="小区无障碍坡道")
    _acceptance, accepted = print_draft(works, "acceptance")
    _payment, paid = print_draft(works, "payment", 26_400, party=papers.FIRM)
    day = works.today().isoformat()
    db.session.rollback()
    page.goto("/sign-in?next=/c/FT-LH/scans")
    page.fill("[name=login]", papers.TYPIST)
    page.fill("[name=password]", PASSWORD)
    with expect_new_page(page):
        page.click("main button[type=submit]")

    codes = ("", "", "", "", "", paid, "")
    choose(page, *(photograph(draw_sheet(code, seed)) for seed, code in enumerate(codes)), b"\xff\xd8\xff")
    page.get_by_text("7.jpg：无法打开该照片").wait_for()
    with expect_new_page(page):
        page.get_by_role("link", name="查看已保存的单据").click()
    assert (page.locator(".paper-card img").count(), page.locator("#loose img").count()) == (2, 5)

    page.get_by_label("实际付款日期").fill(day)
    with expect_new_page(page):
        choose(page, photograph(draw_sheet(accepted)))
    assert page.get_by_label("实际付款日期").input_value() == day
    page.get_by_label("验收日期", exact=True).fill(day)
    page.get_by_label("合格", exact=True).check()
    with expect_new_page(page):
        page.get_by_role("button", name="提交核对").click()
    assert "已提交2份单据" in page.inner_text("main")
