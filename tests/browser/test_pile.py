"""A pile is sent as soon as it is chosen, shows its progress and can be resumed. Typed days survive it."""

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


@pytest.fixture
def works(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.born(Money.yuan(90_000), "works", title="小区无障碍坡道")
    return works


def sign_in(page, login=papers.TYPIST):
    db.session.rollback()
    page.goto("/sign-in?next=/c/FT-LH/scans")
    page.fill("[name=login]", login)
    page.fill("[name=password]", PASSWORD)
    with expect_new_page(page):
        page.click("main button[type=submit]")


def test_sheets_go_from_the_camera_to_entered(page, works):
    _acceptance, accepted = print_draft(works, "acceptance")
    _payment, paid = print_draft(works, "payment", 26_400, party=papers.FIRM)
    day = works.today().isoformat()
    sign_in(page)

    codes = ("", paid, "")
    with expect_new_page(page):
        choose(
            page, *(photograph(draw_sheet(code, seed)) for seed, code in enumerate(codes)), b"\xff\xd8\xff"
        )
    assert "3.jpg：无法打开该照片" in page.inner_text(".errors")
    assert "1个文件未能保存" in page.inner_text(":focus")
    assert (page.locator(".paper-card img").count(), page.locator("#loose img").count()) == (2, 1)

    page.get_by_label("实际付款日期").fill(day)
    with expect_new_page(page):
        choose(page, photograph(draw_sheet(accepted)))
    assert page.get_by_label("实际付款日期").input_value() == day
    page.get_by_label("验收日期", exact=True).fill(day)
    page.get_by_label("合格", exact=True).check()
    with expect_new_page(page):
        page.get_by_role("button", name="提交核对").click()
    assert "已提交2份单据" in page.inner_text("main")


def test_a_pile_shows_its_progress_and_goes_on_after_each_kind_of_break(page, works, tmp_path):
    _payment, paid = print_draft(works, "payment", 26_400, party=papers.FIRM)
    paths = [tmp_path / f"{number}.jpg" for number in range(4)]
    for seed, path in enumerate(paths):
        draw_sheet("" if seed else paid, seed, width=700).save(path)
    sign_in(page)
    held, passes = [], [True]
    page.route(
        "**/scans/send", lambda route: route.continue_() if passes and passes.pop() else held.append(route)
    )
    resume = page.get_by_role("button", name="继续上传")

    page.set_input_files("#files", paths)
    page.locator(".pile-outcomes").get_by_text("小区无障碍坡道 · 付款凭证").wait_for()
    assert page.get_by_role("progressbar").evaluate("bar => bar.position") == 0.25
    held.pop().abort()
    page.get_by_role("alert").get_by_text("发送中断").wait_for()
    page.get_by_role("status").get_by_text("已处理1个文件，共4个").wait_for()

    page.context.clear_cookies()
    resume.click()
    page.get_by_role("alert").get_by_text("登录已失效").wait_for()
    sign_in(page.context.new_page(), "officer")
    resume.click()  # the pages must not go in under a colleague's name
    page.get_by_role("alert").get_by_text("同一账号").wait_for()
    page.context.clear_cookies()
    sign_in(page.context.new_page())
    passes.append(True)
    resume.click()
    page.locator(".pile-outcomes").get_by_text("附于：小区无障碍坡道").wait_for()
    held.pop().fulfill(status=429)
    page.get_by_role("alert").get_by_text("请求过于频繁").wait_for()

    page.reload()
    assert "还缺2个文件，从 2.jpg 起" in page.inner_text("#upload")
    passes += [True, True]
    with expect_new_page(page):
        page.set_input_files("#files", paths)
    assert page.inner_text(":focus") == "已处理4个文件，共4个；已保存4页。"
    assert (page.locator(".paper-card img").count(), held) == (4, [])
