"""Rejecting another office's entries and cancelling a contribution agreement, through the pages."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.page_navigation import PageNavigator, published_facts
from builders.projects import Works
from micro_projects.execution.money.funds import queries
from support.terms import end_staff_role, takes_office

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
MONEY = "/c/FT-LH/2026/money"


def test_submitter_is_notified_of_declined_top_up_freeze_and_unfreeze(works: Works, client: Client) -> None:
    people, pool = PageNavigator(client), queries.balance(works.cycle_id, "pool")
    form = people.as_("district").follow(MONEY, "登记追加拨款")
    assert "您已登记" in people.send(form, amount="3000", document="青财1号", reason="汛期").text
    for document in ("执保57号", "执保58号"):
        page = people.send(people.follow(MONEY, "登记冻结资金"), ground="court", document=document)
        assert "尚未冻结" in page.text
    people.as_("finance")
    assert "未入账" in people.send(people.follow("/desk", "青财1号"), "/decline").text
    assert "已退回，资金未冻结" in people.send(people.follow("/desk", "执保57号"), "/decline").text
    people.send(people.follow("/desk", "执保58号"), "/confirm")
    people.send(people.as_("district").follow(MONEY, "依据和进展", "登记解冻"), document="执保58号之一")
    page = people.send(people.as_("finance").follow("/desk", "执保58号之一"), "/keep")
    assert "该资金已冻结" in page.text
    assert "核对并确认" not in people.get("/desk")
    notifications = people.as_("district").open("/letters").text
    for phrase in (
        "（青财1号）被退回",
        "（执保57号）被退回，资金未冻结",
        "（执保58号之一）被退回，资金仍处于冻结状态",
    ):
        assert phrase in notifications
    assert queries.balance(works.cycle_id, "pool") == pool
    assert [len(published_facts(f"money.{kind}")) for kind in ("top_up", "frozen", "thawed")] == [0, 1, 0]


def test_cancelled_pledge_is_published_with_reason(works: Works, client: Client) -> None:
    works.born()
    people = PageNavigator(client).as_("worker1")
    form = people.follow(f"/projects/{works.code}", "资金来源", "登记出资约定")
    page = people.send(form, party="organisation", name="莲花药店", amount="2000", document="莲社出资1号")
    page = people.send(people.follow(page, "撤销约定"), reason="药店搬走了")
    assert "撤销理由药店搬走了" in page.text
    assert "撤销约定" not in page.text
    assert "药店搬走了" in published_facts("money.pledge_ended")[0]


def test_submitters_successor_is_notified_of_declined_freeze(works: Works, client: Client) -> None:
    people = PageNavigator(client).as_("district")
    people.send(people.follow(MONEY, "登记冻结资金"), ground="court", document="执保57号")
    end_staff_role(works.founded, "district", "district")
    takes_office(works.founded, "officer2", "district", "QH")
    people.send(people.as_("finance").follow("/desk", "执保57号"), "/decline")
    assert "（执保57号）被退回" in people.as_("officer2").open("/letters").text
    assert "（执保57号）被退回" not in people.as_("district").open("/letters").text
