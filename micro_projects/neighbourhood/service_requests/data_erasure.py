"""Scheduled job that erases, after the retention period, the personal data of reporters and objectors without an
account.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import Select, exists, func, select

from micro_projects.community.audit_trail.time_placeholders import NOW, Moment, any_of
from micro_projects.community.people.data_retention.actions import forget_person
from micro_projects.community.people.data_retention.rules import KEPT
from micro_projects.community.people.jobs import AT_ONCE
from micro_projects.community.people.models import Account, PersonSecret, RoleHolding, RollEntry
from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.neighbourhood.service_requests.actions import FOLLOW_CODE
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.queries import OPEN


def select_forgotten(ended: Moment) -> Select[int]:
    """Select people known only by a tracking code whose requests and objections all ended by `ended`."""
    own_request = get_alias(ServiceRequest, "own")
    has_request = exists().where(
        own_request.reporter_id == PersonSecret.person_id,
        ServiceRequest.id == func.coalesce(own_request.joined_id, own_request.id),
        OPEN | (ServiceRequest.state_since > ended),
    )
    has_objection = exists().where(
        Objection.person_id == PersonSecret.person_id,
        Objection.state.in_(OPEN_STATES) | (Objection.state_since > ended),
    )
    registrations = [
        exists().where(model.person_id == PersonSecret.person_id)
        for model in (Account, RollEntry, RoleHolding)
    ]
    guests = select(PersonSecret.person_id).where(PersonSecret.kind.in_((FOLLOW_CODE, "objector")))
    return guests.where(~has_request, ~has_objection, *(~is_registered for is_registered in registrations))


def forgotten(now: datetime) -> Iterator[Due]:
    for person_id in db.session.scalars(select_forgotten(now - KEPT).limit(AT_ONCE)).all():
        yield Due(str(person_id), now)


def forget(due: Due, now: datetime) -> None:
    is_this_person = PersonSecret.person_id == int(due.key)
    require_due(db.session.scalar(select_forgotten(now - KEPT).where(is_this_person)))
    forget_person(CLOCK_ACTOR, int(due.key), now)


JOB = Job("matter.forget", forgotten, forget, among=any_of(select_forgotten(NOW - KEPT)))
