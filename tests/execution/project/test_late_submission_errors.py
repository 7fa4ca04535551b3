"""A late submission gets an accurate error and its text back."""

from __future__ import annotations

import pytest

from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.execution.project import queries
from micro_projects.web.preview import SEEN
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
WRITTEN = "地下发现燃气管线，要等燃气公司迁改"


@pytest.fixture
def visits(works: Works) -> Visits:
    return Visits(works.app, works.clock)


def test_stale_form_error_preserves_input(works: Works, visits: Visits) -> None:
    at = f"/projects/{works.to_execution().code}/replace"
    tab = visits.opens("officer", at)
    works.verified(1, 2).asked_to_accept()
    page = visits.presses("officer", tab, "/replace", 409, reason=WRITTEN, fault="nobody")
    assert read_refusal(page) == "wrong_state"
    assert WRITTEN in page.html
    assert "未保存" not in visits.sees("officer", at, 409)


def test_competing_variation_is_rejected_and_resubmission_is_idempotent(works: Works, visits: Visits) -> None:
    at = f"/projects/{works.to_execution().code}/vary"
    typed = {"milestone": queries.milestone(works.project.id, 2).id, "direction": "more", "amount": "100"}
    first, second = visits.opens("worker1", at), visits.opens("worker2", at)
    visits.browser("worker1").confirms = False
    shown = visits.presses("worker1", first, "/vary", reason="现场变化", **typed)
    sent = next(form for form in shown.forms if SEEN in form.offered).values
    led = visits.sends("worker1", at, **sent)
    page = visits.presses("worker2", second, "/vary", 409, reason=WRITTEN, **typed)
    assert read_refusal(page) == "variation_open"
    assert WRITTEN in page.html
    assert visits.sends("worker1", at, **sent) == led


def test_confirming_decided_variation_reports_none_pending(pages: ProjectPages, visits: Visits) -> None:
    at = f"/projects/{pages.works.to_execution().code}/variation"
    pages.vary(100)
    tab = visits.opens("officer", at)
    pages.press("officer", "/variation")
    assert read_refusal(visits.presses("officer", tab, "/variation", 404)) == "no_such_part"


def test_late_quotation_withdrawal_gets_accurate_error(works: Works, visits: Visits) -> None:
    works.born().registered().procuring().quoted(contractor1=16_000)
    page = visits.sends("contractor1", f"/projects/{works.code}/quote/withdraw", 409)
    assert "不能再撤回" in page
    assert "未受理" not in page


def test_unknown_contractor_gets_specific_404_message(works: Works, visits: Visits) -> None:
    assert visits.sees("", "/contractors/91440300000000000X", 404).refusal == "no_such_part"
