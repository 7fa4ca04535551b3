"""Activating an account with a single-use slip and choosing a password."""

from __future__ import annotations

from datetime import timedelta

import pytest

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import office_queries, queries
from micro_projects.community.people.activation import actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.fast]
OWN = "三只猫坐在旧沙发上看雨停"
AT = "/people/FT-LH/slips"


@pytest.fixture
def slip(app, founded):
    """Somebody new with an office, and the code on their slip."""
    with app.app_context():
        place = place_queries.place("FT-LH")
        with begin_write() as at:
            person = people_actions.add_person(CLOCK_ACTOR, "何新来", at, in_full=True)
            people_actions.add_role_holding(
                CLOCK_ACTOR, place.id, person.id, "moderator", at.date(), None, at
            )
            drawn = actions.generate_codes([person.id])
            actions.put_in_force(CLOCK_ACTOR, place.id, drawn, at)
        return person.id, drawn[person.id]


def sign_in(client, login, password=PASSWORD):
    client.post("/sign-out")
    return client.post("/sign-in", data={"login": login, "password": password, "next": ""})


def submit_code(client, code, **kwargs):
    return client.post("/activate", data={"code": code}, **kwargs)


@pytest.mark.each_database
def test_loosely_typed_code_activates_account(client, app, slip, clock):
    person, code = slip
    as_typed = f" {code[:4].lower()} {code[4:8]}-{code[8:]} ".replace("0", "o").replace("1", "l")
    assert submit_code(client, as_typed).headers["Location"] == "/activate/password"
    assert "何新来" in client.get("/activate/password").text
    weak = client.post("/activate/password", data={"login": "新来的何", "password": "短"})
    assert weak.status_code == 422
    assert 'value="新来的何"' in weak.text
    assert client.post("/activate/password", data={"login": "Xin.Lai", "password": OWN}).status_code == 303
    assert "xin.lai" in client.get("/activate/done").text
    assert client.get("/desk").status_code == 200
    assert sign_in(client, "xin.lai", OWN).status_code == 303
    with app.app_context():
        assert person in office_queries.load_barred_signers(clock.now())


def test_activation_code_is_single_use(client, slip):
    _person, code = slip
    submit_code(client, code)
    client.post("/activate/password", data={"login": "", "password": OWN})
    again = submit_code(client, code)
    assert again.status_code == 409
    assert again.refusal == "activation_used"
    assert client.get("/activate/password").status_code == 403


def test_blank_login_gets_generated_number(client, app, slip):
    person, code = slip
    submit_code(client, code)
    assert client.post("/activate/password", data={"login": "admin", "password": OWN}).status_code == 422
    assert client.post("/activate/password", data={"login": "", "password": OWN}).status_code == 303
    with app.app_context():
        login = queries.names([person]) and db.session.get_one(people_actions.Account, person).login
    assert login.isdigit()
    assert login in client.get("/activate/done").text


def test_activation_code_is_revoked_by_new_slip_and_expires(client, app, slip, clock):
    person, code = slip
    with app.app_context(), begin_write() as at:
        newer = actions.generate_codes([person])
        actions.put_in_force(CLOCK_ACTOR, place_queries.place("FT-LH").id, newer, at)
    assert submit_code(client, code).refusal == "activation_ended"
    clock.forward(timedelta(days=30))
    assert submit_code(client, newer[person]).refusal == "activation_expired"


def test_wrong_codes_are_limited_and_right_ones_never(client, slip):
    _person, code = slip
    changed = "2" if code[3] != "2" else "3"
    assert submit_code(client, code[:3] + changed + code[4:]).refusal == "activation_mistyped"
    wrong = next(iter(actions.generate_codes([0]).values()))
    for _ in range(10):
        assert submit_code(client, wrong).status_code == 422
    assert submit_code(client, wrong).status_code == 429
    assert submit_code(client, code).status_code == 303


def test_codes_are_kept_as_hashes_only(inside, slip):
    _person, code = slip
    kept = db.session.query(Activation).one()
    assert code.encode() not in kept.mac
    assert activation_queries.find_by_code(code) is kept


def test_administrator_prints_slips_for_all_office_holders(client, app, slip):
    _person, code = slip
    with app.app_context(), begin_write() as at:
        other = people_actions.add_person(CLOCK_ACTOR, "何再来", at, in_full=True)
        people_actions.add_role_holding(
            CLOCK_ACTOR, place_queries.place("FT-LH").id, other.id, "worker", at.date(), None, at
        )
    sign_in(client, "admin")
    page = client.get(AT).text
    assert "何新来" in page
    assert "何再来" in page
    assert "印 1 张激活单" in page
    with app.app_context():
        seen = activation_queries.newest(place_queries.place("FT-LH").id)
    response = client.post(AT, data={"who": "office", "seen": seen})
    assert response.mimetype == "application/pdf"
    assert response.data.startswith(b"%PDF")
    assert response.headers["Cache-Control"] == "no-store"
    twice = client.post(AT, data={"who": "office", "seen": seen})
    assert twice.status_code == 409
    with app.app_context():
        assert db.session.query(Activation).filter_by(person_id=other.id).count() == 1
    assert submit_code(client, code).status_code == 303  # whose slip was out already keeps it


def test_a_worker_prints_for_residents_of_the_roll_only(client, app, founded, slip):
    person, _code = slip
    with app.app_context():
        token = db.session.get_one(people_actions.Person, person).token
        resident = db.session.get_one(people_actions.Person, queries.account("resident01").person_id).token
        elsewhere = place_queries.communities()
    assert len(elsewhere) > 1
    sign_in(client, "worker1")
    assert "何新来" not in client.get(AT).text
    assert client.post(f"{AT}/{token}").status_code == 403
    assert client.post(f"{AT}/{resident}").mimetype == "application/pdf"
    assert client.post(f"{AT}/nobody").status_code == 404
    other = next(place.code for place in elsewhere if place.code != "FT-LH")
    assert client.get(f"/people/{other}/slips").status_code == 403


def test_slip_resets_password_and_ends_existing_sessions(client, app, founded):
    other = app.test_client()
    sign_in(other, "resident01")
    with app.app_context():
        person = queries.account("resident01").person_id
        with begin_write() as at:
            drawn = actions.generate_codes([person])
            actions.put_in_force(CLOCK_ACTOR, place_queries.place("FT-LH").id, drawn, at)
    submit_code(client, drawn[person])
    page = client.get("/activate/password").text
    assert "您的账号是 resident01" in page
    assert client.post("/activate/password", data={"password": OWN}).status_code == 303
    assert other.get("/desk").status_code == 302
    assert sign_in(client, "resident01", OWN).status_code == 303


def test_official_password_reset_by_slip_is_disclosed_and_flagged(client, app, founded, clock):
    from micro_projects.disclosure.log.models import LogEntry

    with app.app_context():
        person = queries.account("finance").person_id
        with begin_write() as at:
            drawn = actions.generate_codes([person])
            actions.put_in_force(CLOCK_ACTOR, place_queries.place("QH").id, drawn, at)
    submit_code(client, drawn[person])
    assert client.post("/activate/password", data={"password": OWN}).status_code == 303
    with app.app_context():
        assert "people.password_reset" in {entry.kind for entry in db.session.query(LogEntry)}
        assert person in office_queries.load_barred_signers(clock.now())
