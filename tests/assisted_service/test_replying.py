"""A resident who reported a problem in person can confirm its solution in person."""

from __future__ import annotations

import pytest
from lxml import html

from builders.problem_reports import Neighbourhood
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import actions as roll_actions
from micro_projects.community.people.roll.resident_actions import Details, add_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


@pytest.fixture
def here(inside, clock, founded) -> Neighbourhood:
    return Neighbourhood(inside, clock, founded).listed()


@pytest.fixture
def visits(here: Neighbourhood) -> Visits:
    return Visits(here.app, here.clock)


@pytest.fixture
def entry(here: Neighbourhood) -> RollEntry:
    """On the roll, without an account."""
    with begin_write() as now:
        return add_resident(
            here.as_("worker1"),
            place_queries.place("FT-LH"),
            Details("张阿婆", "E12345678", "", "9-101"),
            now,
        )


@pytest.mark.each_database
def test_uninvolved_worker_enters_residents_reply(
    here: Neighbourhood, visits: Visits, entry: RollEntry
) -> None:
    counter, person = f"/c/FT-LH/counter/{entry.code}", entry.person_id
    form = visits.opens("worker1", counter).link("/c/FT-LH/matters/new?resident=")
    at = visits.presses("worker1", form, "/matters/new", text="井盖缺失").path
    db.session.rollback()
    service_request = here.answer(queries.by_code(at.rpartition("/")[2]), "worker1")
    hers = visits.opens("worker2", counter).link(at)
    own = visits.opens("worker1", hers)
    assert "请由未经办该事项的工作人员" in own.text
    assert not any(page_form.action.endswith("/reply") for page_form in own.forms)
    visits.sends("worker1", f"{at}/reply", 403, solved="yes", resident=entry.code)
    for who in ("", "resident05", "admin", "officer"):
        visits.sends(who, f"{at}/reply", 403, solved="yes", resident=entry.code)
    page = visits.presses("worker2", hers, "/reply", 422, solved="no", text="")
    visits.presses("worker2", page, "/reply", solved="no", text="还是没有盖")
    assert "还是没有盖" in visits.sees("", at)
    here.answer(here.read(service_request), "worker1")
    visits.presses("worker2", hers, "/reply", solved="yes")
    assert here.read(service_request).state == "solved"
    line = db.session.scalars(db.select(AuditEntry).filter_by(act="matter.confirm")).one()
    assert (line.person_id, line.on_behalf_of) == (here.as_("worker2").id, person)


def test_reply_for_departed_resident_is_refused(
    here: Neighbourhood, visits: Visits, entry: RollEntry
) -> None:
    service_request = here.answer(here.trouble("井盖缺失", "worker1", resident=entry), "worker1")
    page = visits.opens("worker2", f"/matters/{service_request.code}?resident={entry.code}")
    with begin_write() as now:
        roll_actions.remove_from_roll(
            here.as_("worker1"), place_queries.place("FT-LH"), entry, "迁出本社区", now
        )
    visits.presses("worker2", page, "/reply", 403, solved="yes")


def test_counter_hides_self_submitted_reports(here: Neighbourhood, visits: Visits) -> None:
    service_request = here.answer(here.trouble("井盖缺失"), "worker1")
    entry = people_queries.entry_of(service_request.reporter_id)
    assert entry is not None
    assert service_request.code not in visits.opens("worker2", f"/c/FT-LH/counter/{entry.code}").html
    assert visits.sees("worker2", f"/matters/{service_request.code}?resident={entry.code}") == visits.sees(
        "worker2", f"/matters/{service_request.code}"
    )
    visits.sends("worker2", f"/matters/{service_request.code}/reply", 403, solved="yes", resident=entry.code)


def test_grid_worker_is_not_shown_counter_link(here: Neighbourhood) -> None:
    visits = Visits(here.app, here.clock)

    def is_offered(who: str) -> bool:
        """Look on the first page of each entry of the staff menu, which has the entry's tabs."""
        entries = html.fromstring(visits.opens(who, "/desk").html).xpath("//nav[@class='nav']//a/@href")
        return any(
            'href="/counter"' in visits.browser(who).get(url, follow_redirects=True).text for url in entries
        )

    assert [is_offered(who) for who in ("resident40", "worker1")] == [False, True]
