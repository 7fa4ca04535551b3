"""What a finding costs a firm: only its own, and only a defect of the work that it was its turn to mend."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from makers.warranty import finished, firm, given_to
from micro_projects.execution.ending import retention_actions
from micro_projects.execution.firms import records
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings import actions as findings
from micro_projects.web.acting import act

if TYPE_CHECKING:
    from makers.project_pages import ProjectPages
    from makers.projects import Works
    from micro_projects.supervision.oversight.models import Finding

pytestmark = pytest.mark.founded


def found(works: Works, severity: str = "defect", payment: int | None = None) -> Finding:
    with act() as now:
        about = works.project.subject
        return findings.raise_finding(works.as_("affairs"), about, severity, "不对", now, payment=payment)


def refusal(works: Works, finding: Finding) -> str:
    said = (finding.id, firm(works, 2), Money.yuan(10), "催了三次")
    with pytest.raises(Refused) as caught, act() as now:
        retention_actions.order_mending(works.as_("officer"), works.project, *said, now)
    return caught.value.refusal.code


def test_each_firm_answers_for_its_own_time(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    earlier = [found(works), found(works)]
    works.pass_days(1)
    works.replaced()
    pages.next_firm("contractor2", 10_000)
    found(works)
    one, other = (firm(works, n).id for n in (1, 2))
    steps = records.records([other])[other].steps
    pages.press("finance", "/reclaim")
    counted = records.records([one, other])
    assert (counted[one].findings, counted[other].findings) == (len(earlier), 1)
    assert counted[other].steps == steps
