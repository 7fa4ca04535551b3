"""Scheduled jobs for forums: flag late feedback, replace invitees who do not reply, and end abandoned forums."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.people.leave.duty_roster import load_roster
from micro_projects.deliberation.forums import (
    actions,
    draw_actions,
    feedback_actions,
    participation_actions,
    queries,
    rules,
)
from micro_projects.deliberation.forums.models import Forum, ForumParticipant
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due


def list_overdue_feedback(now: datetime) -> Iterator[Due]:
    for forum in queries.list_overdue_feedback(now):
        assert forum.held_at is not None and forum.feedback_due_at is not None
        roster = load_roster([forum.path])
        until = roster.extend_deadline(
            forum.path, [forum.responsible], forum.held_at, forum.feedback_due_at, now
        )
        if until <= now:
            yield Due(str(forum.id), until)


def disclose_overdue(due: Due, now: datetime) -> None:
    forum = db.session.get_one(Forum, int(due.key))
    require_due(forum.state == "held")
    feedback_actions.overdue(CLOCK_ACTOR, forum, now)


def list_abandoned(now: datetime) -> Iterator[Due]:
    """Yield a job for each forum not concluded a day after its start time."""
    for forum in queries.list_abandoned(now - rules.FORGOTTEN):
        yield Due(str(forum.id), forum.starts_at + rules.FORGOTTEN)


def end(due: Due, now: datetime) -> None:
    """A forum unfinished a day after its start is concluded if it was opened, else cancelled."""
    actions.end_abandoned(CLOCK_ACTOR, db.session.get_one(Forum, int(due.key)), now)


def list_unresponsive_invitees(now: datetime) -> Iterator[Due]:
    """Yield a job for each randomly drawn invitee who did not reply in time."""
    for row in queries.list_unresponsive_invitees(now):
        assert row.reply_until is not None
        yield Due(str(row.id), row.reply_until)


def _preload_lineup(due: Due) -> draw_actions.Lineup | None:
    """Load a forum's draw order, strata and quotas.

    `due` names an unresponsive invitee; return None if their forum has not been drawn.
    """
    row = db.session.get_one(ForumParticipant, int(due.key))
    return draw_actions.lineup(db.session.get_one(Forum, row.forum_id))


def replace_invitee(due: Due, now: datetime, ahead: draw_actions.Lineup | None = None) -> None:
    """Drop the forum invitee named by `due`, who did not reply in time, and invite the next in draw order."""
    row = db.session.get_one(ForumParticipant, int(due.key))
    require_due(db.session.get_one(Forum, row.forum_id).state == "drawing")
    participation_actions.drop_unresponsive(CLOCK_ACTOR, row, now, ahead)


JOBS = (
    Job(
        "forum.silent",
        list_unresponsive_invitees,
        replace_invitee,
        ahead=_preload_lineup,
        among=ForumParticipant.state == "asked",
    ),
    Job("forum.forgotten", list_abandoned, end, among=Forum.state.in_(queries.COMING)),
    Job("forum.overdue", list_overdue_feedback, disclose_overdue, among=Forum.state == "held"),
)
