"""The table in which a batch's prior review is recorded."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import SelectField, StringField

from micro_projects.bulk_work.proposal_table import ProposalTable
from micro_projects.bulk_work.table import Column, Row, RowForm, build_choices
from micro_projects.community.files.forms import UploadField
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.prior_review import actions, queries, rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import LONGEST_TEXT
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


class ReviewMeetingForm(Form):
    held_on = RealDayField(_l("开会日期"))
    document = UploadField(
        _l("会议记录的照片或扫描件"), [required()], description=_l("文件存入项目档案，仅公开校验值。")
    )
    reason = StringField(
        _l("同意提交的理由"),
        [at_most(LONGEST_TEXT), reject_personal_numbers],
        description=_l("此内容将公开。如退回提案，请在对应行单独填写理由。"),
        default="经研究，同意提交。",  # zh only
    )


class ReviewRow(RowForm):
    result = SelectField(_l("审议结果"), [require_choice()], choices=build_choices(rules.RESULTS))
    reason = StringField(_l("理由"), [at_most(LONGEST_TEXT), reject_personal_numbers])


class PriorReviewTable(ProposalTable):
    title = N_("登记前置审议")
    introduction = N_(
        "请按会议记录登记每件提案的结果，全部登记后方可发布提议公开。如提案被退回，可向议事会申诉。"
    )
    permission = "proposal.prior_review"
    record_endpoint = "proposals.proposal"
    has_record_tasks = False
    columns = (Column(N_("审议结果"), ("result",)), Column(N_("理由"), ("reason",)))

    @classmethod
    def applies_to(cls, cycle: Cycle) -> bool:
        """Offer the table only where the rules name a body."""
        return bool(cycle.pack.prior_review_body)

    def build_sections(self) -> Mapping[str, Form]:
        self.shared = ReviewMeetingForm()
        return {_("%(body)s的会议", body=self.cycle.pack.prior_review_body): self.shared}

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        """Find out whether the batch is ready. Nobody has a private interest in the committee's own proposals."""
        self.is_ready = queries.find_wait(self.cycle, self.now) is not None
        self.impartial |= {proposal.id for proposal in proposals if proposal.by_committee}

    def is_waiting(self, record: Proposal) -> bool:
        return self.is_ready and queries.is_pending(record)

    def build_form(self, proposal: Proposal) -> RowForm:
        form = ReviewRow(prefix=proposal.code)
        form.suggest(result="forwarded")
        return form

    def build_row(self, record: Proposal) -> Row[Proposal]:
        """Also say if the proposal was screened out."""
        row = super().build_row(record)
        if record.state == "screened_out":
            row.summary += " · " + _("初审未通过，申诉成立后方可继续办理。")
        return row

    def save(self, now: datetime) -> None:
        """Save the rows and disclose them as one record."""
        file_id = self.attach(self.shared.document, N_("前置审议记录"), now, public=False)
        assert file_id is not None
        self.meeting = rules.Meeting(self.shared.held_on.data or now.astimezone(ZONE).date(), file_id)
        super().save(now)
        actions.publish_record(self.by, self.cycle, [row.record for row in self.selected], self.meeting, now)

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        """Record the decision. The shared reason never explains a return."""
        forwarded = form.result.data == "forwarded"
        reason = form.reason.data or (forwarded and self.shared.reason.data) or ""
        actions.record_decision(self.by, record, forwarded, reason, self.meeting, now)
