"""Every kind of notification makes sense within each channel's limits."""

import re
from datetime import datetime

import pytest
from flask_babel import get_translations

from micro_projects.community.messaging import rules, sending, short_texts
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.messaging.template_rules import choose_template
from micro_projects.community.people.activation.notifications import CODE, PHONE_CODE
from micro_projects.cycles.labels import name_batch
from micro_projects.cycles.reminders import SENTENCES
from micro_projects.deliberation.moderation.notifications import HIDDEN, SUSPENDED
from micro_projects.disclosure.log.notifications import RECEIVED, REJECTED
from micro_projects.execution.activities.notifications import CANCELLED, MOVED
from micro_projects.execution.money.bank.notifications import ENTERED
from micro_projects.kernel.sms_templates import TEMPLATES
from micro_projects.voting.rounds.notifications import HELD, NEWER
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from support.notification_kinds import find_notifications

NOW, SOON = datetime(2026, 3, 2, 9, tzinfo=ZONE), datetime(2026, 3, 9, 15, tzinfo=ZONE)
DUE = datetime(2026, 12, 31, tzinfo=ZONE)


def build_line(message):
    return {"msgid": message.msgid, "facts": message.kept(), "url": "/projects/FT-LH-2026-001"}


def describe(*messages):
    lines = [build_line(message) for message in messages]
    text = short_texts.format_summary(short_texts.summarise_lines(lines, NOW, ZONE), len(lines) - 1)
    return choose_template(lines, "", NOW, ZONE)[0], text


def test_every_notification_has_a_short_text():
    codes_and_clauses = {CODE, PHONE_CODE, HELD, NEWER}
    missing = find_notifications().keys() - short_texts.load_catalogue().keys()
    assert missing == codes_and_clauses, "Add them to community/messaging/short_texts.toml"


def test_notifications_that_are_no_longer_sent_keep_their_english(app):
    with app.test_request_context(headers={"Cookie": "lang=en"}):
        translate = get_translations().gettext
        assert [msgid for msgid in short_texts.load_catalogue() if translate(msgid) == msgid] == []


def test_every_kind_fits_every_channel(inside):
    for msgid, short in short_texts.load_catalogue().items():
        facts = {
            name: 99 if kind == "d" else "长" * 200 for name, kind in re.findall(r"%\((\w+)\)(\w)", msgid)
        }
        if time := short.deadline or short.start:
            assert time in facts, msgid
            facts[time] = DUE
        message = build_message(msgid, **facts)
        template, text = describe(message)
        assert (template, len(text) <= 20, "12月" in text) == (short.sms, True, bool(time)), msgid
        values = choose_template([build_line(message)], "", NOW, ZONE)[1]
        assert list(values) == re.findall(r"\{(\w+)\}", TEMPLATES[template])
        assert all(len(value) <= 6 for value in values.values())
        for channel in ("sms", "wecom", "robot"):
            dispatch = Dispatch(key="k", channel=channel, said="")
            assert rules.fits(channel, sending.compose_message(dispatch, [build_line(message)], "").text), (
                msgid
            )


@pytest.mark.parametrize(
    ("message", "template", "text"),
    [
        (build_message(RECEIVED, due=DUE), "received", "您的异议已登记，请等待受理"),
        (build_message(REJECTED, due=DUE), "deadline", "异议不成立，可申请复核，12月30日截止"),
        (build_message(SUSPENDED, until=DUE), "news", "您写的内容被先行隐藏，等待复核"),
        (build_message(HIDDEN, until=SOON), "deadline", "您的发言被隐藏，可申诉，3月9日截止"),
        (build_message(MOVED, was=SOON, at=DUE), "activity", "您报名的活动已改期，定于12月31日"),
        (build_message(CANCELLED, at=SOON), "activity", "您报名的活动已取消，请不要前往"),
        (build_message("%(due)s前答复", due=DUE), "news", "项目有新进展，请点开查看"),
    ],
)
def test_only_the_recipients_own_time_is_given(message, template, text):
    assert describe(message) == (template, text)


@pytest.mark.parametrize("msgid", SENTENCES.values())
def test_a_later_batch_is_announced_like_the_first(msgid):
    first = build_message(msgid, ends=DUE)
    assert describe(name_batch(2, first)) == ("proposing", describe(first)[1])


def test_an_act_in_the_recipients_name_outranks_other_news():
    assert describe(build_message(REJECTED, due=DUE), build_message(ENTERED))[0] == "alert"
