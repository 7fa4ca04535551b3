"""Activation codes are encrypted until sent, work once, and fall back to printed slips."""

from __future__ import annotations

import json
import re
from datetime import timedelta

import pytest
from sqlalchemy import text, update

from builders.visitors import Visits
from micro_projects.community.messaging import adapters, sending
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries
from micro_projects.community.people.activation import message_actions, rules
from micro_projects.community.people.activation import views as activation_views
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.requests import actions as request_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.statements import record_statements

pytestmark = pytest.mark.founded
AT = "/people/FT-LH"
OWN = "三只猫坐在旧沙发上看雨停"


@pytest.fixture
def residents(inside, founded):
    """The roll: two without an account whose telephone is known, and one whose is not."""
    with begin_write() as at:
        db.session.execute(update(RollEntry).values(removed_at=at, removed_reason="moved"))
        persons = [
            people_actions.add_person(CLOCK_ACTOR, name, at, phone=phone, national_id=number)
            for name, phone, number in (
                ("周一", "13900000001", "11010519491231002X"),
                ("周二", "13900000002", ""),
                ("周三", "", ""),
            )
        ]
        for person in persons:
            people_actions.enrol(founded.community, None, person.id, "9-901", at)
    return persons


def sign_in(client, login="worker1"):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD})


def send_queued(app):
    while sending.send_due(app, adapters.configured(app.extensions["settings"])) == sending.AT_ONCE:
        pass


def send_codes_in_bulk(client, who="roll"):
    """The button, as the page has it."""
    page = client.get(f"{AT}/slips").text
    seen = re.search(r'name="seen" value="(\d+)"', page)[1]
    return client.post(f"{AT}/codes", data={"who": who, "seen": seen}, follow_redirects=True)


def code_in(provider, phone):
    """What the message to a telephone says last: the code, and the address that carries it."""
    sms = [text for to, text in provider.sms if to == phone][-1]
    code, link = re.search(r"激活码：([\w-]{14})。.* http\S+/activate#(\S+)", sms).groups()
    assert code == link
    return code


def dump_database(app):
    """Every value in the database, as a back-up has it."""
    rows = []
    for table in db.metadata.tables:
        rows += [str(tuple(row)) for row in db.session.execute(text(f'SELECT * FROM "{table}"'))]
    return "\n".join(rows)


@pytest.mark.each_database
def test_bulk_send_messages_reachable_people_and_leaves_slips_for_rest(client, app, residents, provider):
    sign_in(client)
    page = send_codes_in_bulk(client).text
    assert "正在向 2 人发送激活码" in page
    assert "其中 2 位持有未使用的激活码" in page
    assert "印 1 张激活单" in page, "for whom no number is known"
    send_queued(app)
    code = code_in(provider, "13900000001")
    db.session.rollback()
    kept = dump_database(app)
    assert code not in kept
    assert code.replace("-", "") not in kept
    assert {row.sealed for row in db.session.query(Dispatch)} == {None}
    send_queued(app)
    assert len(provider.sms) == 2
    client.post("/sign-out")
    assert client.post("/activate", data={"code": code}).headers["Location"] == "/activate/password"
    assert client.post("/activate/password", data={"login": "", "password": OWN}).status_code == 303
    assert client.post("/activate", data={"code": code}).refusal == "activation_used"


def test_bulk_codes_respect_quiet_hours_but_requested_codes_do_not(client, app, residents, provider, clock):
    clock.forward(timedelta(hours=14))
    sign_in(client)
    send_codes_in_bulk(client)
    send_queued(app)
    assert provider.sms == []
    waiting = [row.sealed for row in db.session.query(Dispatch)]
    assert all(waiting)
    page = client.post(f"{AT}/codes/{residents[1].token}", follow_redirects=True).text
    assert "正在发送" in page
    send_queued(app)
    assert [phone for phone, _ in provider.sms] == ["13900000002"]
    assert "已发送" in client.get(f"{AT}/codes/{residents[1].token}").text
    clock.forward(timedelta(hours=10))
    sign_in(client)
    send_queued(app)
    phones = [phone for phone, _ in provider.sms]
    assert phones == ["13900000002", "13900000001"], "the older code never leaves"


def test_failed_delivery_is_shown_and_revokes_code(client, app, residents, provider):
    sign_in(client)
    provider.answers += [400]
    at = f"{AT}/codes/{residents[0].token}"
    client.post(at)
    send_queued(app)
    code = code_in(provider, "13900000001")
    assert db.session.query(Dispatch).one().error == "400"
    assert "未送达" in client.get(at).text
    page = client.get(f"{AT}/slips").text
    assert "1 人的激活码未送达" in page
    assert "向 1 人发送激活码" in page, "not again to a number that refused"
    assert client.post("/activate", data={"code": code}).refusal == "activation_ended"
    assert client.post(f"{AT}/slips/{residents[0].token}").mimetype == "application/pdf"


def test_code_is_never_sent_over_shared_channel(client, residents, provider, monkeypatch):
    monkeypatch.setattr(rules, "CODES_GO_BY", rules.CODES_GO_BY - {"sms"})
    sign_in(client)
    no = client.post(f"{AT}/codes/{residents[0].token}")
    assert (no.status_code, "请打印激活单" in no.text) == (409, True)
    assert db.session.query(Activation).count() == 0


def test_unreachable_recipient_and_unauthorized_sender_are_refused(client, app, residents, founded, provider):
    sign_in(client)
    no = client.post(f"{AT}/codes/{residents[2].token}")
    assert (no.status_code, "请打印激活单" in no.text) == (409, True)
    admin = db.session.get_one(people_actions.Person, queries.account("admin").person_id).token
    assert client.post(f"{AT}/codes/{admin}").status_code == 403
    assert client.get(f"{AT}/codes/{admin}").status_code == 403
    assert db.session.query(Activation).count() == 0


def test_account_recovery_needs_latest_code_sent_to_phone_on_roll(client, app, residents, provider):
    identity = {"name": "周一", "national_id": "11010519491231002X", "phone": "13900000001"}
    page = client.post("/register", data=identity, follow_redirects=True)
    assert "已发送至您登记的手机" in page.text
    assert client.get("/activate/password").status_code != 200, "knowing it all is not enough"
    send_queued(app)
    first = code_in(provider, "13900000001")
    client.post("/register", data=identity)
    send_queued(app)
    assert client.post("/activate", data={"code": first}).refusal == "activation_ended"
    client.post("/activate", data={"code": code_in(provider, "13900000001")})
    assert client.post("/activate/password", data={"login": "", "password": OWN}).status_code == 303
    assert client.get("/desk").status_code == 200


def test_a_phone_changed_online_recovers_no_account_for_a_week(app, clock, residents, provider):
    identity = {"name": "周一", "national_id": "11010519491231002X", "phone": "13900000077"}
    with begin_write() as now:
        request_actions.change_phone(
            Actor(residents[0].id, "周一"), identity["national_id"], identity["phone"], now
        )
    assert "手机号刚刚更改" in dump_database(app)
    visitor, worker = app.test_client(), app.test_client()
    assert visitor.post("/register", data=identity).location == "/register/address"
    assert db.session.query(Activation).count() == 0
    visitor.post("/register/address", data={"place": "FT-LH", "household": "9-901"})
    sign_in(worker)
    token = re.search(r"/requests/([\w-]+)", worker.get("/c/FT-LH/requests").text)[1]
    page = worker.get(f"/c/FT-LH/requests/{token}").text
    assert "更改手机号，无法通过拨打该号码核实身份" in page
    assert "拨打名册中原有的电话" not in page
    clock.forward(timedelta(days=7, minutes=1))
    assert app.test_client().post("/register", data=identity).location.startswith("/activate")


def test_new_phone_number_requires_verification(client, app, residents, provider):
    with begin_write():
        people_actions.keep_secret(
            queries.account("resident01").person_id, "national_id", "110105194912310038"
        )
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD})
    new = {"phone": "13900000077", "national_id": "110105194912310038"}
    before = dump_database(app)
    page = client.post("/account/phone", data=new, follow_redirects=True)
    assert "6 位短信验证码" in page.text
    send_queued(app)
    ((phone, sms),) = provider.sms
    assert phone == "13900000077"
    code = re.search(r"\d{6}", sms)[0]
    assert dump_database(app).count(code) == before.count(code), "any six digits may stand there already"
    wrong = f"{(int(code) + 1) % 1_000_000:06d}"
    at = "/account/phone/code"
    assert client.post(at, data={"code": wrong}).status_code == 422
    assert queries.secret(queries.account("resident01").person_id, "phone") != "13900000077"
    wide = "".join(chr(ord(digit) + 0xFEE0) for digit in code)
    assert client.post(at, data={"code": wide}).status_code == 303, "as a Chinese keyboard may write it"
    db.session.rollback()
    assert queries.secret(queries.account("resident01").person_id, "phone") == "13900000077"
    assert client.get(at).headers["Location"] == "/account/phone"


def test_resubmitted_phone_change_sends_one_valid_code(app, clock, residents, provider):
    with begin_write():
        people_actions.keep_secret(
            queries.account("resident01").person_id, "national_id", "110105194912310038"
        )
    visits, new = Visits(app, clock), {"phone": "13900000077", "national_id": "110105194912310038"}
    page, browser = visits.opens("resident01", "/account/phone"), visits.browser("resident01")
    visits.presses("resident01", page, "/phone", **new)
    with browser.session_transaction(base_url=page.url) as kept:  # the browser threw the first answer away
        del kept["handed"]
    asking = visits.presses("resident01", page, "/phone", **new)
    send_queued(app)
    ((_, sms),) = provider.sms
    visits.presses("resident01", asking, "/code", code=re.search(r"\d{6}", sms)[0])
    assert queries.secret(queries.account("resident01").person_id, "phone") == "13900000077"
    clock.forward(timedelta(minutes=11))
    visits.presses("resident01", page, "/phone", 303, **new)  # it lives no longer for that
    visits.presses("resident01", "/account/phone", "/phone", **new)
    send_queued(app)
    assert len(provider.sms) == 2


def test_reused_form_token_neither_skips_id_check_nor_repeats_old_code(app, clock, residents, provider):
    with begin_write():
        people_actions.keep_secret(
            queries.account("resident01").person_id, "national_id", "110105194912310038"
        )
    new = {"phone": "13900000077", "national_id": "110105194912310038", "once": "1", "once-first": "a" * 64}
    visits = Visits(app, clock)
    visits.sends("resident01", "/account/phone", **new)
    send_queued(app)
    visits.sends("resident01", "/account/phone", 422, **new | {"national_id": "NEW0000001"})
    clock.forward(timedelta(minutes=11))
    with begin_write():
        db.session.execute(text("DELETE FROM sent_form"))  # as after two days
    visits.sends("resident01", "/account/phone", **new)
    send_queued(app)
    assert len({re.search(r"\d{6}", sms)[0] for _, sms in provider.sms}) == 2


def test_an_e_mail_names_no_code_in_its_subject(client, app, residents, provider):
    with begin_write():
        people_actions.keep_secret(residents[2].id, "mail", "three@example.cn")
    sign_in(client)
    client.post(f"{AT}/codes/{residents[2].token}")
    send_queued(app)
    (mail,) = provider.mails
    assert mail["Subject"] == "社区微实事：账号激活码"
    assert "/activate#" in mail.get_content()


def test_roles_page_links_administrator_to_code_page(client, founded, provider):
    sign_in(client, "admin")
    [address, *_] = re.findall(r'href="(/people/FT-LH/codes/[^"]+)">发送激活码', client.get(AT).text)
    assert client.get(address).status_code == 200


@pytest.mark.each_database
def test_concurrent_sends_give_each_person_one_code(app, founded, residents, provider, clock):
    worker, place = founded.actor("worker1", clock.now()), founded.place()
    [mine], [theirs] = (message_actions.batch_waiting_residents(place, clock.now()) for _ in range(2))
    for some, expected in ((mine[:1], 1), (theirs, 1), (mine, 0)):
        with begin_write() as at:
            assert message_actions.send_to_waiting(worker, place, some, at) == expected
    with record_statements() as asked:
        send_queued(app)
    assert sorted(to for to, _ in provider.sms) == ["13900000001", "13900000002"]
    assert sum(statement.startswith("UPDATE activation") for statement in asked) == 1


def test_message_id_reused_after_restore_is_not_provider_duplicate(client, app, residents, provider):
    sign_in(client)
    send_codes_in_bulk(client)
    first, second = db.session.query(Dispatch).all()
    again = Dispatch(key=first.key, channel=second.channel, said=second.said, sealed=second.sealed)
    ids = [
        sending.compose_message(dispatch, json.loads(dispatch.said), "", "0").key
        for dispatch in (first, first, again)
    ]
    assert (ids[0] == ids[1], ids[0] == ids[2]) == (True, False)


def test_code_from_before_restore_cannot_open_account_with_reused_id(client, app, residents, provider, clock):
    sign_in(client)
    send_codes_in_bulk(client)
    send_queued(app)
    client.post("/sign-out")
    client.post("/activate", data={"code": code_in(provider, "13900000001")})
    assert client.get("/activate/password").status_code == 200
    with client.session_transaction(base_url=app.extensions["settings"].base_url) as session:
        number, _ = session[activation_views.TICKET]
        session[activation_views.TICKET] = [number, (clock.now() - timedelta(minutes=10)).isoformat()]
    assert client.post("/activate/password", data={"login": "", "password": OWN}).status_code == 403
