"""A carried-over proposal keeps its photos, location and service request."""

from __future__ import annotations

from io import BytesIO

import pytest
from proposals.proposal.test_actions import _open_next_cycle

from builders.pictures import picture
from builders.problem_reports import Neighbourhood
from builders.visitors import Visits
from micro_projects.community.audit_trail.integrity import transitions
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.indicators import queries as indicator_queries
from micro_projects.proposals.locations import actions as location_actions
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.locations.rules import Location
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal import actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.queries import by_code
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NEW = "FT-LH-2027-001"


@pytest.fixture
def visits(here: Neighbourhood) -> Visits:
    return Visits(here.app, here.clock)


def defer_and_carry_over(here: Neighbourhood, old: Proposal) -> Visits:
    """Deferred, and brought into the next year by its author; everybody's browsers then."""
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision("proposal.advance", old.id, "defer", here.as_("moderator"), now)
    _open_next_cycle(here)
    later = Visits(here.app, here.clock)
    later.sends("resident01", f"/proposals/{old.code}/carry")
    later.days(0)
    return later


@pytest.mark.each_database
def test_carried_over_proposal_keeps_photos_and_location(here: Neighbourhood, visits: Visits) -> None:
    old = here.begin().deliberating()
    for shows in ("灯杆歪了", "晚上的路口"):
        photo = (BytesIO(picture()), "lamp.jpg")
        visits.sends("resident01", f"/proposals/{old.code}/photos", photo=photo, shows=shows)
    with begin_write() as now:
        location_actions.set_point(here.as_("worker1"), old, Location((114_503_000, 21_906_500)), now)
    later, new = defer_and_carry_over(here, old), by_code(NEW)
    assert [file.alt for _number, file in photo_queries.list_photos(new.id)] == ["灯杆歪了", "晚上的路口"]
    assert (
        later.browser("").get(f"/files/{photo_queries.list_photos(new.id)[0][1].token}/480").mimetype
        == "image/jpeg"
    )
    assert location_queries.by_codes([NEW])[NEW][2:] == (114_503_000, 21_906_500, "FT-LH-G1")
    later.sends("resident01", f"/proposals/{NEW}/photos/{photo_queries.list_photos(new.id)[0][0]}/remove")
    later.days(0)
    assert (len(photo_queries.list_photos(new.id)), len(photo_queries.list_photos(old.id))) == (1, 2)


def test_source_report_is_linked_to_carried_over_proposal(here: Neighbourhood, visits: Visits) -> None:
    report = here.begin().trouble()
    visits.sends("officer", f"/matters/{report.code}/price", **{"price-text": "两万多"})
    here.matter_code = here.read(report).code
    old = here.deliberating()
    later = defer_and_carry_over(here, old)
    if old.state == "deferred":
        with begin_write() as now:
            actions.lapse(CLOCK_ACTOR, old, now)
    report = here.read(report)
    assert (report.state, report.proposal_id) == ("proposed", by_code(NEW).id)
    assert f"/matters/{report.code}" in later.opens("", f"/proposals/{NEW}").html


@pytest.mark.parametrize(("answered", "state"), [(False, "proposed"), (True, "answered")])
def test_reopened_report_follows_carried_over_proposal_unless_answered(
    here: Neighbourhood, visits: Visits, answered: bool, state: str
) -> None:
    report = here.begin().trouble()
    visits.sends("officer", f"/matters/{report.code}/price", **{"price-text": "两万多"})
    here.matter_code = here.read(report).code
    old = here.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision("proposal.advance", old.id, "defer", here.as_("moderator"), now)
    with begin_write() as now:
        actions.lapse(CLOCK_ACTOR, old, now)
    assert here.read(report).state == "dispatched"
    _open_next_cycle(here)
    if answered:
        here.answer(here.read(report), here.read(report).office)
    later = Visits(here.app, here.clock)
    later.sends("resident01", f"/proposals/{old.code}/carry")
    report = here.read(report)
    assert (report.state, report.proposal_id) == (state, by_code(NEW).id)
    assert f"/proposals/{NEW}" in later.opens("", f"/matters/{report.code}").html
    assert list(transitions()) == []


def test_carried_over_proposal_is_excluded_from_old_year_approval_rate(here: Neighbourhood) -> None:
    old = here.begin().deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision("proposal.advance", old.id, "defer", here.as_("moderator"), now)
    with begin_write() as now:
        actions.lapse(CLOCK_ACTOR, old, now)
    _open_next_cycle(here)
    assert [year_row.figures.counts["of_approved"] for year_row in indicator_queries.of_years()] == [0, 1]
    Visits(here.app, here.clock).sends("resident01", f"/proposals/{old.code}/carry")
    db.session.rollback()
    assert [year_row.figures.counts["of_approved"] for year_row in indicator_queries.of_years()] == [0, 0]
