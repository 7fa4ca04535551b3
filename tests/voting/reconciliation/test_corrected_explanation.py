"""The written explanation of a difference can be corrected, also once the round is counted."""

import pytest
from voting.reconciliation.test_differences import doctor, explain, vote_and_enter_paper

from builders.corrections import CorrectionForms
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def story(inside, clock, founded):
    return VotingScenario(inside, clock, founded)


@pytest.fixture
def explained(voting):
    a, b, _c = voting.codes
    vote_and_enter_paper(voting, [[a], [a, b]] * 10, 4, "1", 3)
    explain(voting, paper="一位居民把选票带走了。")
    voting.to(voting.clock.now())
    assert voting.round.state == "counted"
    return voting


def test_explanation_is_corrected_by_two_people(explained):
    forms, code = CorrectionForms(explained), explained.round.code
    path = f"/rounds/{code}/reconciliation"
    assert forms.read(forms.read(path, "worker1").link("/corrections/"), "worker1").link("/explanation/1")
    forms.correct("worker1", code, "explanation", {"explanation": "登记时多勾了一个名字。"})
    forms.confirm("officer", code)
    page = forms.read(path).text
    assert ("带走了" in page, "多勾了一个名字" in page, "查看更正记录" in page) == (False, True, True)
    assert doctor(explained) == []


def test_redacted_explanation_is_neither_shown_nor_offered_for_correction(explained):
    round_ = explained.round
    [entry] = (row for row in log_queries.entries_of(round_.ref) if row.kind == "round.explained")
    log = db.session.get_one(Log, entry.log_id)
    parts = [part.name for part in log_queries.parts(entry) if part.name.startswith("said")]
    with begin_write() as now:
        row = redaction_actions.request(
            explained.actor("officer"), entry, log, parts, "court", "一号判决", now
        )
        redaction_actions.confirm(explained.actor("district"), row, log, now)
    for path in (f"/rounds/{round_.code}/reconciliation", f"/corrections/{round_.code}/explanation/1"):
        assert "带走了" not in CorrectionForms(explained).read(path, "worker1").html
