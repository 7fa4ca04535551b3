"""Queries for which service requests can be merged, shared by the page and the action."""

from __future__ import annotations

from sqlalchemy import ColumnElement, Select, and_, case, false, or_, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.deliberation.conduct import queries as conduct
from micro_projects.extensions import db
from micro_projects.neighbourhood.lists.queries import same_lines
from micro_projects.neighbourhood.service_requests.models import Matter, MatterTurn
from micro_projects.neighbourhood.service_requests.rules import HOLDING


def joinable(matter: Matter) -> Select[Matter, str]:
    """Build a query for the service requests that `matter` can be merged into, each with its public report text.

    A request that blocks a project's retention or clean closure merges only into one that does too. Integrity
    complaints merge only with each other, and dangers keep their one-day deadline. Hidden or unreviewed text is
    returned empty.
    """
    return _like(matter).where(_keeps_limit_of(matter))


def is_joinable(matter: Matter, other: Matter) -> bool:
    """Return whether the service request `matter` can be merged into `other` as a duplicate."""
    return db.session.scalar(joinable(matter).where(Matter.id == other.id)) is not None


def is_like(matter: Matter, other: Matter) -> bool:
    """Return whether the service request `matter` could be merged into `other` as a duplicate, ignoring deadlines."""
    return db.session.scalar(_like(matter).where(Matter.id == other.id)) is not None


def _keeps_limit_of(service_request: Matter) -> ColumnElement[bool]:
    """Build the SQL condition that merging the service request `service_request` into another neither extends its deadline
    nor takes a defect from its contractor.
    """
    in_time = Matter.due_at <= service_request.due_at if service_request.due_at else false()
    if service_request.office == "contractor":
        return and_(Matter.office == "contractor", Matter.state == "dispatched", in_time)
    return or_(Matter.state == "answered", in_time)


def _like(service_request: Matter) -> Select[Matter, str]:
    """Build a query for open service requests with a subject, kind and topic compatible with `service_request`."""
    query = _with_words().where(Matter.id != service_request.id, Matter.state.in_(HOLDING))
    needs_same_topic = service_request.topic == "honesty" or (
        service_request.topic == "danger" and service_request.office != "contractor"
    )
    query = query.where(
        Matter.topic == service_request.topic if needs_same_topic else Matter.topic != "honesty"
    )
    if service_request.topic == "honesty":  # another role, or whoever answered, may be the accused
        query = query.where(Matter.office == service_request.office, Matter.state == "dispatched")
    if service_request.about_id is None:
        query = query.join(SubjectRow, SubjectRow.id == Matter.id)
        query = query.where(SubjectRow.place_id == service_request.place_id, Matter.about_id.is_(None))
        query = (
            query.where(Matter.line_id.in_(same_lines(service_request.line_id)))
            if service_request.line_id
            else query
        )
    else:
        query = query.where(Matter.about_id == service_request.about_id)
    if service_request.about_id is not None and service_request.kind != "concern":
        query = query.where(Matter.kind == service_request.kind)
    return query


def _with_words() -> Select[Matter, str]:
    """Build a query for service requests with their report text, empty unless public."""
    is_report = and_(MatterTurn.matter_id == Matter.id, MatterTurn.act == "report")
    public = and_(MatterTurn.shown_at.is_not(None), MatterTurn.id.not_in(conduct.hidden_ids("matter")))
    return select(Matter, case((public, MatterTurn.text), else_="")).join(MatterTurn, is_report)
