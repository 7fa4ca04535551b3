"""An objection upheld late affects only the subject of its own notice."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from builders.objections import Objecting, latest_notice
from builders.projects import credit
from builders.visitors import Visits
from builders.warranty import get_contractor, start_third_party_repair
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.writer import current_log
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.signing import actions as signing_actions
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.project import award_queries, queries, task_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected
from support.state_cache import cached_state
from support.task_lists import list_project_tasks

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def visits(works: Works) -> Visits:
    db.session.rollback()
    db.session.expire_all()
    return Visits(works.app, works.clock)


def file_objection(works: Works, who: str, kind: str) -> str:
    people = visits(works)
    form = people.opens(who, f"/notices/{latest_notice(works.project, kind).code}/object")
    more = {"affected": "说的是我们单位"} if 'name="affected"' in form.html else {}
    return people.presses(who, form, "/object", text="公示的内容不对", **more).path.rpartition("/")[2]


def decide_objection(works: Works, code: str, outcome: str) -> None:
    people = visits(works)
    handler = db.session.scalar(sa.select(Objection.handler_id).where(Objection.code == code))
    who = next(login for login in ("officer", "officer2", "district") if works.as_(login).id == handler)
    people.sends(who, f"/objections/{code}/acknowledge")
    people.sends(who, f"/objections/{code}/decide", outcome=outcome, answer="经查属实。")
    visits(works)


def two_objections(works: Works, kind: str, first: str, second: str, outcome: str) -> str:
    """The first is upheld; the second was rejected and waits on appeal."""
    upheld_code, appealed_code = file_objection(works, first, kind), file_objection(works, second, kind)
    decide_objection(works, appealed_code, "rejected")
    visits(works).sends(second, f"/objections/{appealed_code}/appeal", text="不同意")
    decide_objection(works, upheld_code, outcome)
    return appealed_code


@cached_state
def awarded_and_objected(works: Works, pages: ProjectPages, outcome: str = "substance") -> str:
    works.born().registered().procuring().quoted(contractor1=16_000, contractor2=16_500, contractor3=17_000)
    pages.press("officer", "/award", contractor=get_contractor(works, 1).id, reason="最低")
    return two_objections(works, "E1", "contractor2", "contractor3", outcome)


@pytest.mark.parametrize("outcome", ["substance", "fact"])
def test_late_objection_to_first_award_leaves_next_award_intact(
    works: Works, pages: ProjectPages, outcome: str
) -> None:
    late = awarded_and_objected(works, pages)
    pages.press("officer", "/award", contractor=get_contractor(works, 2).id, reason="次低")
    decide_objection(works, late, outcome)
    assert "青禾2号工程有限公司中选" in pages.read("", "/procurement")
    assert log_queries.next_number(works.code, "E1") == 3
    works.pass_days(14)
    assert pages.waits() == ["contract"]


@pytest.mark.parametrize("again", [True, False])
def test_late_procedural_objection_voids_its_own_invitation(
    works: Works, pages: ProjectPages, again: bool
) -> None:
    late = awarded_and_objected(works, pages)
    if again:
        pages.press("officer", "/award", contractor=get_contractor(works, 2).id, reason="次低")
    decide_objection(works, late, "procedure")
    assert "本次邀请的报价已作废" in pages.read("", "/procurement")
    assert (award_queries.award(works.project.id), pages.waits()) == (None, ["award"])


def test_late_procedural_objection_leaves_next_invitation_intact(works: Works, pages: ProjectPages) -> None:
    late = awarded_and_objected(works, pages)
    pages.press("officer", "/reinvite")
    decide_objection(works, late, "procedure")
    assert "正在邀请报价" in pages.read("", "/procurement")


def test_late_objection_cancels_award_whose_notice_was_corrected(works: Works, pages: ProjectPages) -> None:
    decide_objection(works, awarded_and_objected(works, pages, "fact"), "substance")
    works.pass_days(14)
    assert (award_queries.award(works.project.id), pages.waits()) == (None, ["award"])


def test_late_objection_cancels_suspension_whose_notice_was_corrected(
    works: Works, pages: ProjectPages
) -> None:
    start_third_party_repair(pages)
    decide_objection(works, two_objections(works, "E7", "resident11", "contractor1", "fact"), "substance")
    works.pass_days(20)
    assert "异议成立，不予暂停" in visits(works).sees("", f"/contractors/{credit(1)}")
    assert contractor_queries.suspended_until(get_contractor(works, 1).id, works.now) is None


def test_late_objection_leaves_next_variation_on_notice(works: Works, pages: ProjectPages) -> None:
    def noticed(yuan: int) -> None:
        pages.vary(yuan)
        pages.carried()
        with begin_write() as now:
            variation_actions.confirm_variation(works.as_("officer"), works.project, now)

    works.to_execution()
    noticed(2_000)
    late = two_objections(works, "E6", "resident11", "resident12", "substance")
    noticed(1_800)
    decide_objection(works, late, "substance")
    assert [variation.state for variation in queries.variations(works.project.id)] == ["void", "noticed"]


def test_late_objection_leaves_next_acceptance_intact(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1, 2).accepted()
    late = two_objections(works, "E3", "resident11", "resident12", "procedure")
    works.looked_at()
    with begin_write() as now:
        acceptance_actions.accept(works.as_("officer"), works.project, works.hand_over(), now)
    decide_objection(works, late, "procedure")
    assert works.project.state == "accepted"


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("outcome", "state", "agreed"),
    [("fact", "settling", True), ("substance", "rectifying", False), ("procedure", "acceptance", True)],
)
def test_written_objection_found_during_settlement_still_takes_effect(
    works: Works, pages: ProjectPages, outcome: str, state: str, agreed: bool
) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    works.accepted().paid("milestone", 7_000, 2).pass_days(14)
    if agreed:
        pages.press("contractor1", "/account/agree")
    people = Objecting(works)
    people.decides(people.takes_up(people.letter(latest_notice(works.project, "E3"), "procedure")), outcome)
    assert works.project.state == state
    if state != "settling":
        assert not {"settle", "reply_account"} & set(pages.waits())
        works.accepted()
    works.pass_days(14)
    if not agreed:
        pages.press("contractor1", "/account/agree")
    assert pages.waits() == ["settle"]
    with begin_write() as now:
        settlement_actions.settle(works.as_("finance"), works.project, "账目核对一致", now)
    assert works.project.state == "settled"


@pytest.mark.parametrize("days", [10, -10])
def test_contract_deadline_cannot_change_after_overturned_acceptance(
    works: Works, pages: ProjectPages, days: int
) -> None:
    works.to_execution().pass_days(70)
    works.verified(1, 2).accepted()
    decide_objection(works, file_objection(works, "resident11", "E3"), "substance")
    assert works.project.state == "rectifying"
    last = queries.milestone(works.project.id, 2)
    typed = {"milestone": last.id, "direction": "same", "reason": "整改要时间"}
    assert pages.press("contractor1", "/vary", 422, days=str(days), **typed).refusal == "days_fixed"
    assert queries.open_variation(works.project.id) is None


def test_officer_who_only_rejected_objection_can_decide_account_dispute(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1).accepted()
    code = file_objection(works, "resident11", "E3")
    decide_objection(works, code, "rejected")
    visits(works).sends("resident11", f"/objections/{code}/appeal", text="不同意")
    decide_objection(works, code, "rejected")
    works.pass_days(14)
    pages.press("contractor1", "/account/dispute", work="少算了一项")
    pages.press("officer", "/account/answer", work="没有少算")
    pages.press("contractor1", "/account/insist", text="有签证单")
    assert "/account/decide" in pages.opens("district", "/account").html
    assert "decide_account" in [row.what for row in list_project_tasks(works.as_("officer2"))]
    pages.press("officer2", "/account/decide", how="decision", text="照旧")


def test_late_objection_does_not_cancel_award_after_contract_signing(
    works: Works, pages: ProjectPages
) -> None:
    works.born().registered().procuring().quoted()
    pages.press("officer", "/award", contractor=get_contractor(works, 1).id, reason="最低")
    first = latest_notice(works.project, "E1")
    decide_objection(works, file_objection(works, "contractor2", "E1"), "fact")
    works.pass_days(14)
    works.contracted().executing()
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "project", works.project.id, first, "substance", works.as_("officer2"), now
        )
    assert award_queries.award(works.project.id) is not None
    assert "award" not in pages.waits()


@pytest.mark.parametrize("waited", [False, True])
def test_contract_can_be_signed_after_late_correction_notice_ends(
    works: Works, pages: ProjectPages, waited: bool
) -> None:
    """An earlier release `waited` for the contract all the while."""
    works.born().registered().procuring().quoted().awarded()
    people = Objecting(works)
    people.decides(people.takes_up(people.letter(latest_notice(works.project, "E1"), "procedure")), "fact")
    assert pages.waits() == []
    if waited:
        with begin_write() as now:
            task_actions.open_task(works.project, "contract", "officer", now)
    works.pass_days(14)
    assert pages.waits() == ["contract"]
    pages.press("officer", "/contract")


def list_effective_notices(works: Works, kind: str) -> list[int]:
    """The numbers of the notices of a kind whose gate opened."""
    posted = [notice for notice in log_queries.of_subject(works.project.id) if notice.kind == kind]
    return [notice.number for notice in posted if log_queries.subjects(notice.id)[0].released_at]


def test_correction_notice_of_cancelled_award_never_takes_effect(works: Works, pages: ProjectPages) -> None:
    decide_objection(works, awarded_and_objected(works, pages, "fact"), "substance")
    works.pass_days(30)
    assert list_effective_notices(works, "E1") == []


@pytest.mark.each_database
def test_suspension_notice_corrected_in_successor_log_takes_effect_once(
    works: Works, pages: ProjectPages
) -> None:
    start_third_party_repair(pages)
    late = two_objections(works, "E7", "resident11", "contractor1", "fact")
    with begin_write() as now:
        signing_actions.succeed(CLOCK_ACTOR, current_log(), "lost_key", None, "example.org", now)
    works.clock.forward(timedelta(minutes=1))
    people, at = Objecting(works), f"/objections/{late}"
    people.sends(people.handler(people.takes_up(at)), f"{at}/decide", outcome="fact", answer="日期也错了。")
    works.clock.forward(timedelta(days=30))
    tick(works.app)
    db.session.rollback()
    assert list_effective_notices(works, "E7") == [3]
    assert contractor_queries.suspended_until(get_contractor(works, 1).id, works.now)


@pytest.mark.each_database
def test_database_blocks_settlement_until_latest_acceptance_notice_ends(works: Works) -> None:
    works.to_execution().verified(1, 2).accepted()
    works.pass_days(14)
    people = Objecting(works)
    people.decides(
        people.takes_up(people.letter(latest_notice(works.project, "E3"), "procedure")), "procedure"
    )
    works.accepted()
    assert list_effective_notices(works, "E3") == [1]
    assert_sql_rejected("project_e3", "UPDATE project SET state = 'settling'")
