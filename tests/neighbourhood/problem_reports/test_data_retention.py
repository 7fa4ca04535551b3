"""Details of reporters without an account are retained no longer than a resident's."""

from __future__ import annotations

import pytest

from builders.problem_reports import Neighbourhood
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention.rules import KEPT
from micro_projects.neighbourhood.service_requests.actions import GuestReporter

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def test_guest_reporter_details_are_erased_three_years_after_report_ends(here: Neighbourhood) -> None:
    visits, stranger = Visits(here.app, here.clock), GuestReporter("李阿婆", "13800138000")
    ended, still_open = (here.trouble("太吵", "", stranger=stranger) for _ in range(2))
    resident = here.trouble("太吵")
    gone, kept, on_roll = (report.reporter_id for report in (ended, still_open, resident))
    for report in (ended, resident):
        here.answer(report, "worker1")
    visits.days(28)
    visits.days(14)
    assert here.read(ended).state == "silent"
    visits.days(KEPT.days - 1)
    assert people_queries.secret(gone, "contact") == "13800138000"
    visits.days(1)
    assert [people_queries.secret(gone, kind) for kind in ("name", "contact", "follow_code")] == [None] * 3
    assert people_queries.key_of(gone) is None
    assert people_queries.secret(kept, "contact") == "13800138000"
    assert people_queries.secret(on_roll, "name")
    assert "太吵" in visits.sees("", f"/matters/{ended.code}")
