"""A finding counts against a contractor only for a defect that it was responsible for repairing."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.warranty import assign_repair, finish_project, get_contractor
from micro_projects.execution.contractors import performance_records
from micro_projects.execution.project.warranty import actions
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works
    from micro_projects.supervision.oversight.models import Finding

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def raise_finding(works: Works, severity: str = "defect", payment: int | None = None) -> Finding:
    with begin_write() as now:
        about = works.project.subject
        return finding_actions.raise_finding(
            works.as_("affairs"), about, severity, "不对", now, payment=payment
        )


def get_repair_refusal_code(works: Works, finding: Finding) -> str:
    repair_args = (finding.id, get_contractor(works, 2), Money.yuan(10), "催了三次")
    with pytest.raises(Refused) as caught, begin_write() as now:
        actions.order_repair(works.as_("officer"), works.project, *repair_args, now)
    return caught.value.refusal.code


def test_findings_count_against_contractor_active_at_the_time(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    earlier = [raise_finding(works), raise_finding(works)]
    works.pass_days(1)
    works.replaced()
    pages.next_firm("contractor2", 10_000)
    raise_finding(works)
    first_id, second_id = (get_contractor(works, n).id for n in (1, 2))
    steps = performance_records.records([second_id])[second_id].steps
    pages.press("finance", "/reclaim")
    counted = performance_records.records([first_id, second_id])
    assert (counted[first_id].findings, counted[second_id].findings) == (len(earlier), 1)
    assert counted[second_id].steps == steps


def test_only_work_defects_qualify_for_third_party_repair(works: Works, pages: ProjectPages) -> None:
    finish_project(works)
    others = [raise_finding(works, "note"), raise_finding(works, payment=1)]
    works.pass_days(20)
    page = pages.opens("officer", "/warranty")
    assert "尚有2件未办结" in page.text
    assert "前修复" not in page.text
    assert "/warranty/mend" not in page.html
    assert [get_repair_refusal_code(works, finding) for finding in others] == ["no_such_defect"] * 2


def test_rejected_answer_restarts_repair_deadline(works: Works, pages: ProjectPages) -> None:
    finish_project(works)
    defect = raise_finding(works)
    with begin_write() as now:
        finding_actions.answer(works.as_("contractor1"), defect, "已经修好", now)
    works.pass_days(20)
    assert get_repair_refusal_code(works, defect) == "no_such_defect"
    with begin_write() as now:
        finding_actions.send_back(works.as_("affairs"), defect, "还是松的", now)
    assert get_repair_refusal_code(works, defect) == "contractor_has_time"
    works.pass_days(20)
    assert "已交给青禾2号工程有限公司代修" in assign_repair(pages, 2, 100)


def test_repeated_answers_do_not_block_third_party_repair(works: Works, pages: ProjectPages) -> None:
    finish_project(works)
    defect = raise_finding(works)
    for _again in range(2):
        with begin_write() as now:
            finding_actions.answer(works.as_("contractor1"), defect, "已经修好", now)
        works.pass_days(20)
        with begin_write() as now:
            finding_actions.send_back(works.as_("affairs"), defect, "还是松的", now)
        assert get_repair_refusal_code(works, defect) == "contractor_has_time"
    works.pass_days(20)
    with begin_write() as now:
        finding_actions.answer(works.as_("contractor1"), defect, "已经修好", now)
        finding_actions.send_back(works.as_("affairs"), defect, "还是松的", now)
        finding_actions.answer(works.as_("contractor1"), defect, "已经修好", now)
    assert "/warranty/mend" in pages.opens("officer", "/warranty").html
    assert "已交给青禾2号工程有限公司代修" in assign_repair(pages, 2, 100)


def test_third_party_repair_is_refused_while_work_is_in_progress(works: Works) -> None:
    works.to_execution().verified(1).paid("milestone", 3_000, 1)
    defect = raise_finding(works)
    works.pass_days(20)
    assert get_repair_refusal_code(works, defect) == "no_such_defect"
