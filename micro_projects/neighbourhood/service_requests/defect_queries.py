"""Queries for warranty defects, by project and by contractor."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, case, exists, func, literal, or_, select

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.rules import HOLDING


def open_defects(project_id: int) -> list[int]:
    return [defect.id for defect in open_defect_rows(project_id)]


def open_defect_rows(project_id: int) -> Sequence[ServiceRequest]:
    """Return the defect reports that block the release of a project's retention."""
    return [defect for defect, _passed in defects_passed_on(project_id)]


def defects_passed_on(project_id: int) -> list[tuple[ServiceRequest, datetime | None]]:
    """Give when each defect was last passed to the contractor or, for a danger, reported by it."""
    return [(row[0], row[1]) for row in db.session.execute(*_select_defects_passed_on(project_id))]


@built_once
def _select_defects_passed_on(project_id: int) -> Select[ServiceRequest, datetime]:
    """Select when each open defect was last passed to the contractor or, for a danger, reported by it."""
    conditions = (ServiceRequestEvent.matter_id == ServiceRequest.id, ServiceRequestEvent.act == "pass_on")
    own_report = get_alias(ServiceRequest, "own")
    passed_at = select(func.max(ServiceRequestEvent.at)).where(*conditions)
    self_reported_at = select(func.min(own_report.reported_at)).join(
        Contractor, Contractor.person_id == own_report.reporter_id
    )
    self_reported_at = self_reported_at.where(
        Contractor.id == ServiceRequest.firm_id, ServiceRequest.topic == "danger"
    )
    self_reported_at = self_reported_at.where(
        or_(own_report.id == ServiceRequest.id, own_report.joined_id == ServiceRequest.id)
    )
    query = select(
        ServiceRequest, func.coalesce(passed_at.scalar_subquery(), self_reported_at.scalar_subquery())
    ).where(
        ServiceRequest.about_id == project_id,
        ServiceRequest.kind == "defect",
        ServiceRequest.state.in_(HOLDING),
    )
    return query.order_by(ServiceRequest.id)


def count_contractor_defects(firm_id: int) -> tuple[int, int, int]:
    """Return a contractor's defect counts: reported, repaired on time without dispute, and left overdue."""
    row = db.session.execute(*_select_contractor_defects(firm_id)).one()
    return int(row[0]), int(row[1] or 0), int(row[2] or 0)


@built_once
def _select_contractor_defects(firm_id: int) -> Select[int, int, int]:
    late = was_overdue(ServiceRequestEvent.office == "contractor")
    repaired = and_(
        ServiceRequest.answered_at.is_not(None),
        ServiceRequest.state.in_(("answered", "solved", "closed", "silent")),
    )
    return select(func.count(), _count_matching(and_(repaired, ~late)), _count_matching(late)).where(
        ServiceRequest.firm_id == firm_id, ServiceRequest.kind == "defect", ServiceRequest.joined_id.is_(None)
    )


def was_overdue(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """Match a request that went overdue, unless timely work was entered later. `conditions` select such events."""
    answer = get_alias(ServiceRequestEvent, "answer")
    repaired_in_time = exists().where(
        answer.matter_id == ServiceRequestEvent.matter_id,
        answer.id > ServiceRequestEvent.id,
        answer.act == "answer",
        answer.day <= ServiceRequestEvent.day,
    )
    return exists().where(
        ServiceRequestEvent.matter_id == ServiceRequest.id,
        ServiceRequestEvent.act == "overdue",
        *conditions,
        ~repaired_in_time.correlate(ServiceRequestEvent),
    )


def _count_matching(condition: ColumnElement[bool]) -> ColumnElement[int]:
    return func.sum(case((condition, 1), else_=0))


def select_open_defects(project_ids: Select[int]) -> list[Select[int, str, int]]:
    """Select the defects that hold back these projects' retention."""
    query: Select[*tuple[Any, ...]] = select(ServiceRequest.about_id, literal("defect"), ServiceRequest.id)
    return [
        query.where(
            ServiceRequest.about_id.in_(project_ids),
            ServiceRequest.kind == "defect",
            ServiceRequest.state.in_(HOLDING),
        )
    ]


def select_defect_periods(project_ids: Collection[int]) -> list[Select[*tuple[Any, ...]]]:
    """Select when these projects' defects were open."""
    closed_at = case((ServiceRequest.state.not_in(HOLDING), ServiceRequest.state_since))
    query = select(ServiceRequest.about_id, literal("defect"), ServiceRequest.reported_at, closed_at)
    return [query.where(ServiceRequest.about_id.in_(project_ids), ServiceRequest.kind == "defect")]
