"""Workload, grid and household rules adjust the drawn order of supervisors (X2)."""

from __future__ import annotations

import json

import pytest

from builders.oversight import VOLUNTEERS, SupervisionScenario
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.locations.actions import set_point
from micro_projects.proposals.locations.rules import Location
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.supervision.oversight import queries
from micro_projects.supervision.oversight.models import Supervision
from micro_projects.supervision.oversight.supervisors import seat_queries, supervision_actions
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def serve_elsewhere(works: SupervisionScenario, login: str, projects: int) -> None:
    """Let somebody serve on other projects, each drawn from them alone."""
    mine = works.code
    for _ in range(projects):
        works.drawn((login,))
        assert login in works.seated()
    works.code = mine


def test_volunteer_at_project_limit_is_refused(works: SupervisionScenario) -> None:
    works.born()
    with begin_write():
        db.session.execute(db.text("UPDATE supervision SET load = 1"))
    serve_elsewhere(works, "resident11", 1)
    works.born()
    with begin_write():
        db.session.execute(db.text("UPDATE supervision SET load = 1"))
    with pytest.raises(Refused) as caught, begin_write() as now:
        supervision_actions.consent(works.as_("resident11"), works.project, now)
    assert caught.value.refusal.code == "enough_projects"
    assert seat_queries.find_at_capacity([works.person("resident11"), works.person("resident12")], 1) == {
        works.person("resident11")
    }


@pytest.mark.each_database
def test_candidate_who_reaches_project_limit_during_draw_is_not_seated(works: SupervisionScenario) -> None:
    works.called()
    draw = works.prepared()
    mine = works.code
    serve_elsewhere(works, "resident11", 1)
    works.code = mine
    with begin_write():
        db.session.execute(db.text("UPDATE supervision SET load = 1"))
    works.numbered(draw)
    assert "resident11" not in works.seated()
    assert "resident11" in works.standing_by()
    seat = next(s for s in queries.seats(works.project.id) if s.person_id == works.person("resident11"))
    with pytest.raises(Exception, match="supervisor_load refused"), begin_write():
        db.session.execute(db.text("UPDATE supervisor SET state = 'serving' WHERE id = :i"), {"i": seat.id})
    disclosed = facts(works, "supervision.seats")
    known = seat_queries.drawn(works.project.id)
    assert disclosed["passed_over"] == [known[seat.person_id].code]


def facts(works: SupervisionScenario, kind: str) -> dict:
    """What the newest disclosure of a kind said of the project."""
    entry = [log_entry for log_entry in log_queries.entries_of(works.project.ref) if log_entry.kind == kind][
        -1
    ]
    return json.loads(next(part.body for part in log_queries.parts(entry) if part.name == "facts"))


def test_call_for_supervisors_stores_project_limit_from_ruleset(works: SupervisionScenario) -> None:
    works.born()
    assert db.session.get_one(Supervision, works.project.id).load == works.cycle.pack.supervisor_load


def test_draw_seats_one_from_project_grid_and_two_households(works: SupervisionScenario) -> None:
    works.called()
    grid = place_queries.code_of(people_queries.entry_of(works.person(VOLUNTEERS[-1])).grid_id)
    with begin_write() as now:
        set_point(
            works.as_("resident01"),
            proposal_queries.by_id(works.project.proposal_id),
            Location(grid=grid),
            now,
        )
    works.numbered(works.prepared())
    known = seat_queries.drawn(works.project.id)
    seated = [known[works.person(login)].standing for login in works.seated()]
    assert any(candidate.near for candidate in seated)
    assert len({candidate.household for candidate in seated}) == 2
    disclosed = facts(works, "supervision.population")
    assert disclosed["grid"] == grid
    assert set(disclosed["in_grid"]) == {
        candidate.code for candidate in known.values() if candidate.standing.near
    }
    assert set(facts(works, "supervision.seats")["in_office"]) == {
        known[works.person(login)].code for login in works.seated()
    }


def test_household_pseudonym_is_shared_within_one_project_only(works: SupervisionScenario) -> None:
    works.born()
    first, second = works.person("resident11"), works.person("resident12")
    door = people_queries.entry_of(first).household
    assert people_queries.entry_of(second).household == door
    homes = seat_queries.homes(works.project, "", [first, second, works.person("resident13")])
    assert homes[first].household == homes[second].household
    assert len({home.household for home in homes.values()}) == 2
    assert door not in homes[first].household
    works.born()
    assert seat_queries.homes(works.project, "", [first])[first].household != homes[first].household
