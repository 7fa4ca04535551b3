"""Queries for warranty defects, by project and by contractor."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, Select, and_, case, exists, func, or_, select

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.firms.models import Contractor
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.models import Matter, MatterTurn
from micro_projects.neighbourhood.service_requests.rules import HOLDING


def open_defects(project_id: int) -> list[int]:
    """Return the ids of the defects that block the release of a project's retention."""
    return [defect.id for defect in open_defect_rows(project_id)]


def open_defect_rows(project_id: int) -> Sequence[Matter]:
    """Return the defect reports that block the release of a project's retention."""
    return [defect for defect, _passed in defects_passed_on(project_id)]


def defects_passed_on(project_id: int) -> list[tuple[Matter, datetime | None]]:
    """Return a project's blocking defects, each with when it was last passed to the contractor, or None.

    For a danger that the contractor reported itself, the time of that report is used.
    """
    return [(row[0], row[1]) for row in db.session.execute(*_select_defects_passed_on(project_id))]


@built_once
def _select_defects_passed_on(project_id: int) -> Select[Matter, datetime]:
    """Build the query for a project's open warranty defects, each with when it was last passed to the contractor
    or, for a danger, reported by the contractor itself.
    """
    conditions, own_report = (
        (MatterTurn.matter_id == Matter.id, MatterTurn.act == "pass_on"),
        get_alias(Matter, "own"),
    )
    passed_at = select(func.max(MatterTurn.at)).where(*conditions)
    self_reported_at = select(func.min(own_report.reported_at)).join(
        Contractor, Contractor.person_id == own_report.reporter_id
    )
    self_reported_at = self_reported_at.where(Contractor.id == Matter.firm_id, Matter.topic == "danger")
    self_reported_at = self_reported_at.where(
        or_(own_report.id == Matter.id, own_report.joined_id == Matter.id)
    )
    query = select(
        Matter, func.coalesce(passed_at.scalar_subquery(), self_reported_at.scalar_subquery())
    ).where(Matter.about_id == project_id, Matter.kind == "defect", Matter.state.in_(HOLDING))
    return query.order_by(Matter.id)


def firm_defects(firm_id: int) -> tuple[int, int, int]:
    """Return a contractor's defect counts: reported, repaired on time without dispute, and left overdue."""
    row = db.session.execute(*_select_firm_defects(firm_id)).one()
    return int(row[0]), int(row[1] or 0), int(row[2] or 0)


@built_once
def _select_firm_defects(firm_id: int) -> Select[int, int, int]:
    """Build the query for a contractor's reported, repaired and overdue defect counts."""
    late = _late("contractor")
    repaired = and_(
        Matter.answered_at.is_not(None), Matter.state.in_(("answered", "solved", "closed", "silent"))
    )
    return select(func.count(), _sum(and_(repaired, ~late)), _sum(late)).where(
        Matter.firm_id == firm_id, Matter.kind == "defect", Matter.joined_id.is_(None)
    )


def _late(office: str) -> ColumnElement[bool]:
    """Build the SQL condition that a service request went overdue while assigned to `office`."""
    return exists().where(
        MatterTurn.matter_id == Matter.id, MatterTurn.act == "overdue", MatterTurn.office == office
    )


def _sum(condition: ColumnElement[bool]) -> ColumnElement[int]:
    """Build a SQL aggregate counting the rows that match `condition`."""
    return func.sum(case((condition, 1), else_=0))
