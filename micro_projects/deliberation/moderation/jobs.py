"""Scheduled jobs for moderation: close expired appeal periods and escalate overdue reviews."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.deliberation.moderation import review_actions, review_queries, rules
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job
from micro_projects.proposals.proposal.queries import done_keys

CLOSE = "conduct.close"
OVERDUE = "conduct.overdue"


def unappealed(now: datetime) -> Iterator[Due]:
    """Yield a job for each hidden contribution whose appeal period has expired."""
    for review in review_queries.list_past_deadline(("hidden",), now):
        yield Due(f"{review.id}:{review.due_at.isoformat()}", review.due_at)


def close(due: Due, now: datetime) -> None:
    """Close the expired appeal period of the moderation review named by `due`, leaving the user's post hidden."""
    review_actions.close(CLOCK_ACTOR, review_queries.by_id(int(due.key.partition(":")[0])), now)


def late(now: datetime) -> Iterator[Due]:
    """Yield a job for each overdue review or appeal, once per role that misses its deadline."""
    done = done_keys(OVERDUE)
    for review in review_queries.list_past_deadline(rules.WAITING, now):
        key = f"{review.id}:{review.state}:{review.office}"
        if key not in done:
            yield Due(key, review.due_at)


def note_late(due: Due, now: datetime) -> None:
    """Publish that the moderation review named by `due` is overdue and escalate it to the next role."""
    review_actions.note_overdue(CLOCK_ACTOR, review_queries.by_id(int(due.key.partition(":")[0])), now)


JOBS = (
    Job(CLOSE, unappealed, close, among=ModerationReview.state == "hidden"),
    Job(OVERDUE, late, note_late, among=ModerationReview.state.in_(rules.WAITING)),
)
