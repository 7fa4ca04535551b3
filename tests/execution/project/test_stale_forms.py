"""A stale form never decides on a record that replaced the one shown."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest

from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works
from builders.visitors import Visits
from micro_projects.demo.visitor import Page
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import queries
from micro_projects.web.optimistic_lock import CHANGED
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def visits(works: Works) -> Visits:
    return Visits(works.app, works.clock)


def submit_stale_form(visits: Visits, who: str, tab: Page, end: str, **typed: Any) -> Page:
    page = visits.presses(who, tab, end, 409, **typed)
    assert CHANGED.why in page.text
    return page


@pytest.mark.parametrize(("end", "typed"), [("/confirm", {}), ("/decline", {"reason": "账上没有"})])
def test_stale_reversal_decision_is_rejected(works, pages: ProjectPages, visits, end, typed) -> None:
    works.to_execution().paid("advance", 1_200)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    tab = visits.opens("officer", f"/projects/{works.code}/payments/1/reverse{end}")
    pages.press("officer2", "/payments/1/reverse/decline", reason="不是银行退的")
    pages.press("finance", "/payments/1/reverse", cause="mistake", reason="付错了")
    again = submit_stale_form(visits, "officer", tab, end, **typed)
    assert "confirm_reversal" in pages.waits()
    visits.presses("officer", again, end, **typed)
    assert "confirm_reversal" not in pages.waits()


@pytest.mark.parametrize(("end", "typed"), [("/variation", {}), ("/variation/refuse", {"reason": "不必"})])
def test_stale_variation_decision_is_rejected(works, pages: ProjectPages, visits, end, typed) -> None:
    works.to_execution()
    pages.vary(100)
    tab = visits.opens("officer", f"/projects/{works.code}{end}")
    pages.press("officer2", "/variation/refuse", reason="算少了")
    pages.vary(900)
    again = submit_stale_form(visits, "officer", tab, end, **typed)
    assert "vary_officer" in pages.waits()
    visits.presses("officer", again, end, **typed)
    assert "vary_officer" not in pages.waits()


def test_replacement_form_is_stale_after_contractor_responds(works, pages: ProjectPages, visits) -> None:
    works.to_execution()
    pages.press("officer", "/replace", reason="停工四十天", fault="contractor")
    tab = visits.opens("finance", f"/projects/{works.code}/replace/decision")
    pages.press("contractor1", "/termination/side", text="是街道叫停的")
    again = submit_stale_form(visits, "finance", tab, "/decision", replace="yes")
    assert "是街道叫停的" in again.text
    visits.presses("finance", again, "/decision", replace="yes")
    assert "replace_finance" not in pages.waits()


@pytest.mark.parametrize("who", ["finance", "contractor1"])
def test_forms_for_earlier_replacement_proposal_are_rejected(works, pages, visits, who) -> None:
    at = f"/projects/{works.to_execution().code}"
    pages.press("officer", "/replace", reason="材料断供", fault="nobody")
    side = visits.opens("contractor1", f"{at}/termination/side")
    pages.press("contractor1", "/termination/side", text="确实如此")
    decision = visits.opens("finance", f"{at}/replace/decision")
    pages.press("finance", "/replace/decision", replace="no", reason="再等等")
    pages.press("officer", "/replace", reason="偷工减料", fault="contractor")
    if who == "contractor1":
        assert "偷工减料" in submit_stale_form(visits, who, side, "/side", text="我们同意").text
    else:
        pages.press("contractor1", "/termination/side", text="没有这回事")
        assert "偷工减料" in submit_stale_form(visits, who, decision, "/decision", replace="yes").text


def test_stale_reinspection_form_is_rejected(works: Works, visits: Visits) -> None:
    works.to_execution().verified(1, 2).asked_to_accept().looked_at(1).failed(1).mended(1)
    tab = visits.opens(SUPERVISOR, f"/projects/{works.code}/acceptance/items/1/again")
    works.failed(1, "还是松").mended(1)
    again = submit_stale_form(visits, SUPERVISOR, tab, "/again", passed="yes")
    assert works.items("answered") == [1]
    visits.presses(SUPERVISOR, again, "/again", passed="yes")
    assert works.items("answered") == []


@pytest.mark.parametrize("looked_through", [False, True])
def test_quotation_for_superseded_invitation_is_rejected(
    works: Works, visits: Visits, looked_through
) -> None:
    works.born().registered().procuring()
    invitation = queries.procurement(works.project.id)
    works.clock.forward(invitation.opens_at - works.now - timedelta(minutes=5))
    typed = {"amount": "15000", "days": "30"}
    visits.browser("contractor2").confirms = False
    tab = visits.opens("contractor2", f"/projects/{works.code}/quote")
    if looked_through:
        tab = visits.presses("contractor2", tab, "/quote", **typed)
    works.quoted(contractor1=16_000)
    with begin_write() as now:
        more = ("座椅八张", now + timedelta(days=1), now)
        procurement_actions.reinvite(works.as_("officer"), works.project, *more)
    again = submit_stale_form(visits, "contractor2", tab, "/quote", **typed)
    assert "座椅八张" in again.text
    looked = visits.presses("contractor2", again, "/quote")
    assert "报价已经密封" in visits.presses("contractor2", looked, "/quote").text


def test_stale_final_account_agreement_is_rejected(works, pages: ProjectPages, visits) -> None:
    works.to_execution().verified(1).pass_days(70)
    works.verified(2).accepted().pass_days(14)
    tab = visits.opens("contractor1", f"/projects/{works.code}/account/agree")
    pages.press("contractor1", "/account/dispute", delay="雨天不该算")
    pages.press("officer", "/account/answer", delay="只有两天下雨", penalty="64")
    again = submit_stale_form(visits, "contractor1", tab, "/agree")
    assert ("只有两天下雨" in again.text, "¥13,936.00" in again.text) == (True, True)
    assert "reply_account" in pages.waits()
    visits.presses("contractor1", again, "/agree")
    assert "reply_account" not in pages.waits()
