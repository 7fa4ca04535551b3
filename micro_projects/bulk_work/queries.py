"""Queries shared by the bulk tables."""

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.rules import NO_CYCLE
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


def find_batch(code: str) -> Cycle:
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    return require_found(
        db.session.scalar(query.where(SubjectRow.kind == "cycle", SubjectRow.code == code)), NO_CYCLE
    )
