"""Scheduled jobs for questions: send a reminder, and publish a missed deadline once."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from sqlalchemy import select

from micro_projects.community.audit_trail.queries import watch_recent_transitions
from micro_projects.community.audit_trail.time_placeholders import NOW
from micro_projects.deliberation.discussion.questions import actions, queries
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.deliberation.discussion.questions.rules import AUTHOR
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals.overdue_queries import MissedDeadline, filter_overdue
from micro_projects.proposals.proposal.endings import ENDED_STATES
from micro_projects.proposals.proposal.queries import done_keys

SOON = "deliberation.answer_soon"
LATE = "deliberation.answer_late"
LAST_DAY = timedelta(days=1)
"""Deadlines fall at the end of a working day, so the reminder is due when that day begins."""


def list_due_reminders(now: datetime) -> Iterator[Due]:
    """Yield a job, once, for each unanswered question whose last day for an answer has begun."""
    waiting = queries.waiting()
    done = done_keys(SOON) if waiting else set()
    for question_id, asked_at, due_at in waiting:
        from_ = max(due_at - LAST_DAY, asked_at)
        if from_ <= now < due_at and str(question_id) not in done:
            yield Due(str(question_id), from_)


def remind(due: Due, now: datetime) -> None:
    actions.remind(CLOCK_ACTOR, *queries.by_id(int(due.key)), now)


def list_overdue(now: datetime) -> Iterator[Due]:
    """Yield a job, once, for each unanswered question that is past its deadline."""
    waiting = queries.waiting()
    done = done_keys(LATE) if waiting else set()
    late_ids = [
        question_id for question_id, _, due_at in waiting if due_at <= now and str(question_id) not in done
    ]
    missed = []
    for question in (
        db.session.scalars(select(Question).where(Question.id.in_(late_ids)).order_by(Question.id)).all()
        if late_ids
        else ()
    ):
        if question.to_role == AUTHOR:
            yield Due(str(question.id), question.answer_by)
        else:
            missed.append(
                MissedDeadline(
                    str(question.id), question.proposal_id, question.at, question.answer_by, question.to_role
                )
            )
    yield from filter_overdue(missed, now, with_recusal=False)


def note_late(due: Due, now: datetime) -> None:
    """Publish that the question named by `due` is overdue, unless it has since been answered or hidden."""
    require_due(not queries.is_answered(int(due.key)) and not queries.is_hidden(int(due.key)))
    question, proposal = queries.by_id(int(due.key))
    require_due(proposal.state not in ENDED_STATES)
    actions.note_unanswered(CLOCK_ACTOR, question, proposal, now)


_SHOWN_AGAIN = watch_recent_transitions(ModerationReview)
"""Deadlines are midnights at least a day ahead, so within an hour only a restored question can become due."""
JOBS = (
    Job(SOON, list_due_reminders, remind, among=Question.due_at <= NOW + LAST_DAY, turns_on=_SHOWN_AGAIN),
    Job(LATE, list_overdue, note_late, among=Question.due_at <= NOW, turns_on=_SHOWN_AGAIN),
)
