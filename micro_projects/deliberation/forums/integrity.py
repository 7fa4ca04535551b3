"""Integrity checks on forums, run by the `doctor` command."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.forums import draw_rules, queries
from micro_projects.deliberation.forums.models import Forum, ForumParticipant, ForumPoint
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

CHECK = "forums"


def check_feedback_complete() -> Iterator[Finding]:
    """Yield a finding for each forum marked as answered that has a point without feedback."""
    has_unanswered = exists().where(ForumPoint.forum_id == Forum.id, ForumPoint.outcome.is_(None))
    query = select(SubjectRow.code).join(Forum, Forum.id == SubjectRow.id)
    for code in db.session.scalars(query.where(Forum.state == "answered", has_unanswered)):
        yield Finding(CHECK, f"forum {code} is marked as answered, but a point has no feedback")


def check_capacity() -> Iterator[Finding]:
    counts = (
        select(ForumParticipant.forum_id, func.count().label("n"))
        .where(ForumParticipant.state == "taking_part")
        .group_by(ForumParticipant.forum_id)
        .subquery()
    )
    query = (
        select(SubjectRow.code)
        .join(Forum, Forum.id == SubjectRow.id)
        .join(counts, counts.c.forum_id == Forum.id)
        .where(counts.c.n > Forum.places)
    )
    for code in db.session.scalars(query):
        yield Finding(CHECK, f"forum {code} has more participants than places")


def check_draw_results() -> Iterator[Finding]:
    """Repeat each forum's random draw and yield a finding if the people first invited differ from its result."""
    query = select(Forum, SubjectRow.code).join(SubjectRow, SubjectRow.id == Forum.id)
    for forum, code in db.session.execute(query.where(Forum.drawn_at.is_not(None))):
        order = [drawn_code for drawn_code, _ in queries.list_draw_order(forum.lot_id or 0)]
        cells = queries.cells(forum.id)
        dimensions = forum.dimensions.split()
        limits = draw_rules.quotas(cells, dimensions, forum.places)
        picked = draw_rules.pick(order, cells, dimensions, limits, forum.places)
        first_invited = {
            participant.row.code
            for participant in queries.participants(forum.id)
            if participant.row.at == forum.drawn_at
        }
        if first_invited != set(picked.chosen):
            yield Finding(CHECK, f"forum {code}: the people invited differ from those drawn")


CHECKS = (check_feedback_complete, check_capacity, check_draw_results)
