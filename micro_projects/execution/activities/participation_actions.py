"""Commands for signing up, attendance and ratings. With `entry`, a worker acts for that resident."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from datetime import datetime

from sqlalchemy import delete, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.discussion.contributions import get_author_id, get_on_behalf_of
from micro_projects.execution.activities import notifications, organisers, queries, rules
from micro_projects.execution.activities.models import Activity, Participant
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ALLOWED, permit


def sign_up(by: Actor, activity: Activity, now: datetime, *, entry: RollEntry | None = None) -> Participant:
    """Take a place, or return the one already held. The write lock ensures that the last is given once."""
    person_id = _get_resident_id(by, activity, entry)
    require(activity.cancelled_at is None, rules.CANCELLED)
    if participant := queries.find_participant(activity, person_id):
        return participant
    require(now < activity.starts_at, rules.STARTED)
    require(activity.takes_sign_ups, rules.NO_SIGN_UP)
    require(activity.capacity is None or queries.count_participants(activity) < activity.capacity, rules.FULL)
    participant = _add_participant(activity, person_id, now)
    activity.ask_at = activity.ends_at
    _audit_and_notify(
        by,
        act="project.join_activity",
        activity=activity,
        person_id=person_id,
        text=notifications.SIGNED_UP_FOR,
        now=now,
    )
    return participant


def cancel_sign_up(by: Actor, activity: Activity, now: datetime, *, entry: RollEntry | None = None) -> None:
    """Give up a place, if one is held."""
    if participant := queries.find_participant(activity, _get_resident_id(by, activity, entry)):
        _release_place(by, activity, participant, now)


def remove_participant(by: Actor, activity: Activity, token: str, now: datetime) -> None:
    """Take somebody off the list as staff, and tell them. They need not be on the roll any more."""
    permit(by, "project.remove_participant", activity.place_id, activity.project.path)
    for participant in queries.list_participants(activity):
        if participant.token == token:
            _release_place(by, activity, participant, now)


def take_attendance(
    by: Actor, activity: Activity, ticks: Mapping[str, bool], now: datetime, walk_ins: int | None = None
) -> None:
    """Set or clear ticks, by participant token. What is left out stays, so several people can tick at once."""
    require_list_keeper(by, activity)
    require(activity.cancelled_at is None, rules.CANCELLED)
    require(activity.takes_attendance(now), rules.ATTENDANCE_CLOSED)
    if walk_ins is not None:
        rules.require_between(walk_ins, 0, rules.MAX_PEOPLE)
        activity.walk_ins = walk_ins
    participants = queries.list_participants(activity)
    for participant in participants:
        participant.attended = ticks.get(participant.token, participant.attended)
        if not participant.attended and participant.signed_up_at is None:
            db.session.delete(participant)
    activity.attendance = activity.walk_ins + sum(participant.attended for participant in participants)
    db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "project.take_attendance",
        activity.project.ref,
        now,
        number=activity.number,
        count=activity.attendance,
    )
    request_ratings(activity, now)


def check_in(by: Actor, activity: Activity, now: datetime, *, entry: RollEntry | None = None) -> None:
    """Tick a resident as present, even if they did not sign up or the activity is full."""
    require_list_keeper(by, activity)
    person_id = _get_resident_id(by, activity, entry)
    participant = queries.find_participant(activity, person_id) or _add_participant(activity, person_id, None)
    take_attendance(by, activity, {participant.token: True}, now)


def require_list_keeper(by: Actor, activity: Activity) -> None:
    permit(by, "project.take_attendance", activity.place_id, activity.project.path)
    require(organisers.keeps_list(by, activity), NOT_ALLOWED)


def request_ratings(activity: Activity, now: datetime) -> None:
    """Ask each person who came for a rating, once. Before the activity ends, leave that to the scheduler."""
    activity.ask_at = activity.ends_at if now < activity.ends_at else None
    if not activity.takes_ratings(now):
        return
    came = [row for row in queries.list_participants(activity) if row.attended or activity.is_unticked]
    unasked = [row for row in came if not row.asked_to_rate]
    for participant in unasked:
        participant.asked_to_rate = True
    notifications.notify_people([row.person_id for row in unasked], activity, notifications.PLEASE_RATE, now)


def rate_activity(
    by: Actor, activity: Activity, now: datetime, *, satisfied: bool, entry: RollEntry | None = None
) -> None:
    """Record or change a participant's rating. Staff cannot replace one that the resident gave."""
    person_id = _get_resident_id(by, activity, entry)
    participant = require_found(queries.find_participant(activity, person_id), rules.NOT_RATEABLE)
    came = participant.attended or activity.is_unticked
    require(came and activity.takes_ratings(now), rules.NOT_RATEABLE)
    by_staff = by.id != person_id
    require(
        not by_staff or participant.satisfied is None or participant.rated_by_staff, rules.RATED_IN_PERSON
    )
    participant.satisfied = satisfied
    participant.rated_by_staff = by_staff
    participant.asked_to_rate = True
    _audit_and_notify(
        by,
        act="project.rate_activity",
        activity=activity,
        person_id=person_id,
        text=notifications.RATED_FOR,
        now=now,
    )


def erase_participation(person_id: int) -> None:
    """Free a person's places, and keep their attendance and ratings only as anonymous counts."""
    own = Participant.person_id == person_id
    db.session.execute(delete(Participant).where(own, ~Participant.attended))
    db.session.execute(update(Participant).where(own).values(person_id=None, signed_up_at=None))


def _get_resident_id(by: Actor, activity: Activity, entry: RollEntry | None) -> int:
    permit(by, "project.join_activity", activity.place_id, activity.project.path)
    return get_author_id(by, activity.project, entry)


def _add_participant(activity: Activity, person_id: int, signed_up_at: datetime | None) -> Participant:
    participant = Participant(
        activity_id=activity.id, person_id=person_id, token=secrets.token_hex(8), signed_up_at=signed_up_at
    )
    db.session.add(participant)
    db.session.flush()
    return participant


def _release_place(by: Actor, activity: Activity, participant: Participant, now: datetime) -> None:
    require(now < activity.starts_at and not participant.attended, rules.STARTED)
    assert participant.person_id is not None  # erasure keeps only those who attended
    db.session.delete(participant)
    _audit_and_notify(
        by,
        act="project.leave_activity",
        activity=activity,
        person_id=participant.person_id,
        text=notifications.WITHDRAWN_FOR,
        now=now,
    )


def _audit_and_notify(
    by: Actor, act: str, activity: Activity, person_id: int, text: str, now: datetime
) -> None:
    """Write the audit entry, and tell the resident if somebody else acted in their name."""
    assisted_id = get_on_behalf_of(by, person_id)
    audit_trail.write_audit_entry(
        by, act, activity.project.ref, now, on_behalf_of=assisted_id, number=activity.number
    )
    if assisted_id:
        notifications.notify_people([assisted_id], activity, text, now)
