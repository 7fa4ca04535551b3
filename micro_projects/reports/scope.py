"""The area and budget year that a report covers."""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import Select, literal, or_, select, union

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require, require_found
from micro_projects.reports import rules


@dataclass(frozen=True, slots=True)
class Scope:
    """A community, sub-district or district in one budget year."""

    place: Place
    year: int
    areas: dict[int, Place]
    """The areas above, at and below `place`, by id, in tree order."""

    @property
    def communities(self) -> list[Place]:
        return [area for area in self.areas.values() if area.level == "community"]

    def get_subdistrict(self, community_id: int) -> Place:
        """Return a community's sub-district, or the community itself if it stands alone."""
        return self.areas[self.areas[community_id].parent_id or community_id]

    def select_cycles(self) -> Select[int]:
        inside = place_queries.subjects_below("cycle", [self.place.path]).correlate(None)
        return select(Cycle.id).where(Cycle.year == self.year, Cycle.id.in_(inside)).correlate(None)

    def select_subjects(self, kind: str) -> Select[int]:
        query = select(SubjectRow.id).correlate(None)
        return query.where(SubjectRow.kind == kind, SubjectRow.cycle_id.in_(self.select_cycles()))


def load_scope(code: str, year: int) -> Scope:
    require(year in rules.YEARS, rules.NO_REPORT)
    path = select(Place.path).where(Place.code == code).correlate(None).scalar_subquery()
    related = or_(Place.path.startswith(path), path.startswith(Place.path))
    areas = db.session.scalars(select(Place).where(related, Place.level != "grid").order_by(Place.path)).all()
    place = require_found(next((area for area in areas if area.code == code), None), rules.NO_REPORT)
    return Scope(place, year, {area.id: area for area in areas})


def load_years(place: Place) -> dict[int, bool]:
    """Return the area's budget years, newest first, each with whether it has projects."""
    projects = select(SubjectRow.id).where(SubjectRow.cycle_id == Cycle.id, SubjectRow.kind == "project")
    opened = select(Cycle.year, projects.exists()).where(
        Cycle.id.in_(place_queries.subjects_below("cycle", [place.path])), Cycle.pack_hash.is_not(None)
    )
    imported = select(ImportedProject.year, literal(True)).where(
        ImportedProject.place_id.in_(place_queries.ids_below(place.path)),
        ImportedProject.withdrawn_at.is_(None),
    )
    rows = db.session.execute(union(opened, imported))
    return {year: bool(used) for year, used in sorted(rows, key=lambda row: (-row[0], row[1]))}
