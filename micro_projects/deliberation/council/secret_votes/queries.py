"""Queries on running secret votes: keys, one-time codes and the rate limit on wrong codes."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import WINDOW, compute_wait_minutes
from micro_projects.deliberation.council.secret_votes import keys
from micro_projects.deliberation.council.sessions.models import Motion, SecretSlip, SecretVote
from micro_projects.extensions import db
from micro_projects.kernel.sealing import PrivateKey

TRIES = 30
"""Wrong codes allowed per session within `community.people.rules.WINDOW` before rate limiting."""


def slip(motion_id: int, code: str) -> SecretSlip | None:
    """Return the record of a normalised one-time voting code, or None if the code is unknown or the key is lost."""
    private = key(motion_id)
    if private is None:
        return None
    mac = keys.slip_mac(private, code)
    return db.session.scalar(
        select(SecretSlip).where(SecretSlip.motion_id == motion_id, SecretSlip.mac == mac)
    )


def key(motion_id: int) -> PrivateKey | None:
    vote = db.session.get(SecretVote, motion_id)
    return keys.pairs().private(vote.public_key) if vote is not None else None


def running(session_id: int) -> Motion | None:
    query = select(Motion).where(
        Motion.session_id == session_id, Motion.state == "voting", Motion.form == "secret"
    )
    return db.session.scalar(query)


def list_sessions_voting() -> set[int]:
    return set(
        db.session.scalars(select(Motion.session_id).join(SecretVote, SecretVote.motion_id == Motion.id))
    )


def public_keys() -> set[bytes]:
    return set(db.session.scalars(select(SecretVote.public_key)))


def attempt_key(session_code: str) -> bytes:
    """Return the rate-limit key under which wrong codes on a session's tablet are counted."""
    return people_queries.vault().index("code_attempt", f"session|{session_code}")


def minutes_to_wait(session_code: str, at: datetime) -> int:
    """Return the minutes to wait after too many wrong codes in a session, or 0. Correct codes are never delayed."""
    return compute_wait_minutes(people_queries.attempts([attempt_key(session_code)], at - WINDOW), at, TRIES)
