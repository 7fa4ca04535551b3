"""The integrity check of awards made elsewhere against invariant 10."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.on_screen.external_awards.models import ExternalAward
from micro_projects.execution.on_screen.procurement.models import Procurement
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_external_awards() -> Iterator[Finding]:
    """Yield a finding for each unsealed procurement that has no scan or was not disclosed as such."""
    has_scan = exists().where(ExternalAward.procurement_id == Procurement.id)
    is_disclosed = exists().where(
        LogEntry.subject_kind == "project",
        LogEntry.subject_id == Procurement.project_id,
        LogEntry.kind == "project.awarded_elsewhere",
    )
    query = select(SubjectRow.code).join(Procurement, Procurement.project_id == SubjectRow.id)
    for code in db.session.scalars(query.where(Procurement.source != "", ~(has_scan & is_disclosed))):
        yield Finding("10 log", f"project {code}: an award made elsewhere lacks its scan or its log entry")
