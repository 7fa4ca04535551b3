"""Scheduled jobs for masks: missed deadlines, and the erasure of hidden text."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.masks import (
    deadlines,
    erasure,
    signed_copies,
)
from micro_projects.disclosure.masks.models import Mask
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due

_REQUEST_LATE = "redaction.request_late"
_CONFIRMATION_LATE = "redaction.confirmation_late"
_IS_PENDING = Mask.pending_ground.is_not(None)
_IS_REQUESTED = Redaction.state == inline_literal("requested")


def _drop_finished(job: str, items: list[Due]) -> list[Due]:
    query = select(DueWork.key).where(DueWork.job == job, DueWork.key.in_([item.key for item in items]))
    finished = set(db.session.scalars(query)) if items else set()
    return [item for item in items if item.key not in finished]


def _find_late_requests(now: datetime) -> list[Due]:
    masks = db.session.scalars(select(Mask).where(_IS_PENDING, Mask.due_at <= now))
    return _drop_finished(
        _REQUEST_LATE,
        [Due(f"{mask.cause}:{mask.due_at.isoformat()}", mask.due_at) for mask in masks if mask.due_at],
    )


def _escalate_request(due: Due, now: datetime) -> None:
    mask, place = signed_copies.load_mask(due.key.partition(":")[0])
    require_due(mask.pending_ground)
    deadlines.escalate(CLOCK_ACTOR, place.id, f"/redactions/copies/{mask.cause}", due.due_at, now)


def _find_late_confirmations(now: datetime) -> list[Due]:
    requests = db.session.scalars(select(Redaction).where(_IS_REQUESTED).order_by(Redaction.id.desc()))
    items = [
        Due(row.code, deadlines.compute_deadline(row.requested_at))
        for row in {row.group: row for row in requests}.values()
    ]
    return _drop_finished(_CONFIRMATION_LATE, [item for item in items if item.due_at <= now])


def _escalate_confirmation(due: Due, now: datetime) -> None:
    row = redaction_queries.case(due.key).redaction
    require_due(row.state == "requested")
    deadlines.escalate(CLOCK_ACTOR, row.place_id, f"/redactions/{row.code}", due.due_at, now)


JOBS = (
    erasure.JOB,
    Job(_REQUEST_LATE, _find_late_requests, _escalate_request, among=_IS_PENDING),
    Job(_CONFIRMATION_LATE, _find_late_confirmations, _escalate_confirmation, among=_IS_REQUESTED),
)
