"""Request the redaction of hidden text that is already in the signed log. That still takes two offices."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.masks import corrected_texts, deadlines, queries, signed_parts
from micro_projects.disclosure.masks.models import Mask
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import ASKED_ALREADY, MACHINE, NO_REDACTION
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import may, permit
from micro_projects.web.i18n.messages import build_message

LEGAL_BASES = {
    "personal": ("personal", "《中华人民共和国个人信息保护法》第四十七条"),  # zh only
    "insult": ("statute", "《中华人民共和国民法典》第一千零二十四条"),  # zh only
}
"""(Ground for redaction, provision) by ground for hiding. For the others an officer names the provision."""
HIDING_REVERSED = "这项内容的隐藏已经撤销，请一并恢复遮盖的部分。"  # zh only
STILL_IN_LOG = N_("有内容已被隐藏，但公开日志中仍有原文，请决定是否请求遮盖。")


def load_mask(cause: str) -> tuple[Mask, Place]:
    query = select(Mask).filter_by(cause=cause, placeholder=HIDDEN).order_by(Mask.id)
    mask = require_found(db.session.scalar(query), NO_REDACTION)
    return mask, db.session.get_one(Place, mask.place_id)


def request_redaction(by: Actor, cause: str, ground: str, now: datetime) -> None:
    """Request the redaction of what `by` has just hidden on `ground`, or else make that an officer's task."""
    entries = signed_parts.find_signed_copies(cause)
    waiting = redaction_queries.list_waiting(entries)
    if all(redaction and redaction.cause == cause for redaction in waiting):
        return
    mask, place = load_mask(cause)
    was_pending = mask.pending_ground
    deadlines.open_request(mask, ground, now)
    if ground in LEGAL_BASES and may(by, "redaction.request", place.id, place.path) and not all(waiting):
        file_requests(by, cause, *LEGAL_BASES[ground], now)
    if mask.pending_ground and not was_pending:
        officers = people_queries.holders(place.path, now, ("officer",))
        people = {
            holder.person_id for holder in officers or people_queries.holders(place.path, now, ("district",))
        }
        send_notification(people, build_message(STILL_IN_LOG), f"/redactions/copies/{cause}", now)


def file_requests(by: Actor, cause: str, ground: str, reference: str, now: datetime) -> Redaction:
    """Request the redaction of all signed copies, and return the first request.

    An entry with another pending request is left for later, and the officer's task stays open.
    """
    mask, place = load_mask(cause)
    permit(by, "redaction.request", place.id, place.path)
    parts = signed_parts.find_signed_copies(cause)
    passages = _list_hidden_passages(cause)
    requests = redaction_actions.request_together(by, parts, cause, ground, reference, now, passages=passages)
    require(requests, ASKED_ALREADY)
    waiting = redaction_queries.list_waiting(parts)
    if all(redaction and redaction.cause == cause for redaction in waiting):
        mask.pending_ground = None
    return requests[0]


def _list_hidden_passages(cause: str) -> set[str]:
    """Return the texts and captions that are hidden for a cause, as written and as corrected."""
    sources = Sources()
    passages = set(filter(None, queries.list_originals(cause)))
    for mask in queries.list_masks(cause):
        passages.update(text for _column, text in corrected_texts.list_wordings(mask, sources))
    return passages


def leave_in_log(by: Actor, cause: str, now: datetime) -> None:
    """Record that an officer finds no legal ground to redact the signed copies."""
    mask, place = load_mask(cause)
    permit(by, "redaction.decline", place.id, place.path)
    mask.pending_ground = None
    audit_trail.write_audit_entry(by, "redaction.decline", None, now, place=place.id, code=cause)


def withdraw_requests(by: Actor, cause: str, now: datetime) -> None:
    """End the unconfirmed requests for content that is being restored. Confirmed ones have their own appeal."""
    for mask in queries.list_masks(cause):
        mask.pending_ground = None
    for row in db.session.scalars(select(Redaction).filter_by(cause=cause, state="requested")).all():
        # They lapse with the hiding, also when whoever restores it holds neither office.
        actor = by if may(by, "redaction.decline", row.place_id, row.path) else CLOCK_ACTOR
        audit_trail.apply_transition(row, MACHINE, "decline", by=actor, at=now, code=row.code)


def is_redaction_undecided(cause: str) -> bool:
    """Return whether an office has yet to request or confirm the redaction of hidden content."""
    is_pending = any(mask.pending_ground for mask in queries.list_masks(cause))
    return is_pending or bool(redaction_queries.list_requested(cause))


def appeal_redactions(by: Actor, cause: str, now: datetime, *, concerned_ids: Collection[int] = ()) -> None:
    """Appeal the confirmed redactions of content that `by` is restoring, which would otherwise destroy it.

    One that somebody concerned requested or confirmed rested on the impartial hiding alone, so it ends with it.
    """
    sealed = [row for row in redaction_queries.list_in_force(cause) if row.state == "hidden"]
    lapsed = [
        row
        for row in sealed
        if row.ground != "court" and (row.requested_by in concerned_ids or row.confirmed_by in concerned_ids)
    ]
    redaction_actions.restore_with_hiding(by, lapsed, HIDING_REVERSED, now)
    sealed = [row for row in sealed if row.state == "hidden"]
    for row in sealed:
        if row.appeal_until and row.appeal_until <= now:  # the scheduler has yet to extend it
            redaction_actions.lengthen(CLOCK_ACTOR, row, now, is_reversed=True)
    for row in sealed:
        if not redaction_queries.open_appeals(row.id):
            redaction_actions.appeal(by, row, HIDING_REVERSED, now)
