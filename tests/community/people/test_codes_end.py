"""A code serves only while what it was given for holds."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import select

from makers import counter
from makers.counter import NAME, NEW_PHONE, NUMBER, PHONE
from micro_projects.community.delivery.sending import send_due
from micro_projects.community.letters.models import Letter
from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation import actions as activating
from micro_projects.community.people.activation.notifications import (
    CHANGE_PASSWORD,
    NEEDS_CODE,
    NEEDS_WAY_IN,
    PASSWORD_ENDED,
)
from micro_projects.community.people.own_data.actions import close_account
from micro_projects.community.people.roll import renewal_actions, renewing
from micro_projects.community.people.roll.actions import open_resident_account
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.people.sign_in import two_step_actions, two_step_rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.terms import leaves, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def slip(founded, person, by="worker1"):
    with begin_write() as now:
        drawn = activating.draw([person])
        activating.issue(founded.actor(by, now), founded.place(), drawn, now)
    return drawn[person]


def sent(visits, person):
    """The code that a message brings."""
    counter.settle(visits, sms_url="http://127.0.0.1/never-asked")
    visits.sends("worker1", f"/people/FT-LH/codes/{queries.persons([person])[0].token}")
    counter.fresh()
    got = []
    send_due(visits.app, {"sms": lambda to, message: got.append(message.text)})
    return re.search(r"#([\w-]+)", got[0])[1]


def serves(visits, code):
    answer = visits.app.test_client().post("/activate", data={"code": code})
    assert answer.status_code == 303 or "已经作废" in answer.text
    return answer.status_code == 303


def at_counter(visits, founded, person, phone):
    counter.fresh()
    entry = queries.entry_of(person).code
    visits.sends("worker1", f"/c/FT-LH/roll/{entry}/mend", phone=phone, grid="", why="")


def by_file(visits, founded, person, phone):
    counter.fresh()
    lines = [RollLine(2, NAME, NUMBER, phone, "3-102", None)]
    renewing.renew(
        CLOCK_ACTOR, founded.place(), lines, renewal_actions.renew, leave=False, arrivals=lambda _: True
    )


def back_by_file(visits, founded, person, phone):
    counter.remove(visits, person)
    by_file(visits, founded, person, phone)


@pytest.mark.parametrize("mend", [at_counter, by_file, back_by_file])
def test_a_code_sent_to_a_wrong_number_ends_when_the_number_is_mended(visits, founded, mend):
    person = counter.add(visits)
    code = sent(visits, person)
    mend(visits, founded, person, PHONE)
    assert serves(visits, code)
    mend(visits, founded, person, NEW_PHONE)
    assert not serves(visits, code)


def test_a_slip_outlasts_a_new_telephone(visits, founded):
    person = counter.add(visits)
    code = slip(founded, person)
    at_counter(visits, founded, person, NEW_PHONE)
    assert serves(visits, code)


def test_a_code_ends_with_the_telephone_that_its_owner_deletes(visits):
    code = sent(visits, counter.person_of("resident05"))
    visits.sends("resident05", "/account/data/contacts")
    assert not serves(visits, code)


def test_an_unused_slip_ends_once_the_resident_is_in(visits, founded):
    person = counter.add(visits)
    code = slip(founded, person)
    visits.sends("", "/register", name=NAME, national_id=NUMBER, phone=PHONE)
    assert serves(visits, code)
    counter.open_account(visits, person, "xiulan", PASSWORD)
    assert not serves(visits, code)


def changes(visits, founded):
    with begin_write() as now:
        actions.change_password(founded.actor("resident05", now), queries.account("resident05"), "x", now)


def has_it_reset(visits, founded):
    with begin_write() as now:
        by = founded.actor("worker1", now)
        actions.reset_password(by, founded.place(), queries.account("resident05"), "x", now)


def closes(visits, founded):
    visits.sends("resident05", "/account/data/close")


@pytest.mark.parametrize("does", [changes, has_it_reset, closes])
def test_and_with_a_new_password_or_the_account(visits, founded, does):
    code = slip(founded, counter.person_of("resident05"))
    does(visits, founded)
    assert not serves(visits, code)


def test_and_when_the_counter_opens_the_account(visits, founded):
    person = counter.add(visits)
    code = slip(founded, person)
    with begin_write() as now:
        by, entry = founded.actor("worker1", now), queries.entry_of(person)
        open_resident_account(by, founded.place(), entry, "xiulan", "x", now)
    assert not serves(visits, code)


@pytest.mark.parametrize("by_message", [False, True])
def test_a_workers_code_ends_when_the_resident_takes_an_office(visits, founded, by_message):
    person = counter.add(visits)
    code = sent(visits, person) if by_message else slip(founded, person)
    counter.give(visits, NUMBER, "finance", from_on="2030-01-01")
    assert not serves(visits, code)
    assert "1 位有职务的人还没有账号" in visits.sees("admin", "/people/FT-LH")


def test_so_does_one_that_was_asked_for_by_name_and_number(visits):
    counter.add(visits)
    counter.settle(visits, sms_url="http://127.0.0.1/never-asked")
    visits.browser("").post("/register", data={"name": NAME, "national_id": NUMBER, "phone": PHONE})
    counter.fresh()
    got = []
    send_due(visits.app, {"sms": lambda to, message: got.append(message.text)})
    counter.give(visits, NUMBER, "finance")
    assert not serves(visits, re.search(r"#([\w-]+)", got[0])[1])


@pytest.mark.parametrize(
    ("who", "place", "stays"),
    [("admin", "QH", True), ("", "QH", True), ("worker2", "FT-LH", True), ("worker2", "QH", False)],
)
def test_a_slip_outlasts_an_office_that_its_printer_administers(visits, founded, who, place, stays):
    counter.give(visits, "worker2", "admin")
    drawn = activating.draw([counter.add(visits)])
    with begin_write() as now:
        activating.put_in_force(
            founded.actor(who, now) if who else CLOCK_ACTOR, founded.community, drawn, now
        )
    counter.give(visits, NUMBER, "finance", place)
    assert serves(visits, *drawn.values()) == stays


def test_whose_slip_ended_with_an_office_is_sent_to_who_can_print_another(visits, founded):
    person = counter.add(visits)
    code, again = slip(founded, person), f"/people/FT-LH/slips/{queries.persons([person])[0].token}"
    counter.give(visits, NUMBER, "mediator")
    assert "有任职的，请找管理员" in visits.app.test_client().post("/activate", data={"code": code}).text
    assert "位任职的人还没有账号" in visits.sees("admin", "/desk")
    assert visits.browser("worker1").post(again).status_code == 403
    assert visits.browser("admin").post(again).mimetype == "application/pdf"


def inbox(person):
    counter.fresh()
    return list(db.session.scalars(select(Letter.msgid).filter_by(person_id=person)))


@pytest.mark.each_database
def test_whose_slip_ends_by_a_lot_is_told_and_so_is_the_nearest_administrator(visits, founded):
    counter.give(visits, "worker2", "admin")
    person = counter.add(visits)
    slip(founded, person)
    counter.settle(visits, sms_url="http://127.0.0.1/never-asked")
    with begin_write() as now:
        actions.add_role_holding(CLOCK_ACTOR, founded.community, person, "supervisor", now.date(), None, now)
    assert [NEEDS_CODE in inbox(counter.person_of(login)) for login in ("worker2", "admin")] == [True, False]
    url = db.session.scalar(select(Letter.url).filter_by(msgid=NEEDS_CODE))
    assert "王**" in visits.sees("worker2", url)
    tick(visits.app)
    got = {}
    send_due(visits.app, {"sms": lambda to, message: got.update({to: message.text})})
    assert "找管理员领新的" in got[PHONE]


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("by", "changed", "ends"), [("worker1", False, True), ("worker1", True, False), ("admin", False, False)]
)
def test_a_password_that_a_worker_typed_ends_with_an_office(visits, founded, by, changed, ends):
    person = counter.person_of("resident05")
    visits.sends(by, f"/c/FT-LH/roll/{queries.entry_of(person).code}/password", password=PASSWORD)
    if changed:
        visits.sends("resident05", "/account", old=PASSWORD, new=PASSWORD + "!")
    left_open = visits.browser("resident05")
    counter.give(visits, "resident05", "finance")
    assert left_open.get("/account").status_code == (302 if ends else 200)
    assert actions.password_fits(queries.account("resident05"), PASSWORD + "!" * changed) != ends
    assert (PASSWORD_ENDED in inbox(person), NEEDS_WAY_IN in inbox(counter.person_of("admin"))) == (
        ends,
        ends,
    )


def test_its_owner_is_back_with_an_administrators_slip_and_without_the_workers_phone(visits, founded):
    person = counter.add(visits)
    at = f"/c/FT-LH/roll/{queries.entry_of(person).code}"
    visits.sends("worker1", f"{at}/account", login="xiulan", password=PASSWORD)
    secret = two_step_rules.fresh_secret()
    with begin_write() as now:
        typed = two_step_rules.code(secret, int(now.timestamp()) // two_step_rules.SECONDS)
        two_step_actions.set_up(founded.actor("xiulan", now), secret, typed, now)
        actions.add_role_holding(CLOCK_ACTOR, founded.community, person, "supervisor", now.date(), None, now)
    visits.sends("", "/sign-in", 422, login="xiulan", password=PASSWORD, next="")
    visits.sends("worker1", f"{at}/password", 403, password=PASSWORD)
    assert "王**" in visits.sees("admin", db.session.scalar(select(Letter.url).filter_by(msgid=NEEDS_WAY_IN)))
    visits.sends("", "/activate", code=slip(founded, person, "admin"))
    visits.sends("", "/activate/password", login="", password=PASSWORD + "!")
    counter.fresh()
    assert actions.password_fits(queries.account("xiulan"), PASSWORD + "!")
    assert not queries.secret(person, two_step_actions.SECRET)


def test_whom_no_administrator_could_let_in_again_is_asked_to_change_it(visits, founded):
    counter.give(visits, "worker2", "admin", "QH")
    visits.sends(
        "worker2", "/people/QH/password", **{"resetting-login": "admin", "resetting-password": PASSWORD}
    )
    counter.fresh()
    leaves(founded, "worker2", "admin")
    takes_office(founded, "admin", "mediator", "FT-LH")
    assert CHANGE_PASSWORD in inbox(counter.person_of("admin"))
    assert actions.password_fits(queries.account("admin"), PASSWORD)


def test_a_new_administrator_is_not_the_one_asked_to_help_themselves(visits, founded):
    person = counter.add(visits)
    slip(founded, person)
    counter.give(visits, NUMBER, "admin")
    assert [NEEDS_CODE in inbox(recipient) for recipient in (person, counter.person_of("admin"))] == [
        False,
        True,
    ]


def test_who_closed_their_account_is_not_asked_to_change_its_password(visits, founded):
    account = queries.account("resident05")
    with begin_write() as now:
        actions.reset_password(founded.actor("worker1", now), founded.place(), account, "x", now)
        close_account(founded.actor("resident05", now), now)
        actions.add_role_holding(
            CLOCK_ACTOR, founded.community, account.person_id, "supervisor", now.date(), None, now
        )
    assert not {CHANGE_PASSWORD, PASSWORD_ENDED} & {*inbox(account.person_id)}
