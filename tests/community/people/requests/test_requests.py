"""Without a delivered code, opening or recovering an account needs confirmation by staff."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest

from builders import counter
from micro_projects.community.people import actions, queries
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.supervision.audits.flags.queries import same_origin
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD

pytestmark = pytest.mark.founded
OWN = "三只猫坐在旧沙发上看雨停"
IDENTITY = {"name": "何在册", "national_id": "NEW0000001", "phone": "13800000051"}


@pytest.fixture
def resident(app, founded):
    """Somebody on the roll of 莲花社区 without an account."""
    with app.app_context(), begin_write() as at:
        person = actions.add_person(CLOCK_ACTOR, **IDENTITY, now=at)
        actions.enrol(place_queries.place("FT-LH").id, None, person.id, "9-901", at)
        return person.id


def sign_in(client, login, password=PASSWORD):
    client.post("/sign-out")
    return client.post("/sign-in", data={"login": login, "password": password, "next": ""})


def register(client, address="127.0.0.1", **details):
    return client.post("/register", data={**IDENTITY, **details}, environ_base={"REMOTE_ADDR": address})


def submit_request(client, household="3栋502", **details):
    """Through to the code by which it is followed."""
    assert register(client, **details).headers["Location"] == "/register/address"
    assert client.get("/register/address").status_code == 200
    client.post("/register/address", data={"place": "FT-LH", "household": household})
    page = client.get("/register/asked").text
    return re.search(r'big-code"[^>]*>([^<]+)<', page)[1]


def latest_request(app):
    with app.app_context():
        return db.session.query(PersonRequest).order_by(PersonRequest.id.desc()).first()


def open_account(client, app, person, login="zaice"):
    with app.app_context():
        code = counter.print_slip(person)
    client.post("/activate", data={"code": code})
    assert client.post("/activate/password", data={"login": login, "password": OWN}).status_code == 303


@pytest.mark.parametrize(
    "said", [{}, {"name": "何在测"}, {"national_id": "NEW0000002"}, {"phone": "13800000052"}]
)
def test_personal_details_open_no_account_and_do_not_reveal_a_match(client, app, resident, said):
    assert register(client, **said).location == "/register/address"
    assert client.post("/activate/password", data={"login": "zaice", "password": OWN}).status_code != 303
    with app.app_context():
        assert db.session.get(Account, resident) is None


def test_a_relative_cannot_reset_the_password(client, app, resident):
    open_account(client, app, resident)
    relative = app.test_client()
    register(relative)
    code = submit_request(relative)
    assert "仍在核对中" in relative.post("/activate", data={"code": code}).text
    assert relative.post("/activate/password", data={"password": OWN + "了"}).status_code != 303
    assert sign_in(relative, "zaice", OWN + "了").status_code != 303
    assert client.get("/desk").status_code == 200


@pytest.mark.each_database
def test_a_forgotten_password_is_reset_after_staff_confirm_and_the_owner_is_notified(client, app, resident):
    other = app.test_client()
    open_account(other, app, resident)
    code = submit_request(client, phone="138 0000 0051", national_id="new 0000001")
    sign_in(client, "worker1")
    at = f"/c/FT-LH/requests/{latest_request(app).token}"
    page = client.get(at).text
    assert "信息相符不足以证明是本人" in page
    assert "拨打名册中原有的电话" in page
    client.post(f"{at}/confirm")
    client.post("/sign-out")
    client.post("/activate", data={"code": code})
    assert client.post("/activate/password", data={"password": OWN + "了"}).status_code == 303
    assert "通过激活码重设" in client.get("/letters").text
    assert other.get("/desk").status_code == 302


def test_office_holder_cannot_recover_account_with_personal_details(client, app, resident):
    with app.app_context(), begin_write() as at:
        actions.add_role_holding(
            CLOCK_ACTOR, place_queries.place("FT-LH").id, resident, "finance", at.date(), None, at
        )
    assert register(client).headers["Location"] == "/register/address"


def test_registration_is_rate_limited_by_id_number_and_ip_address(client, resident):
    for n in range(5):
        assert register(client, f"127.0.0.{n + 2}", phone=f"1380000006{n}").status_code == 303
    assert register(client, "127.0.0.9").status_code == 429
    for n in range(10):
        register(client, "127.0.0.20", national_id=f"NEW000010{n}")
    assert register(client, "127.0.0.20", national_id="NEW0000200").status_code == 429


@pytest.mark.each_database
def test_confirmed_newcomer_opens_account_with_request_code(client, app, founded):
    code = submit_request(client)
    assert "仍在核对中" in client.post("/activate", data={"code": code}).text
    sign_in(client, "worker1")
    assert "1 位居民待核对" in client.get("/desk").text
    assert "何在册" in client.get("/c/FT-LH/requests").text
    at = f"/c/FT-LH/requests/{latest_request(app).token}"
    page = client.get(at).text
    assert "名册中无此证件号码" in page
    assert "3栋502" in page
    assert client.post(f"{at}/confirm").status_code == 303
    assert client.post(f"{at}/confirm").status_code == 409
    assert latest_request(app).sealed is None
    client.post("/sign-out")
    assert client.post("/activate", data={"code": code}).status_code == 303
    assert client.post("/activate/password", data={"login": "", "password": OWN}).status_code == 303
    assert "3栋502" in client.get("/roll").text


def test_removed_resident_is_pointed_out_before_their_request_is_confirmed(client, app, resident):
    with app.app_context(), begin_write() as at:
        entry = queries.entry_of(resident)
        entry.removed_at = at
        entry.removed_reason = "100% 迁出"
    submit_request(client)
    sign_in(client, "worker1")
    client.confirms = False
    page = client.post(f"/c/FT-LH/requests/{latest_request(app).token}/confirm", data={"ask-first": "1"})
    assert "被移出名册，原因：100% 迁出" in page.text
    assert latest_request(app).outcome is None


def test_request_code_shows_rejection(client, app, founded):
    code = submit_request(client)
    sign_in(client, "worker1")
    at = f"/c/FT-LH/requests/{latest_request(app).token}"
    assert client.post(f"{at}/refuse", data={"reason": ""}).status_code == 422
    assert client.post(f"{at}/refuse", data={"reason": "3栋没有502，请核对"}).status_code == 303
    assert "3栋没有502" in client.post("/activate", data={"code": code}).text


def test_counter_request_also_updates_phone_number(client, app, resident):
    submit_request(client, phone="13800000077")
    sign_in(client, "worker1")
    at = f"/c/FT-LH/requests/{latest_request(app).token}"
    assert "13800000051" in client.get(at).text
    assert client.post(f"{at}/confirm").status_code == 303
    with app.app_context():
        assert queries.secret(resident, "phone") == "13800000077"
        assert queries.entry_of(resident).household == "9-901"
        assert db.session.get(Account, resident) is None


def test_resident_officer_and_auditor_cannot_decide_requests(client, app, founded):
    submit_request(client)
    token = latest_request(app).token
    for login, status in (("resident01", 403), ("officer", 403), ("auditor", 403)):
        sign_in(client, login)
        assert client.get(f"/c/FT-LH/requests/{token}").status_code == status
        assert client.post(f"/c/FT-LH/requests/{token}/confirm").status_code == status


def test_resident_requests_change_of_own_details(client, app, resident):
    open_account(client, app, resident)
    phone = {"phone": "13800000088", "national_id": "NEW0000009"}
    assert client.post("/account/phone", data=phone).status_code == 422
    phone["national_id"] = IDENTITY["national_id"]
    assert client.post("/account/phone", data=phone).status_code == 303
    assert client.post("/account/name", data={"name": IDENTITY["name"]}).status_code == 422
    assert client.post("/account/name", data={"name": "贺在册"}).status_code == 303
    assert client.post("/account/household", data={"household": "9-902"}).status_code == 303
    household = latest_request(app).token
    sign_in(client, "worker1")
    assert "2 位居民待核对" in client.get("/desk").text
    reason = {"reason": "9-902 已有别人登记"}
    assert client.post(f"/c/FT-LH/requests/{household}/refuse", data=reason).status_code == 303
    name = next(t for t in re.findall(r"/requests/([\w-]+)", client.get("/c/FT-LH/requests").text))
    assert client.post(f"/c/FT-LH/requests/{name}/confirm").status_code == 303
    sign_in(client, "zaice", OWN)
    inbox = client.get("/letters").text
    assert "9-902 已有别人登记" in inbox
    assert "已更正您的名册信息" in inbox
    with app.app_context():
        assert queries.secret(resident, "name") == "贺在册"
        assert queries.secret(resident, "phone") == "13800000088"


def test_undecided_requests_expire(client, app, clock):
    code = submit_request(client)
    sign_in(client, "worker1")
    assert f'datetime="{(clock.now() + timedelta(days=60)).isoformat()}"' in client.get("/desk").text
    client.post("/sign-out")
    clock.forward(timedelta(days=60))
    with app.app_context():
        tick(app)
    assert latest_request(app).outcome == "lapsed"
    assert latest_request(app).sealed is None
    assert "内容已删除" in client.post("/activate", data={"code": code}).text


def test_requester_is_notified_when_correction_expires_undecided(client, app, clock, resident):
    open_account(client, app, resident)
    assert client.post("/account/household", data={"household": "9-902"}).status_code == 303
    client.post("/sign-out")
    clock.forward(timedelta(days=60))
    with app.app_context():
        tick(app)
    sign_in(client, "zaice", OWN)
    assert "“更改住址”因六十天内无人核对，未能办理" in client.get("/letters").text


def test_many_activations_from_one_origin_raise_audit_flag(client, app, founded, clock):
    residents = []
    with app.app_context(), begin_write() as at:
        for n in range(10):
            details = {"name": "何某", "national_id": f"NEW000010{n}", "phone": f"1380000010{n}"}
            person = actions.add_person(CLOCK_ACTOR, **details, now=at)
            actions.enrol(place_queries.place("FT-LH").id, None, person.id, f"9-90{n}", at)
            residents.append(person.id)
    for n in range(10):
        if n == 9:
            with app.app_context():
                assert same_origin([""], clock.now()) == []
            clock.forward(timedelta(minutes=20))
        open_account(client, app, residents[n % 9], login="")  # the tenth recovers the first account
    with app.app_context():
        (found,) = same_origin([""], clock.now())
        assert found.accounts == 10
        assert same_origin(["nowhere/"], clock.now()) == []
    sign_in(client, "auditor")
    assert "同一网络开通多个账号" in client.get("/audit").text


def asks(visits, place, worker, **other):
    """Somebody asks to be let in; the page on which that is decided."""
    typed = {"name": counter.NAME, "national_id": counter.NUMBER, "phone": counter.NEW_PHONE}
    assert visits.sends("", "/register", **typed | other).endswith("/address")
    visits.sends("", "/register/address", place=place, household="8-808")
    return visits.opens(worker, f"/c/{place}/requests").link(f"/c/{place}/requests/")


def offers_confirmation(visits, who, at):
    return "/confirm" in visits.browser(who).get(at).text


def test_request_reveals_nothing_about_person_on_another_roll(visits):
    person = counter.add_resident(visits)
    at = asks(visits, "FT-XM", "worker9", name="李四")

    def shown():
        return [
            detail
            for detail in (counter.NAME, counter.PHONE, "3-101")
            if detail in visits.sees("worker9", at)
        ]

    assert "将其移出，再列入本社区名册" in visits.sees("worker9", at)
    assert (shown(), offers_confirmation(visits, "worker9", at)) == ([], False)
    assert read_refusal(visits.sends("worker9", f"{at}/confirm", 409)) == "on_another_roll"
    counter.remove_resident(visits, person)
    assert shown() == []
    visits.presses("worker9", at, "/confirm")
    counter.refresh_session()
    assert (queries.entry_of(person).household, queries.secret(person, "phone")) == (
        "8-808",
        counter.NEW_PHONE,
    )


def test_the_request_of_a_council_member_is_left_to_the_administrator(visits, founded, clock):
    member = queries.holders(founded.place().path, clock.now(), ["council_member"])[0]
    numbers = queries.find_by_national_ids([f"DEMO{n:08d}" for n in range(300)])
    number = next(number for number, person in numbers.items() if person == member.person_id)
    at = asks(visits, "FT-LH", "worker1", name=member.name, national_id=number)
    assert "留待管理员" in visits.sees("worker1", at)
    assert not offers_confirmation(visits, "worker1", at)
    visits.sends("worker1", f"{at}/confirm", 403)
    assert "1 位居民待核对" in visits.sees("admin", "/desk")
    visits.presses("admin", at, "/confirm")


def test_departed_residents_request_changes_no_other_roll(visits):
    visits.sends("resident05", "/account/household", household="9-902")
    at = visits.opens("worker1", "/c/FT-LH/requests").link("/c/FT-LH/requests/")
    counter.remove_resident(visits, counter.person_of("resident05"))
    assert "已不在本社区名册中" in visits.sees("worker1", at)
    assert not offers_confirmation(visits, "worker1", at)
    visits.presses("worker1", at, "/refuse", reason="已经搬走")


def test_page_says_enrolled_residents_household_is_unchanged(visits):
    person = counter.add_resident(visits)
    page = visits.opens("worker1", asks(visits, "FT-LH", "worker1"))
    assert "姓名和电话将按申请内容更正；户号不变" in page.text
    visits.presses("worker1", page, "/confirm")
    counter.refresh_session()
    assert (queries.entry_of(person).household, queries.secret(person, "phone")) == (
        "3-101",
        counter.NEW_PHONE,
    )


def test_request_page_never_shows_next_requesters_code(client, founded):
    def asked(**details):
        register(client, **details)
        return client.post("/register/address", data={"place": "FT-LH", "household": "3栋502"}).location

    first, second = asked(), asked(name="何老伴", national_id="NEW0000002")
    assert client.get(first).status_code == 303
    shown = client.get(second)
    assert (shown.status_code, shown.headers["Cache-Control"]) == (200, "no-store")


@pytest.mark.parametrize("waited", [True, False])
def test_an_address_sent_twice_is_one_request_and_shows_its_code(visits, waited):
    visits.sends("", "/register", **IDENTITY)
    page, browser = visits.opens("", "/register/address"), visits.browser("")
    with browser.session_transaction(base_url=page.url) as kept:
        before = dict(kept)
    first = visits.presses("", page, "/address", place="FT-LH", household="3栋502")
    if not waited:  # the browser threw the first answer away
        with browser.session_transaction(base_url=page.url) as kept:
            kept.clear()
            kept.update(before)
    second = visits.presses("", page, "/address", place="FT-LH", household="3栋502")
    assert "请记下激活码" in second.text
    assert second.text == first.text
    assert db.session.query(PersonRequest).count() == 1
