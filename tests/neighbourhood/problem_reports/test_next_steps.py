"""Who is to act on a report, and what happens when staff reply for its reporter."""

from datetime import timedelta

import pytest
from neighbourhood.exchange.test_mishaps import list_steps
from neighbourhood.problem_reports.test_urgent import urgent_order_on_notice

from builders.objections import latest_notice
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.disclosure.objections.actions import ObjectionInput, file_objection
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_complaint_skips_the_person_or_office_that_it_is_about(here):
    visits, named = Visits(here.app, here.clock), here.as_("worker1")
    report = here.trouble(f"{named.name}家太吵")
    (step,) = list_steps(visits)
    assert (named.id in step.people, here.as_("worker2").id in step.people) == (False, True)
    assert "家太吵" in visits.sees("worker2", "/desk")
    visits.sends("worker1", f"/matters/{report.code}/answer", 403, text="不吵")
    assert here.trouble("垃圾没人收，网格员还骂人").office == "worker"


@pytest.mark.parametrize(
    ("by_staff", "own", "state"),
    [("yes", "no", "dispatched"), ("no", "yes", "solved"), ("yes", "yes", "solved")],
)
def test_reporter_is_told_of_a_staff_reply_and_replaces_it(here, by_staff, own, state):
    visits, entry = Visits(here.app, here.clock), people_queries.entry_of(here.as_("resident05").id)
    report = here.answer(here.trouble(who="worker1", resident=entry), "officer")
    url = f"/matters/{report.code}"
    assert [step.people for step in list_steps(visits)] == [frozenset()]  # the board names no reporter
    visits.sends("worker1", f"{url}/reply", resident=entry.code, solved=by_staff, text="还不亮")
    assert "由工作人员代为填" in visits.sees("", url)
    assert "工作人员已代您确认" in visits.sees("resident05", "/letters")
    assert (
        "由工作人员代为填" not in visits.presses("resident05", url, "/reply", solved=own, text="还不亮").text
    )
    assert (here.read(report).state, findings()) == (state, [])


def test_objection_skips_the_officer_whom_it_names(here, client):
    _, proposal, _ = urgent_order_on_notice(here, client)
    content = ObjectionInput(proposal.ref, f"{here.as_('officer2').name}的亲戚要接这个活。")
    with begin_write() as now:
        objection = file_objection(here.as_("resident02"), latest_notice(proposal, "E8"), content, now)
    assert objection.handler_id != here.as_("officer2").id


def test_report_passes_up_unblamed_when_its_only_handler_has_left(here):
    report = here.trouble("垃圾没人收")
    with begin_write():
        holding = db.session.scalars(
            db.select(RoleHolding).filter_by(person_id=here.as_("resident40").id)
        ).one()
        holding.until_on = here.today() + timedelta(days=1)
    here.pass_days(2)
    assert (here.read(report).office, report.overdue_at) == ("worker", None)
