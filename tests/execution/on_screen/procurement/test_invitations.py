"""Inviting bidders, repeating invitations, and invitations or awards that cannot proceed."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.visitors import Visits
from builders.warranty import (
    finish_project,
    get_contractor,
    leave_defect_unrepaired,
    start_third_party_repair,
    suspend_heard,
)
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.rules import ONLY_OVER
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.procurement import award_actions, sealing
from micro_projects.execution.on_screen.procurement.rules import FIRM_SUSPENDED
from micro_projects.execution.project import award_queries, queries
from micro_projects.execution.project.termination import termination_actions
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_budget_increase_allows_one_more_invitation(works: Works, pages: ProjectPages) -> None:
    works.born().registered().procuring().opened()
    pages.press("officer", "/reinvite")
    works.opened()
    assert "已邀请报价两次" in pages.read("officer", "/procurement")
    pages.press("worker1", "/rescope", amount="3000", reason="没有单位愿意做，追加")
    pages.carried()
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    works.pass_days(14)
    assert "/reinvite" in pages.opens("officer", "/procurement").html
    pages.press("officer", "/reinvite")
    works.opened()
    assert "/reinvite" not in pages.opens("officer", "/procurement").html
    assert pages.press("officer", "/reinvite", 409).refusal == "already_reinvited"


def test_suspended_contractor_is_not_invited_to_quote(works: Works, pages: ProjectPages) -> None:
    start_third_party_repair(pages)
    works.pass_days(14)
    works.born(title="新的凉亭").procuring()
    for who, asked in (("contractor1", False), ("contractor2", True)):
        assert (
            f"/projects/{works.code}/quote" in Visits(works.app, works.clock).opens(who, "/desk").html
        ) is asked
        assert ("“新的凉亭”邀请报价" in pages.letters(who)) is asked
        for tail in ("", "/procurement"):
            assert ("提交密封报价" in pages.read(who, tail)) is asked
        assert ('name="amount"' in pages.opens(who, "/quote").html) is asked
    assert "暂停承接项目" in pages.read("contractor1", "/quote")


@pytest.mark.each_database
@pytest.mark.parametrize("on_notice", [True, False])
def test_award_is_cancelled_if_contractor_is_suspended_before_signing(
    works: Works, pages: ProjectPages, on_notice: bool
) -> None:
    finish_project(works)
    old = works.code
    new = works.born(title="新的凉亭").procuring().quoted(contractor1=16_000, contractor3=16_500).code
    if not on_notice:
        works.awarded()
        assert pages.waits() == ["contract"]
    works.code = old
    leave_defect_unrepaired(works)
    suspend_heard(works)
    works.code = new
    if on_notice:
        works.awarded()
    works.pass_days(14)
    works.pass_days(0)
    assert (award_queries.award(works.project.id), pages.waits()) == (None, ["award"])
    assert "因被暂停承接，取消中选资格" in pages.read("", "/procurement")
    assert "在签合同前被暂停承接" in pages.letters("contractor1")
    assert ("不涉及后续步骤" in Visits(works.app, works.clock).sees("", f"/notices/{new}-E1")) is on_notice
    works.awarded("contractor3").contracted()
    assert queries.contracts(works.project.id)[0].contractor_id == get_contractor(works, 3).id


def test_termination_closes_invitation_and_deletes_sealing_key(works: Works, pages: ProjectPages) -> None:
    works.born().registered().procuring().terminating()
    works.pass_days(0)
    assert not sealing.pairs().empty()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    works.pass_days(0)
    page = pages.read("contractor1", "/procurement")
    assert "项目已终止，不再接收报价" in page
    assert "正在邀请报价" not in page
    assert "提交密封报价" not in page
    assert sealing.pairs().empty()


def test_cancelled_award_notice_ends_without_advancing_project(works: Works) -> None:
    works.born().registered().procuring().quoted()
    with begin_write() as now:
        award = award_actions.award(
            works.as_("officer"), works.project, get_contractor(works, 1).id, "报价合理", now
        )
        award_actions.cancel_award(works.as_("officer"), works.project, award, FIRM_SUSPENDED, now)
    works.pass_days(14)
    sentences = [
        entry.sentence
        for entry in log_queries.entries_of(works.project.ref)
        if entry.kind == "notice.released"
    ]
    assert sentences == [ONLY_OVER]
