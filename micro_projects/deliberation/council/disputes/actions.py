"""Dispute a meeting's record on its page, with a reason."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox.disputes import actions as dispute_actions
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.disputes import queries, rules
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def dispute_meeting(by: Actor, session: CouncilSession, about: str, reason: str, now: datetime) -> None:
    """Raise a dispute. The member's notification then shows where it stands."""
    permit(by, "session.dispute_record", session.place_id, session.path)
    require(about in queries.list_subjects(session, by.id), rules.NOT_A_MEMBER)
    require(about in queries.list_undisputed(session, by.id), rules.ALREADY)
    require(reason.strip(), refusals.EMPTY_REASON)
    told = queries.find_last_told(session, by.id)
    dispute = Dispute(
        kind="meeting",
        letter_id=told.letter.id if told and not told.dispute else None,
        person_id=by.id,
        place_id=session.place_id,
        recorder_id=(told.facts["recorder_id"] or None) if told else session.chair_id,
        session_id=session.id,
        about=about,
        reason=reason,
    )
    dispute_actions.raise_dispute(dispute, now)
