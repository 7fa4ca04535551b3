"""The contractor register: computed performance records and suspensions."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest

from builders import warranty
from builders.objections import Objecting
from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works, credit
from builders.visitors import Visits
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices.actions import confirm_letter_box
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import performance_records
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors import rules as contractor_rules
from micro_projects.execution.contractors.suspension_actions import suspend
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import award_queries, queries
from micro_projects.execution.project.termination import termination_actions
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.evaluations import rate_queries
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def replace_contractor(works: Works, *, fault: bool = True) -> None:
    works.to_execution().replaced("contractor" if fault else "nobody")


def reinvite_quotations(works: Works) -> None:
    with begin_write() as now:
        procurement_actions.reinvite(
            works.as_("officer"), works.project, "余下工作", now + timedelta(days=1), now
        )


def submit_quotation(works: Works) -> None:
    with begin_write() as now:
        procurement_actions.quote(works.as_("contractor1"), works.project, Money.yuan(9_000), 9, "", now)


def test_credit_code_checksum_is_validated() -> None:
    assert contractor_rules.is_credit_code("91110000802100433B")
    assert not contractor_rules.is_credit_code("91110000802100434B")
    assert not contractor_rules.is_credit_code("9111000080210043OB")


def test_credit_code_is_fixed_after_quoting(works: Works) -> None:
    """A suspension, a contract and what is paid follow the code: nobody hands them on, or leaves them behind."""
    works.born().registered(1)
    with begin_write() as now:
        contractor_actions.register_contractor(
            works.as_("contractor1"), works.firm(1, credit_code=credit(7)), now
        )
    works.procuring().quoted()
    with pytest.raises(Refused, match="code_fixed"):
        works.registered(1)
    with begin_write() as now:
        renamed = works.firm(1, credit_code=credit(7), name="青禾新名称工程有限公司")
        contractor_actions.register_contractor(works.as_("contractor1"), renamed, now)


def test_track_record_counts_contracts_and_late_steps(works: Works) -> None:
    works.to_execution().verified(1)
    works.pass_days(25)
    works.verified(2).accepted()
    contractor = award_queries.contractor(credit(1))
    record = performance_records.records([contractor.id])[contractor.id]
    assert (record.contracts, record.steps, record.late, record.on_time) == (1, 3, 1, 66)
    assert performance_records.records([contractor.id, 999]).keys() == {contractor.id}


def test_contractor_replaced_for_fault_is_suspended_for_a_year(works: Works, client: Client) -> None:
    replace_contractor(works)
    reinvite_quotations(works)
    submit_quotation(works)  # the notice runs: nothing holds it yet
    works.opened().pass_days(14)
    reinvite_quotations(works)
    with pytest.raises(Refused, match="suspended"):
        submit_quotation(works)
    page = client.get(f"/contractors/{credit(1)}").get_data(as_text=True)
    assert "暂停中" in page
    assert "停工四十天" in page
    assert "暂停承接" in client.get("/contractors?q=青禾1").get_data(as_text=True)
    works.pass_days(366)
    assert "已恢复" in client.get(f"/contractors/{credit(1)}").get_data(as_text=True)


def test_no_fault_replacement_posts_no_suspension_notice(works: Works) -> None:
    replace_contractor(works, fault=False)
    assert log_queries.newest(works.project.id, "E7") is None


def test_upheld_objection_cancels_suspension(works: Works, client: Client) -> None:
    replace_contractor(works)
    newest = log_queries.newest(works.project.id, "E7")
    assert newest is not None
    with begin_write() as now:
        submission = ObjectionInput(works.project.ref, "停工是因为小区停电，不是我们的原因。")
        objection = objection_actions.file_objection(works.as_("contractor1"), newest[0], submission, now)
    assert objection.handler_id == works.as_("officer2").id  # the officer who replaced it took part
    with begin_write() as now:
        objection_decision_actions.acknowledge(works.as_("officer2"), objection, now)
    with begin_write() as now:
        objection_decision_actions.decide(
            works.as_("officer2"), objection, "substance", "供电部门证明属实。", now
        )
    works.pass_days(14)
    reinvite_quotations(works)
    submit_quotation(works)
    assert "异议成立，不予暂停" in client.get(f"/contractors/{credit(1)}").get_data(as_text=True)


def test_repeated_false_evidence_posts_one_suspension_notice(works: Works) -> None:
    works.to_execution()
    for number in (1, 2):
        works.delivered(number)
        milestone = queries.milestone(works.project.id, number)
        with begin_write() as now:
            inspection_args = (False, "照片是另一个小区的", now)
            milestone_actions.inspect(
                works.as_(SUPERVISOR), works.project, milestone, *inspection_args, untrue=True
            )
    contractor = award_queries.contractor(credit(1))
    assert contractor_queries.suspensions(contractor.id) == []  # an inspector alone suspends nobody
    warranty.suspend_heard(works)
    (suspension, _, notice) = contractor_queries.suspensions(contractor.id)[0]
    assert (suspension.ground, notice.kind) == ("false_evidence", "E7")
    assert len(contractor_queries.suspensions(contractor.id)) == 1


def overturn_suspension(works: Works) -> None:
    """The firm objects to its newest notice, and is found right."""
    visits = Objecting(works)
    notice = [candidate for candidate in log_queries.of_subject(works.project.id) if candidate.kind == "E7"][
        -1
    ]
    with begin_write() as now:
        submission = ObjectionInput(works.project.ref, "不是我们的原因。")
        objection = objection_actions.file_objection(works.as_("contractor1"), notice, submission, now)
    visits.decides(visits.takes_up(f"/objections/{objection.code}"), "substance")


def list_suspension_states() -> list[str]:
    """Of the first firm's suspensions, the newest first."""
    return [
        suspension.state
        for suspension, _, _ in contractor_queries.suspensions(award_queries.contractor(credit(1)).id)
    ]


@pytest.mark.each_database
def test_cleared_contractor_can_be_suspended_for_new_false_evidence(works: Works) -> None:
    def report_false_evidence() -> None:
        works.delivered(1)
        milestone = queries.milestone(works.project.id, 1)
        with begin_write() as now:
            inspection_args = (False, "照片是另一个小区的", now)
            milestone_actions.inspect(
                works.as_(SUPERVISOR), works.project, milestone, *inspection_args, untrue=True
            )
        warranty.suspend_heard(works)

    works.to_execution()
    report_false_evidence()
    overturn_suspension(works)
    report_false_evidence()
    report_false_evidence()
    assert list_suspension_states() == ["noticed", "void"]
    works.pass_days(14)
    assert list_suspension_states() == ["imposed", "void"]
    columns = "contractor_id, project_id, ground, text, notice_id, state_since"
    again = f"SELECT {columns}, 'noticed' FROM suspension WHERE state = 'void'"
    assert_sql_rejected("uq_suspension_once|UNIQUE", f"INSERT INTO suspension ({columns}, state) {again}")


def test_cleared_contractor_gets_suspension_notice_only_for_new_defect(works: Works) -> None:
    warranty.finish_project(works)
    Visits(works.app, works.clock).sends(
        "resident10", f"/matters/new?about={works.code}", topic="work", text="椅背断裂"
    )
    works.pass_days(20)
    warranty.suspend_heard(works)
    overturn_suspension(works)
    works.pass_days(20)
    warranty.assign_repair(ProjectPages(works), 2, 100)
    warranty.suspend_heard(works)
    assert list_suspension_states() == ["void"]
    warranty.leave_defect_unrepaired(works, "resident11", "扶手松动")
    warranty.suspend_heard(works)
    assert list_suspension_states() == ["noticed", "void"]


def test_reopened_finding_does_not_cause_new_suspension(works: Works) -> None:
    warranty.finish_project(works)
    with begin_write() as now:
        defect = finding_actions.raise_finding(
            works.as_("affairs"), works.project.subject, "defect", "断了", now
        )
        suspend(works.as_("officer"), works.project, "defect", "到期没有修好。", now)
    overturn_suspension(works)
    works.pass_days(1)
    with begin_write() as now:
        finding_actions.answer(works.as_("contractor1"), defect, "已经修好", now)
    with begin_write() as now:
        finding_actions.send_back(works.as_("affairs"), defect, "还是断的", now)
    works.pass_days(20)
    warranty.assign_repair(ProjectPages(works), 2, 100)
    warranty.suspend_heard(works)
    assert list_suspension_states() == ["void"]
    with begin_write() as now:
        finding_actions.raise_finding(works.as_("affairs"), works.project.subject, "defect", "扶手松动", now)
    works.pass_days(20)
    warranty.assign_repair(ProjectPages(works), 2, 100)
    warranty.suspend_heard(works)
    assert list_suspension_states() == ["noticed", "void"]


def test_second_suspension_notice_does_not_delay_first(works: Works) -> None:
    works.to_execution()
    for ground in ("false_evidence", "replaced"):
        with begin_write() as now:
            suspend(works.as_("officer"), works.project, ground, "经查属实。", now)
    works.pass_days(21)
    suspensions = contractor_queries.suspensions(award_queries.contractor(credit(1)).id)
    assert [suspension.state for suspension, _, _ in suspensions] == ["imposed", "imposed"]


@pytest.mark.each_database
def test_written_objection_deadline_is_per_suspension(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        for ground in ("false_evidence", "replaced"):
            suspend(works.as_("officer"), works.project, ground, "经查属实。", now)
    first, second = log_queries.of_subject(works.project.id)[-2:]
    works.clock.forward(second.gate_confirmed_at - works.clock.now())
    with begin_write() as now:
        confirm_letter_box(works.as_("worker2"), second, now)
    works.pass_days(0)
    visits = Objecting(works)
    visits.letter(second, works.project.code, 409)
    visits.letter(first, works.project.code)


def test_written_objection_is_accepted_while_correction_is_posted(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        for ground in ("false_evidence", "replaced"):
            suspend(works.as_("officer"), works.project, ground, "经查属实。", now)
    first, second = log_queries.of_subject(works.project.id)[-2:]
    visits = Objecting(works)
    visits.decides(visits.takes_up(visits.objects("resident11", first, "procedure")), "fact")
    works.clock.forward(second.gate_confirmed_at - works.clock.now())
    with begin_write() as now:
        confirm_letter_box(works.as_("worker2"), second, now)
    works.pass_days(0)
    visits.sends("worker2", visits.letter(first, works.project.code) + "/withdraw")
    works.pass_days(14)
    visits.letter(first, works.project.code, 409)


@pytest.mark.each_database
def test_database_protects_suspension_and_rejects_suspended_bidder(works: Works) -> None:
    replace_contractor(works)
    imposed = "UPDATE suspension SET state = 'imposed', begins_at = :at, ends_at = :end"
    at, end = works.now, works.now + timedelta(days=300)
    when = {"at": f"{at:%Y-%m-%d %H:%M:%S.%f}", "end": f"{end:%Y-%m-%d %H:%M:%S.%f}"}
    assert_sql_rejected("suspension_e7", imposed, **when)
    assert_sql_rejected("suspension_fixed", "UPDATE suspension SET ground = 'defect'")
    assert_sql_rejected("suspension_no_delete", "DELETE FROM suspension")
    works.pass_days(14)
    assert_sql_rejected("suspension_fixed", "UPDATE suspension SET ends_at = begins_at")
    reinvite_quotations(works)
    assert_sql_rejected(
        "quotation_suspended",
        "INSERT INTO quotation (procurement_id, contractor_id, receipt, sealed, at) SELECT "
        "(SELECT MAX(id) FROM procurement), contractor_id, 'x', :sealed, :at FROM suspension",
        sealed=b"x",
        at=f"{works.now:%Y-%m-%d %H:%M:%S.%f}",
    )


@pytest.mark.each_database
def test_track_record_counts_overdue_step_of_terminated_project_as_late(works: Works) -> None:
    works.to_execution().terminating().pass_days(12)
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    contractor = award_queries.contractor(credit(1))
    record = performance_records.records([contractor.id])[contractor.id]
    assert (record.steps, record.late) == (1, 1)  # the first milestone was overdue


def get_track_record() -> contractor_rules.PerformanceRecord:
    contractor = award_queries.contractor(credit(1))
    return performance_records.records([contractor.id])[contractor.id]


def test_unfinished_overdue_steps_lower_on_time_rate(works: Works, client: Client) -> None:
    works.to_execution().verified(1)
    assert get_track_record().on_time == 100
    works.pass_days(70)
    assert "33%的节点和验收按时提交" in client.get(f"/contractors/{credit(1)}").text
    works.verified(2).accepted()
    assert (get_track_record().steps, get_track_record().late) == (3, 2)


def test_termination_response_does_not_count_as_on_time_step(works: Works, client: Client) -> None:
    works.to_execution().terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    page = client.get(f"/contractors/{credit(1)}").text
    assert "按时提交" not in page
    assert re.search(r"提前终止的合同</dt>\s*<dd[^>]*>\s*1\b", page)


def test_track_record_and_satisfaction_rates_count_same_answers(works: Works) -> None:
    works.registered(1).born().to_the_end().evaluating().answered(8, 2)
    works.pass_days(15)
    works.pass_days(300)
    for _ in range(20):
        if not works.lots():
            works.pass_days(5)
    works.evaluating().answered(5, 5)
    works.pass_days(15)
    (rate,) = rate_queries.rates("contractor")
    assert (rate.answers, rate.yes, rate.asked_again) == (10, 8, 1)
    assert (get_track_record().answers, get_track_record().fixed) == (10, 80)


@pytest.mark.each_database
def test_contractor_search_is_case_insensitive(works: Works, client: Client) -> None:
    with begin_write() as now:
        contractor_actions.register_contractor(
            works.as_("contractor4"), works.firm(4, name="青禾LED照明公司"), now
        )
    assert "青禾LED照明公司" in client.get("/contractors?q=led").text
