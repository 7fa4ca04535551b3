"""Signing in by SMS and with WeChat, and using the site inside WeChat."""

import re
from datetime import timedelta
from html import unescape
from urllib.parse import parse_qs, quote, urlsplit

import pytest

from builders import counter
from builders.counter import PHONE
from builders.visitors import Visits
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import actions, queries
from micro_projects.community.people.requests.actions import take_phone
from micro_projects.community.people.roll import import_actions, importer
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.people.sign_in import sms_rules, two_step_actions, two_step_rules, wechat_client
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.providers import SECRET, WECHAT_BROWSER, run_sender

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NEXT = "/roll?a=1&b=2"
QUERY = f"?next={quote(NEXT)}"


@pytest.fixture
def name():
    return "tencent"


@pytest.fixture
def settings(settings, cloud, name):
    cloud.daily_limits["tencent"] = 10  # as the guide says
    return cloud.configure(settings, name, "wechat")


@pytest.fixture
def visits(inside, clock, founded):
    return Visits(inside, clock)


@pytest.fixture
def phone(visits, cloud):
    return Phone(visits.app, cloud)


class Phone:
    """A resident's phone, with WeChat's browser and an SMS inbox."""

    def __init__(self, app, cloud):
        self.app, self.cloud, self.client = app, cloud, app.test_client()
        self.client.environ_base["HTTP_USER_AGENT"] = WECHAT_BROWSER

    def follow(self, page, label):
        return unescape(re.search(rf'href="([^"]+)"[^>]*>{label}<', self.client.get(page).text)[1])

    def read_code(self):
        seen = len(self.cloud.messages)
        run_sender(self.app)
        return "".join(re.findall(r"验证码是(\d{6})", str(self.cloud.messages[seen:])))

    def request_code(self, number=PHONE):
        response = self.client.post(self.follow(f"/sign-in{QUERY}", "短信登录"), data={"phone": number})
        assert response.status_code == 303
        self.code_page = response.location
        return self.read_code()

    def enter(self, code, **more):
        return self.client.post(self.code_page, data={"code": code, **more})

    def authorise(self, openid="oPerson", **extra):
        url = self.client.get(self.follow(f"/sign-in{QUERY}", "微信登录")).location
        return self.cloud.authorise(url, openid, **extra)

    def sign_in_with_wechat(self, openid="oPerson"):
        self.client.post("/sign-out")
        return self.client.get(self.authorise(openid)).location

    def link(self, login, page="/account/wechat"):
        self.client.post("/sign-in", data={"login": login, "password": PASSWORD})
        return self.client.get(self.cloud.authorise(self.follow(page, "绑定微信"), "oPerson"))


def set_phone(login, number=PHONE):
    person = counter.person_of(login)
    with begin_write():
        actions.keep_secret(person, "phone", number)
    return person


def enable_two_step(founded, login):
    secret = two_step_rules.fresh_secret()
    with begin_write() as at:
        step = int(at.timestamp()) // two_step_rules.SECONDS
        two_step_actions.set_up(founded.actor(login, at), secret, two_step_rules.code(secret, step), at)
    return two_step_rules.code(secret, step + 1)


@pytest.mark.each_database
@pytest.mark.parametrize("name", ["gateway", "aliyun", "tencent"])
def test_a_code_signs_in_once_and_returns_to_the_page(phone, cloud):
    set_phone("resident02")
    code, other = phone.request_code("+86 138 0013 8000"), Phone(phone.app, cloud)
    assert other.request_code() == "", "no second SMS within a minute"
    assert phone.enter(code).location == NEXT
    assert "resident02" in phone.client.get("/account").text
    assert other.enter(code).status_code == 422


@pytest.mark.parametrize("why", ["expired", "mistyped", "replaced", "other number", "number changed"])
def test_sms_code_is_rejected_when_expired_mistyped_replaced_or_number_differs(phone, clock, why):
    set_phone("resident02")
    code = phone.request_code()
    clock.forward(timedelta(minutes=10 if why == "expired" else 1))
    if why == "mistyped":
        assert ["不正确" in phone.enter("0").text for _ in range(3)] == [True, True, False]
    elif why == "replaced":
        assert phone.request_code()
    elif why == "other number":
        set_phone("resident03", counter.NEW_PHONE)
        assert phone.request_code(counter.NEW_PHONE)
    elif why == "number changed":
        set_phone("resident02", counter.NEW_PHONE)
    assert phone.enter(code).status_code == 422


@pytest.mark.parametrize("known", [True, False])
def test_sends_are_limited_alike_for_known_and_unknown_numbers(phone, clock, known):
    if known:
        set_phone("resident02")
    for minutes in (55, 1375):
        for _ in range(5):
            assert bool(phone.request_code()) == known
            clock.forward(timedelta(minutes=1))
        refused = phone.client.post("/sign-in/sms", data={"phone": PHONE})
        assert (refused.status_code, f"请 {minutes} 分钟" in refused.text) == (429, True)
        clock.forward(timedelta(minutes=minutes))


def test_sms_requests_are_rate_limited_per_ip_address(phone):
    numbers = [f"139000001{n:02}" for n in range(sms_rules.PER_ADDRESS + 1)]
    statuses = [phone.client.post("/sign-in/sms", data={"phone": number}).status_code for number in numbers]
    assert statuses == [303] * sms_rules.PER_ADDRESS + [429]


def test_changed_phone_number_cannot_sign_in_for_seven_days(phone, founded, clock):
    with phone.app.test_request_context(), begin_write() as at:
        take_phone(founded.actor("resident02", at), PHONE, at)
    assert phone.request_code() == ""
    clock.forward(timedelta(days=7))
    assert phone.enter(phone.request_code()).location == NEXT


@pytest.mark.each_database
@pytest.mark.parametrize("way", ["counter", "import"])
def test_number_changed_by_staff_notifies_owner_and_blocks_sms_sign_in_for_a_week(
    phone, visits, founded, clock, way
):
    person = counter.add_resident(visits, phone=counter.NEW_PHONE)
    counter.open_account(visits, person, "xiulan", PASSWORD)
    if way == "counter":
        visits.sends(
            "worker1", f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend", phone=PHONE, grid="", why=""
        )
    else:
        lines = [RollLine(2, counter.NAME, counter.NUMBER, PHONE, "3-101", None)]
        importer.run_import(
            CLOCK_ACTOR, founded.place(), lines, import_actions.renew, leave=False, arrivals=lambda _: True
        )
    assert "社区已更改您账号的手机号" in visits.sees("xiulan", "/letters")
    clock.forward(timedelta(days=6))
    assert phone.request_code() == ""
    details = {"name": counter.NAME, "national_id": counter.NUMBER, "phone": PHONE}
    assert phone.client.post("/register", data=details).location == "/register/address"
    clock.forward(timedelta(days=1))
    assert phone.enter(phone.request_code()).location == NEXT


@pytest.mark.parametrize("login", ["worker1", "council01"])
def test_role_holder_needs_two_step_for_sms_sign_in(phone, founded, clock, login):
    set_phone(login)
    assert phone.request_code() == ""
    clock.forward(timedelta(minutes=1))
    second = enable_two_step(founded, login)
    page = phone.enter(phone.request_code()).location
    assert phone.client.get("/account").status_code == 302
    assert phone.client.post(page, data={"code": second}).location == NEXT


def test_a_shared_phone_asks_who_is_signing_in(phone, visits):
    counter.open_account(visits, counter.add_resident(visits), "xiulan", PASSWORD)
    set_phone("resident02")
    code = phone.request_code()
    assert 'name="identity"' in phone.enter(code).text
    assert phone.enter(code, identity=counter.NAME).status_code == 422
    assert phone.enter(code, identity=counter.NUMBER.lower()).location == NEXT
    assert "xiulan" in phone.client.get("/account").text


def test_registration_sends_six_digits_but_a_phone_alone_opens_no_account(phone, visits, cloud):
    counter.add_resident(visits)
    assert phone.request_code() == ""
    details = {"name": counter.NAME, "national_id": counter.NUMBER, "phone": PHONE}
    phone.code_page = phone.client.post("/register", data=details).location
    page = phone.enter(phone.read_code()).location
    assert phone.client.post(page, data={"password": PASSWORD}).location == "/activate/done"
    assert len(cloud.messages) == 1


@pytest.mark.parametrize("delivered", [True, False])
def test_an_activation_sent_by_staff_needs_no_link(phone, visits, cloud, delivered):
    (person,) = queries.persons([counter.add_resident(visits)])
    status = visits.sends("worker1", f"/people/FT-LH/codes/{person.token}")
    run_sender(phone.app)
    assert "选择短信登录" in cloud.messages[0][1]
    cloud.delivered = delivered
    visits.clock.forward(timedelta(minutes=1))
    run_sender(phone.app)
    if delivered:
        page = phone.enter(phone.request_code()).location
        assert phone.client.post(page, data={"password": PASSWORD}).location == NEXT
    else:
        assert phone.request_code() == ""
        assert "请打印激活单" in visits.sees("worker1", status)


@pytest.mark.parametrize("days", [0, 2, 20])
def test_activation_by_sms_expires_soon_and_keeps_two_step(phone, visits, founded, days):
    set_phone("finance")
    enable_two_step(founded, "finance")
    (person,) = queries.persons([counter.person_of("finance")])
    visits.sends("admin", f"/people/FT/codes/{person.token}")
    run_sender(phone.app)
    visits.clock.forward(timedelta(days=days, minutes=1))
    page = phone.enter(phone.request_code()).location
    if not days:
        page = phone.client.post(page, data={"password": PASSWORD}).location
    assert page.startswith("/sign-in/code")
    assert phone.client.get("/account").status_code != 200
    assert queries.has_two_step(counter.person_of("finance"))


def test_wechat_is_linked_once_and_returns_to_the_page(phone):
    (offer,) = parse_qs(urlsplit(phone.sign_in_with_wechat()).query)["next"]
    assert phone.link("resident02", offer).location == NEXT
    assert phone.link("resident03").status_code == 409
    assert phone.sign_in_with_wechat() == NEXT
    assert "resident02" in phone.client.get("/account").text
    assert "刚刚绑定了微信" in phone.client.get("/letters").text
    assert phone.sign_in_with_wechat("OPERSON").startswith("/sign-in?")


@pytest.mark.parametrize("why", ["unlinked", "password", "reset", "role", "closed"])
def test_wechat_link_is_removed_on_unlink_new_password_new_role_or_closure(phone, visits, why):
    assert "已绑定微信" in phone.client.get(phone.link("resident05").location).text
    if why == "reset":
        counter.open_account(visits, counter.person_of("resident05"), "", PASSWORD)
    elif why == "role":
        counter.grant_role(visits, "resident05", "worker")
    else:
        path = {
            "unlinked": "/account/wechat/unlink",
            "password": "/account",
            "closed": "/account/data/close",
        }[why]
        visits.sends("resident05", path, old=PASSWORD, new=f"{PASSWORD} again")
    assert phone.sign_in_with_wechat().startswith("/sign-in?")


def test_wechat_does_not_replace_the_second_step(phone, visits, founded):
    phone.link("worker1")
    counter.override_settings(visits, two_step=True)
    assert phone.sign_in_with_wechat() == "/account/two-step"
    second = enable_two_step(founded, "worker1")
    page = phone.sign_in_with_wechat()
    assert phone.client.get("/account").status_code == 302
    assert phone.client.post(page, data={"code": second}).location == NEXT


def test_authorisation_needs_the_same_browser_and_linking_a_recent_sign_in(phone, cloud, clock):
    other = Phone(phone.app, cloud)
    phone.authorise()
    assert phone.client.get(other.authorise()).status_code == 403
    phone.client.post("/sign-in", data={"login": "resident02", "password": PASSWORD})
    back = cloud.authorise(phone.follow("/account/wechat", "绑定微信"), "oPerson")
    clock.forward(timedelta(minutes=16))
    assert phone.client.get(back).status_code == 403
    assert "重新登录后绑定" in phone.client.get("/account/wechat").text


@pytest.mark.parametrize(
    ("change", "cause"),
    [
        ({"codes": {}}, "40029"),
        ({"fault": "throttle"}, "45011"),
        ({"secret": "rotated"}, "40001"),
        ({"fault": "timeout"}, "Timeout"),
        ({"fault": "outage"}, "HTTPStatusError"),
        ({}, "placeholder"),
    ],
)
def test_a_failed_authorisation_is_explained_and_logged(phone, cloud, caplog, monkeypatch, change, cause):
    caplog.set_level("INFO")
    if cause == "Timeout":
        monkeypatch.setattr(wechat_client, "TIMEOUT", 0.05)
    back = phone.authorise(is_snapshotuser=int(not change))
    vars(cloud).update(change)
    assert "微信授权未完成" in phone.client.get(back).text
    assert cause in caplog.text
    assert SECRET not in caplog.text


def test_notifications_go_through_the_official_account(phone, visits, cloud, settings):
    visits.sends("resident02", "/letters/outside", 422, channel="wechat", least="1")
    phone.link("resident02")
    tick(phone.app)
    visits.presses("resident02", "/letters/outside", "/outside", channel="wechat")
    person = set_phone("resident02")
    with begin_write() as at:
        send_notification([person], build_message("请答复。\n" * 9), "/desk", at, at_once=True)
    tick(phone.app)
    run_sender(phone.app)
    received = dict(cloud.messages)
    assert received["oPerson"] == f"您有新消息，请点开查看 {settings.base_url}/desk"
    assert "名义" in received[PHONE]


def test_download_in_wechat_offers_alternative(phone, visits):
    phone.link("resident02")
    with phone.app.test_request_context():
        url = phone.app.url_for("front.own_data_file")
    assert "Content-Disposition" in phone.client.get(url).headers, "scripts get the file"
    phone.client.environ_base["HTTP_ACCEPT"] = "text/html"
    assert "请用浏览器下载" in phone.client.get(url).text
    assert "Content-Disposition" in phone.client.get(phone.follow(url, "仍在微信中打开")).headers
    assert (
        "Content-Disposition"
        in visits.browser("resident02").get(url, headers={"Accept": "text/html"}).headers
    )


def test_only_configured_sign_in_methods_are_offered(phone, visits):
    assert not re.search("微信登录|ICP", visits.sees("", "/sign-in"))
    counter.override_settings(visits, sms_provider="", wechat_app="", icp_number="粤ICP备00000000号")
    page = phone.client.get("/sign-in").text
    assert "粤ICP备00000000号" in page
    assert not re.search("微信登录|短信登录", page)
    assert [phone.client.get(f"/sign-in/{way}").status_code for way in ("sms", "wechat")] == [404, 404]
