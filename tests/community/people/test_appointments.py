"""An administrator alone cannot staff the money roles, or fill the roll unseen."""

import re
from datetime import timedelta

import pytest

from builders import counter
from builders.cycles import opened
from builders.sole_community import PLACE, issue_codes, join, open_browser, run_wizard
from builders.visitors import Visits
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.community.next_steps.substitutes.queries import Purpose, find_opening
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import list_pending, load_unproven
from micro_projects.community.people.leave.actions import record_leave
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration


@pytest.fixture
def visits(inside, clock, founded):
    clock.forward(timedelta(hours=1))
    opened(founded, clock.now())
    return Visits(inside, clock)


def request_role(visits, login, role="finance", by="admin"):
    visits.sends(
        by,
        "/people/FT-LH/give",
        **{"giving-login": login, "giving-role": role, "giving-from_on": "2026-03-02"},
    )
    counter.refresh_session()
    return list_pending()[-1].appointment.id


@pytest.mark.founded
@pytest.mark.each_database
def test_money_role_waits_for_a_second_person_whom_the_administrator_did_not_make(visits, founded, clock):
    counter.grant_role(visits, "resident06", "mediator")
    counter.reset_password(visits, "worker2")
    request_role(visits, "council01")
    key = request_role(visits, "council01")
    assert "任职等待确认" in visits.sees("admin", "/people/FT-LH")
    (step,) = collect_steps(build_area_scope("", clock.now()), ["appointments"])
    for login in ("admin", "council01", "resident06", "worker2", "worker9"):
        visits.sends(login, "/appointments", 403, appointment=key)
        assert counter.person_of(login) not in step.people
    assert "finance" not in founded.actor("council01", clock.now()).roles

    assert "确认任职" in visits.sees("moderator", "/desk")
    visits.sends("moderator", "/appointments", 422)
    assert "任职已确认" in visits.presses("moderator", "/appointments", "/appointments").text
    visits.sends("officer", "/appointments", 409, appointment=key)
    counter.refresh_session()
    assert "finance" in founded.actor("council01", clock.now()).roles
    invented = [counter.person_of("resident06")]
    assert [bool(load_unproven(invented, clock.now() + timedelta(days))) for days in (8, 91)] == [True, False]


@pytest.mark.founded
def test_administrator_cannot_confirm_for_an_invented_colleague_but_can_withdraw(visits, founded, clock):
    counter.grant_role(visits, "resident06", "admin")
    key = request_role(visits, "resident07", by="resident06")
    visits.sends("admin", "/appointments", 403, appointment=key)
    assert "任职已退回" in visits.presses("admin", "/appointments", "/appointments").text
    assert not founded.actor("resident07", clock.now()).roles


@pytest.mark.founded
def test_invented_or_reset_account_cannot_stand_in_for_finance(visits, founded, clock):
    counter.grant_role(visits, "resident06", "mediator", "FT")
    admin, place = founded.actor("admin", clock.now()), founded.place()
    with begin_write() as now:
        for holder in people_queries.holders(place.path, now, ["finance"]):
            record_leave(admin, place, holder.person_id, now.date() + timedelta(7), now)

    def is_offered(login):
        opening = find_opening(admin, place, Purpose(role="finance"), clock.now())
        return counter.person_of(login) in [person.id for person in opening.candidates]

    assert (is_offered("district"), is_offered("resident06")) == (True, False)
    counter.reset_password(visits, "district")
    assert not is_offered("district")


def test_joining_by_invitation_is_disclosed_by_issuer(app):
    for number, code in enumerate(issue_codes(run_wizard(app), 2), 1):
        join(app, code, f"郑居{'民安'[number - 1]}", f"5栋{number}01")
    page = re.sub("<[^>]+>", " ", open_browser(app).get(f"/c/{PLACE}/responsibilities").text)
    assert re.search(r"陈一\s+凭邀请码加入\s+2\s", page)
    assert "郑" not in page
    with app.app_context():
        assert len(db.session.scalars(db.select(LogEntry).filter_by(kind="roll.grown")).all()) == 2


@pytest.mark.founded
@pytest.mark.parametrize("change", ["proposer_left", "term_over", "role_held"])
def test_appointment_is_offered_exactly_when_it_can_be_confirmed(visits, clock, change):
    key = request_role(visits, "council01")
    with begin_write() as at:
        row = list_pending()[0].appointment
        if change == "proposer_left":
            for term in people_queries.holdings(row.requested_by, at):
                people_actions.end_role_holding(CLOCK_ACTOR, people_queries.holding(term.id), at.date(), at)
        elif change == "term_over":
            row.until_on = at.date() + timedelta(days=1)
        else:
            people_actions.add_role_holding(
                CLOCK_ACTOR, row.place_id, row.person_id, row.role, at.date(), None, at
            )
    clock.forward(timedelta(days=1))
    (step,) = collect_steps(build_area_scope("", clock.now()), ["appointments"])
    if change == "proposer_left":
        assert step.name == "role.confirm"
        assert counter.person_of("moderator") in step.people
        assert "任职已确认" in visits.presses("moderator", "/appointments", "/appointments").text
    else:
        assert (step.name, step.people) == ("role.withdraw", {counter.person_of("admin")})
        assert 'name="appointment"' not in visits.sees("moderator", "/appointments")
        visits.sends("moderator", "/appointments", 409, appointment=key)
        assert "任职已退回" in visits.presses("admin", "/appointments", "/appointments").text
