"""On a phone, home leads with its action and the cycle, and residents' pages survive enlarged text and no scripts."""

from __future__ import annotations

import pytest

from support import axe

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.xdist_group("pages")]

BATCH, ONE = "/c/FT-LH/2026", "FT-LH-2026-001"
SESSION, ROUND = "/sessions/FT-LH-2026-S02", "/rounds/FT-LH-2026-R1"
PAGES = {
    "proposing": ("/", f"{BATCH}/proposals", f"{BATCH}/proposals/new", "/me", "/account", "/help"),
    "voting": ("/", "/c/FT-LH", BATCH, ROUND, f"{ROUND}/vote", "/c/FT-LH/votes"),
    "over": (
        "/",
        BATCH,
        f"/proposals/{ONE}",
        f"{BATCH}/projects",
        f"/projects/{ONE}",
        f"/projects/{ONE}/payments",
        f"{BATCH}/money",
        "/c/FT-LH/notices",
        "/notices/FT-LH-2026-D2",
        f"/notices/{ONE}-E1",
        f"{ROUND}/result",
        "/c/FT-LH/sessions",
        "/c/FT-LH/council",
        SESSION,
        f"{SESSION}/minutes",
        "/reports/FT-LH/2026",
        "/search?q=路灯",
        "/letters",
    ),
}
HEIGHT = 844
NAMES = {"zh": "三议三公开", "en": "Three discussions, three disclosures"}


def open_phone(context, language, width=390):
    page = context.new_page()
    page.set_viewport_size({"width": width, "height": HEIGHT})
    page.goto("/")
    context.add_cookies([{"name": "lang", "value": language, "url": page.url}])
    return page


def find_bottom(page, selector):
    box = page.locator(selector).bounding_box()
    return box["y"] + box["height"]


@pytest.mark.parametrize("width", [360, 390])
@pytest.mark.parametrize("language", NAMES)
@pytest.mark.parametrize("station", ["proposing", "voting"])
def test_without_scripts_the_first_screen_has_the_action_and_the_named_cycle(
    person, station, language, width
):
    page = open_phone(person(station, script=False), language, width)
    page.goto("/")
    fold = page.locator(".tab-bar").bounding_box()["y"]
    assert page.inner_text(".cycle h2") == NAMES[language]
    assert find_bottom(page, "a[data-main-action]") < fold
    assert find_bottom(page, ".cycle > ol") < fold


def test_without_scripts_the_cycle_and_the_menu_lead_on(person):
    page = open_phone(person("voting", script=False), "zh")
    page.goto("/")
    page.get_by_role("link", name="候选名单").click()
    assert "第2次公开" in page.inner_text(".sheet-marks")
    page.click(".menu > summary")
    page.locator(".menu-panel").get_by_role("link", name="公示").click()
    assert page.is_visible(".noticeboard")


@pytest.mark.parametrize("language", NAMES)
@pytest.mark.parametrize("station", PAGES)
def test_at_double_text_size_pages_fit_and_the_header_takes_at_most_half_the_screen(
    person, station, language
):
    page = open_phone(person(station, "resident40"), language)
    # The browser's own setting, which unlike a style also moves the em breakpoints.
    page.context.new_cdp_session(page).send("Page.setFontSizes", {"fontSizes": {"standard": 32, "fixed": 26}})
    problems = []
    for path in PAGES[station]:
        assert page.goto(path).status == 200, path
        assert page.evaluate("getComputedStyle(document.documentElement).fontSize") in ("32px", "34px")
        problems += [f"{path}: {problem}" for problem in axe.too_wide(page)]
        if (bottom := find_bottom(page, "body > header")) > HEIGHT / 2:
            problems.append(f"{path}: the header ends at {bottom} px")
    assert not problems, "\n".join(problems)
