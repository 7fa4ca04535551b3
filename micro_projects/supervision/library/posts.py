"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.deliberation.moderation.post_sources import (
    in_record,
    redact_logged,
    select_last_act,
)
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.library.models import PastProject

SOURCES = {
    "lesson": in_record(
        N_("项目经验"),
        "project",
        PastProject.project_id,
        PastProject.project_id,
        select_last_act(AuditEntry.person_id, "library.write_lesson"),
        redact_logged(PastProject.lesson),
    ),
}
