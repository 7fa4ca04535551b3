"""Areas and people with the same name are distinguishable in choice lists."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import update

from builders.visitors import Visits
from micro_projects.community.people.models import Person
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.text import disambiguate_names
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


@pytest.fixture
def visits(inside, clock, founded) -> Visits:
    """Another sub-district has a community of the same name, and that a grid of the same name."""
    ours = founded.place()
    with begin_write() as now:
        above = place_actions.add_place(
            CLOCK_ACTOR, place_queries.district(), "subdistrict", "DH", "东湖街道", "", now
        )
        twin = place_actions.add_place(CLOCK_ACTOR, above, "community", "DH-LH", ours.name, "", now)
        place_actions.add_place(
            CLOCK_ACTOR, twin, "grid", "DH-LH-1", place_queries.grids(ours.id)[0].name, "", now
        )
    return Visits(inside, clock)


def offered(visits: Visits, who: str, path: str, name: str) -> dict[str, str]:
    page = visits.browser(who).get(path).text
    options = re.search(rf'<select[^>]* name="{name}".*?</select>', page, re.S)[0]
    found = dict(re.findall(r'<option[^>]* value="([^"]+)"[^>]*>([^<]*)', options))
    assert len(set(found.values())) == len(found) > 1
    return found


def test_only_duplicate_names_get_a_qualifier() -> None:
    assert disambiguate_names(["王伟", "李静", "王伟"], ["甲", "乙", "丙"]) == [
        "王伟（甲）",
        "李静",
        "王伟（丙）",
    ]


def test_same_named_communities_are_listed_with_subdistrict(visits: Visits) -> None:
    visits.sends("", "/register", name="何在测", national_id="NEW0000002", phone="13800000052")
    assert offered(visits, "", "/register/address", "place")["DH-LH"].endswith("（东湖街道）")
    assert offered(visits, "", "/library", "place")["DH-LH"].endswith("（东湖街道）")


def test_audit_form_distinguishes_same_named_grids(visits: Visits) -> None:
    assert "DH-LH-1" in offered(visits, "auditor", "/audits/new", "place")


def test_audit_form_lists_communities_before_grids(visits: Visits) -> None:
    grids = [code.count("-") == 2 for code in offered(visits, "auditor", "/audits/new", "place")]
    assert grids == sorted(grids)


def test_end_role_form_distinguishes_same_named_staff_by_login(visits: Visits, founded) -> None:
    workers = [founded.actor(login, visits.clock.now()).id for login in ("worker1", "worker2")]
    with begin_write():
        db.session.execute(update(Person).where(Person.id.in_(workers)).values(public_name="李静"))
    terms = " ".join(offered(visits, "admin", "/people/FT-LH", "ending-holding").values())
    assert "李静（worker1）" in terms
    assert "李静（worker2）" in terms
