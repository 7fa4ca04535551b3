"""A project that an upheld objection to E3 sends back while its account is drafted."""

from __future__ import annotations

import io
import json
from pathlib import Path

import pytest
import sqlalchemy as sa

from builders.objections import Objecting, latest_notice
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.warranty import get_contractor
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.task_queries import is_wanted
from micro_projects.execution import integrity
from micro_projects.execution.contractors import performance_records
from micro_projects.execution.money.funds import integrity as funds_integrity
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.settlement import reply_actions
from micro_projects.execution.project import queries
from micro_projects.execution.project.models import ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from micro_projects.web.transactions import begin_write
from support.leads import load_projects

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def advance_to_draft_account(works: Works) -> Works:
    """Ten days late, which costs ¥80; the rest is paid."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).pass_days(70)
    works.verified(2).accepted().paid("milestone", 6_920, 2).pass_days(14)
    return works


def uphold_acceptance_objection(works: Works, outcome: str = "substance") -> None:
    people = Objecting(works)
    people.decides(people.takes_up(people.letter(latest_notice(works.project, "E3"), "procedure")), outcome)


def assert_records_verify(works: Works, folder: Path) -> None:
    works.pass_days(1)
    assert [found for check in (*integrity.CHECKS, *funds_integrity.CHECKS) for found in check()] == []
    year, output = folder / "year.zip", io.StringIO()
    year.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(year), "--json", "--lang", "en"], output, io.StringIO()) == 3
    assert json.loads(output.getvalue())["findings"] == []


def test_draft_account_pauses_and_keeps_original_penalty(
    works: Works, pages: ProjectPages, tmp_path: Path
) -> None:
    uphold_acceptance_objection(advance_to_draft_account(works))
    with pytest.raises(Refused, match="wrong_state"), begin_write() as now:
        reply_actions.dispute(works.as_("contractor1"), works.project, {"delay": "有五天停电"}, now)
    works.pass_days(30)
    account = pages.read("contractor1", "/account")
    assert "重新验收的公示期满后，继续核对" in account
    assert "待承接单位核对" not in account
    works.accepted().settled()
    assert funds_queries.total(works.project.id, "penalty") == Money.yuan(80)
    assert_records_verify(works, tmp_path)


def test_termination_after_overturned_acceptance_voids_draft_account(
    works: Works, pages: ProjectPages, tmp_path: Path
) -> None:
    uphold_acceptance_objection(advance_to_draft_account(works))
    works.terminating().paid("milestone", 80, 2, "rest")
    pages.press("officer", "/terminate")
    assert_records_verify(works, tmp_path)
    account = pages.read("", "/account")
    assert "决算草案不再有效" in account
    assert "待承接单位核对" not in account


def test_retention_is_not_payable_until_work_is_accepted_again(works: Works, pages: ProjectPages) -> None:
    uphold_acceptance_objection(advance_to_draft_account(works))
    works.pass_days(370)
    with pytest.raises(Refused, match="not_payable"):
        works.requested("retention", 200)
    assert "质保期已满" not in pages.letters("contractor1")
    assert "验收被退回" in pages.read("", "/warranty")
    works.accepted().settled().pass_days(370)
    assert "质保期已满" in pages.letters("contractor1")
    works.paid("retention", 200)


def test_meeting_before_overturned_acceptance_can_still_resolve_dispute(
    works: Works, pages: ProjectPages
) -> None:
    advance_to_draft_account(works)
    pages.press("contractor1", "/account/dispute", delay="有五天停电")
    pages.press("officer", "/account/answer", delay="没有停电")
    pages.press("contractor1", "/account/insist", text="有证明")
    met = works.today()
    uphold_acceptance_objection(works, "procedure")
    works.accepted().pass_days(14)
    notifications = pages.letters("district")
    assert "如为裁定，则不记录此日期" in pages.read("district", "/account/decide")
    pages.press("district", "/account/decide", how="meeting", met_on=met.isoformat(), text="照旧")
    assert pages.waits() == ["settle"]
    assert "请您在" in notifications  # the second officer took part by upholding the objection


def test_overturned_acceptance_counts_as_failed_in_track_record(works: Works) -> None:
    uphold_acceptance_objection(advance_to_draft_account(works))
    works.accepted()
    assert performance_records.records([get_contractor(works, 1).id])[get_contractor(works, 1).id].failed == 1
    assert [project.failed for project in load_projects([place_queries.place("FT-LH").path], {})] == [1]


def test_no_progress_reports_for_months_spent_accepted(works: Works) -> None:
    def months() -> int:
        return db.session.scalar(sa.select(sa.func.count()).where(Notice.kind == "E2")) or 0

    advance_to_draft_account(works).pass_days(62)
    before = months()
    uphold_acceptance_objection(works)
    works.pass_days(0.01)
    assert months() == before
    works.pass_days(31)
    assert months() > before


def test_settlement_is_not_overdue_while_corrected_notice_is_posted(
    works: Works, pages: ProjectPages
) -> None:
    advance_to_draft_account(works)
    pages.press("contractor1", "/account/agree")
    uphold_acceptance_objection(works, "fact")
    assert pages.waits() == []
    assert "下一步待公示生效" in pages.read("finance")
    works.pass_days(14)
    (wait,) = queries.list_open_tasks(works.project.id)
    assert (wait.what, wait.overdue_at) == ("settle", None)
    pages.press("finance", "/settle", text="账目核对一致")


def test_termination_cancels_evaluation_draw(works: Works, pages: ProjectPages) -> None:
    uphold_acceptance_objection(advance_to_draft_account(works))
    (draw,) = works.lots()
    assert is_wanted(draw)
    assert "此为最早日期" in pages.read("", "/evaluation")
    works.terminating().paid("milestone", 80, 2, "rest")
    pages.press("officer", "/terminate")
    assert not is_wanted(draw)
    page = pages.read("", "/evaluation")
    assert "项目已经终止，不再评价" in page
    assert "等待公开号码" not in page
    assert "/evaluation" not in pages.opens("").html


@pytest.mark.each_database
def test_settlement_is_not_overdue_during_objection(works: Works, pages: ProjectPages) -> None:
    def settling() -> ProjectTask:
        (wait,) = queries.list_open_tasks(works.project.id)
        return wait

    advance_to_draft_account(works)
    pages.press("contractor1", "/account/agree")
    works.pass_days((settling().due_at - works.now).days - 1)
    people = Objecting(works)
    at = people.takes_up(people.letter(latest_notice(works.project, "E3"), "procedure"))
    assert settling().due_at is None
    works.pass_days(3)
    assert settling().overdue_at is None
    assert "尚有异议未办结" in pages.read("finance")
    people.decides(at, "rejected")
    works.pass_days(14)
    assert settling().overdue_at is None
    assert "尚有异议未办结" not in pages.read("finance")
    works.pass_days(45)
    assert settling().overdue_at is not None


def test_overturned_acceptance_clears_in_use_date_and_warranty(works: Works, pages: ProjectPages) -> None:
    uphold_acceptance_objection(advance_to_draft_account(works))
    assert works.project.in_use_on is None
    assert queries.acceptance(works.project.id).in_use_on is None
    assert "尚未验收移交" in pages.read("", "/warranty")
    works.terminating().paid("milestone", 80, 2, "rest")
    pages.press("officer", "/terminate")
    assert "不设质保期" in pages.read("", "/warranty")
