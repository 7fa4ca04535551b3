"""Conflict-of-interest rules for officers deciding referred motions, shared by the command, page and task list."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from functools import cache

from sqlalchemy import ScalarSelect, case, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council.motions.actions import is_among
from micro_projects.deliberation.council.recusals.actions import interests_in_each
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.rules import REVIEWS
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.formatting import ZONE

EITHER = "either"
"""Marker meaning that an officer with a conflict of interest may neither grant nor deny."""
Waiting = tuple[CouncilSession, AgendaItem, Motion, bool]
"""A motion referred to the sub-district, and whether it reviews the officer's own decision."""


def select_reviewed_officer() -> ScalarSelect[int | None]:
    """Select the officer whose decision the enclosing query's agenda item reviews."""
    act = case({purpose: act for purpose, (act, _) in REVIEWS.items()}, value=AgendaItem.purpose)
    query = select(AuditEntry.person_id).where(
        AuditEntry.subject_id == AgendaItem.subject_id,
        AuditEntry.subject_kind == "proposal",
        AuditEntry.act == act,
    )
    return query.order_by(AuditEntry.id.desc()).limit(1).correlate(AgendaItem).scalar_subquery()


def barred_choices(by: Actor, motion_ids: Collection[int], now: datetime) -> dict[int, str]:
    """Return, by motion id, the choice that the officer `by` may not make on motions the council referred to the
    sub-district; unrestricted ones are omitted.

    The value is ``either`` for a conflict of interest. Otherwise it is the choice (``grant`` or ``deny``) that
    would confirm their own earlier decision, barred while another officer can decide.
    """
    query = select(CouncilSession, AgendaItem, Motion, select_reviewed_officer()).select_from(Motion)
    query = query.join(AgendaItem, AgendaItem.id == Motion.item_id)
    query = query.join(CouncilSession, CouncilSession.id == Motion.session_id)
    query = query.where(Motion.id.in_(motion_ids), Motion.state == "to_office")
    by_place: dict[int, list[Waiting]] = {}
    for session, item, motion, reviewed_id in db.session.execute(query).all() if motion_ids else ():
        is_own_decision = reviewed_id == by.id and motion.kind != "recuse"
        by_place.setdefault(session.place_id, []).append((session, item, motion, is_own_decision))
    return {
        key: choice
        for referred in by_place.values()
        for key, choice in _find_barred_choices(by, referred, now).items()
    }


def _find_barred_choices(by: Actor, referred: Sequence[Waiting], now: datetime) -> dict[int, str]:
    """Return, by motion id, the choice that the officer `by` may not make on one community's referred motions:
    ``either`` on a conflict of interest, or the one that would confirm their own earlier decision.
    """
    session = referred[0][0]
    items = [item for _, item, _, _ in referred]
    officers = (
        people_queries.holders(session.path, now, ("officer",))
        if any(is_own_decision for *_, is_own_decision in referred)
        else ()
    )
    others = {officer.person_id for officer in officers} - {by.id}
    interests = interests_in_each(session, items, {by.id, *others}, now.astimezone(ZONE).date())
    due = cache(lambda purpose: cycle_hookspecs.list_due_motions(purpose, session.place_id, now))
    barred = {}
    for _, item, motion, is_own_decision in referred:
        interested = interests.get(item, {}).keys()
        if by.id in interested:
            barred[motion.id] = EITHER
        elif is_own_decision and others - interested and is_among(item, due(item.purpose)):
            barred[motion.id] = REVIEWS[item.purpose][1]
    return barred
