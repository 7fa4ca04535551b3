"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from dataclasses import replace

from micro_projects.db.post_source import PostSource
from micro_projects.deliberation.moderation.post_sources import (
    in_community,
    in_record,
)
from micro_projects.disclosure.redactions.redacted_columns import (
    redact_column,
    select_by_id,
)
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.findings.models import Finding, FindingAnswer, FindingReview
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.outside.models import OutsideInspection
from micro_projects.supervision.oversight.outside.queries import IS_CONFIRMED
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.supervision.oversight.visits.report_models import SupervisorReport

_MOST_ANSWERS = 100
"""More than a finding can have, so that its id and an answer's number fit in one key."""


def _build_finding_reply_source(label: str, model: type[FindingAnswer] | type[FindingReview]) -> PostSource:
    about = (
        select_by_id(Finding.about_kind, model.finding_id),
        select_by_id(Finding.about_id, model.finding_id),
    )
    text = redact_column(model.text, *about, "finding.", "")
    key = model.finding_id * _MOST_ANSWERS + model.number
    return in_record(label, "finding", key, model.finding_id, model.by_id, [text], model=model)


_report = SupervisorReport

SOURCES = {
    "inspection": in_record(
        N_("查看记录或现场照片"),
        "project",
        Inspection.id,
        Inspection.project_id,
        Inspection.by_id,
        [Inspection.told],
        page="/oversight",
    ),
    "supervisor_report": in_record(
        N_("监督小结"),
        "project",
        _report.supervisor_id,
        select_by_id(Supervisor.project_id, _report.supervisor_id),
        select_by_id(Supervisor.person_id, _report.supervisor_id),
        [_report.looked_told, _report.good_told, _report.wrong_told],
        page="/oversight",
    ),
    "finding": in_record(
        N_("发现事项"), "finding", Finding.id, Finding.id, Finding.raised_by, [Finding.told]
    ),
    "outside_inspection": replace(
        in_community(
            N_("上级检查"),
            OutsideInspection.id,
            OutsideInspection.place_id,
            OutsideInspection.entered_by,
            [OutsideInspection.office_name_told, OutsideInspection.text_told],
            page="/inspections",
        ),
        public=(IS_CONFIRMED,),
    ),
    "finding_answer": _build_finding_reply_source(N_("书面答复"), FindingAnswer),
    "finding_review": _build_finding_reply_source(N_("复查意见"), FindingReview),
}
