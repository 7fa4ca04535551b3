"""Scheduled jobs for masks: missed deadlines, and the masks of earlier releases."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.masks import (
    actions,
    deadlines,
    erasure,
    log_entries,
    redacted_records,
    signed_copies,
    signed_parts,
)
from micro_projects.disclosure.masks.models import Mask, ShownPart
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due

_REQUEST_LATE = "redaction.request_late"
_CONFIRMATION_LATE = "redaction.confirmation_late"
_SIGN_COPIES = "mask.sign_copies"
_IS_UNSIGNED = ShownPart.name.is_not(None) & ~exists().where(DueWork.job == _SIGN_COPIES)
_IS_OLD = Mask.is_linked.is_(None)
_IS_PENDING = Mask.pending_ground.is_not(None)
_IS_REQUESTED = Redaction.state == inline_literal("requested")


def _find_old_masks(now: datetime) -> Iterator[Due]:
    """Yield one item for each area, whose masks may overlap."""
    for mask in {
        mask.place_id: mask for mask in db.session.scalars(select(Mask).where(_IS_OLD).order_by(Mask.id))
    }.values():
        yield Due(f"{mask.place_id}:{mask.cause}", mask.at)


def _upgrade_masks(due: Due, now: datetime) -> None:
    place_id = int(due.key.partition(":")[0])
    masks = db.session.scalars(select(Mask).where(_IS_OLD, Mask.place_id == place_id).order_by(Mask.id)).all()
    for mask in masks:
        actions.upgrade_mask(mask, now)
        if mask.pending_ground:
            deadlines.open_request(mask, mask.pending_ground, now)
        elif (
            mask.placeholder == HIDDEN
            and (earlier := redaction_queries.list_in_force(mask.cause))
            and signed_parts.find_signed_copies(mask.cause)
        ):
            deadlines.open_request(mask, earlier[0].ground, now)  # for the copies that were overlooked
    causes = [mask.cause for mask in masks if mask.placeholder == HIDDEN]
    sealed = db.session.scalars(
        select(Redaction)
        .where(Redaction.cause.in_(causes), Redaction.state == "hidden")
        .order_by(Redaction.id)
    ).all()
    for row in sealed:
        redacted_records.sync_masks(row.log_id, row.index)
    log_entries.publish_replacements(sealed, now)


def _find_unsigned_copies(now: datetime) -> list[Due]:
    """Releases up to 1.5.0 did not disclose their masked copies, so that is done once for all."""
    return [Due("all", now)] if db.session.scalar(select(ShownPart.name).where(_IS_UNSIGNED).limit(1)) else []


def _sign_copies(_due: Due, now: datetime) -> None:
    keys = db.session.execute(select(ShownPart.log_id, ShownPart.index))
    log_entries.disclose_copies({(log_id, index) for log_id, index in keys}, now)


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
    Job("mask.upgrade", _find_old_masks, _upgrade_masks, among=_IS_OLD),
    Job(_SIGN_COPIES, _find_unsigned_copies, _sign_copies, among=_IS_UNSIGNED),
    Job(_REQUEST_LATE, _find_late_requests, _escalate_request, among=_IS_PENDING),
    Job(_CONFIRMATION_LATE, _find_late_confirmations, _escalate_confirmation, among=_IS_REQUESTED),
)
