"""In a district, a death ends every kind of seat, and a community cannot remove those who check it."""

import pytest

from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.deaths.actions import report_death
from micro_projects.community.people.deaths.queries import find_undecided
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding.deaths.actions import confirm_report, request_reversal
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]


def list_seat_steps(now):
    return [step.name for step in collect_steps(build_area_scope("", now), ["council_seats", "deaths"])]


@pytest.mark.parametrize("login", ["council02", "council20"])
def test_death_on_the_roll_vacates_any_seat_until_it_is_reversed(founded, login):
    place = founded.place()
    with begin_write() as now:
        worker, moderator, member = (founded.actor(name, now) for name in ("worker1", "moderator", login))
        entry = people_queries.entry_of(member.id)
        remove_from_roll(worker, place, entry, "去世", now)
        assert list_seat_steps(now) == ["death.confirm"]
        death = find_undecided(member.id)
        confirm_report(moderator, place, death.id, now)
        assert len(session_queries.members(place.id, now.date())) == 20
        assert list_seat_steps(now) == ["seat.announce"]

        request_reversal(worker, place, death.id, now)
        confirm_report(moderator, place, find_undecided(member.id).id, now)
        assert len(session_queries.members(place.id, now.date())) == 21
        assert people_queries.entry_of(member.id) == entry


def test_two_community_workers_cannot_remove_the_auditor(founded):
    place = founded.place()
    with begin_write() as now:
        auditor = founded.actor("auditor", now)
        report_death(founded.actor("worker1", now), place, auditor.id, now)
        with pytest.raises(Refused, match="death_lower_level"):
            confirm_report(founded.actor("worker2", now), place, find_undecided(auditor.id).id, now)
