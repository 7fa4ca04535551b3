"""Queries for notification preferences, announcements and outgoing messages."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from flask import current_app
from sqlalchemy import ColumnElement, Row, Select, case, exists, func, select, true

from micro_projects.community.inbox.models import Notification
from micro_projects.community.inbox.rules import DEADLINE
from micro_projects.community.messaging.models import Announcement, DeliveryChoice, Dispatch
from micro_projects.community.messaging.rules import ANNOUNCED, ASKED, BEGAN, STUCK_AFTER, TEST, replaces
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.models import (
    Account,
    Person,
    PersonKey,
    PersonSecret,
    RoleHolding,
    RollEntry,
)
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor

CODE = "code"
"""Field kind under which a queued code is encrypted."""
IS_NOTIFICATION = Dispatch.activation_id.is_(None) & ~Dispatch.key.startswith(ASKED)
"""Neither a code nor a test message."""
HAS_FAILED = Dispatch.state.in_(("given_up", "waiting", "late")) & (
    (Dispatch.state == "given_up") | (Dispatch.tries >= STUCK_AFTER)
)
"""Undeliverable, or stuck for long enough to use paper."""


def channels() -> frozenset[str]:
    configured: frozenset[str] = current_app.extensions["settings"].channels
    return configured


class Preferences(NamedTuple):
    channel: str
    least: int


def choice(person_id: int) -> Preferences:
    """Return a person's notification preferences; the default is SMS for deadlines and votes."""
    return choices([person_id])[person_id]


def choices(person_ids: Sequence[int]) -> dict[int, Preferences]:
    """Return notification preferences by person id.

    Fall back to SMS if the chosen address was deleted. Without SMS, the default is WeChat.
    """
    default = "wechat" if "wechat" in channels() and "sms" not in channels() else "sms"
    saved = {
        row.person_id: Preferences(default if row.channel and not has_address else row.channel, row.least)
        for row, has_address in db.session.execute(*_select_choices(person_ids))
    }
    return dict.fromkeys(person_ids, Preferences(default, DEADLINE)) | saved


@built_once
def _select_choices(person_ids: Sequence[int]) -> Select[DeliveryChoice, bool]:
    """Select notification preferences.

    Each preference comes with whether an address is stored for the chosen channel.
    """
    has_address = exists().where(
        PersonSecret.person_id == DeliveryChoice.person_id,
        PersonSecret.kind == case(ADDRESSES, value=DeliveryChoice.channel),
    )
    return select(DeliveryChoice, has_address).where(DeliveryChoice.person_id.in_(person_ids))


def find_wechat_subscribers(person_ids: Sequence[int]) -> set[int]:
    """Return those who chose WeChat themselves. Its rules forbid announcements to anybody else."""
    query = select(DeliveryChoice.person_id).where(
        DeliveryChoice.person_id.in_(person_ids), DeliveryChoice.channel == "wechat"
    )
    return set(db.session.scalars(query)) if person_ids else set()


def address(person_id: int, channel: str) -> str:
    """Return a person's decrypted address for a channel, or "" if there is none."""
    return people_queries.secret(person_id, ADDRESSES[channel]) or ""


def list_due_notifications(now: datetime, most: int) -> Sequence[Row[int, int, datetime | None]]:
    """Return (person id, notification id, time) for up to `most` notifications due for forwarding, oldest first."""
    query = select(Notification.person_id, Notification.id, Notification.tell_at).where(
        Notification.tell_at <= now
    )
    return db.session.execute(query.order_by(Notification.tell_at).limit(most)).all()


def list_unforwarded_notifications(person_id: int, *others: int) -> Sequence[Notification]:
    """Return these people's notifications that have not been forwarded yet, highest weight first."""
    query = select(Notification).where(
        Notification.person_id.in_([person_id, *others]), Notification.tell_at.is_not(None)
    )
    return db.session.scalars(query.order_by(Notification.weight.desc(), Notification.id)).all()


def find_superseded_notifications(letter_ids: Collection[int]) -> set[int]:
    """Return the ids of those notifications that a later one to the same person supersedes."""
    rows = db.session.execute(*_select_replaced(list(letter_ids))) if letter_ids else ()
    return {
        id_
        for id_, later_facts, earlier_facts in rows
        if replaces(json.loads(later_facts), json.loads(earlier_facts))
    }


@built_once
def _select_replaced(letter_ids: Sequence[int]) -> Select[int, str, str]:
    """Pair each notification with every later one to the same person with the same URL."""
    later = get_alias(Notification, "later")
    return (
        select(Notification.id, later.facts, Notification.facts)
        .join(
            later,
            (later.person_id == Notification.person_id)
            & (later.id > Notification.id)
            & (later.url == Notification.url),
        )
        .where(Notification.id.in_(letter_ids), Notification.url != "")
    )


def announced(keys: Sequence[str]) -> set[str]:
    return set(db.session.scalars(select(Announcement.key).where(Announcement.key.in_(keys))))


def find_expired_announcements(keys: Collection[str], now: datetime) -> set[str]:
    query = select(Announcement.key).where(Announcement.key.in_(keys), Announcement.until <= now)
    return set(db.session.scalars(query)) if keys else set()


class RollRecipient(NamedTuple):
    entry_id: int
    person_id: int
    has_account: bool


def next_entries(announcement: Announcement, limit: int) -> Sequence[RollRecipient]:
    """Return the next `limit` roll entries that the announcement has not reached yet."""
    return [
        RollRecipient(*row)
        for row in db.session.execute(
            *_select_next_entries(announcement.place_id, announcement.after, limit=limit)
        )
    ]


@built_once
def _select_next_entries(place_id: int, after: int, *, limit: int) -> Select[int, int, bool]:
    """Select (entry id, person id, has an active account) for the residents after entry `after`."""
    account = select(Account.person_id).where(
        Account.person_id == RollEntry.person_id, Account.closed_at.is_(None), Account.password_hash != ""
    )
    return (
        select(RollEntry.id, RollEntry.person_id, account.exists())
        .where(
            RollEntry.place_id == place_id,
            RollEntry.removed_at.is_(None),
            RollEntry.id > after,
        )
        .order_by(RollEntry.id)
        .limit(limit)
    )


def due(now: datetime, limit: int) -> Sequence[Dispatch]:
    """Return up to `limit` outgoing messages that are due, longest waiting first."""
    query = select(Dispatch).where(Dispatch.next_at <= now).order_by(Dispatch.next_at, Dispatch.id)
    return db.session.scalars(query.limit(limit)).all()


def by_ids(ids: Sequence[int]) -> dict[int, Dispatch]:
    return {
        message.id: message for message in db.session.scalars(select(Dispatch).where(Dispatch.id.in_(ids)))
    }


def addresses(messages: Sequence[Dispatch]) -> dict[int, str]:
    """Return each message's destination ("" if unknown) by message id, with one query per channel."""
    destinations: dict[int, str] = {}
    for channel, kind in ADDRESSES.items():
        person_by_message = {
            message.id: message.person_id
            for message in messages
            if message.channel == channel and message.person_id
        }
        address_by_person = (
            people_queries.secrets([*set(person_by_message.values())], kind) if person_by_message else {}
        )
        destinations |= {id_: address_by_person.get(person, "") for id_, person in person_by_message.items()}
    groups = {message.id: message.place_id for message in messages if message.place_id}
    if groups:
        rows = db.session.execute(select(Place.id, Place.code).where(Place.id.in_(groups.values())))
        codes = {row[0]: row[1] for row in rows}
        destinations |= {id_: robots().get(codes[place], "") for id_, place in groups.items()}
    return destinations


def keys(person_ids: Sequence[int]) -> dict[int, bytes]:
    """Return the wrapped data keys by person id, omitting erased people."""
    query = select(PersonKey.person_id, PersonKey.wrapped)
    query = query.where(PersonKey.person_id.in_(person_ids))
    return {row[0]: row[1] for row in db.session.execute(query) if row[1] is not None}


class Code(NamedTuple):
    """A decrypted code; `to` is a phone number that is not on a roll yet, or ""."""

    code: str
    to: str


def codes(messages: Sequence[Dispatch]) -> dict[int, Code]:
    """Return the decrypted one-time codes by message id, omitting those since used or cancelled."""
    sealed = {message.id: message for message in messages if message.sealed is not None}
    if not sealed:
        return {}
    query = (
        select(Dispatch.id, PersonKey.wrapped)
        .outerjoin(Activation, Activation.id == Dispatch.activation_id)
        .join(PersonKey, PersonKey.person_id == Dispatch.person_id)
        .where(Dispatch.id.in_(sealed), Activation.used_at.is_(None), Activation.ended_at.is_(None))
    )
    decrypted = {}
    for id_, wrapped in db.session.execute(query):
        if wrapped is not None and (
            said := people_queries.vault().open(wrapped, CODE, sealed[id_].sealed or b"")
        ):
            code, _, phone = said.partition(" ")
            decrypted[id_] = Code(code, phone)
    return decrypted


class MessageCount(NamedTuple):
    channel: str
    state: str
    number: int


def get_administered_paths(actor: Actor) -> Sequence[str] | None:
    """Return the areas whose messages the actor sees; None for the district, which also sees people on no roll."""
    paths = actor.paths("admin", "district")
    return None if any(path.count("/") == 1 for path in paths) else paths


def list_tests(person_id: int, since: datetime) -> dict[str, Dispatch]:
    """Return the latest test message that the person sent on each channel."""
    query = select(Dispatch).where(Dispatch.at >= since, Dispatch.key.startswith(f"{TEST}{person_id}-"))
    return {message.channel: message for message in db.session.scalars(query.order_by(Dispatch.id))}


def match_areas(paths: Sequence[str] | None) -> ColumnElement[bool]:
    """Return the condition that a message goes to a group, resident or role holder in these areas (None: anywhere)."""
    if paths is None:
        return true()
    place_ids = select(Place.id).where(in_or_below(Place.path, paths))
    is_resident = exists().where(RollEntry.person_id == Dispatch.person_id, RollEntry.place_id.in_(place_ids))
    holds_role = exists().where(
        RoleHolding.person_id == Dispatch.person_id, RoleHolding.place_id.in_(place_ids)
    )
    return Dispatch.place_id.in_(place_ids) | is_resident | holds_role


def counts(since: datetime, paths: Sequence[str] | None = None) -> list[MessageCount]:
    """Return message counts by channel and state since a time, optionally limited to the areas under `paths`."""
    groups = Dispatch.channel, Dispatch.state, Dispatch.delivered_at.is_not(None)
    query = select(*groups, func.count()).where(Dispatch.at >= since, match_areas(paths))
    rows = db.session.execute(query.group_by(*groups).order_by(Dispatch.channel))
    return [
        MessageCount(channel, "delivered" if delivered else state, count)
        for channel, state, delivered, count in rows
    ]


def given_up(
    since: datetime, limit: int, paths: Sequence[str] | None = None
) -> Sequence[tuple[Dispatch, str | None]]:
    """List undeliverable messages, but no voting reminders: they show that a person has not voted."""
    is_reminder = exists().where(
        Announcement.but != "",
        ~Announcement.key.endswith(f"-{BEGAN}"),  # the first call goes out as voting opens
        Dispatch.person_id.is_not(None),
        Dispatch.said.contains(f'"{ANNOUNCED}":"' + Announcement.key + '"'),
    )
    query = (
        select(Dispatch, Person.public_name)
        .outerjoin(Person, Person.id == Dispatch.person_id)
        .where(Dispatch.state == "given_up", Dispatch.at >= since, match_areas(paths), ~is_reminder)
        .order_by(Dispatch.at.desc(), Dispatch.id.desc())
        .limit(limit)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def robots() -> Mapping[str, str]:
    """Return the WeCom group webhook keys by community code."""
    webhook_keys: Mapping[str, str] = current_app.extensions["settings"].robots
    return webhook_keys
