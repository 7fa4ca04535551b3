"""Outgoing messages reveal nothing confidential to someone else holding the phone."""

from __future__ import annotations

from datetime import timedelta
from types import SimpleNamespace

import pytest
from community.messaging.test_delivery import choose_channel, tick_and_send

from micro_projects.deliberation.moderation import notifications as moderation_notifications
from micro_projects.neighbourhood.exchange import notifications as exchange_notifications
from micro_projects.neighbourhood.service_requests import notifications as service_request_notifications
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.essential]


@pytest.fixture
def story(inside, clock, founded):
    return VotingScenario(inside, clock, founded)


def mailed(story, provider, write):
    """All that is sent to somebody who wants everything."""
    choose_channel(story, "resident02", "mail", address="two@example.cn")
    with begin_write() as at:
        write([story.actor("resident02").id], at)
    tick_and_send(story.app, story.clock, timedelta(days=1))
    return "".join(mail["Subject"] + mail.get_content() for mail in provider.mails)


def fake_service_request(story, topic):
    due = story.clock.now() + timedelta(days=5)
    return SimpleNamespace(code="M-17", topic=topic, about_title="长者饭堂", due_at=due)


@pytest.mark.each_database
def test_corruption_reporter_message_reveals_only_deadline(story, provider, client):
    service_request = fake_service_request(story, "honesty")
    text = mailed(
        story,
        provider,
        lambda who, at: service_request_notifications.notify_about_request(
            who, service_request_notifications.ASK_AGAIN, service_request, at
        ),
    )
    assert [word for word in ("长者饭堂", "M-17", "反映", "matters") if word in text] == []
    assert last_minute(service_request.due_at, lang="zh") in text
    client.post("/sign-in", data={"login": "resident02", "password": PASSWORD, "next": ""})
    assert "您反映的“长者饭堂”" in client.get("/letters").text


@pytest.mark.parametrize(
    ("topic", "msgid"),
    [("work", service_request_notifications.ANSWERED), ("honesty", service_request_notifications.TO_ANSWER)],
)
def test_defect_reports_and_staff_notifications_name_the_project(story, provider, topic, msgid):
    assert "长者饭堂" in mailed(
        story,
        provider,
        lambda who, at: service_request_notifications.notify_about_request(
            who, msgid, fake_service_request(story, topic), at
        ),
    )


def test_needs_and_content_reports_are_summarized_without_details(story, provider):
    def write(who, at):
        exchange_notifications.about_need(who, exchange_notifications.TAKEN, SimpleNamespace(code="N-17"), at)
        moderation_notifications.notify(who, moderation_notifications.HID, SimpleNamespace(token="T-17"), at)
        moderation_notifications.notify(who, moderation_notifications.KEPT, SimpleNamespace(token="T-18"), at)

    text = mailed(story, provider, write)
    assert [word for word in ("需求", "N-17", "举报", "T-1") if word in text] == []
    assert text.count("/letters") == 1
