"""Send notifications, mark them as read, and follow subjects."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime, timedelta
from typing import Any, NamedTuple, cast

from flask import current_app
from sqlalchemy import Table, delete, func, insert, select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs, queries, rules
from micro_projects.community.inbox.models import Follow, Mailing, Notification
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence


def send_notification(
    people: Iterable[int | None],
    sentence: Sentence,
    url: str,
    now: datetime,
    *,
    at_once: bool = False,
    about: str | None = None,
) -> None:
    """Put a notification in each person's inbox in the current transaction; the scheduler delivers large mailings.

    With `at_once`, it is forwarded immediately, like one with a deadline, instead of in the daily digest. `about` is
    the code of the record that it concerns, if `url` leads to another.
    """
    at_once = (
        at_once
        or hookspecs.check_awaited(sentence.msgid)
        or rules.mentions_upcoming_date(sentence.facts, now.astimezone(ZONE).date())
    )
    _send_or_batch(
        people,
        sentence,
        url,
        subject_id=None,
        now=now,
        min_weight=rules.DEADLINE if at_once else rules.ORDINARY,
        topic=about,
    )


def send_urgent_throttled(people: Iterable[int | None], sentence: Sentence, url: str, now: datetime) -> None:
    """Send an urgent notification.

    Others can trigger this repeatedly, so it is not urgent if one from the last day is unread.
    """
    recipients = {person_id for person_id in people if person_id is not None}
    recently_alerted = queries.find_alerted_since(recipients, sentence.msgid, now - timedelta(days=1))
    send_notification(recipients - recently_alerted, sentence, url, now, at_once=True)
    send_notification(recently_alerted, sentence, url, now)


def send_to_followers(ref: Subject, sentence: Sentence, now: datetime, *, told: Iterable[int] = ()) -> None:
    """Notify a subject's followers, except those already `told`. The notification links to the subject."""
    _send_or_batch(queries.followers(ref.id) - set(told), sentence, "", ref.id, now)


def _send_or_batch(
    people: Iterable[int | None],
    sentence: Sentence,
    url: str,
    subject_id: int | None,
    now: datetime,
    min_weight: int = rules.ORDINARY,
    topic: str | None = None,
) -> None:
    """Serialise and send a notification of at least weight `min_weight`, or add it to the current batch."""
    weight = max(min_weight, rules.weight(sentence.facts, now))
    if sentence.entry:  # store only a reference: notifications are immutable, and the entry may be redacted
        sentence = Sentence(rules.DISCLOSED, {"entry": sentence.entry})
    facts_json = canonical.dump(sentence.kept()).decode()
    message = _build_pending_message(
        people,
        now,
        weight,
        msgid=sentence.msgid,
        facts=facts_json,
        url=url,
        subject_id=subject_id,
        topic=topic,
    )
    if (batch := _current_batch.get()) is None:
        _insert_or_queue([message])
    else:
        batch.append(message)


def insert_notifications(
    people: Iterable[int | None],
    msgid: str,
    facts: str,
    url: str,
    now: datetime,
    *,
    weight: int,
    subject_id: int | None = None,
) -> None:
    """Insert an already serialised message into each person's inbox immediately, however many there are."""
    _insert_into_inboxes(
        [
            _build_pending_message(
                people, now, weight, msgid=msgid, facts=facts, url=url, subject_id=subject_id
            )
        ]
    )


class _Message(NamedTuple):
    people: list[int]
    said: dict[str, Any]


def _build_pending_message(
    people: Iterable[int | None], now: datetime, weight: int, **values: Any
) -> _Message:
    """Build a pending notification, with a forwarding time if any delivery channel is configured."""
    forward_at = (
        rules.forwarding_time(weight, now, ZONE) if current_app.extensions["settings"].channels else None
    )
    values["topic"] = values.get("topic") or rules.find_topic(values["url"])
    values |= {"at": now, "weight": weight, "tell_at": forward_at}
    return _Message(sorted({person_id for person_id in people if person_id is not None}), values)


def _insert_or_queue(messages: Iterable[_Message]) -> None:
    """Insert notifications directly up to `rules.IN_AN_ACT` recipients, and queue larger ones as mailings."""
    immediate = []
    mailings = []
    room = rules.IN_AN_ACT
    for message in messages:
        if len(message.people) <= max(room, rules.FEW):
            immediate.append(message)
            room -= len(message.people)
            continue
        for start in range(0, len(message.people), rules.IN_A_MAILING):
            recipients = message.people[start : start + rules.IN_A_MAILING]
            mailings.append(message.said | {"people": " ".join(map(str, recipients))})
    _insert_into_inboxes(immediate)
    if mailings:
        db.session.connection().execute(_INSERT_MAILING, mailings)


def _insert_into_inboxes(messages: Iterable[_Message]) -> None:
    if rows := [message.said | {"person_id": person} for message in messages for person in message.people]:
        db.session.connection().execute(_INSERT_NOTIFICATION, rows)


def deliver_next() -> bool:
    """Turn the oldest queued mailing into notifications with its original time; return whether there was one."""
    oldest = select(func.min(Mailing.id)).scalar_subquery()
    row = db.session.execute(delete(_MAILING).where(_MAILING.c.id == oldest).returning(_MAILING)).first()
    if row is not None:
        values = {name: value for name, value in row._asdict().items() if name not in ("id", "people")}
        _insert_into_inboxes([_Message([*map(int, row.people.split())], values)])
    return row is not None


_MAILING = cast(Table, Mailing.__table__)
_INSERT_NOTIFICATION = insert(cast(Table, Notification.__table__)).inline()
_INSERT_MAILING = insert(_MAILING).inline()
_current_batch: ContextVar[list[_Message] | None] = ContextVar("letters_together", default=None)


@contextmanager
def batch_notifications() -> Iterator[None]:
    """Collect the notifications sent in the block and insert them together at its end."""
    if _current_batch.get() is not None:
        yield
        return
    messages: list[_Message] = []
    token = _current_batch.set(messages)
    try:
        yield
    finally:
        _current_batch.reset(token)
    _insert_or_queue(messages)


def mark_read(by: Actor, letter: Notification, now: datetime) -> None:
    """Mark a notification as read. This is not audited."""
    permit(by, "letters.mark_read", 0, "")
    if letter.read_at is None:
        letter.read_at = now


def mark_group_read(by: Actor, letter_ids: Iterable[int], now: datetime) -> None:
    """Mark those of these notifications that are the actor's as read."""
    permit(by, "letters.mark_read", 0, "")
    unread = update(Notification).where(Notification.person_id == by.id, Notification.read_at.is_(None))
    db.session.execute(unread.where(Notification.id.in_(letter_ids)).values(read_at=now))


def mark_topic_read(by: Actor, letter: Notification, now: datetime) -> None:
    """Mark the actor's earlier notifications about the same subject as read, on whichever page they are."""
    permit(by, "letters.mark_read", 0, "")
    topic = db.session.scalar(select(queries.select_topic()).where(Notification.id == letter.id))
    unread = update(Notification).where(Notification.person_id == by.id, Notification.read_at.is_(None))
    earlier = unread.where(Notification.id < letter.id, queries.select_topic() == topic)
    db.session.execute(earlier.values(read_at=now), execution_options={"synchronize_session": False})


def mark_all_read(by: Actor, up_to: int, now: datetime) -> None:
    """Mark the actor's notifications with ids up to `up_to` as read; later ones stay unread."""
    permit(by, "letters.mark_read", 0, "")
    db.session.execute(
        update(Notification)
        .where(Notification.person_id == by.id, Notification.id <= up_to, Notification.read_at.is_(None))
        .values(read_at=now)
    )


def follow(by: Actor, subject: SubjectRow, now: datetime) -> None:
    """Subscribe the actor to a subject's disclosures; idempotent."""
    permit(by, "letters.follow", subject.place_id, subject.path)
    rows = queries.list_follows(subject.id, by.id)
    if not rows:
        db.session.add(Follow(person_id=by.id, subject_id=subject.id, since=now, stopped_at=None))
    elif rows[-1].stopped_at is None:
        return
    for row in rows:
        row.since = now
        row.stopped_at = None
    audit_trail.write_audit_entry(by, "letters.follow", Subject(subject.kind, subject.id), now)


def unfollow(by: Actor, subject: SubjectRow, now: datetime) -> None:
    """Unsubscribe the actor from a subject; idempotent."""
    permit(by, "letters.unfollow", subject.place_id, subject.path)
    rows = queries.list_follows(subject.id, by.id)
    if rows and rows[-1].stopped_at is None:
        for row in rows:
            row.stopped_at = now
        audit_trail.write_audit_entry(by, "letters.unfollow", Subject(subject.kind, subject.id), now)


def add_followers(people: Iterable[int | None], ref: Subject, now: datetime) -> None:
    """Subscribe people to a subject. Skip those who already follow the subject or once unfollowed it."""
    existing_ids = {row.person_id for row in queries.list_follows(ref.id)}
    new_ids = sorted({person_id for person_id in people if person_id is not None} - existing_ids)
    since = bulk.encode_instant(now)
    bulk.insert_rows(Follow, "person_id subject_id since", [(person, ref.id, since) for person in new_ids])


def hand_over_followers(old: Subject, new: Subject, now: datetime) -> None:
    """Subscribe the followers of a merged or carried-over proposal to the one that continues it."""
    add_followers(queries.followers(old.id), new, now)
