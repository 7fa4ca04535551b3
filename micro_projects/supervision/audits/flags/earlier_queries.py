"""Load the values that corrections replaced, for the red flags."""

from __future__ import annotations

import json
from collections.abc import Collection

from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.disclosure.corrections.history import list_earlier_versions
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.execution.milestones.models import EvidenceFile
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags.earlier_rules import Undone

_FLAGGED_KINDS = ("category", "contract", "photos", "price", "quantities", "receipt", "title")


def load_history() -> list[Undone]:
    """Return the district's corrections of whatever a flag reads, newest first; one query."""
    return [
        Undone(correction.code, correction.kind, correction.record_id, values, shown)
        for correction, values, shown in list_earlier_versions(Correction.kind.in_(_FLAGGED_KINDS))
    ]


def load_photo_successors() -> dict[int, int]:
    """Return the id of the delivery photo that now stands in the place of each replaced one."""
    query = select(Correction.changes).where(Correction.kind == "photos", Correction.accepted)
    successors: dict[int, int] = {}
    for changes in db.session.scalars(query.order_by(Correction.id.desc())):
        for old, new in json.loads(changes).values():
            successors[old] = successors.get(new, new)
    return successors


def load_files(ids: Collection[int]) -> dict[int, tuple[File, EvidenceFile | None]]:
    """Return files by id, a delivery photo with its time and position."""
    query = select(File, EvidenceFile).outerjoin(EvidenceFile, EvidenceFile.file_id == File.id)
    rows = db.session.execute(query.where(File.id.in_(ids))) if ids else ()
    return {file.id: (file, evidence) for file, evidence in rows}
