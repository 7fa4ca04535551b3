"""Correcting what was typed with a decision on approval. Its outcome stays."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals import hookspecs
from micro_projects.proposals.proposal.models import Decision, Proposal
from micro_projects.proposals.screening.decision_actions import MOST_TEXT, check_decision_day
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_DAY_AFTER = Refusal(
    "decision_day_later", N_("会议日期不能晚于登记审定决定的日期。"), N_("请按会议纪要填写。"), 422
)


class _Decision(RowRecord):
    kind = "decision"
    roles = frozenset({"officer", "district"})
    hint = N_("审定结论不能更正。误作不予审定的，由议事会提请复议；误予立项的，请申请终止项目。")

    def list_cells(self) -> Sequence[Cell]:
        reason = build_cell(self.row, "reason", N_("理由"), "text", max_length=MOST_TEXT)
        if not self.row.meeting_number:  # one person decided
            return [build_cell(self.row, "meeting_on", N_("审定日期"), "date"), reason]
        return [
            build_cell(self.row, "meeting_number", N_("会议文号"), "line", max_length=80),
            build_cell(self.row, "meeting_on", N_("会议日期"), "date"),
            reason,
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        if day := edit.values.get("meeting_on"):
            require(day <= self.row.at.astimezone(ZONE).date(), _DAY_AFTER)
            check_decision_day(self.row.proposal_id, day, self.row.at)
        return Assessment()

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        super().apply(by, edit, now)
        if self.row.approved and "meeting_on" in edit.values:
            hookspecs.approval_redated.emit(db.session.get_one(Proposal, self.row.proposal_id), now)


def list_decision_records(subject: SubjectRow) -> list[Correctable]:
    rows = db.session.scalars(select(Decision).filter_by(proposal_id=subject.id).order_by(Decision.id)).all()
    label = build_message(N_("审定决定"))
    page = Link("proposals.proposal", {"code": subject.code})
    return [
        _Decision(subject, subject.code, row.id, label, page, row, number=number, is_offered=row is rows[-1])
        for number, row in enumerate(rows, 1)
    ]
