"""A large compliance report is reused for a few minutes, but not after a hiding or correction."""

import re
from datetime import timedelta

import pytest

from builders.corrections import CorrectionForms
from builders.projects import Works
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits import stored_results
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PAGE = "/reports/QH/2026/disclosures"


@pytest.mark.each_database
def test_large_report_is_reused_until_it_is_old_corrected_or_hidden(
    inside, clock, founded, client, monkeypatch
):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    forms = CorrectionForms(works.to_execution(amount=15_100))

    def read_time(minutes_later=1):
        clock.forward(timedelta(minutes=minutes_later))
        return re.search("数据截至(.+?)。", client.get(PAGE).text)[1]

    assert read_time() != read_time()  # a small report is always current
    monkeypatch.setattr(stored_results, "FROM_PROJECTS", 1)
    first = read_time()
    assert read_time(4) == first
    second = read_time()
    assert second != first

    forms.correct("officer", works.code, "contract", {"amount": "16000"})
    assert read_time() == second
    forms.confirm("finance", works.code)
    assert read_time() != second

    title = works.project.title
    assert title in client.get(PAGE).text
    with begin_write() as now:
        proposal = db.session.get_one(Proposal, works.project.proposal_id)
        mask_actions.hide("review", proposal, proposal.place_id, now)
    assert title not in client.get(PAGE).text
