"""What a matter may be joined to: one rule for the list on its page and for the act."""

from __future__ import annotations

from sqlalchemy import ColumnElement, Select, and_, case, false, or_, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.deliberation.conduct import queries as conduct
from micro_projects.extensions import db
from micro_projects.neighbourhood.lists.queries import same_lines
from micro_projects.neighbourhood.service_requests.models import Matter, MatterTurn
from micro_projects.neighbourhood.service_requests.rules import HOLDING


def joinable(matter: Matter) -> Select[Matter, str]:
    """Matters about the same subject, with their first words.

    What keeps a project's retention, or its clean end, is not ended by one that does not, nor by one that is solved.
    Money and honesty stay among themselves; what is dangerous keeps its one day. Words that are hidden, or that
    nobody looked at yet, are left out.
    """
    return _like(matter).where(_keeps_limit_of(matter))


def is_joinable(matter: Matter, other: Matter) -> bool:
    """Whether one may be joined to the other."""
    return db.session.scalar(joinable(matter).where(Matter.id == other.id)) is not None


def is_like(matter: Matter, other: Matter) -> bool:
    """Whether one could be joined to the other, were it not for its limit."""
    return db.session.scalar(_like(matter).where(Matter.id == other.id)) is not None


def _keeps_limit_of(matter: Matter) -> ColumnElement[bool]:
    """Nobody gains time by joining; a firm's defect goes only into one that the firm has yet to answer."""
    in_time = Matter.due_at <= matter.due_at if matter.due_at else false()
    if matter.office == "contractor":
        return and_(Matter.office == "contractor", Matter.state == "dispatched", in_time)
    return or_(Matter.state == "answered", in_time)


def _like(matter: Matter) -> Select[Matter, str]:
    query = _with_words().where(Matter.id != matter.id, Matter.state.in_(HOLDING))
    among_its_like = matter.topic == "honesty" or (matter.topic == "danger" and matter.office != "contractor")
    query = query.where(Matter.topic == matter.topic if among_its_like else Matter.topic != "honesty")
    if matter.topic == "honesty":  # another office, or who answered, may be whom it names
        query = query.where(Matter.office == matter.office, Matter.state == "dispatched")
    if matter.about_id is None:
        query = query.join(SubjectRow, SubjectRow.id == Matter.id)
        query = query.where(SubjectRow.place_id == matter.place_id, Matter.about_id.is_(None))
        query = query.where(Matter.line_id.in_(same_lines(matter.line_id))) if matter.line_id else query
    else:
        query = query.where(Matter.about_id == matter.about_id)
    if matter.about_id is not None and matter.kind != "concern":
        query = query.where(Matter.kind == matter.kind)
    return query


def _with_words() -> Select[Matter, str]:
    first = and_(MatterTurn.matter_id == Matter.id, MatterTurn.act == "report")
    public = and_(MatterTurn.shown_at.is_not(None), MatterTurn.id.not_in(conduct.hidden_ids("matter")))
    return select(Matter, case((public, MatterTurn.text), else_="")).join(MatterTurn, first)
