"""Up to four people of one flat share a phone. Like a new role holder's, it can do only what is listed."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from flask import template_rendered
from sqlalchemy import select, update

from builders.phones import admit_phone, close_browser, open_with_cookie, read_cookie
from micro_projects.community.people import actions, queries
from micro_projects.community.people.data_retention.actions import close_account, forget_person
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.people.sign_in import phone_limits, resident_actions
from micro_projects.community.people.sign_in.resident_views import remember_resident
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import GUARDED, TABLE
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


def change_entries(person_ids, **values):
    with begin_write():
        db.session.execute(update(RollEntry).where(RollEntry.person_id.in_(person_ids)).values(**values))


@pytest.fixture
def family(inside):
    """Five residents of one flat."""
    person_ids = [queries.account(f"resident0{number}").person_id for number in range(1, 6)]
    change_entries(person_ids, household="9-901")
    return person_ids


def find_reader(phone, path="/"):
    """Return the actor for whom a page is rendered, or None."""
    readers = []
    with template_rendered.connected_to(lambda _app, template, context: readers.append(context["me"])):
        phone.get(path)
    return readers[-1]


def find_user(phone):
    reader = find_reader(phone)
    return reader and reader.id


def switch(phone, person_id):
    return phone.post("/account/switch", data={"person": person_id})


def is_shared(phone):
    return phone.get("/desk").refusal == "shared_phone"


def sign_in(phone, login, remember="y"):
    return phone.post("/sign-in", data={"login": login, "password": PASSWORD, "remember": remember})


@pytest.mark.essential
def test_phone_switches_only_between_its_own_people(inside, family):
    phone = admit_phone(inside, *family[:4])
    for person_id in family[:4]:
        switch(phone, person_id)
        close_browser(phone)
        assert find_user(phone) == person_id
    assert switch(phone, family[4]).refusal == "not_on_phone"
    assert switch(inside.test_client(), family[0]).refusal == "not_on_phone"


@pytest.mark.parametrize("newcomer", ["fifth", "neighbour"])
def test_fifth_person_and_neighbour_are_refused_and_strand_nobody(inside, family, newcomer):
    phone = admit_phone(inside, *family[: 4 if newcomer == "fifth" else 1])
    if newcomer == "neighbour":
        change_entries(family[4:], household="9-902")
    with pytest.raises(Refused) as refused:
        admit_phone(inside, family[4], cookie=read_cookie(phone))
    assert refused.value.refusal.code == "phone_taken"
    assert find_user(phone) in family[:4]


def test_housemate_is_added_without_taking_the_phone_over(inside, family):
    cookie = read_cookie(admit_phone(inside, family[0]))
    with inside.app_context(), inside.test_request_context(headers={"Cookie": f"remembered={cookie}"}):
        with begin_write() as at:
            account = resident_actions.open_without_password(family[1], at)
        assert remember_resident(account, now())
        response = inside.process_response(inside.response_class())
    [line] = [line for line in response.headers.getlist("Set-Cookie") if line.startswith("remembered=")]
    phone = open_with_cookie(inside, line.split(";")[0].partition("=")[2])
    assert find_user(phone) == family[0]
    switch(phone, family[1])
    assert find_user(phone) == family[1]


@pytest.mark.essential
def test_no_cookie_of_a_shared_phone_escapes_its_limit(inside, family):
    earlier = admit_phone(inside, family[0])
    phone = admit_phone(inside, family[1], cookie=read_cookie(earlier))
    assert is_shared(earlier)
    assert switch(earlier, family[1]).refusal == "not_on_phone"
    assert is_shared(phone)
    assert find_user(open_with_cookie(inside, read_cookie(phone, "login"), "login")) is None


def list_open_pages(app, phone):
    """Return the endpoints without arguments that need a sign-in and do not refuse the phone for its limit."""
    return {
        rule.endpoint
        for rule in app.url_map.iter_rules()
        if not (rule.arguments or rule.rule.startswith("/api/"))
        and TABLE[GUARDED[app.view_functions[rule.endpoint]]].who != "anyone"
        for method in rule.methods & {"GET", "POST"}
        if not is_turned_away(getattr(phone, method.lower())(rule.rule))
    }


def is_turned_away(response):
    is_sent_to_sign_in = response.status_code == 302 and response.location.startswith("/sign-in?next=")
    return is_sent_to_sign_in or response.refusal in ("shared_phone", "role_not_activated")


@pytest.mark.essential
@pytest.mark.parametrize("limit", ["shared", "new role"])
def test_limited_phone_opens_no_case_and_changes_no_account(inside, family, limit):
    phone = admit_phone(inside, *family[: 2 if limit == "shared" else 1])
    if limit == "new role":
        with begin_write() as at:
            place = place_queries.community("FT-LH")
            actions.add_role_holding(CLOCK_ACTOR, place.id, family[0], "admin", at.date(), None, at)
    assert list_open_pages(inside, phone) <= {
        *("people.account", "people.roll_check", "site.accept_policy", "letters.open_news"),
        *("voting.mine", "proposals.similar", "counter.review_own_actions", "letters.dispute_flat"),
        *("notices.open_own_objections", "notices.close_own_objections", "notices.set_reading_code"),
    }
    assert phone.post("/account").status_code == 403
    assert find_reader(phone, "/matters/follow") is None
    assert find_reader(phone).roles == frozenset()


@pytest.mark.essential
def test_role_that_ends_unactivated_frees_the_phone_but_leaves_it_no_power(inside, family, clock):
    phone = admit_phone(inside, family[0])
    with begin_write() as at:
        place = place_queries.community("FT-LH")
        until_on = at.date() + timedelta(days=3)
        actions.add_role_holding(CLOCK_ACTOR, place.id, family[0], "moderator", at.date(), until_on, at)
    assert find_reader(phone, "/c/FT-LH/sessions") is None
    clock.forward(timedelta(days=5))
    assert find_reader(phone, "/c/FT-LH/sessions").id == family[0]
    assert "您已担任职务" not in phone.get("/").text
    assert phone.get("/account/password").refusal == "role_never_activated"
    assert (
        admit_phone(inside, family[0], cookie=read_cookie(phone)).get("/account/password").status_code == 200
    )


def test_new_role_holders_phone_keeps_the_ordinary_ways_of_taking_part_and_no_other(inside):
    with inside.test_request_context():
        for endpoint in (
            *("proposals.second", "deliberation.comment", "proposals.new_post", "proposals.submit"),
            *("voting.cast", "evaluations.answer", "projects.show_activity", "projects.respond_to_activity"),
        ):
            assert phone_limits.NEW_ROLE.admits(endpoint), endpoint
        for endpoint in (
            *("oversight.report_form", "notices.vote", "voting.give_back", "founding.issue_handover_slips"),
            *("projects.confirm_papers", "api.authorize", "delivery.choose", "council.observe"),
        ):
            assert endpoint in inside.view_functions
            assert not phone_limits.NEW_ROLE.admits(endpoint), endpoint


def test_limits_name_real_permissions_and_no_role(inside):
    for limit in (phone_limits.SHARED, phone_limits.NEW_ROLE):
        assert {TABLE[act].who for act in limit.acts}.isdisjoint({"role", "clock"})
        assert limit.endpoints <= inside.view_functions.keys()


@pytest.mark.essential
def test_recovery_ends_one_person_and_nobody_takes_over_without_a_tap(inside, family):
    phone = admit_phone(inside, *family[:2])
    assert find_user(phone) == family[1]
    admit_phone(inside, family[1])
    assert find_user(phone) is None
    assert switch(phone, family[1]).refusal == "not_on_phone"
    assert f'name="person" value="{family[0]}"' in phone.get("/").text
    switch(phone, family[0])
    assert phone.get("/account/password").status_code == 200


@pytest.mark.parametrize("leaver", [0, 1])
@pytest.mark.parametrize("change", ["moves", "is removed"])
def test_phone_stays_with_its_first_person_when_the_household_parts(inside, family, leaver, change):
    phone = admit_phone(inside, *family[:2])
    change_entries(
        [family[leaver]], **({"household": "8-801"} if change == "moves" else {"removed_at": now()})
    )
    assert "已不是同一户" in phone.get("/").text
    assert switch(phone, family[1]).refusal == "not_on_phone"
    switch(phone, family[0])
    assert find_user(phone) == family[0]


@pytest.mark.parametrize("ending", ["close", "erase"])
def test_closing_or_erasing_an_account_deletes_its_tokens(inside, family, ending):
    phone = admit_phone(inside, *family[:2])
    with begin_write() as at:
        if ending == "close":
            close_account(queries.actor(family[1], at), at)
        else:
            forget_person(CLOCK_ACTOR, family[1], at)
    assert db.session.scalars(select(SignInToken.person_id)).all() == family[:1]
    assert find_user(phone) is None
    switch(phone, family[0])
    assert find_user(phone) == family[0]


def test_signing_out_warns_and_then_ends_everybody(inside, family):
    phone = admit_phone(inside, *family[:2])
    copy = open_with_cookie(inside, read_cookie(phone))
    assert "所有人都将退出" in phone.post("/sign-out", follow_redirects=True).text
    phone.post("/sign-out", data={"anyway": "1"})
    assert switch(copy, family[0]).refusal == "not_on_phone"
    assert find_user(phone) is None


@pytest.mark.parametrize(("login", "remember"), [("worker1", "y"), ("resident09", "y"), ("resident03", "")])
def test_password_sign_in_leaves_the_household_on_its_phone(inside, family, login, remember):
    phone = admit_phone(inside, *family[:2])
    sign_in(phone, login, remember)
    assert phone.get("/desk").status_code == 200
    phone.post("/sign-out")
    assert find_user(phone) == family[1]
    assert is_shared(phone)


@pytest.mark.essential
def test_office_does_not_stay_open_on_a_households_phone(inside, family, clock):
    phone = admit_phone(inside, *family[:2])
    assert "一小时后自动退出" in phone.get("/sign-in").text
    sign_in(phone, "worker1")
    copy = open_with_cookie(inside, read_cookie(phone, "login"), "login")
    assert find_reader(copy).roles == {"worker"}
    clock.forward(timedelta(hours=1))
    assert find_user(copy) is None
    assert find_user(phone) == family[1]


def test_housemate_with_a_password_joins_and_cannot_unshare_by_signing_in(inside, family):
    phone = admit_phone(inside, family[0])
    sign_in(phone, "resident03")
    assert is_shared(phone)
    sign_in(phone, "resident03", remember="")
    switch(phone, family[0])
    assert phone.get("/account/password").refusal == "shared_phone"


def test_form_of_an_ended_password_session_is_not_sent_as_the_phones_resident(inside, family):
    phone = admit_phone(inside, family[0])
    sign_in(phone, "resident09")
    with begin_write():
        resident_actions.end_sign_ins(queries.account("resident09"))
    assert phone.post("/account/sign-ins/end").location.startswith("/sign-in")
    assert find_user(phone) == family[0]


def test_shared_phone_is_told_of_a_housemates_removal_but_staff_who_borrow_it_are_not(inside, family):
    phone = admit_phone(inside, *family[:3])
    with begin_write() as at:
        worker = queries.actor(queries.account("worker1").person_id, at)
        remove_from_roll(worker, place_queries.community("FT-LH"), queries.entry_of(family[1]), "搬走了", at)
    home = phone.get("/").text
    assert "登记的原因：搬走了" in home
    assert "已交核查" in phone.post(re.search(r"/letters/\d+/dispute", home)[0], follow_redirects=True).text
    sign_in(phone, "worker1")
    assert "搬走了" not in phone.get("/").text + phone.get("/letters/own").text
