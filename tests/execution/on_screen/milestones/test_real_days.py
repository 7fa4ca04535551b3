"""Work that is entered late counts from its real day, which its inspector confirms."""

from datetime import timedelta

import pytest

from builders.projects import SUPERVISOR
from builders.purchases import ProjectForms
from micro_projects.demo.visitor import Stuck
from micro_projects.execution.contractors import performance_records
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.project import queries

pytestmark = pytest.mark.founded


def test_inspector_can_only_move_a_claimed_day_later(works):
    forms = ProjectForms(works.to_execution())
    contract = queries.contract(works.project.id)
    due = queries.milestone(works.project.id, 1).due_on
    works.pass_days(15)
    for day in (contract.signed_on - timedelta(days=1), works.today() + timedelta(days=1)):
        with pytest.raises(Stuck, match="实际完成日期有误"):
            forms.submit("contractor1", "/milestones/1/deliver", text="已完成。", done_on=str(day))
    forms.submit("contractor1", "/milestones/1/deliver", text="已完成。", done_on=str(due))
    assert performance_records.records([contract.contractor_id])[contract.contractor_id].late == 0

    with pytest.raises(Stuck, match="实际完成日期有误"):
        forms.submit(SUPERVISOR, "/milestones/1/inspect", passed="yes", done_on=str(due - timedelta(days=1)))
    forms.submit(SUPERVISOR, "/milestones/1/inspect", passed="yes", done_on=str(due + timedelta(days=2)))
    forms.submit("worker1", "/milestones/1/verify", passed="yes")
    assert "逾期2天完成" in forms.open("", "/plan").text
    assert performance_records.records([contract.contractor_id])[contract.contractor_id].late == 1


def test_penalty_counts_the_real_days_of_delivery_and_rectification(works):
    forms = ProjectForms(works.to_execution().verified(1))
    contract = queries.contract(works.project.id)
    works.pass_days(70)
    forms.submit("contractor1", "/milestones/2/deliver", text="已完成。", done_on=str(contract.ends_on))
    works.inspected(2)
    forms.submit("worker1", "/milestones/2/verify", passed="yes")
    works.asked_to_accept()
    forms.submit("officer", "/acceptance/reject", number="0", text="螺丝松动。")
    rectified_on = works.today() + timedelta(days=1)
    works.pass_days(6)
    item = f"/acceptance/items/{works.items('failed')[0]}"
    forms.submit("contractor1", f"{item}/mend", text="已拧紧。", done_on=str(rectified_on))
    assert settlement_queries.delay(contract, works.now).days == 1
    forms.submit(SUPERVISOR, f"{item}/again", passed="yes", done_on=str(rectified_on + timedelta(days=1)))
    delay = settlement_queries.delay(contract, works.now)
    assert (delay.days, delay.entered_on) == (2, works.today())
    assert "录入）" in forms.open("", "/acceptance").text
