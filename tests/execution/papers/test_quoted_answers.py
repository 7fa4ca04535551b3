"""A fault or a finding that repeats an objection's answer follows the correction of that answer."""

import pytest
from execution.on_screen.acceptance.test_acceptance import advance_to_acceptance

from builders import papers
from builders.corrections import CorrectionForms
from builders.objections import Objecting, latest_notice

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def assert_page_follows_the_answer(works, path, folder):
    visits, forms, notice = Objecting(works), CorrectionForms(works), latest_notice(works.project, "E3")
    visits.decides(visits.takes_up(visits.objects("resident02", notice, works.code)))
    old = "经查属实"
    assert old in forms.read(path).text
    for new in ("东侧扶手松动", "西侧扶手松动"):
        forms.correct("worker1", notice.code, "answer", {"answer": f"{new}。"})
        forms.confirm("finance", notice.code)
        page = forms.read(path).text
        assert (old in page, new in page) == (False, True)
        old = new
    forms.assert_sound(folder, works.code)


def test_fault_follows(works, tmp_path):
    advance_to_acceptance(works).accepted()
    assert_page_follows_the_answer(works, f"/projects/{works.code}/acceptance", tmp_path)


def test_finding_follows(approved, tmp_path):
    papers.record(approved, papers.paper(approved, "acceptance"))
    assert_page_follows_the_answer(approved, f"/findings/{approved.code}-F1", tmp_path)
