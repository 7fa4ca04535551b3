"""Queries for outside inspections."""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import joinedload, undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.outside import rules
from micro_projects.supervision.oversight.outside.models import (
    InspectedProject,
    InspectionScan,
    OutsideInspection,
)

IS_CONFIRMED = OutsideInspection.confirmed_at.is_not(None)
COUNTS = IS_CONFIRMED & ~OutsideInspection.is_withdrawn


class Inspected(NamedTuple):
    """An inspection and, once its notice to rectify is confirmed, that finding."""

    inspection: OutsideInspection
    finding: Finding | None

    @property
    def text(self) -> str:
        return self.finding.told if self.finding else self.inspection.text_told


def _select(*conditions: ColumnElement[bool]) -> Select[OutsideInspection, Finding]:
    return (
        select(OutsideInspection, Finding)
        .outerjoin(Finding, Finding.outside_id == OutsideInspection.id)
        .options(undefer(Finding.told), joinedload(Finding.subject, innerjoin=False))
        .where(*conditions)
        .order_by(OutsideInspection.happened_on.desc(), OutsideInspection.id.desc())
    )


def list_inspections(*conditions: ColumnElement[bool]) -> list[Inspected]:
    """Return those that match, newest first."""
    return [Inspected(*row) for row in db.session.execute(_select(*conditions))]


def get_inspection(code: str) -> Inspected:
    return require_found(
        next(iter(list_inspections(OutsideInspection.code == code)), None), rules.NO_INSPECTION
    )


def list_for_project(project_id: int) -> list[Inspected]:
    return [Inspected(*row) for row in db.session.execute(*_select_for_project(project_id))]


@built_once
def _select_for_project(project_id: int) -> Select[OutsideInspection, Finding]:
    covering = select(InspectedProject.inspection_id).where(InspectedProject.project_id == project_id)
    return _select(OutsideInspection.id.in_(covering), COUNTS)


def select_project_scans(project_id: int) -> Select[int]:
    """Select the file ids of the published inspections that cover a project."""
    return (
        select(InspectionScan.file_id)
        .join_from(InspectedProject, OutsideInspection)
        .join(InspectionScan)
        .where(InspectedProject.project_id == project_id, COUNTS)
    )


def list_for_year(cycle_ids: Select[int]) -> list[Inspected]:
    """Return the published inspections of these batches and their projects."""
    subjects = select(SubjectRow.id).where(SubjectRow.cycle_id.in_(cycle_ids))
    return list_inspections(OutsideInspection.about_id.in_(subjects.correlate(None)), COUNTS)


@built_once
def select_waiting(place_ids: Sequence[int]) -> Select[OutsideInspection]:
    return select(OutsideInspection).where(OutsideInspection.place_id.in_(place_ids), ~IS_CONFIRMED)


def get_next_number(place_id: int) -> int:
    return (
        db.session.scalar(select(func.max(OutsideInspection.number)).filter_by(place_id=place_id)) or 0
    ) + 1


def list_projects(place_id: int, *conditions: ColumnElement[bool]) -> list[tuple[Project, int]]:
    """Return a community's projects, each with its budget year, the latest year first."""
    query = (
        select(Project, Cycle.year)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(SubjectRow.place_id == place_id, *conditions)
        .order_by(Cycle.year.desc(), Project.id)
    )
    return [(project, year) for project, year in db.session.execute(query)]


def list_named_projects(inspection: OutsideInspection) -> list[Project]:
    if inspection.is_whole_year:
        return []
    named = select(InspectedProject.project_id).filter_by(inspection_id=inspection.id)
    return [project for project, _year in list_projects(inspection.place_id, Project.id.in_(named))]


def load_scans(inspection_ids: Collection[int]) -> dict[int, list[File]]:
    """Return each inspection's scans, without redacted ones."""
    if not inspection_ids:
        return {}
    query = select(InspectionScan).where(InspectionScan.inspection_id.in_(inspection_ids))
    owners = {scan.file_id: scan.inspection_id for scan in db.session.scalars(query)}
    scans: dict[int, list[File]] = {key: [] for key in inspection_ids}
    for file in file_queries.list_unrestricted(File.id.in_(owners)):
        scans[owners[file.id]].append(file)
    return scans
