"""Idempotent storage of entries that phones submit after working offline."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from micro_projects.community.audit_trail.models import IsSubject
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.phone import queries
from micro_projects.supervision.oversight.phone.models import PhoneEntry
from micro_projects.web.access import permit


def store_entry_once(
    by: Actor,
    project: IsSubject,
    key: str,
    written_at: datetime,
    write: Callable[[], tuple[int | None, ...]],
    now: datetime,
) -> str:
    """Store an entry sent from a phone by calling `write`, unless the idempotency `key` was already used, and
    return the record's URL.

    `write` returns the ids of the new site visit, milestone check and service request entry; exactly one is set.
    """
    permit(by, "supervision.tasks", project.place_id, project.path)
    existing_url = queries.address_of(key, by.id)
    if existing_url:
        return existing_url
    require(db.session.get(PhoneEntry, key) is None, rules.NOT_FROM_PHONE)  # the key belongs to another user
    visit, check, *turn = write()
    entry = PhoneEntry(
        key=key,
        person_id=by.id,
        inspection_id=visit,
        check_id=check,
        turn_id=turn[0] if turn else None,
        written_at=written_at,
        at=now,
    )
    db.session.add(entry)
    db.session.flush()
    return queries.address_of(key, by.id)
