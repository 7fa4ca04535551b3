"""Rate-limit and register contributions. Every package that accepts user posts calls these functions."""

from __future__ import annotations

import secrets
from datetime import datetime

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.moderation import holding, queries, rules
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def enforce_posting_limit(
    by: Actor, place_id: int, path: str, now: datetime, pack: Ruleset, *, speaker: int | None = None
) -> None:
    """Check the permission to post and the cycle's `said_per_hour` rate limit, which counts all kinds of post
    together.

    A community worker posting on a resident's behalf passes the resident as `speaker`, who is then the one counted.
    Call this before writing anything. It does not apply to objections or to questions asked at the service counter.
    """
    permit(by, "conduct.say", place_id, path)
    require_below_hourly_limit(speaker if speaker is not None else by.id, pack, now)


def require_below_hourly_limit(speaker: int, pack: Ruleset, now: datetime) -> None:
    """This checks no permission, so it suits posts from people who are not on the roll."""
    newest = queries.newest_of(speaker, pack.said_per_hour)
    allowed_at = rules.next_allowed_time(newest, pack.said_per_hour, now)
    require(allowed_at is None, rules.TOO_MANY, most=pack.said_per_hour, opens=allowed_at)


def register_contribution(
    kind: str, said_id: int, author_id: int, place_id: int, now: datetime, *, may_hold: bool = True
) -> str:
    """Record a new contribution, hold it if the operator's policy says so, and return the token for its report URL."""
    token = secrets.token_urlsafe(9)
    db.session.add(
        Contribution(
            kind=kind,
            said_id=said_id,
            token=token,
            author_id=author_id,
            place_id=place_id,
            at=now,
            month=month_of(now),
        )
    )
    db.session.flush()
    if may_hold:
        holding.hold_if_required(kind, said_id, place_id, now)
    return token


def month_of(at: datetime) -> str:
    """Return the local calendar month of an instant, such as ``2026-03``."""
    return at.astimezone(ZONE).strftime("%Y-%m")
