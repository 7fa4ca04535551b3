"""Whom and how often one invites, and what becomes of an invitation or an award that cannot go on."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from micro_projects.execution.contracts import variation_actions
from micro_projects.web.acting import act

if TYPE_CHECKING:
    from makers.project_pages import ProjectPages
    from makers.projects import Works

pytestmark = pytest.mark.founded


def test_after_more_money_firms_are_invited_once_more(works: Works, pages: ProjectPages) -> None:
    works.born().registered().procuring().opened()
    pages.press("officer", "/reinvite")
    works.opened()
    assert "已经邀请过两次" in pages.read("officer", "/procurement")
    pages.press("worker1", "/rescope", amount="3000", reason="没有单位愿意做，追加")
    pages.carried()
    with act() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    works.pass_days(14)
    assert "/reinvite" in pages.opens("officer", "/procurement").html
    pages.press("officer", "/reinvite")
    works.opened()
    assert "/reinvite" not in pages.opens("officer", "/procurement").html
    assert "不能第三次邀请" in pages.press("officer", "/reinvite", 409)
