"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.deliberation.moderation.post_sources import (
    in_record,
    redact_logged,
    select_last_act,
)
from micro_projects.disclosure.redactions.redacted_columns import (
    select_by_id,
)
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.models import Audit, AuditResponse

SOURCES = {
    "audit_response": in_record(
        N_("被审计单位的意见"),
        "audit",
        AuditResponse.id,
        AuditResponse.audit_id,
        AuditResponse.by_id,
        redact_logged(AuditResponse.text),
        select_by_id(Audit.report, AuditResponse.audit_id).is_not(None),
        AuditResponse.at >= select_last_act(AuditEntry.at, "audit.hear"),
    ),
}
