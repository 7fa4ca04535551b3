"""Whose records this browser may read and dispute. Many of those concerned have no inbox, or have just lost it."""

from __future__ import annotations

from flask import has_request_context, session
from flask_login import current_user

from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.queries import OwnRecord
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.sign_in import phones
from micro_projects.web.context import now

_BY_LETTER = "letter_records"
"""Session key for the ids of the notifications that the last voting code opened."""


def list_phone_members() -> dict[int, phones.Member]:
    """Return this phone's present and former people by id; nobody for a visitor who signed in on it by password."""
    if current_user.is_authenticated and not current_user.until:
        return {}
    phone = phones.load_phone()
    return {member.person_id: member for member in (*phone.former, *phone.members) if member.token}


def list_phone_records(*, only_new: bool = False) -> list[OwnRecord]:
    """Return what this phone is told. Reading the inbox elsewhere, as an impostor might, hides nothing here."""
    members = list_phone_members()
    records = queries.list_recent_records(Notification.person_id.in_(members), now()) if members else []
    return [
        record
        for record in records
        if (member := members[record.letter.person_id]) in phones.load_phone().members
        or record.kind in rules.AFTER_SIGN_OUT
        if not only_new or record.letter.id > member.told_up_to
    ]


def admit_letter_holder(person_id: int, round_code: str) -> None:
    """Let whoever typed a voting code read what its voter was told about this round's ballot, unless staff did."""
    if not has_request_context() or (current_user.is_authenticated and current_user.full.bound_by):
        return
    whose = (Notification.person_id == person_id) & (Notification.topic == round_code)
    ids = [record.letter.id for record in queries.list_records(whose) if record.kind == "ballot"]
    session[_BY_LETTER] = ids[: rules.MOST_BY_LETTER]


def forget_letter_holder() -> None:
    """Leave the next voter nothing of the last one's notifications."""
    session.pop(_BY_LETTER, None)


def list_letter_records() -> list[OwnRecord]:
    """Return what the holder of the last voting code is told."""
    ids = session.get(_BY_LETTER)
    return queries.list_records(Notification.id.in_(ids)) if ids else []


def list_readable_records() -> list[OwnRecord]:
    """Return the records of the signed-in user, this phone's people and a letter's holder, newest first."""
    records = list_phone_records() + list_letter_records()
    if current_user.is_authenticated:
        records += queries.list_recent_records(Notification.person_id == current_user.actor.id, now())
    by_id = {record.letter.id: record for record in records}
    return [by_id[letter_id] for letter_id in sorted(by_id, reverse=True)]
