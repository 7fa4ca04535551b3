"""Tell each member what the final minutes record of their attendance and open votes."""

from __future__ import annotations

import json
from collections.abc import Collection
from datetime import datetime

from micro_projects.community.inbox.actions import batch_notifications, send_notification
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.sessions.rules import VOTES
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

_PRESENT = N_("%(day)s议事会会议的纪要已经公开，记录您到会。%(votes)s")
_ABSENT = N_("%(day)s议事会会议的纪要已经公开，记录您缺席。")
_VOTE = N_("您对第%(number)d项“%(title)s”的表决：%(choice)s。")
_OTHER_VOTE = N_("您对第%(number)d项的动议“%(text)s”的表决：%(choice)s。")


def notify_members(
    state: SessionState, now: datetime, *, only: Collection[int] = (), recorder_id: int | None = None
) -> None:
    """Send each member, or `only` these, their own record, which they can dispute."""
    session = state.session
    day = {"day": session.shown_start.isoformat()}
    attendee_ids = state.load_attendees()
    with batch_notifications():
        for person_id in sorted(only or {*state.named, *attendee_ids}):
            votes = [vote for motion in state.motions if (vote := _describe_vote(state, motion, person_id))]
            message = build_message(_PRESENT if person_id in attendee_ids else _ABSENT, day=day, votes=votes)
            message = mark_disputable(message, "meeting", session.place_id, recorder_id or session.chair_id)
            send_notification([person_id], message, f"/sessions/{session.code}/minutes", now)


def _describe_vote(state: SessionState, motion: Motion, person_id: int) -> Sentence | None:
    choices = motion.corrected_choices or {
        vote.person_id: vote.choice for vote in state.votes.get(motion.id, ())
    }
    if choices.get(person_id) not in VOTES or motion.declared_at is None:
        return None
    item = state.item_of(motion)
    facts = {"number": item.number, "choice": build_message(VOTES[choices[person_id]])}
    if motion.kind == "main" and not motion.part:
        return build_message(_VOTE, title=Sentence(item.title, json.loads(item.title_facts)), **facts)
    return build_message(_OTHER_VOTE, text=Sentence(motion.text, json.loads(motion.text_facts)), **facts)
