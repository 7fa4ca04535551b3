"""An activation code is revoked when the reason for issuing it ends."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import select

from builders import counter
from builders.counter import NAME, NEW_PHONE, NUMBER, PHONE
from micro_projects.community.inbox.models import Notification
from micro_projects.community.messaging.sending import send_due
from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation.notifications import (
    CHANGE_PASSWORD,
    NEEDS_CODE,
    NEEDS_WAY_IN,
    PASSWORD_ENDED,
)
from micro_projects.community.people.data_retention.actions import close_account
from micro_projects.community.people.roll import import_actions, importer
from micro_projects.community.people.roll.actions import open_resident_account
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.people.sign_in import two_step_actions, two_step_rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def slip(founded, person, by="worker1"):
    with begin_write() as now:
        drawn = activation_actions.generate_codes([person])
        activation_actions.issue(founded.actor(by, now), founded.place(), drawn, now)
    return drawn[person]


def send_code_by_sms(visits, person):
    """The code that a message brings."""
    counter.override_settings(visits, sms_url="http://127.0.0.1/never-asked")
    visits.sends("worker1", f"/people/FT-LH/codes/{queries.persons([person])[0].token}")
    counter.refresh_session()
    got = []
    send_due(visits.app, {"sms": lambda to, message: got.append(message.text)})
    return re.search(r"#([\w-]+)", got[0])[1]


def is_code_valid(visits, code):
    answer = visits.app.test_client().post("/activate", data={"code": code})
    assert answer.status_code == 303 or "激活码已作废" in answer.text
    return answer.status_code == 303


def at_counter(visits, founded, person, phone):
    counter.refresh_session()
    entry = queries.entry_of(person).code
    visits.sends("worker1", f"/c/FT-LH/roll/{entry}/mend", phone=phone, grid="", why="")


def by_file(visits, founded, person, phone, same_as=""):
    counter.refresh_session()
    lines = [RollLine(2, NAME, NUMBER, phone, "3-102", None, same_as=same_as)]
    importer.run_import(
        CLOCK_ACTOR, founded.place(), lines, import_actions.renew, leave=False, arrivals=lambda _: True
    )


@pytest.mark.parametrize("mend", [at_counter, by_file])
def test_correcting_phone_number_revokes_code(visits, founded, mend):
    person = counter.add_resident(visits)
    code = send_code_by_sms(visits, person)
    mend(visits, founded, person, PHONE)
    assert is_code_valid(visits, code)
    mend(visits, founded, person, NEW_PHONE)
    assert not is_code_valid(visits, code)


def test_resident_restored_by_a_file_gets_no_earlier_code_back(visits, founded):
    person = counter.add_resident(visits)
    code = send_code_by_sms(visits, person)
    counter.refresh_session()
    entry_id = queries.entry_of(person).id
    counter.remove_resident(visits, person)
    by_file(visits, founded, person, PHONE, same_as=f"removed:{entry_id}")
    assert queries.entry_of(person).id == entry_id
    assert not is_code_valid(visits, code)


def test_slip_survives_phone_change(visits, founded):
    person = counter.add_resident(visits)
    code = slip(founded, person)
    at_counter(visits, founded, person, NEW_PHONE)
    assert is_code_valid(visits, code)


def test_deleting_phone_number_revokes_code(visits):
    code = send_code_by_sms(visits, counter.person_of("resident05"))
    visits.sends("resident05", "/account/data/contacts")
    assert not is_code_valid(visits, code)


def test_unused_slip_is_revoked_once_account_is_opened(visits, founded):
    person = counter.add_resident(visits)
    code = slip(founded, person)
    visits.sends("", "/register", name=NAME, national_id=NUMBER, phone=PHONE)
    assert is_code_valid(visits, code)
    counter.open_account(visits, person, "xiulan", PASSWORD)
    assert not is_code_valid(visits, code)


def change_own_password(visits, founded):
    with begin_write() as now:
        actions.change_password(founded.actor("resident05", now), queries.account("resident05"), "x", now)


def reset_password_by_worker(visits, founded):
    with begin_write() as now:
        by = founded.actor("worker1", now)
        actions.reset_password(by, founded.place(), queries.account("resident05"), "x", now)


def closes(visits, founded):
    visits.sends("resident05", "/account/data/close")


@pytest.mark.parametrize("does", [change_own_password, reset_password_by_worker, closes])
def test_slip_is_revoked_on_password_change_or_account_closure(visits, founded, does):
    code = slip(founded, counter.person_of("resident05"))
    does(visits, founded)
    assert not is_code_valid(visits, code)


def test_slip_is_revoked_when_staff_open_account(visits, founded):
    person = counter.add_resident(visits)
    code = slip(founded, person)
    with begin_write() as now:
        by, entry = founded.actor("worker1", now), queries.entry_of(person)
        open_resident_account(by, founded.place(), entry, "xiulan", "x", now)
    assert not is_code_valid(visits, code)


@pytest.mark.parametrize("by_message", [False, True])
def test_worker_issued_code_is_revoked_on_taking_office(visits, founded, by_message):
    person = counter.add_resident(visits)
    code = send_code_by_sms(visits, person) if by_message else slip(founded, person)
    counter.grant_role(visits, NUMBER, "finance", from_on="2030-01-01")
    assert not is_code_valid(visits, code)
    assert "1 位任职人员尚未开通账号" in visits.sees("admin", "/people/FT-LH")


def test_self_requested_code_is_revoked_on_taking_office(visits):
    counter.add_resident(visits)
    counter.override_settings(visits, sms_url="http://127.0.0.1/never-asked")
    visits.browser("").post("/register", data={"name": NAME, "national_id": NUMBER, "phone": PHONE})
    counter.refresh_session()
    got = []
    send_due(visits.app, {"sms": lambda to, message: got.append(message.text)})
    counter.grant_role(visits, NUMBER, "finance")
    assert not is_code_valid(visits, re.search(r"#([\w-]+)", got[0])[1])


@pytest.mark.parametrize(
    ("who", "place", "stays"),
    [("admin", "QH", True), ("", "QH", True), ("worker2", "FT-LH", True), ("worker2", "QH", False)],
)
def test_slip_survives_appointment_if_issuer_administers_that_role(visits, founded, who, place, stays):
    counter.grant_role(visits, "worker2", "admin")
    drawn = activation_actions.generate_codes([counter.add_resident(visits)])
    with begin_write() as now:
        activation_actions.put_in_force(
            founded.actor(who, now) if who else CLOCK_ACTOR, founded.community, drawn, now
        )
    counter.grant_role(visits, NUMBER, "finance", place)
    assert is_code_valid(visits, *drawn.values()) == stays


def test_holder_of_revoked_slip_is_directed_to_authorized_issuer(visits, founded):
    person = counter.add_resident(visits)
    code, again = slip(founded, person), f"/people/FT-LH/slips/{queries.persons([person])[0].token}"
    counter.grant_role(visits, NUMBER, "mediator")
    assert visits.app.test_client().post("/activate", data={"code": code}).refusal == "activation_ended"
    assert "位任职人员尚无账号" in visits.sees("admin", "/desk")
    assert visits.browser("worker1").post(again).status_code == 403
    assert visits.browser("admin").post(again).mimetype == "application/pdf"


def inbox(person):
    counter.refresh_session()
    return list(db.session.scalars(select(Notification.msgid).filter_by(person_id=person)))


@pytest.mark.each_database
def test_slip_revoked_by_draw_notifies_holder_and_administrator(visits, founded):
    counter.grant_role(visits, "worker2", "admin")
    person = counter.add_resident(visits)
    slip(founded, person)
    counter.override_settings(visits, sms_url="http://127.0.0.1/never-asked")
    with begin_write() as now:
        actions.add_role_holding(CLOCK_ACTOR, founded.community, person, "supervisor", now.date(), None, now)
    assert [NEEDS_CODE in inbox(counter.person_of(login)) for login in ("worker2", "admin")] == [True, False]
    url = db.session.scalar(select(Notification.url).filter_by(msgid=NEEDS_CODE))
    assert "王**" in visits.sees("worker2", url)
    tick(visits.app)
    got = {}
    send_due(visits.app, {"sms": lambda to, message: got.update({to: message.text})})
    assert "向管理员领取新激活码" in got[PHONE]


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("by", "changed", "ends"), [("worker1", False, True), ("worker1", True, False), ("admin", False, False)]
)
def test_worker_set_password_is_revoked_on_taking_office(visits, founded, by, changed, ends):
    person = counter.person_of("resident05")
    visits.sends(by, f"/c/FT-LH/roll/{queries.entry_of(person).code}/password", password=PASSWORD)
    if changed:
        visits.sends("resident05", "/account", old=PASSWORD, new=PASSWORD + "!")
    left_open = visits.browser("resident05")
    counter.grant_role(visits, "resident05", "finance")
    assert left_open.get("/account").status_code == (302 if ends else 200)
    assert actions.password_fits(queries.account("resident05"), PASSWORD + "!" * changed) != ends
    assert (PASSWORD_ENDED in inbox(person), NEEDS_WAY_IN in inbox(counter.person_of("admin"))) == (
        ends,
        ends,
    )


def test_administrator_slip_restores_access_and_clears_two_step_secret(visits, founded):
    person = counter.add_resident(visits)
    at = f"/c/FT-LH/roll/{queries.entry_of(person).code}"
    visits.sends("worker1", f"{at}/account", login="xiulan", password=PASSWORD)
    secret = two_step_rules.fresh_secret()
    with begin_write() as now:
        typed = two_step_rules.code(secret, int(now.timestamp()) // two_step_rules.SECONDS)
        two_step_actions.set_up(founded.actor("xiulan", now), secret, typed, now)
        actions.add_role_holding(CLOCK_ACTOR, founded.community, person, "supervisor", now.date(), None, now)
    visits.sends("", "/sign-in", 422, login="xiulan", password=PASSWORD, next="")
    visits.sends("worker1", f"{at}/password", 403, password=PASSWORD)
    assert "王**" in visits.sees(
        "admin", db.session.scalar(select(Notification.url).filter_by(msgid=NEEDS_WAY_IN))
    )
    visits.sends("", "/activate", code=slip(founded, person, "admin"))
    visits.sends("", "/activate/password", login="", password=PASSWORD + "!")
    counter.refresh_session()
    assert actions.password_fits(queries.account("xiulan"), PASSWORD + "!")
    assert not queries.has_two_step(person)


def test_password_change_is_requested_if_no_administrator_can_reset_it(visits, founded):
    counter.grant_role(visits, "worker2", "admin", "QH")
    visits.sends(
        "worker2", "/people/QH/password", **{"resetting-login": "admin", "resetting-password": PASSWORD}
    )
    counter.refresh_session()
    end_staff_role(founded, "worker2", "admin")
    takes_office(founded, "admin", "mediator", "FT-LH")
    assert CHANGE_PASSWORD in inbox(counter.person_of("admin"))
    assert actions.password_fits(queries.account("admin"), PASSWORD)


def test_new_administrator_is_not_asked_to_reissue_own_code(visits, founded):
    person = counter.add_resident(visits)
    slip(founded, person)
    counter.grant_role(visits, NUMBER, "admin")
    assert [NEEDS_CODE in inbox(recipient) for recipient in (person, counter.person_of("admin"))] == [
        False,
        True,
    ]


def test_closed_account_is_not_asked_to_change_password(visits, founded):
    account = queries.account("resident05")
    with begin_write() as now:
        actions.reset_password(founded.actor("worker1", now), founded.place(), account, "x", now)
        close_account(founded.actor("resident05", now), now)
        actions.add_role_holding(
            CLOCK_ACTOR, founded.community, account.person_id, "supervisor", now.date(), None, now
        )
    assert not {CHANGE_PASSWORD, PASSWORD_ENDED} & {*inbox(account.person_id)}
