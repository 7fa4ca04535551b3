"""Task list entries for forums; at most two queries."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import ColumnElement, Executable, exists, select
from sqlalchemy.orm import contains_eager

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.forums.models import Forum, ForumParticipant
from micro_projects.deliberation.forums.rules import RESPONSIBLE
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

RUN = N_("协商会%(forum)s：签到、记录、结束")
DRAW = N_("协商会%(forum)s：约定公开号码，抽取参加人")
CONFIRM = N_("协商会%(forum)s：核实报名的人是否直接受影响")
FEEDBACK = N_("协商会%(forum)s：就每条意见公开反馈")
REPLY = N_("您被抽中参加协商会%(forum)s：请答复参加不参加")
RUNNERS = frozenset({"moderator", "worker", "officer"})


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's forum tasks: run, draw, confirm sign-ups, give feedback or reply to an invitation."""
    items = []
    if actor.paths(*RUNNERS, *RESPONSIBLE):
        for forum, unconfirmed in db.session.execute(*_select_unfinished_forums(actor)):
            items += _list_forum_tasks(forum, bool(unconfirmed), actor, now)
    if actor.rolls and actor.person_id is not None:
        for code, until in db.session.execute(*_select_pending_invitations(actor.id, now)):
            items.append(TaskItem(REPLY, "forums.forum", {"code": code}, until, {"forum": code}))
    return items


@built_once
def _select_unfinished_forums(actor: Actor) -> Executable:
    """Build the query for unfinished forums in the actor's areas, and whether each has sign-ups to confirm."""
    return (
        select(Forum, _has_unconfirmed_sign_ups())
        .join(SubjectRow, SubjectRow.id == Forum.id)
        .options(contains_eager(Forum.subject))
        .where(
            Forum.state.in_(("called", "drawing", "open", "held")),
            in_or_below(SubjectRow.path, actor.paths(*RUNNERS, *RESPONSIBLE)),
        )
        .order_by(Forum.starts_at)
    )


@built_once
def _select_pending_invitations(person_id: int, now: datetime) -> Executable:
    """Build the query for upcoming forums for which the person was drawn and has not replied."""
    return (
        select(SubjectRow.code, ForumParticipant.reply_until)
        .join(Forum, Forum.id == SubjectRow.id)
        .join(ForumParticipant, ForumParticipant.forum_id == Forum.id)
        .where(
            ForumParticipant.person_id == person_id,
            ForumParticipant.state == "asked",
            Forum.state == "drawing",
            Forum.starts_at > now,
        )
    )


def _has_unconfirmed_sign_ups() -> ColumnElement[bool]:
    """Return the SQL condition that a forum for affected residents has unconfirmed sign-ups."""
    waiting = exists().where(ForumParticipant.forum_id == Forum.id, ForumParticipant.state == "asked")
    return waiting.correlate(Forum) & (Forum.chosen == "affected")


def _list_forum_tasks(forum: Forum, unconfirmed: bool, actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the tasks that one forum creates for the actor."""
    url_args, facts = {"code": forum.code}, {"forum": forum.code}
    if forum.state == "held":
        owes = actor.holds(frozenset({forum.responsible}), forum.path)
        line = TaskItem(FEEDBACK, "forums.feedback", url_args, forum.feedback_due_at, facts)
        return [line] if owes else []
    if not actor.holds(RUNNERS, forum.path):
        return []
    if forum.chosen == "lot" and forum.state == "called":
        return (
            [TaskItem(DRAW, "forums.run", url_args, forum.starts_at, facts)] if now < forum.starts_at else []
        )
    items = [TaskItem(RUN, "forums.run", url_args, forum.starts_at, facts, begins=True)]
    if unconfirmed:
        items.insert(0, TaskItem(CONFIRM, "forums.run", url_args, forum.starts_at, facts))
    return items
