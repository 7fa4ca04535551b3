"""Actions for residents' questions to the community's legal counsel."""

from __future__ import annotations

import secrets
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import due_after
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.mediation import notifications, rules, sealing
from micro_projects.neighbourhood.mediation.models import LegalQuestion
from micro_projects.neighbourhood.mediation.sealing import UNNAMED
from micro_projects.web.access import permit


def ask(by: Actor, place: Place, text: str, now: datetime) -> LegalQuestion:
    """Store and return an encrypted legal question, and notify the community's counsel."""
    permit(by, "legal.ask", place.id, place.path)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    key = sealing.new_key()
    row = LegalQuestion(
        place_id=place.id,
        token=secrets.token_urlsafe(12),
        key=key,
        who=sealing.hash_person_id(by.id),
        question=sealing.seal(key, {"by": by.id, "text": clean_paragraphs(text)}),
        answer=None,
        asked_at=now,
        due_at=due_after(now, rules.ANSWER_DAYS),
        late=False,
        answered_at=None,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(UNNAMED, "legal.ask", None, now, place=place.id)
    notifications.tell(
        (holder.person_id for holder in people_queries.holders(place.path, now, ("counsel",))), now
    )
    return row


def answer(by: Actor, row: LegalQuestion, place: Place, text: str, now: datetime) -> None:
    """Store the counsel's encrypted answer to a legal question and notify the asker."""
    permit(by, "legal.answer", place.id, place.path)
    require(row.answered_at is None, rules.ANSWERED)
    require(row.who != sealing.hash_person_id(by.id), rules.OWN_QUESTION)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    row.answer = sealing.seal(row.key, {"by": by.id, "text": clean_paragraphs(text)})
    row.answered_at, row.due_at = now, now + rules.FORGOTTEN
    audit_trail.write_audit_entry(UNNAMED, "legal.answer", None, now, place=place.id)
    notifications.tell([sealing.opened(row.key, row.question)["by"]], now)


def handle_deadline(by: Actor, row: LegalQuestion, now: datetime) -> None:
    """Handle a legal question's deadline: alert the committee if it is overdue, or destroy its key after retention."""
    permit(by, "legal.keep_time", row.place_id, "")
    require(row.key is not None and (row.due_at or row.asked_at + rules.FORGOTTEN) <= now, rules.NOT_DUE)
    if row.answered_at is not None or row.late:
        row.key, row.due_at = None, None
        audit_trail.write_audit_entry(UNNAMED, "legal.forget", None, now, place=row.place_id)
        return
    row.late, row.due_at = True, now + rules.FORGOTTEN
    place = db.session.get_one(Place, row.place_id)
    audit_trail.write_audit_entry(UNNAMED, "legal.overdue", None, now, place=row.place_id)
    committee = [holder.person_id for holder in people_queries.holders(place.path, now, ("committee",))]
    counsel = [holder.person_id for holder in people_queries.holders(place.path, now, ("counsel",))]
    notifications.remind(committee, place.code, now, counsel=bool(counsel))
    notifications.tell(counsel, now)
