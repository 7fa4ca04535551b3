"""Commands for a secret vote: create its key pair, seal ballots, and open them in random order or discard them."""

from __future__ import annotations

import random
import secrets
from collections import Counter
from datetime import datetime

from sqlalchemy import delete, func, insert, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.actions import record_attempts
from micro_projects.deliberation.ballot_box import actions as box_actions
from micro_projects.deliberation.ballot_box import queries as box_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions import vote_refusals, vote_rules
from micro_projects.deliberation.council.secret_votes import keys, queries
from micro_projects.deliberation.council.sessions import state
from micro_projects.deliberation.council.sessions.models import (
    CouncilSession,
    Motion,
    SecretBallot,
    SecretMark,
    SecretSlip,
    SecretVote,
)
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.extensions import db
from micro_projects.kernel import base32, sealing
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import permit

# About 34.8 random bits plus a check character; a few dozen wrong attempts are allowed before rate limiting.
SLIP_LENGTH = 8
SLIP_GROUP = 4
VISITOR = Actor(None, "持表决码的成员")  # zh only
"""The anonymous actor for whoever types a code on the shared tablet."""


def begin(motion: Motion) -> None:
    """Generate the key pair for a motion's secret vote and store its public key."""
    db.session.add(SecretVote(motion_id=motion.id, public_key=keys.pairs().make()))
    db.session.flush()


def cast(hall: SessionState, motion: Motion, person_id: int, choice: str) -> None:
    """Mark a member as having voted and put their encrypted ballot in the box. The caller checks that they may vote."""
    require(hall.here[person_id].channel != "phone", vote_refusals.SECRET_BY_PHONE)
    require(person_id not in hall.marks.get(motion.id, ()), vote_refusals.VOTED_ALREADY)
    vote = db.session.get_one(SecretVote, motion.id)
    db.session.execute(insert(SecretMark).values(motion_id=motion.id, person_id=person_id))
    box_actions.put(motion.session_id, [sealing.seal(vote.public_key, choice.encode(), keys.SEALED_SIZE)])


def cancel_slip(motion: Motion, person_id: int) -> None:
    db.session.execute(delete(SecretSlip).filter_by(motion_id=motion.id, person_id=person_id))


def open_ballots(hall: SessionState, motion: Motion) -> Counter[str]:
    """Decrypt a secret vote's ballots, store them shuffled under random ids and return the count per choice.

    Deletes the sealed rows, and the key after the commit. Raises `Refused` if there are fewer than five ballots or
    the key is lost.
    """
    marks = hall.marks.get(motion.id, set())
    minimum = vote_rules.SMALLEST_SECRET
    require(len(marks) >= minimum, vote_refusals.TOO_FEW_BALLOTS, voted=len(marks), least=minimum)
    key = require_found(queries.key(motion.id) if can_open(motion) else None, vote_refusals.KEY_GONE)
    choices = [sealing.unseal(key, sealed).decode() for sealed in box_queries.list_ballots(motion.session_id)]
    random.SystemRandom().shuffle(choices)
    numbers = sorted(secrets.token_hex(16) for _ in choices)
    rows = [
        {"motion_id": motion.id, "id": number, "choice": choice}
        for number, choice in zip(numbers, choices, strict=True)
    ]
    db.session.execute(insert(SecretBallot), rows)
    _destroy_vote_secrets(motion)
    return Counter(choices)


def drop(motion: Motion) -> None:
    """End a secret vote without a result, deleting its sealed ballots, voter register and key."""
    db.session.execute(delete(SecretMark).where(SecretMark.motion_id == motion.id))
    _destroy_vote_secrets(motion)


def _destroy_vote_secrets(motion: Motion) -> None:
    """Delete a secret vote's sealed ballots, one-time codes and record, and destroy its key after the commit."""
    keys.destroy_after_commit(db.session.get_one(SecretVote, motion.id).public_key)
    box_actions.discard(motion.session_id)
    for table in (SecretSlip, SecretVote):
        db.session.execute(delete(table).where(table.motion_id == motion.id))
    db.session.flush()


@in_session
def give_slip(by: Actor, session: CouncilSession, motion: Motion, person_id: int, now: datetime) -> str:
    """Issue and return a one-time code with which a member present in person votes on the shared tablet.

    Only its HMAC is stored. A new code replaces an unused one; none is issued once the member has voted.
    """
    permit(by, "motion.give_slip", session.place_id, session.path)
    session_state = state.load_session_state(session)
    _require_secret(session_state, motion)
    require(person_id in session_state.here, refusals.NOT_HERE)
    require(session_state.here[person_id].channel == "in_person", vote_refusals.SLIP_IN_ROOM)
    require(person_id in {member.person_id for member in session_state.voters(motion)}, refusals.RECUSED)
    require(person_id not in session_state.marks.get(motion.id, ()), vote_refusals.HAS_VOTED)
    code = base32.generate_code(SLIP_LENGTH)
    mac = keys.slip_mac(require_found(queries.key(motion.id), vote_refusals.KEY_GONE), code)
    cancel_slip(motion, person_id)
    row = {"motion_id": motion.id, "person_id": person_id, "mac": mac, "used": False}
    db.session.execute(insert(SecretSlip).values(row))
    audit_trail.write_audit_entry(
        by, "motion.give_slip", session.ref, now, motion=motion.number, person=person_id
    )
    return base32.grouped(code, SLIP_GROUP)


@in_session
def vote_by_slip(
    by: Actor, session: CouncilSession, motion: Motion, code: str, choice: str, now: datetime
) -> None:
    """Cast the secret ballot of the member who holds `code`.

    `by` is always anonymous, whoever is signed in on the shared tablet; `code` works only once.
    """
    permit(by, "motion.vote_by_slip", session.place_id, session.path)
    session_state = state.load_session_state(session)
    _require_secret(session_state, motion)
    slip = require_found(queries.slip(motion.id, code), vote_refusals.NO_SLIP)
    require(not slip.used, vote_refusals.SLIP_USED)
    require(slip.person_id in {member.person_id for member in session_state.voters(motion)}, refusals.RECUSED)
    cast(session_state, motion, slip.person_id, choice)
    slip.used = True
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "motion.vote", session.ref, now, motion=motion.number, person=slip.person_id
    )


def _require_secret(session_state: SessionState, motion: Motion) -> None:
    """Raise `Refused` unless a secret vote on the motion is under way in an open session."""
    running = motion.state == "voting" and motion.form == "secret" and session_state.session.state == "open"
    require(running, refusals.NOT_VOTING)


def can_open(motion: Motion) -> bool:
    """Return whether the running secret vote still has its key and its ballots, neither of which is in a backup."""
    marks = db.session.scalar(select(func.count()).where(SecretMark.motion_id == motion.id))
    return queries.key(motion.id) is not None and box_queries.count_ballots(motion.session_id) == marks


def note_wrong(by: Actor, session_code: str, now: datetime) -> None:
    """Count a wrong voting code towards the session's rate limit. The code itself is not stored."""
    permit(by, "motion.vote_by_slip", 0, "")
    record_attempts([queries.attempt_key(session_code)], now)
