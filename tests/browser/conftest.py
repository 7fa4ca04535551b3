"""Read-only servers at each stage of the year, with signed-in users, shared within a module."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from support import year_snapshots
from support.founded import PASSWORD

if TYPE_CHECKING:
    from playwright.sync_api import Browser, BrowserContext

Serve = Callable[[str], str]
Person = Callable[..., "BrowserContext"]


@pytest.fixture(scope="module")
def serve(run_folder: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Serve]:
    """The address of an application at a station, served from when it is first asked for."""
    with contextlib.ExitStack() as open_until_the_end:
        served: dict[str, str] = {}

        def at(station: str) -> str:
            if station not in served:
                copy = tmp_path_factory.mktemp(station) / "home"
                served[station] = open_until_the_end.enter_context(
                    year_snapshots.served(run_folder, station, copy)
                )
            return served[station]

        yield at


@pytest.fixture(scope="module")
def person(browser: Browser, serve: Serve) -> Iterator[Person]:
    """A browser at a station, signed in when a login is given; the same one when asked again.

    Its pages stay open until the module is over: a page closed while another is just arriving in it is never gone
    for Chromium, which then answers nothing more.
    """
    known: dict[tuple[str, str, bool], BrowserContext] = {}

    def come(station: str, login: str = "", *, script: bool = True) -> BrowserContext:
        key = (station, login, script)
        if key not in known:
            context = browser.new_context(
                base_url=serve(station),
                locale="zh-CN",
                timezone_id="Asia/Shanghai",
                java_script_enabled=script,
            )
            context.set_default_timeout(60_000)
            known[key] = context
            if login:
                page = context.new_page()
                page.goto("/sign-in")
                page.fill("[name=login]", login)
                page.fill("[name=password]", PASSWORD)
                page.click("main button[type=submit]")
                page.wait_for_load_state()
                assert "/sign-in" not in page.url
        return known[key]

    yield come
    for context in known.values():
        for page in context.pages:
            page.wait_for_load_state()
        context.close()
