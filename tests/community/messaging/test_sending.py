"""Each message is handled independently of provider errors, and respects quiet hours."""

from __future__ import annotations

import re
import socket
import ssl
from dataclasses import replace
from datetime import timedelta

import pytest
from aiosmtpd.controller import Controller

from builders import counter
from builders.visitors import Visits
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.messaging import actions, adapters, integrity, queries, sending, views
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.people import queries as people_queries
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.proxy import create_certificate

pytestmark = pytest.mark.founded


@pytest.fixture
def visits(inside, clock, founded):
    return Visits(inside, clock)


def queue_notification(visits, login, channel, address="", text="请答复。"):
    """A letter waits in the queue."""
    with begin_write() as at:
        who = people_queries.actor(people_queries.account(login).person_id, at)
        actions.save_preferences(who, channel, 0, address, at)
        inbox.send_notification([who.id], build_message("%(words)s", words=text), "/desk", at, at_once=True)
    tick(visits.app)


def send_and_list_states(visits, after=timedelta(), **other):
    """How all messages stand once the sender has been at them."""
    visits.clock.forward(after)
    sending.send_due(visits.app, {**adapters.configured(visits.app.extensions["settings"]), **other})
    counter.refresh_session()
    return [dispatch.state for dispatch in db.session.query(Dispatch).order_by(Dispatch.id)]


def test_multiline_text_is_sent_by_email(visits, provider):
    queue_notification(visits, "resident02", "mail", "two@example.cn", "没有通过：\n不在本社区。")
    assert send_and_list_states(visits) == ["sent"]
    assert provider.mails[0]["Subject"] == "社区微实事：没有通过： 不在本社区。"


def received_texts(provider):
    return [body["text"] if path == "/sms" else body["text"]["content"] for path, body in provider.told]


@pytest.mark.parametrize("channel", ["sms", "wecom"])
def test_long_reason_leaves_room_for_instruction_and_link(visits, provider, channel):
    queue_notification(
        visits, "resident02", channel, "two", f"没有通过：{'理𠮷' * 500}请在3月9日前重新提交。"
    )
    assert send_and_list_states(visits) == ["sent"]
    (text,) = received_texts(provider)
    assert len(text) <= 480 if channel == "sms" else len(text.encode()) <= 2048
    assert re.fullmatch(r"没有通过：[理𠮷]+……[理𠮷]+请在3月9日前重新提交。\shttp\S+/desk", text)


def test_wecom_message_has_complete_items_and_remaining_count(visits, provider):
    body = "三号楼前坡道加装扶手和防滑条的提案有了新的答复，请查看。" * 2
    with begin_write() as at:
        who = people_queries.actor(people_queries.account("resident02").person_id, at)
        actions.save_preferences(who, "wecom", 0, "two", at)
        for n in range(15):
            inbox.send_notification(
                [who.id], build_message("%(words)s", words=body), f"/matter/{n}", at, at_once=True
            )
    tick(visits.app)
    assert send_and_list_states(visits) == ["sent"]
    (text,) = received_texts(provider)
    assert len(text.encode()) <= 2048
    assert text.count(body) == text.count("/matter/") > 5
    assert f"还有 {15 - text.count(body)} 条" in text


@pytest.mark.parametrize(
    ("channel", "status", "body", "state"),
    [
        ("sms", 202, b"", "sent"),
        ("sms", 301, b"{}", "waiting"),
        ("wecom", 200, b'{"errcode": 81013, "invaliduser": "two"}', "given_up"),
    ],
)
def test_provider_responses_are_classified_correctly(visits, provider, channel, status, body, state):
    provider.answers, provider.body = [status], body
    queue_notification(visits, "resident02", channel, "two")
    assert send_and_list_states(visits) == [state]


@pytest.mark.logs_errors
def test_channel_crash_does_not_resend_other_messages(visits, provider):
    def breaks(to, message):
        raise ValueError

    queue_notification(visits, "resident02", "mail", "two@example.cn")
    queue_notification(visits, "resident03", "sms")
    assert send_and_list_states(visits, mail=breaks) == ["waiting", "sent"]
    for _ in range(6):
        states = send_and_list_states(visits, timedelta(days=1), mail=breaks)
    assert (states, len(provider.sms)) == (["given_up", "sent"], 1)


def test_address_in_provider_error_is_neither_stored_nor_shown(visits, provider):
    queue_notification(visits, "resident02", "mail", "gone@example.cn")
    assert send_and_list_states(visits) == ["given_up"]
    page = visits.sees("admin", "/delivery")
    assert "no such person" in page
    assert "gone@" not in page + db.session.query(Dispatch).one().error


def test_unsent_evening_messages_wait_until_morning(visits, provider):
    queue_notification(visits, "resident02", "sms")
    assert send_and_list_states(visits, timedelta(hours=14)) == ["waiting"]
    assert send_and_list_states(visits, timedelta(hours=9)) == ["sent"]


def test_requested_code_is_retried_for_an_hour_at_night(visits, provider):
    visits.clock.forward(timedelta(hours=13))
    counter.add_resident(visits)
    provider.answers += [503]
    visits.sends("", "/register", name=counter.NAME, national_id=counter.NUMBER, phone=counter.PHONE)
    assert send_and_list_states(visits) == ["waiting"]
    assert send_and_list_states(visits, timedelta(minutes=1)) == ["sent"]
    (other,) = people_queries.persons([counter.person_of("resident05")])
    visits.sends("worker1", f"/people/FT-LH/codes/{other.token}")
    assert send_and_list_states(visits, timedelta(hours=2)) == ["sent", "waiting"]


def test_requested_code_is_sent_before_older_messages(visits, provider):
    queue_notification(visits, "resident02", "sms")
    visits.clock.forward(timedelta(hours=1))
    counter.add_resident(visits)
    visits.sends("", "/register", name=counter.NAME, national_id=counter.NUMBER, phone=counter.PHONE)
    counter.refresh_session()
    assert [dispatch.sealed is not None for dispatch in queries.due(visits.clock.now(), 2)] == [True, False]


@pytest.mark.parametrize(("known", "state"), [(True, "sent"), (False, "waiting")])
def test_smtp_server_needs_valid_certificate(visits, provider, tmp_path, monkeypatch, known, state):
    key, certificate = create_certificate(tmp_path)
    shown = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    shown.load_cert_chain(certificate, key)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    server = Controller(provider, hostname="127.0.0.1", port=port, ssl_context=shown)
    server.start()
    try:
        if known:
            monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
        queue_notification(visits, "resident02", "mail", "two@example.cn")
        settings = replace(visits.app.extensions["settings"], smtp_url=f"smtps://127.0.0.1:{port}")
        assert send_and_list_states(visits, mail=adapters.configured(settings)["mail"]) == [state]
    finally:
        server.stop()
    assert len(provider.mails) == known


def test_doctor_reports_group_bot_with_unknown_community(inside, founded):
    robots = "FT-LH=secret FT-HL=secret FT=secret"
    inside.extensions["settings"] = replace(inside.extensions["settings"], wecom_robots=robots)
    messages = [finding.what for check in integrity.CHECKS for finding in check()]
    assert [re.search(r"names (\S+),", message)[1] for message in messages] == ["FT", "FT-HL"]
    assert "secret" not in "".join(messages)


def test_failed_message_list_indicates_truncation(visits, provider, monkeypatch):
    monkeypatch.setattr(views, "MOST", 1)
    for login, cut in (("resident02", False), ("resident03", True)):
        queue_notification(visits, login, "mail", "gone@example.cn")
        assert set(send_and_list_states(visits)) == {"given_up"}
        assert ("仅列出最新的1条。" in visits.sees("admin", "/delivery")) == cut
