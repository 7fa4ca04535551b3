"""A failing channel is noticed, its messages are kept or resent, and paper takes over."""

from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader
from sqlalchemy import delete, select

from builders import counter
from builders.visitors import Visits
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.messaging import integrity, notice_slip_queries
from micro_projects.community.messaging.models import Announcement, Dispatch
from micro_projects.community.people.actions import keep_secret
from micro_projects.community.people.models import PersonSecret
from micro_projects.community.people.queries import secret
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.providers import SECRET, run_sender
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SLIPS = "/delivery/FT-LH"


@pytest.fixture
def name():
    return "gateway"


@pytest.fixture
def settings(settings, cloud, name):
    return cloud.configure(settings, name)


@pytest.fixture
def visits(inside, clock, founded):
    people = [counter.person_of(f"resident{n:02}") for n in range(1, 17)]
    with begin_write():  # providers refuse the fictional district's numbers
        db.session.execute(delete(PersonSecret).where(PersonSecret.kind == "phone"))
        for person in people:
            keep_secret(person, "phone", f"139{person:08}")
    return Visits(inside, clock)


def notify(visits, **facts):
    person = counter.person_of("resident02")
    with begin_write() as at:
        send_notification([person], build_message("请答复。", **facts), "/desk", at, at_once=True)
    tick(visits.app)
    return send_after(visits)


def send_after(visits, **delay):
    visits.clock.forward(timedelta(**delay))
    run_sender(visits.app)
    return db.session.scalar(select(Dispatch).order_by(Dispatch.id.desc()))


def run_doctor():
    return " ".join(finding.what for check in integrity.CHECKS for finding in check())


def test_an_outage_shows_everywhere_until_it_ends(visits, cloud, caplog):
    cloud.fault = "outage"
    assert notify(visits).state == "waiting"
    assert "sms has been failing" in run_doctor()
    assert "channel sms failed: 503" in caplog.text
    assert "503 upstream unavailable" in visits.sees("admin", "/delivery")
    assert "通知无法发送" in visits.sees("admin", "/desk")
    cloud.fault = ""
    visits.presses("admin", "/delivery", "/resend")
    assert send_after(visits).state == "sent"
    assert run_doctor() == ""
    assert "发送正常" in visits.sees("admin", "/delivery")
    assert 'href="/delivery"' in visits.browser("admin").get("/people").text


def test_messages_outlast_a_credentials_failure(visits, cloud, caplog):
    cloud.secret = "rotated"
    notify(visits)
    assert {send_after(visits, days=1).state for _ in range(9)} == {"waiting"}
    assert "401" in run_doctor()
    assert SECRET not in visits.sees("admin", "/delivery") + caplog.text
    assert "未送达的个人通知" in visits.sees("worker1", SLIPS)
    cloud.secret = SECRET
    assert send_after(visits, minutes=30).state == "sent"
    assert len(cloud.messages) == 1
    assert "未送达的个人通知" not in visits.sees("worker1", SLIPS)


@pytest.mark.each_database
@pytest.mark.parametrize("name", ["aliyun", "tencent"])
def test_a_failed_receipt_is_shown_and_can_be_resent(visits, cloud):
    notify(visits)
    assert send_after(visits, minutes=1).state == "sent"
    cloud.delivered = False
    message = send_after(visits, minutes=9)
    assert (message.state, message.error, run_doctor()) == ("given_up", "Undelivered MK:0001", "")
    visits.sends("worker1", "/delivery/resend", 403, channel="sms")
    visits.sends("admin", "/delivery/resend", 409, channel="sms", message="x")
    assert "1条通知已重新排队" in visits.presses("admin", "/delivery", "/resend", message=message.id).text
    cloud.delivered = True
    send_after(visits)
    assert send_after(visits, minutes=1).receipt_due_at is None
    assert "已确认送达" in visits.sees("admin", "/delivery")
    assert len(cloud.messages) == 2


@pytest.mark.parametrize("name", ["tencent"])
def test_a_failed_receipt_query_leaves_the_message_sent(visits, cloud):
    notify(visits)
    cloud.secret = "rotated"
    message = send_after(visits, days=3)
    assert (message.state, message.receipt_due_at) == ("sent", None)
    assert "ReceiptQuery:AuthFailure" in visits.sees("admin", "/delivery")


@pytest.mark.each_database
@pytest.mark.parametrize("name", ["aliyun"])
def test_a_personal_notification_falls_back_to_paper_unless_confidential(visits, cloud):
    cloud.fault = "reject"
    assert notify(visits, private=True).state == "given_up"
    assert "个人通知未送达" not in visits.sees("worker1", "/desk")
    person = notify(visits).person_id
    assert "个人通知未送达" in visits.sees("worker1", "/desk")
    visits.sees("worker9", f"{SLIPS}/personal.pdf", 403)
    text = (
        PdfReader(BytesIO(visits.browser("worker1").get(f"{SLIPS}/personal.pdf").data))
        .pages[0]
        .extract_text()
    )
    assert secret(person, "name") in text
    assert "请答复" not in text
    assert "未送达的个人通知" not in visits.presses("worker1", SLIPS, "/personal").text


@pytest.mark.each_database
@pytest.mark.parametrize("name", ["tencent"])
def test_a_failed_announcement_reaches_account_holders_on_paper(visits, cloud, founded):
    story = VotingScenario(visits.app, visits.clock, founded)
    story.open_cycle()
    story.ask_for_ideas()
    tick(visits.app)
    send_after(visits)
    announcement = db.session.scalars(select(Announcement)).one()
    assert any("正在征集" in text for _, text in cloud.messages)
    before = set(notice_slip_queries.waiting(announcement))
    cloud.delivered = False
    send_after(visits, minutes=1)
    failed = select(Dispatch.person_id).where(
        Dispatch.state == "given_up", Dispatch.said.contains("征集已开始")
    )
    added = {recipient.person_id for recipient in set(notice_slip_queries.waiting(announcement)) - before}
    assert added == set(db.session.scalars(failed)) != set()
    assert "Undelivered" in run_doctor()


def test_a_test_message_goes_to_the_administrator_even_at_night(visits, cloud):
    assert read_refusal(visits.sends("admin", "/delivery/test", 422, channel="sms")) == "no_test_address"
    admin = counter.person_of("admin")
    with begin_write():
        keep_secret(admin, "phone", counter.PHONE)
    visits.clock.forward(timedelta(hours=14))
    visits.sends("admin", "/delivery/test", 422, channel="mail")
    visits.presses("admin", "/delivery", "/test")
    assert send_after(visits).state == "sent"
    assert [(phone, "测试消息" in text) for phone, text in cloud.messages] == [(counter.PHONE, True)]


@pytest.mark.parametrize("name", ["robot"])
def test_group_bot_can_be_sent_a_test_message(visits, cloud):
    visits.sends("admin", "/delivery/test", 422, channel="robot")
    assert "其他居民无法接收" in visits.presses("admin", "/delivery", "/test").text
    assert (send_after(visits).state, len(cloud.messages)) == ("sent", 1)
