"""Chairing a session of 21 members on a tablet takes few taps and little scrolling."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import pytest
from browser.test_session import arrive, council, open_page, wait_for_text

from micro_projects.extensions import db

if TYPE_CHECKING:
    from browser.test_session import Arrive
    from playwright.sync_api import Page

    from builders.council import Council

__all__ = ["arrive", "council"]
pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]

TABLET = {"width": 820, "height": 1180}


class Tablet:
    """The chair's page, with its taps counted and every button looked for on the screen as it is."""

    def __init__(self, page: Page, path: str) -> None:
        page.set_viewport_size(TABLET)
        self.page, self.taps = open_page(page, path), 0

    def tap(self, button: str) -> None:
        """Press a button that can be seen without scrolling."""
        found = (
            self.page.locator("main form:not([data-new])")
            .get_by_role("button", name=button, exact=True)
            .first
        )
        found.wait_for()
        if shots := os.environ.get("SHOTS"):
            self.page.screenshot(path=f"{shots}/{self.taps:02d}-{button}.png", full_page=True)
        self._on_screen(found, button)
        found.click()
        self.taps += 1

    def tick(self, *names: str) -> None:
        """Tick members."""
        for name in names:
            box = self.page.get_by_role("checkbox", name=name, exact=True).first
            self._on_screen(box, name)
            box.check()
            self.taps += 1

    def _on_screen(self, found, name: str) -> None:  # type: ignore[no-untyped-def]
        self.page.evaluate("scrollTo(0, 0)")
        box = found.bounding_box()
        assert box is not None
        assert box["y"] + box["height"] <= TABLET["height"], f"{name} is at {box['y']:.0f}"

    def since(self) -> int:
        """Taps since last asked."""
        taps, self.taps = self.taps, 0
        return taps


def test_chair_runs_session_in_few_taps_without_scrolling(council: Council, arrive: Arrive) -> None:
    """Twenty-one members: check-in, an amendment with two against, a unanimous vote."""
    council.clock.move_to(council.session.starts_at)
    chair = Tablet(arrive("moderator"), f"/sessions/{council.code}/chair")
    chair.tap("全部到了")
    wait_for_text(chair.page, "到会21人")
    assert chair.since() == 1
    chair.tap("宣布开会")
    chair.tap("开始第1项")
    chair.page.get_by_role("button", name="开始第1项", exact=True).wait_for(state="detached")
    council.move("main", "楼道每周清理一次。")
    council.second(1)
    council.move("amendment", "楼道每周清理两次。")
    council.second(2)
    chair.since()
    chair.tap("付表决")  # the amendment first
    chair.tick(council.member(7).name, council.member(12).name)
    chair.tap("登记为反对")
    wait_for_text(chair.page, "已表决2人")
    chair.tap("其余都赞成")
    wait_for_text(chair.page, "已表决21人")
    chair.tap("宣布结果（由系统计算）")
    wait_for_text(chair.page, "待表决")
    assert chair.since() == 6
    chair.tap("付表决")
    chair.tap("全体赞成")
    wait_for_text(chair.page, "已表决21人")
    chair.tap("宣布结果（由系统计算）")
    wait_for_text(chair.page, "请宣布下一项")
    assert chair.since() == 3
    db.session.rollback()
    assert [m.ayes for m in council.hall.motions if m.declared_at] == [19, 21]
