"""Queries for the dated photos of a project: those posted with one line, and those of supervisors' visits."""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

from sqlalchemy import ScalarSelect, Select, SQLColumnExpression, case, select
from sqlalchemy.orm import aliased

from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.supervision.oversight.visits.models import Inspection, InspectionPhoto

_NEWEST_FIRST = (Inspection.visited_on.desc(), Inspection.id.desc())


class DatedPhoto(NamedTuple):
    file: File
    day: date
    caption: str
    shows: str
    """As `Inspection.shows`."""
    by: str
    code: str
    """The code of its post or visit."""


def list_dated_photos(project_id: int, limit: int | None = None) -> list[DatedPhoto]:
    """Return a project's dated photos that are neither hidden nor redacted, newest first."""
    caption = case((Inspection.shows == "", File.alt), else_=Inspection.told)
    query = (
        select(File, Inspection.visited_on, caption, Inspection.shows, Person.public_name, Inspection.code)
        .join_from(Inspection, InspectionPhoto, InspectionPhoto.inspection_id == Inspection.id)
        .join(File, File.id == InspectionPhoto.file_id)
        .join(Person, Person.id == Inspection.by_id)
        .where(Inspection.project_id == project_id, File.public, File.sealed_alt.is_(None))
        .order_by(*_NEWEST_FIRST, File.id)
        .limit(limit)
    )
    return [DatedPhoto(*row) for row in db.session.execute(query)]


def select_posted_photo(project_id: SQLColumnExpression[int], shows: str | None) -> ScalarSelect[str]:
    """Select the token of a project's newest visible photo of a stage or, for None, of any stage or visit."""
    file = aliased(File)
    query: Select[str] = (
        select(file.token)
        .join_from(Inspection, InspectionPhoto, InspectionPhoto.inspection_id == Inspection.id)
        .join(file, file.id == InspectionPhoto.file_id)
        .where(Inspection.project_id == project_id, file.public, file.sealed_alt.is_(None))
    )
    if shows is not None:
        query = query.where(Inspection.shows == shows)
    query = query.order_by(*_NEWEST_FIRST).limit(1)
    return query.correlate_except(Inspection, InspectionPhoto, file).scalar_subquery()
