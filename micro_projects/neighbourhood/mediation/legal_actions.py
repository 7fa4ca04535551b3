"""Actions for residents' questions to the community's legal counsel."""

from __future__ import annotations

import secrets
from collections.abc import Collection
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import due_after
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.mediation import notifications, rules, sealing
from micro_projects.neighbourhood.mediation.models import LegalQuestion
from micro_projects.neighbourhood.mediation.queries import list_barred_counsel
from micro_projects.neighbourhood.mediation.sealing import UNNAMED
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message


def ask(
    by: Actor, place: Place, text: str, now: datetime, *, excluded: Collection[int] = ()
) -> LegalQuestion:
    """Store and return an encrypted legal question, and notify any counsel who is not `excluded` or named in full."""
    permit(by, "legal.ask", place.id, place.path)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    key = sealing.new_key()
    # A surname with a title is how people greet their counsel, so it excludes nobody here.
    named = [
        holder.person_id
        for holder in people_queries.holders(place.path, now, ("counsel",))
        if holder.name in text
    ]
    row = LegalQuestion(
        place_id=place.id,
        token=secrets.token_urlsafe(12),
        key=key,
        who=sealing.hash_person_id(by.id),
        question=sealing.seal(
            key,
            {"by": by.id, "text": clean_paragraphs(text), "excluded": sorted({*excluded, *named} - {by.id})},
        ),
        answer=None,
        asked_at=now,
        due_at=due_after(now, rules.ANSWER_DAYS),
        late=False,
        answered_at=None,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(UNNAMED, "legal.ask", None, now, place=place.id)
    _pass_to_counsel(row, place, now)
    return row


def _list_counsel_ids(row: LegalQuestion, place: Place, now: datetime) -> set[int]:
    """Return the ids of those who may answer the question."""
    content = sealing.opened(row.key, row.question)
    holders = people_queries.holders(place.path, now, ("counsel",))
    return {holder.person_id for holder in holders} - list_barred_counsel(content)


def _pass_to_counsel(row: LegalQuestion, place: Place, now: datetime) -> None:
    """Notify the counsel or, without any detail, those who can find one."""
    if counsel_ids := _list_counsel_ids(row, place, now):
        notifications.tell(counsel_ids, now, notifications.ASSIGNED)
        return
    staff = {holder.person_id for holder in people_queries.holders(place.path, now, ("committee", "admin"))}
    staff.difference_update(sealing.opened(row.key, row.question).get("excluded", ()))
    inbox.send_urgent_throttled(
        staff, build_message(notifications.NEEDS_COUNSEL), f"/c/{place.code}/mediation", now
    )


def follow_up(by: Actor, row: LegalQuestion, place: Place, text: str, now: datetime) -> None:
    """Add to an answered question: the asker's message reopens it, and the counsel's supplements the answer."""
    permit(by, "mediation.speak", place.id, place.path)
    answered_at = require_found(row.answered_at, rules.NOT_NOW)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    content = sealing.opened(row.key, row.question)
    thread = [
        *content.get("thread", ()),
        sealing.opened(row.key, row.answer) | {"at": answered_at.isoformat()},
    ]
    row.answer = row.answered_at = None
    if by.id == content["by"]:
        thread.append({"by": by.id, "text": clean_paragraphs(text), "at": now.isoformat()})
        row.due_at = due_after(now, rules.ANSWER_DAYS)
        row.followed_up_at = now
        audit_trail.write_audit_entry(UNNAMED, "legal.ask", None, now, place=place.id)
        _pass_to_counsel(row, place, now)
    else:
        answer(by, row, place, text, now)
    row.question = sealing.seal(row.key, content | {"thread": thread})


def answer(by: Actor, row: LegalQuestion, place: Place, text: str, now: datetime) -> None:
    permit(by, "legal.answer", place.id, place.path)
    require(row.answered_at is None, rules.ANSWERED)
    require(row.who != sealing.hash_person_id(by.id), rules.OWN_QUESTION)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    row.answer = sealing.seal(row.key, {"by": by.id, "text": clean_paragraphs(text)})
    row.answered_at = now
    row.due_at = now + rules.FORGOTTEN
    audit_trail.write_audit_entry(UNNAMED, "legal.answer", None, now, place=place.id)
    notifications.tell([sealing.opened(row.key, row.question)["by"]], now)


def handle_deadline(by: Actor, row: LegalQuestion, now: datetime) -> None:
    """Handle a legal question's deadline: alert the committee if it is overdue, or destroy its key after retention."""
    permit(by, "legal.keep_time", row.place_id, "")
    require(row.key is not None and (row.due_at or row.asked_at + rules.FORGOTTEN) <= now, rules.NOT_DUE)
    if row.answered_at is not None or row.is_overdue or sealing.is_lost(row.key):
        row.key = None
        row.due_at = None
        audit_trail.write_audit_entry(UNNAMED, "legal.forget", None, now, place=row.place_id)
        return
    row.late = True
    row.due_at = now + rules.FORGOTTEN
    place = db.session.get_one(Place, row.place_id)
    audit_trail.write_audit_entry(UNNAMED, "legal.overdue", None, now, place=row.place_id)
    committee = [holder.person_id for holder in people_queries.holders(place.path, now, ("committee",))]
    counsel = _list_counsel_ids(row, place, now)
    notifications.remind(committee, place.code, now, counsel=bool(counsel))
    notifications.tell(counsel, now)
