"""Only an area's administrators can grant and end its roles."""

from __future__ import annotations

import pytest
from sqlalchemy import insert

from builders import counter
from micro_projects.community.people import queries, term_queries
from micro_projects.community.people.rules import UNNAMED
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log import event_listeners
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.text import public_name
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD

pytestmark = pytest.mark.founded
AT = "/people/FT-LH"
SELECTS = ("giving-role", "ending-holding")


def sign_in(client, login):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


def give(client, **changed):
    data = {"giving-login": "resident03", "giving-role": "worker", "giving-from_on": "2026-03-01", **changed}
    return client.post(f"{AT}/give", data=data)


def test_role_can_be_granted_used_and_ended(client, app, founded, clock):
    sign_in(client, "admin")
    assert "莲花社区" in client.get("/people").get_data(as_text=True)
    assert give(client).status_code == 303
    assert give(client).status_code == 409
    with app.app_context():
        assert "worker" in founded.actor("resident03", clock.now()).roles
        holding = next(h for h in founded.actor("resident03", clock.now()).holdings if h.role == "worker")
        assert holding.place_id == founded.community

        number = next(
            h.id for h in term_queries.terms_in(founded.community, clock.now()) if h.login == "resident03"
        )
    end = {"ending-holding": str(number)}
    assert client.post(f"{AT}/end", data={**end, "ending-on": "2026-02-01"}).status_code == 422
    assert client.post("/people/FT-XM/end", data={**end, "ending-on": "2026-03-02"}).status_code == 422
    assert "不得早于今天" in client.post(f"{AT}/end", data={**end, "ending-on": "2026-03-01"}).text
    assert client.post(f"{AT}/end", data={**end, "ending-on": "2026-03-02"}).status_code == 303
    assert client.post(f"{AT}/end", data={**end, "ending-on": "2026-04-02"}).status_code == 422
    with app.app_context():
        assert "worker" not in founded.actor("resident03", clock.now()).roles


@pytest.mark.parametrize(
    ("changed", "status", "said"),
    [
        ({"giving-login": "nobody"}, 422, "未找到该账号"),
        ({"giving-role": "king"}, 422, "授予角色"),
        ({"giving-from_on": "2026-03-05", "giving-until_on": "2026-03-01"}, 422, "早于开始日期"),
        ({"giving-from_on": ""}, 422, "请填写此项"),
    ],
)
def test_wrong_terms_are_refused_and_what_was_typed_is_kept(client, founded, changed, status, said):
    sign_in(client, "admin")
    answer = give(client, **changed)
    assert answer.status_code == status
    page = answer.get_data(as_text=True)
    assert said in page
    assert f'value="{changed.get("giving-login", "resident03")}"' in page


def test_council_role_is_managed_only_through_seats(client, app, founded, clock):
    sign_in(client, "admin")
    refused = give(client, **{"giving-role": "council_member"})
    assert refused.status_code == 409
    assert refused.refusal == "through_seats"
    assert "/c/FT-LH/council" in client.get(AT).text
    with app.app_context():
        held = term_queries.terms_in(founded.community, clock.now())
        number = next(h.id for h in held if h.login == "council01" and h.role == "council_member")
    end = client.post(f"{AT}/end", data={"ending-holding": str(number), "ending-on": "2026-04-02"})
    assert end.status_code == 409
    assert end.refusal == "through_seats"
    with app.app_context():
        assert "council_member" in founded.actor("council01", clock.now()).roles
        assert "council_member" not in founded.actor("resident03", clock.now()).roles


@pytest.mark.parametrize("login", ["resident01", "worker1", "officer", "auditor"])
def test_only_administrators_manage_roles(client, founded, login):
    sign_in(client, login)
    assert client.get("/people").status_code == 403
    assert client.get(AT).status_code == 403
    assert give(client).status_code == 403


def test_a_new_account_signs_in(client, founded):
    sign_in(client, "admin")
    data = {
        "adding-name": "何新来",
        "adding-login": "Xinlai",
        "adding-password": "一句又长又好记的话可以吗",
        "adding-in_full": "y",
    }
    assert client.post(f"{AT}/accounts", data={**data, "adding-password": "短"}).status_code == 422
    assert client.post(f"{AT}/accounts", data=data).status_code == 303
    assert client.post(f"{AT}/accounts", data=data).status_code == 422
    client.post("/sign-out")
    signed = client.post(
        "/sign-in", data={"login": "xinlai", "password": "一句又长又好记的话可以吗", "next": ""}
    )
    assert signed.status_code == 303
    assert "何新来" in client.get("/account").get_data(as_text=True)


def test_the_administrator_resets_a_password(client, founded):
    sign_in(client, "admin")
    data = {"resetting-login": "officer", "resetting-password": "一句又长又好记的话可以吗"}
    assert client.post(f"{AT}/password", data={**data, "resetting-login": "nobody"}).status_code == 422
    assert client.post(f"{AT}/password", data=data).status_code == 303
    client.post("/sign-out")
    assert (
        client.post("/sign-in", data={"login": "officer", "password": PASSWORD, "next": ""}).status_code
        == 422
    )


def test_a_term_is_shortened_never_lengthened(client, app, founded, clock):

    sign_in(client, "admin")
    assert give(client, **{"giving-until_on": "2026-06-01"}).status_code == 303
    with app.app_context():
        number = next(
            h.id for h in term_queries.terms_in(founded.community, clock.now()) if h.login == "resident03"
        )
    end = {"ending-holding": str(number)}
    longer = client.post(f"{AT}/end", data={**end, "ending-on": "2026-07-01"})
    assert longer.status_code == 409
    assert longer.refusal == "ended_already"
    assert client.post(f"{AT}/end", data={**end, "ending-on": "2026-05-01"}).status_code == 303


def test_somebody_on_the_roll_gets_an_office_and_stays_one_person(client, app, founded, clock):
    from micro_projects.community.people import actions, queries
    from micro_projects.extensions import db
    from micro_projects.kernel.actor import CLOCK_ACTOR
    from micro_projects.web.transactions import begin_write

    with app.app_context(), begin_write() as at:
        person = actions.add_person(CLOCK_ACTOR, "何在册", at, national_id="NEW0000001").id
        actions.enrol(founded.community, None, person, "9-901", at)
    sign_in(client, "admin")
    unknown = give(client, **{"giving-login": "NEW0000002"})
    assert unknown.status_code == 422
    assert unknown.refusal == "who_is_it"
    assert give(client, **{"giving-login": "new0000001"}).status_code == 303
    new = {"giving-login": "NEW0000002", "giving-name": "何新来", "giving-phone": "138 0000 0052"}
    assert give(client, **new).status_code == 303
    page = client.get(AT).text
    assert "何在册" in page
    assert "何新来" in page
    assert "2 位任职人员尚未开通账号" in page
    with app.app_context():
        assert queries.person_with("national_id", "NEW0000001") == person
        assert queries.actor(person, clock.now()).roles == {"worker"}
        assert db.session.query(queries.Person).filter_by(public_name="何在册").count() == 1


def test_every_area_is_selectable_among_thousands_of_grids(client, inside, founded):
    above = place_queries.place("FT-LH")
    grids = [
        {
            "parent_id": above.id,
            "level": "grid",
            "code": f"G{n}",
            "name": f"网格{n}",
            "name_en": "",
            "address": "",
        }
        | {"phone": "", "path": f"{above.path}G{n}/"}
        for n in range(2_100)
    ]
    with begin_write():
        db.session.execute(insert(Place), grids)
    assert {"FT-XM", "G2099"} <= {place.code for place in place_queries.below([""])}
    sign_in(client, "admin")
    listed = client.get("/people").text
    assert 'href="/people/FT-XM"' in listed
    assert "G2099" not in listed
    assert 'href="/people/G2099"' in client.get(AT).text
    assert client.get("/people/G2099").status_code == 200


@pytest.mark.parametrize("role", ["committee", "supervisor", "contractor"])
@pytest.mark.parametrize("typed", ["account", "number", "new"])
def test_role_determines_whether_name_is_public(visits, role, typed):
    if typed == "account":
        counter.grant_role(visits, "resident05", role)
        person = counter.person_of("resident05")
    else:
        if typed == "number":
            counter.add_resident(visits)
        counter.grant_role(visits, counter.NUMBER, role, **({"name": counter.NAME} if typed == "new" else {}))
        person = queries.person_with("national_id", counter.NUMBER)
    name = queries.secret(person, "name")
    assert queries.names([person])[person] == (name if role == "committee" else public_name(name))
    newest = db.session.query(LogEntry).order_by(LogEntry.index.desc()).first()
    assert (name in newest.sentence_facts) == (role == "committee")


def test_both_lists_of_unnamed_roles_agree():
    assert set(event_listeners.UNNAMED) == UNNAMED


def test_last_administrator_role_cannot_end_before_successor_starts(visits, founded, clock):
    own = next(term for term in term_queries.terms_in(founded.district, clock.now()) if term.role == "admin")

    def ends(on, status):
        return visits.sends("admin", "/people/QH/end", status, **{"ending-holding": own.id, "ending-on": on})

    counter.grant_role(visits, "resident06", "admin", "FT")
    assert read_refusal(ends("2026-03-02", 409)) == "last_administrator"
    counter.grant_role(visits, "resident05", "admin", "QH", from_on="2026-04-01")
    ends("2026-03-31", 409)
    ends("2026-04-01", 303)


def test_staggered_end_dates_cannot_leave_district_without_administrator(visits, founded, clock):
    def ends(login, on, status):
        own = next(
            term for term in term_queries.terms_in(founded.district, clock.now()) if term.login == login
        )
        return visits.sends("admin", "/people/QH/end", status, **{"ending-holding": own.id, "ending-on": on})

    counter.grant_role(visits, "resident05", "admin", "QH")
    ends("resident05", "2026-06-01", 303)
    assert "2026年6月1日" in ends("admin", "2026-05-01", 409)
    counter.grant_role(visits, "resident06", "admin", "QH", from_on="2026-06-01", until_on="2029-06-01")
    ends("admin", "2026-05-01", 303)


def test_role_forms_omit_council_role_and_preselect_nothing(client, founded):
    sign_in(client, "admin")
    page = client.get(AT).text
    giving, ending = (page.split(f'name="{name}"')[1].split("</select>")[0] for name in SELECTS)
    assert "议事会成员" not in giving + ending
    assert giving.split("value=")[1].startswith('""')
    assert give(client, **{"giving-role": ""}).status_code == 422
