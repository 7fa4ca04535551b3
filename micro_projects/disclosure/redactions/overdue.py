"""Detect and publish overdue appeals against redactions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.queries import holders
from micro_projects.community.places import queries as place_queries
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.log.writer import disclose
from micro_projects.disclosure.redactions import queries, rules
from micro_projects.disclosure.redactions.models import Redaction, RedactionAppeal
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

JOB = "redaction.appeal_late"
LATE = N_(
    "对遮盖%(code)s的申诉到%(due)s尚无裁决记录；由街道、区里没有参与的专员裁决，在此之前原文封存，不销毁。"
)
DECIDE = N_("对遮盖%(code)s的申诉到%(due)s尚无裁决记录，此情况已公开，请尽快裁决。")
NOBODY = N_(
    "对遮盖%(code)s的申诉到%(due)s没有裁决：街道、区里的专员都要回避，要等管理员再登记一位；在此之前原文封存，不销毁。"
)
ANOTHER = N_("对遮盖%(code)s的申诉须在%(due)s前裁决，但街道和区里的专员均须回避。请管理员另行登记一位专员。")


def due_of(appeal: RedactionAppeal) -> datetime:
    return place_queries.due_after(appeal.at, rules.DECIDE_DAYS)


class OverdueAppeal(NamedTuple):
    appeal: RedactionAppeal
    redaction: Redaction
    due_at: datetime


def late(now: datetime) -> Sequence[OverdueAppeal]:
    """Return the overdue redaction appeals not yet published as overdue, in two queries."""
    query = (
        select(RedactionAppeal, Redaction)
        .join(Redaction, Redaction.id == RedactionAppeal.redaction_id)
        .where(RedactionAppeal.decided_at.is_(None), Redaction.state == inline_literal("hidden"))
        .order_by(RedactionAppeal.id)
    )
    rows = [(row[0], row[1]) for row in db.session.execute(query)]
    if not rows:
        return []
    published_keys = set(db.session.scalars(select(DueWork.key).where(DueWork.job == JOB)))
    candidates = (
        OverdueAppeal(appeal, row, due_of(appeal))
        for appeal, row in rows
        if str(appeal.id) not in published_keys
    )
    return [candidate for candidate in candidates if candidate.due_at <= now]


def deciders(row: Redaction, now: datetime) -> set[int]:
    """Return the ids of officers who may decide a redaction's appeals: those who took no part in it."""
    officer_ids = leave_queries.find_available_holders(row.path, rules.OFFICES, now)
    return officer_ids - queries.list_involved(row, queries.appeals(row.id))


def ask_for_another(row: Redaction, due: datetime, now: datetime) -> None:
    """Notify both authorities and the administrator that no impartial officer is available for an appeal."""
    recipients = {holder.person_id for holder in holders(row.path, now, (*rules.OFFICES, "admin"))}
    send_notification(
        recipients,
        build_message(ANOTHER, code=row.code, due=due),
        f"/redactions/{row.code}",
        now,
        at_once=True,
    )


def publish_overdue(by: Actor, appeal: RedactionAppeal, now: datetime) -> None:
    row = db.session.get_one(Redaction, appeal.redaction_id)
    permit(by, "redaction.escalate", row.place_id, row.path)
    due = due_of(appeal)
    require(appeal.decided_at is None and due <= now, rules.NOT_LATE)
    offices = tuple(rules.OFFICES)
    people = deciders(row, now)
    disclose(
        "redaction.appeal_overdue",
        build_message(LATE if people else NOBODY, code=row.code, due=due),
        place_id=row.place_id,
        path=row.path,
        at=now,
        facts={"due_at": due.isoformat(), "offices": list(offices), "redaction": row.code},
        reason_code=row.ground,
    )
    audit_trail.write_audit_entry(by, "redaction.escalate", Subject("redaction", row.id), now, code=row.code)
    if not people:
        ask_for_another(row, due, now)
        return
    send_notification(
        people, build_message(DECIDE, code=row.code, due=due), f"/redactions/{row.code}", now, at_once=True
    )
