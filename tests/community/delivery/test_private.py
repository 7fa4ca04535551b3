"""Whoever picks up somebody's telephone learns nothing of what that person did in confidence."""

from __future__ import annotations

from datetime import timedelta
from types import SimpleNamespace

import pytest
from community.delivery.test_delivery import choose, sent

from micro_projects.deliberation.conduct import notifications as conduct
from micro_projects.neighbourhood.exchange import notifications as needs
from micro_projects.neighbourhood.service_requests import notifications as matters
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.voting import Story

pytestmark = pytest.mark.founded


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded)


def mailed(story, provider, write):
    """All that is sent to somebody who wants everything."""
    choose(story, "resident02", "mail", address="two@example.cn")
    with begin_write() as at:
        write([story.actor("resident02").id], at)
    sent(story.app, story.clock, timedelta(days=1))
    return "".join(mail["Subject"] + mail.get_content() for mail in provider.mails)


def matter(story, topic):
    due = story.clock.now() + timedelta(days=5)
    return SimpleNamespace(code="M-17", topic=topic, about_title="长者饭堂", due_at=due)


@pytest.mark.each_database
def test_who_reported_dishonesty_is_told_only_until_when_to_look(story, provider, client):
    service_request = matter(story, "honesty")
    text = mailed(
        story,
        provider,
        lambda who, at: matters.notify_about_request(who, matters.ASK_AGAIN, service_request, at),
    )
    assert [word for word in ("长者饭堂", "M-17", "反映", "matters") if word in text] == []
    assert last_minute(service_request.due_at, lang="zh") in text
    client.post("/sign-in", data={"login": "resident02", "password": PASSWORD, "next": ""})
    assert "您反映的“长者饭堂”" in client.get("/letters").text


@pytest.mark.parametrize(("topic", "msgid"), [("work", matters.ANSWERED), ("honesty", matters.TO_ANSWER)])
def test_a_defect_is_named_and_so_is_what_an_office_must_answer(story, provider, topic, msgid):
    assert "长者饭堂" in mailed(
        story, provider, lambda who, at: matters.notify_about_request(who, msgid, matter(story, topic), at)
    )


def test_needs_and_reports_of_words_are_one_line_that_names_none(story, provider):
    def write(who, at):
        needs.about(who, needs.TAKEN, SimpleNamespace(code="N-17"), at)
        conduct.to(who, conduct.HID, SimpleNamespace(token="T-17"), at)
        conduct.to(who, conduct.KEPT, SimpleNamespace(token="T-18"), at)

    text = mailed(story, provider, write)
    assert [word for word in ("需求", "N-17", "举报", "T-1") if word in text] == []
    assert text.count("/letters") == 1
