"""A project's day of approval is the real one, however late it was typed."""

from datetime import timedelta

import pytest
from cycles.test_simplified_rounds import select_small_beside_large

from builders import papers
from builders.corrections import CorrectionForms
from builders.objections import latest_notice
from builders.page_navigation import Person
from builders.projects import Works
from builders.simplified import Batch
from micro_projects.proposals.screening.decision_actions import Ruling, decide
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_papers_follow_the_real_day_of_approval_and_its_correction(inside, clock, founded, tmp_path):
    batch = Batch(inside, clock, founded)
    proposal, _large = select_small_beside_large(batch)
    batch.clear_notice(proposal, "D3")
    first_day = latest_notice(proposal, "D3").ends_at.astimezone(ZONE).date()
    batch.go_to(batch.now + timedelta(days=7))
    with begin_write() as now:
        decide(batch.as_("officer"), proposal, Ruling(True, "1号", first_day + timedelta(days=2), ""), now)
    works = Works(inside, clock, founded)
    works.cycle_id, works.code = batch.cycle_id, proposal.code
    days = (first_day + timedelta(days=number) for number in (1, 3))
    papers.record(works, *(papers.paper(works, "payment", day, 500) for day in days))

    def count_early():
        return sum("before_approval" in codes for codes in papers.load_marks([works.project.id]).values())

    assert count_early() == 1
    forms = CorrectionForms(works)
    forms.correct("officer", works.code, "decision", {"meeting_on": str(first_day)})
    forms.confirm("worker1", works.code)
    assert count_early() == 0
    assert "已逾期" not in Person(inside, "worker1").open(f"/projects/{works.code}").text
    forms.assert_sound(tmp_path)
