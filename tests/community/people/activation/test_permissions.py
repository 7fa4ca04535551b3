"""All pages and actions agree on who may activate whose account."""

from __future__ import annotations

from datetime import timedelta

import pytest

from builders import counter
from builders.counter import NUMBER
from builders.visitors import Visits
from micro_projects.community.people import queries
from micro_projects.community.people.activation import queries as activation_queries

pytestmark = [pytest.mark.founded, pytest.mark.integration, pytest.mark.essential]
CHOSEN = "一句又长又好记的话可以吗"


def entry_page(person: int) -> str:
    return f"/c/FT-LH/roll/{queries.entry_of(person).code}"


def next_week(visits: Visits) -> str:
    return (visits.clock.now() + timedelta(days=7)).date().isoformat()


def test_slip_is_offered_only_to_authorized_issuer(visits: Visits) -> None:
    at = entry_page(counter.person_of("resident05"))
    assert "打印一张激活单</button>" in visits.opens("worker1", at).html
    counter.grant_role(visits, "resident05", "mediator")
    page = visits.opens("worker1", at)
    assert "/slips/" not in page.html
    assert "请联系管理员办理" in page.text
    assert "/slips/" in visits.opens("admin", at).html


def test_future_term_does_not_block_other_residents_slips(visits: Visits) -> None:
    elected = counter.add_resident(visits)
    counter.grant_role(visits, NUMBER, "mediator", from_on=next_week(visits))
    other = "110105194912310038"
    counter.add_resident(visits, national_id=other, name="周一", phone="")
    seen = activation_queries.newest(queries.entry_of(elected).place_id)
    answer = visits.browser("worker1").post("/people/FT-LH/slips", data={"who": "roll", "seen": seen})
    assert answer.mimetype == "application/pdf"
    counter.refresh_session()
    assert activation_queries.last_code(queries.person_with("national_id", other))
    assert activation_queries.last_code(elected) is None


def test_an_administrator_of_one_community_is_offered_their_own_people_only(visits: Visits) -> None:
    counter.grant_role(visits, "worker9", "admin", "FT-XM")
    lives_elsewhere = counter.add_resident(visits)
    counter.grant_role(visits, NUMBER, "mediator", "FT-XM")
    counter.grant_role(visits, "110105194912310038", "counsel", "FT-XM", name="周一")
    token = queries.persons([lives_elsewhere])[0].token
    assert token not in visits.opens("worker9", "/people/FT-XM").html
    assert token in visits.opens("admin", "/people/FT-XM").html
    answer = visits.browser("worker9").post("/people/FT-XM/slips", data={"who": "office", "seen": 0})
    assert answer.mimetype == "application/pdf"
    counter.refresh_session()
    assert activation_queries.last_code(lives_elsewhere) is None


def test_worker_cannot_set_office_holders_first_password(visits: Visits) -> None:
    at = entry_page(counter.add_resident(visits))
    counter.grant_role(visits, NUMBER, "admin", "QH")
    visits.sends("worker1", f"{at}/account", 403, login="xiulan", password=CHOSEN)
    visits.sends("admin", f"{at}/account", login="xiulan", password=CHOSEN)


def test_worker_cannot_set_incoming_office_holders_password(visits: Visits) -> None:
    counter.grant_role(visits, "resident05", "finance", from_on=next_week(visits))
    visits.sends("worker1", f"{entry_page(counter.person_of('resident05'))}/password", 403, password=CHOSEN)


def test_only_former_areas_administrator_resets_departed_persons_password(visits: Visits) -> None:
    counter.grant_role(visits, "worker9", "admin", "FT-XM")
    counter.grant_role(visits, "worker2", "admin")
    person = counter.person_of("resident05")
    counter.remove_resident(visits, person)
    reset = {"resetting-login": "resident05", "resetting-password": CHOSEN}
    visits.sends("worker9", "/people/FT-XM/password", 403, **reset)
    visits.sends("worker9", f"/people/FT-XM/slips/{queries.persons([person])[0].token}", 403)
    visits.sends("worker2", "/people/FT-LH/password", **reset)
