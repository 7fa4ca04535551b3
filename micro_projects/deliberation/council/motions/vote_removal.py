"""Discard votes when a member leaves or is recused, or when an item ends without a result."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import delete

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council.secret_votes import actions as secret_vote_actions
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import CouncilVote, Motion, RollPass
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor


def take_back_vote(hall: SessionState, person_id: int, now: datetime) -> None:
    """Remove a member's vote from the vote in progress.

    Nobody can find one ballot in the box, so a secret vote in which they voted is called off.
    """
    motion = hall.voting
    if motion is None or motion.state != "voting":
        return
    for table in (CouncilVote, RollPass):
        db.session.execute(delete(table).where(table.motion_id == motion.id, table.person_id == person_id))
    if motion.form == "secret":
        secret_vote_actions.cancel_slip(motion, person_id)
        if has_voted_now(hall, person_id):
            stop_secret_vote(CLOCK_ACTOR, hall, motion, now)


def stop_secret_vote(by: Actor, hall: SessionState, motion: Motion, now: datetime) -> None:
    """Discard a secret vote's ballots unopened, so that it can be called again."""
    secret_vote_actions.drop(motion)
    audit_trail.apply_transition(motion, rules.MOTION, "call_off", by=by, at=now, session=hall.session.code)


def has_voted_now(hall: SessionState, person_id: int) -> bool:
    """Return whether the member has voted in the vote in progress. Only the member may cause that vote's removal."""
    return hall.voting is not None and person_id in hall.voted(hall.voting)


def lapse(by: Actor, motions: Iterable[Motion], now: datetime) -> None:
    """Mark undecided motions as lapsed, discarding any secret ballots unopened."""
    lapsing = list(motions)
    for motion in lapsing:
        if motion.state == "voting" and motion.form == "secret":
            secret_vote_actions.drop(motion)
    audit_trail.transition_each(lapsing, rules.MOTION, "lapse", by=by, at=now)
