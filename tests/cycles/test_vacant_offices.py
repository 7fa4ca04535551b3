"""A vacant required role appears in the tasks of those who appoint it and those who depend on it."""

from __future__ import annotations

import pytest

from builders import cycles
from builders.visitors import Visits
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import actions, queries, tasks
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.founding import OTHER
from micro_projects.web.transactions import begin_write
from support.statements import record_statements
from support.task_lists import find_task_lines
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.usefixtures("inside")]
NOBODY = "目前无人担任"


@pytest.fixture
def empty(founded, clock):
    """What somebody's desk says of offices, in a community with a cycle."""
    cycles.opened(founded, clock.now())

    def vacancy_tasks(login):
        lines = find_task_lines(founded.actor(login, clock.now()), clock.now(), NOBODY)
        return [(line["what"].partition("：")[0], line["url"], line["waits"]) for line in lines]

    return vacancy_tasks


@pytest.mark.each_database
def test_vacancy_task_shows_between_terms(inside, founded, clock, empty):
    end_staff_role(founded, "moderator", "moderator")
    end_staff_role(founded, "moderator2", "moderator", in_days=1)
    takes_office(founded, "resident01", "moderator", "FT-LH", in_days=2)
    assert empty("admin") == []
    Visits(inside, clock).days(1)
    message = "莲花社区目前无人担任“议事会召集人”"
    assert empty("admin") == [(message, "/people/FT-LH", False)]
    assert empty("officer") == empty("district") == [(message, "/c/FT-LH", True)]
    assert empty("worker9") == empty("resident02") == []
    assert message in Visits(inside, clock).sees("admin", "/desk")
    english = Visits(inside, clock)
    english.sends("admin", "/preferences", lang="en", next="/desk")
    assert "The role “Moderator” in Lianhua" in english.sees("admin", "/desk")
    Visits(inside, clock).days(1)
    assert empty("admin") == []


@pytest.mark.parametrize(
    ("role", "logins", "place"),
    [
        ("worker", "worker1 worker2 worker3", "FT-LH"),
        ("affairs", "affairs", "FT-LH"),
        ("officer", "officer officer2", "FT"),
        ("finance", "finance", "FT"),
        ("district", "district", "QH"),
        ("auditor", "auditor", "QH"),
    ],
)
def test_vacancy_task_links_to_usual_area_of_office(founded, empty, role, logins, place):
    for login in logins.split():
        end_staff_role(founded, login, role)
    assert [url for _said, url, _waits in empty("admin")] == [f"/people/{place}"]
    takes_office(founded, "resident01", role, "FT-LH")
    assert empty("admin") == []


def test_vacancy_task_is_actionable_only_where_administrator_can_appoint(founded, empty):
    takes_office(founded, "resident01", "admin", "FT-LH")
    end_staff_role(founded, "finance", "finance")
    end_staff_role(founded, "affairs", "affairs")
    assert {url: waits for _said, url, waits in empty("resident01")} == {
        "/c/FT-LH": True,
        "/people/FT-LH": False,
    }


def test_vacancies_use_two_queries_and_list_subdistrict_once(founded, clock, empty):
    with begin_write() as now:
        actions.plan(
            founded.actor("moderator9", now),
            place_queries.place(OTHER),
            2026,
            Ruleset(),
            cycles.dates(now),
            now,
        )
    end_staff_role(founded, "finance", "finance")
    admin = founded.actor("admin", clock.now())
    with record_statements() as asked:
        items = tasks.empty_offices(admin, clock.now())
    assert len(asked) == 2
    assert [item.facts["role"].msgid for item in items] == ["财务", "居务监督委员会"]


@pytest.mark.each_database
def test_vacancy_query_cost_is_independent_of_holder_count(founded, clock):
    before = queries.list_staff_terms(["QH/"], clock.now().date())
    takes_office(founded, "resident01", "worker", "FT-LH")
    assert len(queries.list_staff_terms(["QH/"], clock.now().date())) == len(before)
