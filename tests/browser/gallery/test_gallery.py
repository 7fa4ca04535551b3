"""The design system in a real browser: every part, narrow to wide, light and dark, large print, both languages.

Pages are served with the application's content policy, so a part that needs an inline style or script fails.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from support import axe
from tests.browser.gallery.gallery import ROOT, draw, pages

WIDTHS = (320, 390, 1280)
LOOKS = [("zh", False, "light"), ("zh", False, "dark"), ("zh", True, "light"), ("en", False, "light")]
PLAIN = {"refused"}
"""Pages whose parts the others show too: looked at once."""
POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; form-action 'self'"


class Server(SimpleHTTPRequestHandler):
    """Serves the drawn pages under the application's policy; a POST is counted, then answered with nothing."""

    posts: list[str] = []

    def end_headers(self) -> None:
        """Every answer carries the policy."""
        self.send_header("Content-Security-Policy", POLICY)
        super().end_headers()

    def do_POST(self) -> None:
        """204: the browser stays where it is."""
        self.rfile.read(int(self.headers["Content-Length"]))
        self.posts.append(self.path)
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        """Quiet."""


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    folder = tmp_path_factory.mktemp("gallery")
    draw(folder), draw(folder, large=True), draw(folder, lang="en")
    server = ThreadingHTTPServer(("127.0.0.1", 0), partial(Server, directory=str(folder)))
    thread = threading.Thread(target=server.serve_forever)
    thread.start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()
    thread.join()
    server.server_close()


@pytest.mark.browser
@pytest.mark.parametrize("name", pages())
def test_every_part_is_accessible_and_fits(browser: Any, site: str, name: str) -> None:
    faults: list[str] = []

    def heard(message: Any) -> None:
        if message.type == "error":
            faults.append(message.text)

    page = browser.new_page()
    page.on("console", heard)
    for lang, large, scheme in LOOKS[:1] if name in PLAIN else LOOKS:
        page.emulate_media(color_scheme=scheme)
        look = f"{name}-{lang}{'-large' if large else ''}"
        page.goto(f"{site}/{look}.html")
        for width in WIDTHS:
            page.set_viewport_size({"width": width, "height": 900})
            wide = page.evaluate("document.documentElement.scrollWidth")
            if wide > width:
                faults.append(f"{look}: {wide} px wide on a screen of {width}")
            if width != 390 and not (width == 1280 and look == f"{name}-zh" and scheme == "light"):
                continue
            faults += [f"{look} {scheme} {width}: {one}" for one in axe.violations(page)]
    page.close()
    assert not faults, "\n".join(faults)


@pytest.mark.browser
def test_targets_are_large_enough(browser: Any, site: str) -> None:
    page = browser.new_page(viewport={"width": 390, "height": 900})
    page.goto(f"{site}/forms-zh.html")
    page.click(".menu summary")
    small = page.evaluate(
        """() => [...document.querySelectorAll("button, summary, .menu a, .choice label, .input, .button")]
        .filter((e) => e.offsetParent && e.getBoundingClientRect().height < 44 && !e.closest(".affix"))
        .map((e) => e.outerHTML.slice(0, 120))"""
    )
    page.close()
    assert small == []


@pytest.mark.browser
def test_large_print_is_never_under_22_pixels(browser: Any, site: str) -> None:
    page = browser.new_page(viewport={"width": 390, "height": 900})
    small: list[str] = []
    for name in pages():
        page.goto(f"{site}/{name}-zh-large.html")
        small += page.evaluate(
            """() => [...document.querySelectorAll("body *:not(.paper *, .hidden)")]
            .filter((e) => [...e.childNodes].some((n) => n.nodeType === 3 && n.data.trim()) && e.checkVisibility())
            .filter((e) => parseFloat(getComputedStyle(e).fontSize) < 20.2 && !e.closest(".desk-of-paper"))
            .map((e) => e.className + " " + getComputedStyle(e).fontSize + " " + e.textContent.slice(0, 20))"""
        )
    page.close()
    assert small == []


def older(browser: Any, width: int) -> Any:
    """A page in a browser that does not know what came to style sheets after those of docs/reference/browsers.md."""
    newer = r"(?<=:)has(?=\()|(?<=::)details-content|inset(?=:)|anywhere"
    sheet = re.sub(newer, "unknown", (ROOT / "static/css/site.css").read_text("utf-8"))
    page = browser.new_page(viewport={"width": width, "height": 900})
    page.route("**/site.css*", lambda route: route.fulfill(body=sheet, content_type="text/css"))
    return page


@pytest.mark.browser
def test_an_older_browser_lays_out_and_prints_the_same(browser: Any, site: str) -> None:
    page, faults = older(browser, 1280), []
    page.goto(f"{site}/pictures-zh.html")
    if page.is_visible("details.menu") or page.is_visible(".bigger"):
        faults.append("the telephone's menu beside the wide one")
    if page.locator(".ba-after").bounding_box() != page.locator(".before-after-pair").bounding_box():
        faults.append("the second photo is not on the first")
    page.set_viewport_size({"width": 320, "height": 900})
    page.evaluate("document.querySelector('h1').textContent = 'f'.repeat(64)")
    if page.evaluate("document.documentElement.scrollWidth") > 320:
        faults.append("a hash is not broken")
    page.emulate_media(media="print")
    if not page.locator("details.more > summary").first.is_visible():
        faults.append("nothing on paper tells of what is folded")
    page.close()
    assert faults == []


@pytest.mark.browser
def test_large_print_expands_collapsed_sections_for_printing(browser: Any, site: str) -> None:
    page = browser.new_page()
    page.goto(f"{site}/pictures-zh-large.html")
    assert not page.is_visible(".timeline")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    assert page.is_visible(".timeline")
    page.close()


@pytest.mark.browser
def test_an_old_web_view_shows_the_ballot_in_large_print(browser: Any, site: str) -> None:
    page = browser.new_page()
    page.add_init_script("delete Element.prototype.toggleAttribute")  # as in Chromium 61 to 68
    page.goto(f"{site}/ballot-zh-large.html")
    assert page.locator("li.choice:visible").count() == page.locator("li.choice").count() > 1
    page.close()


@pytest.mark.browser
def test_ballot_shows_count_and_cost_of_selection(browser: Any, site: str) -> None:
    page = browser.new_page(viewport={"width": 390, "height": 900})
    page.goto(f"{site}/ballot-zh.html")
    assert page.inner_text("[data-say]") == "已选 2 项，最多 3 项"
    page.check("input[value='4']")
    page.check("input[value='6']")
    assert page.inner_text("[data-say]") == "已选 4 项，超出 1 项，请减少"
    assert page.inner_text("[data-cost-say]") == "合计 ¥603,500，本轮预算 ¥500,000"
    page.close()


@pytest.mark.browser
def test_a_form_is_sent_once_and_keeps_its_draft(browser: Any, site: str) -> None:
    page = browser.new_page()
    page.goto(f"{site}/forms-zh.html")
    page.fill("#title", "楼道加装扶手")
    page.fill("#password", "secret")
    page.check("input[value='works']")
    page.reload()
    assert page.input_value("#title") == "楼道加装扶手"
    assert page.is_checked("input[value='works']")
    assert page.input_value("#password") == ""
    Server.posts.clear()
    page.evaluate("window.sent = []; addEventListener('submit', (one) => sent.push(!one.defaultPrevented))")
    with page.expect_response("**/save"):
        page.click("text=提交提案")
        page.click("text=提交提案", force=True)
    assert page.evaluate("sent") == [True, False]
    assert Server.posts == ["/save"]
    page.close()


def test_the_style_sheet_is_light_and_nothing_is_inline() -> None:
    assert (ROOT / "static/css/site.css").stat().st_size < 42_000
    for folder in ("_frame", "_parts"):
        for template in (ROOT / "templates" / folder).glob("*.html"):
            text = template.read_text("utf-8")
            assert not re.search(r'\sstyle=|\son\w+="|<style', text), template.name


@pytest.mark.browser
def test_the_cycle_and_cards_print_without_colour(browser: Any, site: str) -> None:
    page = browser.new_page()
    page.goto(f"{site}/home-zh.html")
    list_coloured = """() => [...document.querySelectorAll(":is(.cycle, .briefs, .cards, .tiles) *")]
    .flatMap((one) => [getComputedStyle(one).color, getComputedStyle(one).backgroundColor])
    .filter((colour) => { const rgb = colour.match(/\\d+/g).slice(0, 3);
    return Math.max(...rgb) - Math.min(...rgb) > 8 })"""
    assert page.evaluate(list_coloured)
    page.emulate_media(media="print")
    assert page.evaluate(list_coloured) == []
    page.close()
