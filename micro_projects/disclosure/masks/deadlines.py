"""Deadlines for requesting and confirming a redaction. Missing one alerts more people and decides nothing."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.masks import queries, signed_parts
from micro_projects.disclosure.masks.models import Mask, MaskedPassage
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import IN_FORCE, OFFICES
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_WORKING_DAYS = 3
_OVERDUE = N_("遮盖事项已超过办理期限（%(at)s），原文仍在公开日志中，请尽快办理或督办。")


def compute_deadline(since: datetime) -> datetime:
    """Return when a request, or its confirmation, is due."""
    return place_queries.due_after(since, _WORKING_DAYS)


def open_request(mask: Mask, ground: str, now: datetime) -> None:
    """Make the request an officer's task. A deadline that is already running stays."""
    if not (mask.pending_ground and mask.due_at):
        mask.due_at = compute_deadline(now)
    mask.pending_ground = ground


def reopen_requests(restored: Redaction, now: datetime) -> None:
    """Ask again about other redacted records whose text an overturned redaction has brought back."""
    query = (
        select(Mask, Redaction.ground)
        .join(MaskedPassage, MaskedPassage.mask_id == Mask.id)
        .join(Redaction, Redaction.cause == Mask.cause)
        .where(
            MaskedPassage.log_id == restored.log_id,
            MaskedPassage.index == restored.index,
            Mask.placeholder == HIDDEN,
            Mask.cause != restored.cause,
            Redaction.state.in_(IN_FORCE),
        )
    )
    for mask, ground in db.session.execute(query.distinct()).all():
        first = queries.list_masks(mask.cause)[0]  # it holds the task for all
        if not first.pending_ground and signed_parts.find_signed_copies(mask.cause):
            open_request(first, ground, now)


def escalate(by: Actor, place_id: int, url: str, due_at: datetime, now: datetime) -> None:
    """Alert both offices and record the delay for auditors. Publishing it would point readers to the text."""
    place = db.session.get_one(Place, place_id)
    permit(by, "redaction.escalate", place.id, place.path)
    audit_trail.write_audit_entry(
        by, "redaction.escalate", None, now, place=place.id, code=url.rpartition("/")[2]
    )
    people = {holder.person_id for holder in people_queries.holders(place.path, now, tuple(OFFICES))}
    send_notification(people, build_message(_OVERDUE, at=due_at), url, now, at_once=True)
