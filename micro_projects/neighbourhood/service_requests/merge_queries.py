"""Queries for which service requests can be merged, shared by the page and the action."""

from __future__ import annotations

from sqlalchemy import ColumnElement, Select, and_, case, false, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.duty_lists.queries import same_lines
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.rules import HOLDING


def joinable(matter: ServiceRequest) -> Select[ServiceRequest, str]:
    """Build a query for the service requests that `matter` can be merged into, each with its public report text.

    A request that blocks a project's retention or clean closure merges only into one that does too. Integrity
    complaints merge only with each other, and dangers keep their one-day deadline. Hidden or unreviewed text is
    returned empty.
    """
    return _select_compatible_requests(matter).where(_preserves_deadline(matter))


def is_joinable(matter: ServiceRequest, other: ServiceRequest) -> bool:
    """Return whether the service request `matter` can be merged into `other` as a duplicate."""
    return db.session.scalar(joinable(matter).where(ServiceRequest.id == other.id)) is not None


def is_like(matter: ServiceRequest, other: ServiceRequest) -> bool:
    """Return whether the service request `matter` could be merged into `other` as a duplicate, ignoring deadlines."""
    return (
        db.session.scalar(_select_compatible_requests(matter).where(ServiceRequest.id == other.id))
        is not None
    )


def _preserves_deadline(service_request: ServiceRequest) -> ColumnElement[bool]:
    """Return the SQL condition that a request may be merged into another.

    A merge must neither extend the request's deadline nor take a defect from its contractor.
    """
    in_time = ServiceRequest.due_at <= service_request.due_at if service_request.due_at else false()
    if service_request.office == "contractor":
        return and_(ServiceRequest.office == "contractor", ServiceRequest.state == "dispatched", in_time)
    return or_(ServiceRequest.state == "answered", in_time)


def _select_compatible_requests(service_request: ServiceRequest) -> Select[ServiceRequest, str]:
    """Build a query for open service requests with a subject, kind and topic compatible with `service_request`."""
    query = _select_with_report_text().where(
        ServiceRequest.id != service_request.id, ServiceRequest.state.in_(HOLDING)
    )
    needs_same_topic = service_request.topic == "honesty" or (
        service_request.topic == "danger" and service_request.office != "contractor"
    )
    query = query.where(
        ServiceRequest.topic == service_request.topic
        if needs_same_topic
        else ServiceRequest.topic != "honesty"
    )
    if service_request.topic == "honesty":  # another role, or whoever answered, may be the accused
        query = query.where(
            ServiceRequest.office == service_request.office, ServiceRequest.state == "dispatched"
        )
    if service_request.about_id is None:
        query = query.join(SubjectRow, SubjectRow.id == ServiceRequest.id)
        query = query.where(
            SubjectRow.place_id == service_request.place_id, ServiceRequest.about_id.is_(None)
        )
        query = (
            query.where(ServiceRequest.line_id.in_(same_lines(service_request.line_id)))
            if service_request.line_id
            else query
        )
    else:
        query = query.where(ServiceRequest.about_id == service_request.about_id)
    if service_request.about_id is not None and service_request.kind != "concern":
        query = query.where(ServiceRequest.kind == service_request.kind)
    return query


def _select_with_report_text() -> Select[ServiceRequest, str]:
    is_report = and_(ServiceRequestEvent.matter_id == ServiceRequest.id, ServiceRequestEvent.act == "report")
    public = and_(
        ServiceRequestEvent.shown_at.is_not(None),
        ServiceRequestEvent.id.not_in(moderation_queries.hidden_ids("matter")),
    )
    return select(ServiceRequest, case((public, ServiceRequestEvent.text), else_="")).join(
        ServiceRequestEvent, is_report
    )
