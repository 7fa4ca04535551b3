"""Commands that reveal real names and private files to an auditor.

Each use needs a running audit and a reason, and is publicly counted.
"""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.models import File
from micro_projects.community.files.queries import file
from micro_projects.community.files.rules import WITHHELD
from micro_projects.community.people.queries import secret
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.supervision.audits import queries, rules
from micro_projects.supervision.audits.actions import require_independent
from micro_projects.supervision.audits.flags.unmask_models import Unmasking
from micro_projects.web.access import permit


def unmask_person(by: Actor, place: Place, person_id: int, reason: str, now: datetime) -> str:
    """Record it and return the real name. The caller has checked that the person belongs to `place`."""
    permit(by, "audit.unmask", place.id, place.path)
    require(reason.strip(), rules.NO_REASON)
    name = require_found(secret(person_id, "name"), rules.NO_PERSON)
    _record_unmasking(by, place, reason, now, person_id=person_id)
    return name


def unmask_file(by: Actor, token: str, reason: str, now: datetime) -> File:
    """Record an unmasking and return a non-public or redacted file. Raises `Refused` if it has been destroyed."""
    row = file(token)
    permit(by, "audit.unmask", row.place_id, row.path)
    require(row.sealed_alt != "", WITHHELD)
    require(reason.strip(), rules.NO_REASON)
    _record_unmasking(by, db.session.get_one(Place, row.place_id), reason, now, file_id=row.id)
    return row


def _record_unmasking(
    by: Actor,
    place: Place,
    reason: str,
    now: datetime,
    *,
    person_id: int | None = None,
    file_id: int | None = None,
) -> None:
    """Record, in its own table and the audit trail, that an auditor revealed a real name or a private file.

    Raises `Refused` unless a running audit covers the area and the actor is independent of it.
    """
    audit = require_found(queries.covering(by, place.path, now), rules.OUT_OF_TERM)
    require_independent(by, place.path)
    db.session.add(
        Unmasking(
            audit_id=audit.id,
            by_id=by.id,
            at=now,
            person_id=person_id,
            file_id=file_id,
            place_id=place.id,
            path=place.path,
            reason=reason,
        )
    )
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "audit.unmask", audit.ref, now, place=place.id, person=person_id, file=file_id
    )
