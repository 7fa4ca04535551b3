"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from dataclasses import replace

from sqlalchemy import literal, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.db.post_source import PostSource
from micro_projects.deliberation.moderation.post_sources import (
    in_record,
    or_operator,
    redact_logged,
    select_last_act,
)
from micro_projects.deliberation.moderation.rules import COUNTED_KINDS
from micro_projects.disclosure.redactions.redacted_columns import (
    select_by_id,
)
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.activities.queries import list_series
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.on_screen.acceptance.models import (
    Acceptance,
    CheckItem,
    CheckItemEvent,
    Impression,
    ImpressionAnswer,
)
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.milestones.models import Evidence, Milestone, MilestoneCheck
from micro_projects.execution.on_screen.procurement.models import Procurement, Quotation
from micro_projects.execution.on_screen.settlement.models import SettlementDraft, SettlementPoint
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_

_imported = ImportedProject
_imported_query = select(
    _imported.id,
    or_operator(_imported.imported_by),
    _imported.place_id,
    _imported.path,
    literal("imported_project"),
    _imported.code,
    _imported.title,
    _imported.location,
)
_note = CheckItemEvent
_reply = ImpressionAnswer

SOURCES = {
    "project": in_record(
        N_("项目"),
        "project",
        Project.id,
        Project.id,
        Project.author_id,
        [Project.title, Project.location],
        Project.proposal_id.is_(None),
    ),
    "imported_project": PostSource(
        N_("台账中的项目"), _imported, _imported.id, ("imported_project",), _imported_query
    ),
    "activity": replace(
        in_record(
            N_("活动的名称和说明"),
            "project",
            Activity.id,
            Activity.project_id,
            select_last_act(AuditEntry.person_id, "project.schedule_activity"),
            [
                Activity.title_told,
                *redact_logged(Activity.venue),
                Activity.contact,
                *redact_logged(Activity.reason),
            ],
        ),
        list_series=list_series,
    ),
    "quotation": in_record(
        N_("报价说明"),
        "project",
        Quotation.id,
        select_by_id(Procurement.project_id, Quotation.procurement_id),
        select_by_id(Contractor.person_id, Quotation.contractor_id),
        [Quotation.text_told],
        select_by_id(Procurement.opened_at, Quotation.procurement_id).is_not(None),
        page="/procurement",
    ),
    "variation": in_record(
        N_("变更理由"),
        "project",
        Variation.id,
        Variation.project_id,
        Variation.proposed_by,
        [Variation.reason_told],
    ),
    "evidence": in_record(
        N_("进度说明"),
        "project",
        Evidence.id,
        select_by_id(Milestone.project_id, Evidence.milestone_id),
        Evidence.by_id,
        [Evidence.text],
        page="/plan",
    ),
    "milestone_check": in_record(
        N_("节点检查记录"),
        "project",
        MilestoneCheck.id,
        select_by_id(Milestone.project_id, MilestoneCheck.milestone_id),
        MilestoneCheck.by_id,
        [MilestoneCheck.text],
        page="/plan",
    ),
    "acceptance": in_record(
        N_("完成情况"),
        "project",
        Acceptance.id,
        Acceptance.project_id,
        Acceptance.requested_by,
        [Acceptance.text],
        page="/acceptance",
    ),
    "check_note": in_record(
        N_("验收和整改说明"),
        "project",
        _note.id,
        select_by_id(Acceptance.project_id, select_by_id(CheckItem.acceptance_id, _note.item_id)),
        _note.by_id,
        [_note.text_told],
        page="/acceptance",
    ),
    "impression": in_record(
        COUNTED_KINDS["impression"],
        "project",
        Impression.id,
        Impression.project_id,
        Impression.author_id,
        [Impression.text],
    ),
    "impression_answer": in_record(
        N_("对使用感受的答复"),
        "project",
        _reply.impression_id,
        select_by_id(Impression.project_id, _reply.impression_id),
        _reply.by_id,
        [_reply.text],
        page="/acceptance",
    ),
    "settlement_point": in_record(
        N_("对决算的意见"),
        "project",
        SettlementPoint.id,
        select_by_id(SettlementDraft.project_id, SettlementPoint.draft_id),
        select_by_id(SettlementDraft.replied_by, SettlementPoint.draft_id),
        [SettlementPoint.text_told, SettlementPoint.answer],
        page="/account",
    ),
}
