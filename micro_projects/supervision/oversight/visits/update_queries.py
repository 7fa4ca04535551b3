"""The posted updates, as projects read them."""

from typing import Any

from sqlalchemy import Select, select

from micro_projects.db.expressions import inline_literal
from micro_projects.supervision.oversight.visits.models import Inspection


def select_updates() -> Select[*tuple[Any, ...]]:
    return select(
        Inspection.project_id,
        Inspection.id,
        Inspection.code,
        Inspection.visited_on.label("day"),
        Inspection.at,
        Inspection.status,
        Inspection.told.label("text"),
        Inspection.resumes_on,
        Inspection.finishes_on,
        Inspection.by_staff,
    ).where(Inspection.shows != inline_literal(""))
