"""Rescheduling a session. The agenda, papers, recusals and observers are unchanged."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.apologies import actions as apology_actions
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.convening import upcoming_motions
from micro_projects.deliberation.council.convening.actions import (
    called_facts,
    list_people_to_notify,
    pass_on_to_appellants,
)
from micro_projects.deliberation.council.convening.agenda_additions import items_of
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.actions import url
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import days_ahead
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence

MOVED = N_("居民议事会会议%(session)s改到%(at)s在%(venue)s召开，议程和材料不变。原因：%(reason)s")


@in_session
def move(
    by: Actor,
    session: CouncilSession,
    starts_at: datetime,
    venue: str,
    online: str,
    reason: str,
    now: datetime,
) -> None:
    """Change a session's time or venue, publish the new notice and notify those concerned.

    A new time needs the full notice period and clears the apologies for absence. Raises `Refused` once the session
    has started.
    """
    permit(by, "session.move", session.place_id, session.path)
    require(session.state == "convened" and now < session.starts_at, refusals.NOT_MOVED_ANY_MORE)
    require(reason, refusals.EMPTY_REASON)
    days = cycle_queries.ruleset_of(session.place_id).convene_days
    if starts_at != session.starts_at:
        in_time = rules.called_in_time(now, starts_at, days)
        require(in_time, refusals.TOO_LATE_TO_CALL, days=days, earliest=days_ahead(now, days))
        clears_at = upcoming_motions.find_earliest_times(session.place_id)
        for item in items_of(session):
            earliest = clears_at.get((item.purpose, item.subject_id), starts_at)
            require(earliest <= starts_at, upcoming_motions.BEFORE_NOTICE, starts=earliest)
        committee_limits.require_runs(session, starts_at.astimezone(ZONE).date())
        apology_actions.drop(session)
    session.starts_at = starts_at
    session.venue = venue
    session.online = online
    db.session.flush()
    audit_trail.write_audit_entry(by, "session.move", session.ref, now)
    message_facts = {
        "session": session.code,
        "at": {"moment": starts_at.isoformat()},
        "venue": venue,
        "reason": reason,
    }
    members = member_queries.members_of(session)
    inbox.send_notification(
        list_people_to_notify(session),
        Sentence(notifications.MOVED, message_facts | {"instead": True}),
        url(session),
        now,
    )
    items = items_of(session)
    pass_on_to_appellants(session, items, notifications.TELL_OF_SESSION, now)
    facts = called_facts(session, items, len(members))
    disclose_about(session, "session.called", Sentence(MOVED, message_facts), now, facts)
