"""Save notification preferences, announce to everyone on a roll, and queue outgoing messages."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from secrets import token_hex
from typing import Any

from flask import current_app
from sqlalchemy import insert, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox.models import Notification
from micro_projects.community.inbox.queries import load_displayed_messages, pages
from micro_projects.community.inbox.rules import VOTE
from micro_projects.community.messaging import hookspecs, queries, rules, short_texts
from micro_projects.community.messaging.models import Announcement, DeliveryChoice, Dispatch
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.activation.notifications import CODE, PHONE_CODE
from micro_projects.community.people.activation.queries import reached_by, without_password
from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.activation.slip_pdf import ADDRESS
from micro_projects.community.people.hookspecs import Outgoing
from micro_projects.community.people.queries import secrets, vault
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message


def save_preferences(by: Actor, channel: str, least: int, address: str, now: datetime, **others: str) -> None:
    """Save the actor's delivery channel ("" for none) and the minimum notification weight (`least`) to forward.

    `address` is for the chosen channel, if that is e-mail or WeCom. `others` maps channels to addresses to
    store; an empty one is deleted. Raises `Refused` if the channel is unavailable or has no address.
    """
    permit(by, "delivery.choose", 0, "")
    require(not channel or channel in queries.channels() & rules.CHANNELS.keys(), rules.NO_CHANNEL)
    if channel in ("mail", "wecom") and address:
        others[channel] = address
    for address_channel, new_address in others.items():
        people_actions.keep_address(by.id, ADDRESSES[address_channel], new_address, now)
    require(not channel or queries.address(by.id, channel), rules.NO_ADDRESS)
    db.session.merge(DeliveryChoice(person_id=by.id, channel=channel, least=least))
    audit_trail.write_audit_entry(by, "delivery.choose", None, now, channel=channel, least=least)


def announce(
    place: Place,
    subject: Subject,
    occasion: str,
    sentence: Sentence,
    url: str,
    until: datetime,
    now: datetime,
    but: str = "",
) -> None:
    """Schedule an announcement to everyone on the area's roll, once per subject and `occasion`.

    The scheduler delivers it in batches until `until`; the area's WeCom group gets it too. `but` names the kind of
    `find_excluded_recipients` hook that lists roll entries to skip.
    """
    key = f"{subject.id}-{occasion}"
    if queries.announced([key]):
        return
    facts = sentence.kept() | {rules.ANNOUNCED: key}
    db.session.add(
        Announcement(
            key=key,
            place_id=place.id,
            subject_id=subject.id,
            msgid=sentence.msgid,
            facts=canonical.dump(facts).decode(),
            url=url,
            but=but,
            at=now,
            until=until,
            after=0,
            done=False,
        )
    )
    if "robot" in queries.channels() and place.code in queries.robots():
        lines: list[canonical.Value] = [{"facts": facts, "msgid": sentence.msgid, "url": url}]
        row = build_dispatch(key, "robot", lines, until, now)
        db.session.add(Dispatch(person_id=None, place_id=place.id, **row))


def announce_to_next_batch(announcement: Announcement, now: datetime) -> None:
    """Deliver an announcement to the next batch of the roll, or mark it done if none is left or it has expired.

    Account holders get an inbox notification; the others get an outgoing message if they can be reached.
    """
    entries = queries.next_entries(announcement, rules.AT_ONCE) if now < announcement.until else []
    if not entries:
        announcement.done = True
        return
    announcement.after = entries[-1].entry_id
    excluded_ids = _find_excluded_entries(announcement, [entry.entry_id for entry in entries])
    recipients = [entry for entry in entries if entry.entry_id not in excluded_ids]
    facts = canonical.load(announcement.facts.encode())
    inbox.insert_notifications(
        [recipient.person_id for recipient in recipients if recipient.has_account],
        announcement.msgid,
        announcement.facts,
        announcement.url,
        now,
        weight=VOTE,
    )
    _queue_announcement_messages(
        announcement,
        [recipient.person_id for recipient in recipients if not recipient.has_account],
        facts,
        now,
    )


def _find_excluded_entries(announcement: Announcement, entry_ids: Sequence[int]) -> Iterable[int]:
    """Return those of the roll entry ids that must not get this announcement, such as people who already voted."""
    if not announcement.but:
        return ()
    return hookspecs.find_excluded_recipients(announcement.but, announcement.subject_id, entry_ids)


def _queue_announcement_messages(
    announcement: Announcement, person_ids: Sequence[int], facts: canonical.Value, now: datetime
) -> None:
    """Queue the announcement for those of the people in `person_ids` who have an address on a configured channel."""
    channel_by_person = reached_by(person_ids, ADDRESSES)
    for person_id in _find_unsubscribed(channel_by_person):
        del channel_by_person[person_id]
    if not channel_by_person:
        return
    lines: list[canonical.Value] = [{"facts": facts, "msgid": announcement.msgid, "url": announcement.url}]
    common_values = build_dispatch("", "", lines, announcement.until, now)
    rows = [
        common_values | {"key": f"{announcement.key}-{person_id}", "channel": channel, "person_id": person_id}
        for person_id, channel in channel_by_person.items()
    ]
    db.session.execute(insert(Dispatch), rows)


def _find_unsubscribed(channel_by_person: Mapping[int, str]) -> set[int]:
    """Return the people whose channel is WeChat only by default, and who therefore get no announcements there."""
    person_ids = [person_id for person_id, channel in channel_by_person.items() if channel == "wechat"]
    return set(person_ids) - queries.find_wechat_subscribers(person_ids)


def forward_notifications(person_id: int, now: datetime, others: Iterable[int] = ()) -> None:
    """Queue the pending notifications of a person, and of each of `others`, on their chosen channel.

    They are combined into one message and filtered by the person's preferences. For SMS recipients without a
    password, the first `rules.APART` are sent separately.
    """
    notifications = queries.list_unforwarded_notifications(person_id, *others)
    by_person: dict[int, list[Notification]] = {}
    for notification in notifications:
        by_person.setdefault(notification.person_id, []).append(notification)
    preferences = queries.choices([*by_person])
    rows = []
    for recipient_id in _find_unsubscribed({id_: choice.channel for id_, choice in preferences.items()}):
        by_person[recipient_id] = [
            notification
            for notification in by_person[recipient_id]
            if rules.ANNOUNCED not in json.loads(notification.facts)
        ]
    subject_urls = pages(
        {notification.subject_id for notification in notifications if notification.subject_id}
    )
    displayed = load_displayed_messages(
        [notification.id for notification in notifications if notification.subject_id]
    )
    for channel in sorted({preference.channel for preference in preferences.values()} & queries.channels()):
        addresses = secrets(
            [person for person in by_person if preferences[person].channel == channel], ADDRESSES[channel]
        )
        lines_by_person = {
            recipient_id: _build_outgoing_lines(
                by_person[recipient_id], preferences[recipient_id].least, subject_urls, displayed
            )
            for recipient_id in addresses
            if addresses[recipient_id] and by_person[recipient_id]
        }
        passwordless_ids = without_password(
            [
                recipient_id
                for recipient_id in lines_by_person
                if channel == "sms" and len(lines_by_person[recipient_id]) > 1
            ]
        )
        for person, lines in lines_by_person.items():
            key = f"{person}-{max(notification.id for notification in by_person[person])}"
            separate_count = rules.APART if person in passwordless_ids else 0
            messages = {f"{key}.{index}": [line] for index, line in enumerate(lines[:separate_count])} | {
                key: lines[separate_count:]
            }
            rows += [
                {"person_id": person, **build_dispatch(message_key, channel, message_lines, None, now)}
                for message_key, message_lines in messages.items()
                if message_lines
            ]
    if rows:
        db.session.execute(insert(Dispatch), rows)
    if notifications:
        db.session.execute(
            update(Notification)
            .where(Notification.id.in_([notification.id for notification in notifications]))
            .values(tell_at=None)
        )


def _build_outgoing_lines(
    notifications: Iterable[Notification],
    min_weight: int,
    subject_urls: Mapping[int, str],
    displayed: Mapping[int, Mapping[str, Any]],
) -> list[canonical.Value]:
    """Return the lines to send by SMS, e-mail or WeCom: unread notifications of priority `min_weight` or more, keeping
    the latest of each duplicate.

    `subject_urls` maps subject ids to URLs, and `displayed` notification ids to their displayed message.
    """
    latest: dict[tuple[str, str], Notification] = {}
    for notification in notifications:
        if notification.weight >= min_weight and notification.read_at is None:
            msgid = displayed[notification.id]["msgid"] if notification.subject_id else notification.msgid
            key = msgid, subject_urls.get(notification.subject_id or 0, notification.url)
            latest[key] = max(notification, latest.get(key, notification), key=lambda candidate: candidate.id)
    # The same words about one record, such as a day's comments, lead to different places but need one line.
    distinct = {
        (msgid, notification.facts, notification.topic or url): (url, notification)
        for (msgid, url), notification in latest.items()
    }
    lines: list[canonical.Value] = []
    for url, notification in distinct.values():
        if (line := _build_outgoing_line(notification, url)) not in lines:
            lines.append(line)
    return lines


def _build_outgoing_line(notification: Notification, url: str) -> dict[str, Any]:
    """Return a notification as an outgoing message line, generic if it is private."""
    facts: Any = canonical.load(notification.facts.encode())
    if facts.get("private"):
        short = short_texts.load_catalogue().get(notification.msgid)
        if facts.get("alert") or (short and short.sms == "alert"):
            return {"facts": {}, "msgid": rules.PRIVATE_ALERT, "url": "/letters"}
        is_own_deadline = short is None or short.deadline
        return rules.build_private_line(facts if is_own_deadline else {}, notification.at)
    return {"facts": facts, "letter": notification.id, "msgid": notification.msgid, "url": url}


def send_codes(leaving: Sequence[Outgoing], now: datetime, *, waited_for: bool) -> None:
    """Queue codes encrypted with each recipient's key; `waited_for` sends at once, even at night."""
    keys = queries.keys([outgoing.activation.person_id for outgoing in leaving])
    rows = []
    by_template = bool(current_app.extensions["settings"].sms_provider)
    for activation, code in leaving:
        if by_template and waited_for and activation.channel == "sms" and activation.issued_by is None:
            continue  # the registration page sends six digits instead
        message = build_message(CODE, until=activation.expires_at)
        lines: list[canonical.Value] = [{"facts": message.kept(), "msgid": message.msgid, "url": ADDRESS}]
        key = f"{rules.ASKED if waited_for else ''}code-{activation.id}"
        row = build_dispatch(key, activation.channel, lines, activation.expires_at, now)
        rows.append(
            row
            | {
                "person_id": activation.person_id,
                "activation_id": activation.id,
                "sealed": vault().seal(keys[activation.person_id], queries.CODE, code),
            }
        )
    if rows:
        db.session.execute(insert(Dispatch), rows)


def send_phone_code(person_id: int, phone: str, code: str, until: datetime, now: datetime) -> None:
    _queue_sms_code(
        prefix=f"{rules.ASKED}phone-",
        msgid=PHONE_CODE,
        person_id=person_id,
        phone=phone,
        code=code,
        until=until,
        now=now,
    )


def send_sign_in_code(person_id: int, phone: str, code: str, until: datetime, now: datetime) -> None:
    """Queue a sign-in code, and expire earlier ones that are still queued."""
    queued = update(Dispatch).where(Dispatch.state == "waiting", Dispatch.person_id == person_id)
    db.session.execute(queued.where(Dispatch.key.startswith(rules.SIGN_IN)).values(until=now))
    _queue_sms_code(
        prefix=rules.SIGN_IN,
        msgid=rules.SIGN_IN_TEXT,
        person_id=person_id,
        phone=phone,
        code=code,
        until=until,
        now=now,
    )


def _queue_sms_code(
    prefix: str, msgid: str, person_id: int, phone: str, code: str, until: datetime, now: datetime
) -> None:
    """Queue a six-digit code, encrypted together with the only number that it may go to."""
    lines: list[canonical.Value] = [{"facts": {}, "msgid": msgid, "url": ""}]
    row = build_dispatch(prefix + token_hex(8), "sms", lines, until, now)
    row["sealed"] = vault().seal(queries.keys([person_id])[person_id], queries.CODE, f"{code} {phone}")
    db.session.add(Dispatch(person_id=person_id, **row))


def build_dispatch(
    key: str, channel: str, lines: list[canonical.Value], until: datetime | None, now: datetime
) -> dict[str, object]:
    return {
        "key": key,
        "channel": channel,
        "said": canonical.dump(lines).decode(),
        "at": now,
        "until": until,
        "state": "waiting",
        "tries": 0,
        "next_at": rules.first_try(key, now, ZONE),
        "sent_at": None,
        "error": "",
    }
