"""No page says that a notice is running once it has ended."""

from datetime import timedelta

import pytest

from builders import papers
from builders.objections import latest_notice
from builders.page_navigation import Person

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_an_accepted_project_is_not_on_notice_three_weeks_after_its_notice_ended(approved):
    papers.record(approved, papers.paper(approved, "acceptance"))
    notice = latest_notice(approved.project, "E3")
    approved.clock.move_to(notice.ends_at + timedelta(days=19))
    approved.pass_days(1)
    reader, code = Person(approved.app, "worker1"), approved.code
    pages = (
        f"/notices/{notice.code}",
        f"/projects/{code}",
        f"/proposals/{code}",
        "/c/FT-LH",
        "/c/FT-LH/projects",
    )
    assert [path for path in pages if "公示中" in reader.open(path).text] == []
