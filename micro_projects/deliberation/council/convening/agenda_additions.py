"""Adding items to a convened session's agenda, and loading the papers as they were when it was convened."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.convening import upcoming_motions as convening_upcoming_motions
from micro_projects.deliberation.council.convening.actions import (
    DueMotion,
    add_items,
    agenda_facts,
    due_motions,
)
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions.actions import is_among
from micro_projects.deliberation.council.recusals.actions import find_all_recusals
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.actions import url
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal.models import ProposalVersion
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import AgendaDue, build_message

SUPPLEMENTED = N_("居民议事会会议%(session)s补充%(items)d项议题，会议时间和地点不变。")


def may_add(session: CouncilSession, now: datetime) -> bool:
    """Return whether there is still enough notice time to add items to the session's agenda."""
    ruleset = cycle_queries.ruleset_of(session.place_id)
    return session.state == "convened" and rules.called_in_time(now, session.starts_at, ruleset.convene_days)


@in_session
def supplement(
    by: Actor, session: CouncilSession, keys: Iterable[str], topics: Sequence[str], now: datetime
) -> list[AgendaItem]:
    """Add pending motions (`keys`, each ``purpose:code``) and free topics to a council session's agenda, and return
    the new items.

    Notifies members and publishes the addition. Raises `Refused` if the notice would be too short or there is
    nothing to add.
    """
    permit(by, "session.supplement", session.place_id, session.path)
    ruleset = cycle_queries.ruleset_of(session.place_id)
    require(may_add(session, now), refusals.TOO_LATE_TO_SUPPLEMENT, days=ruleset.convene_days)
    chosen_keys = set(keys)
    due: list[DueMotion] = [
        motion for motion in due_motions(session.place_id, now) if motion.key in chosen_keys
    ]
    for due_motion in due:
        require(
            due_motion.is_ready_by(session.starts_at),
            convening_upcoming_motions.BEFORE_NOTICE,
            starts=due_motion.due.earliest,
        )
    require(due or topics, refusals.NOTHING_TO_ADD)
    last = max(item.number for item in items_of(session))
    items = add_items(session, due, topics, now, after=last)
    audit_trail.write_audit_entry(
        by, "session.supplement", session.ref, now, items=[item.number for item in items]
    )
    find_all_recusals(session, items, now)
    members = member_queries.members_of(session)
    message = build_message(notifications.SUPPLEMENTED, session=session.code)
    inbox.send_notification(
        (member.person_id for member in members), message, url(session), now, at_once=True
    )
    sentence = build_message(SUPPLEMENTED, session=session.code, items=len(items))
    facts: dict[str, object] = {"agenda": agenda_facts(items), "starts_at": session.starts_at.isoformat()}
    disclose_about(session, "session.supplemented", sentence, now, facts)
    return items


def items_of(session: CouncilSession) -> Sequence[AgendaItem]:
    query = select(AgendaItem).where(AgendaItem.session_id == session.id)
    return db.session.scalars(query.order_by(AgendaItem.number)).all()


class Paper(NamedTuple):
    """An item's papers as circulated; `changed` means its subject has changed or is no longer due."""

    item: AgendaItem
    version: ProposalVersion | None
    changed: bool


def papers(session: CouncilSession, now: datetime) -> list[Paper]:
    """Return the papers for each agenda item, including the exact proposal version that was circulated."""
    items = items_of(session)
    hashes = [
        agenda_item.paper_hash
        for agenda_item in items
        if agenda_item.subject_kind == "proposal" and agenda_item.paper_hash
    ]
    query = select(ProposalVersion).where(
        ProposalVersion.text_hash.in_(hashes),
        ProposalVersion.proposal_id.in_(
            [agenda_item.subject_id for agenda_item in items if agenda_item.subject_id]
        ),
    )
    versions = (
        {(version.proposal_id, version.text_hash): version for version in db.session.scalars(query)}
        if hashes
        else {}
    )
    is_live = session.state in queries.LIVE
    now_due = (
        _load_due_motions(
            {agenda_item.purpose for agenda_item in items if agenda_item.subject_id}, session.place_id, now
        )
        if is_live
        else {}
    )
    return [
        Paper(
            item,
            versions.get((item.subject_id or 0, item.paper_hash or b"")),
            is_live
            and item.subject_id is not None
            and item.state == "waiting"
            and not is_among(item, now_due.get(item.purpose, ())),
        )
        for item in items
    ]


def _load_due_motions(purposes: set[str], place_id: int, now: datetime) -> dict[str, list[AgendaDue]]:
    upcoming_motions = convening_upcoming_motions.list_upcoming_motions(place_id)
    return {
        purpose: cycle_hookspecs.list_due_motions(purpose, place_id, now)
        + [due for kind, due in upcoming_motions if kind == purpose]
        for purpose in sorted(purposes)
        if cycle_hookspecs.list_due_motions.is_implemented(purpose)
    }
