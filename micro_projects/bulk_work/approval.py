"""The approval table (P14)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from wtforms import SelectField, StringField

from micro_projects.bulk_work.proposal_table import ProposalTable
from micro_projects.bulk_work.table import Column, Row, RowForm, build_choices
from micro_projects.deliberation.discussion.opinions.queries import in_force
from micro_projects.disclosure.corrections.prices import mark_price_of
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.notice_queries import select_result_release_time
from micro_projects.proposals.proposal.forms import ApprovalMeetingForm, DecisionForm
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening.decision_actions import MOST_TEXT, Ruling, decide
from micro_projects.voting.results.background import describe_backgrounds
from micro_projects.voting.rounds.models import FINAL_COST, RoundProject
from micro_projects.web.forms import (
    Form,
    at_most,
    reject_personal_numbers,
)


class SharedApprovalForm(ApprovalMeetingForm):
    reason = StringField(
        _l("说明"),
        [at_most(MOST_TEXT), reject_personal_numbers],
        description=_l("此内容将公开。如不予审定，请在对应行单独填写理由。"),
    )


class ApprovalRow(RowForm):
    approved = SelectField(
        _l("决定"), choices=build_choices({"yes": N_("审定立项"), "no": N_("不予审定")}), default="yes"
    )
    ground = DecisionForm.ground
    validate_ground = DecisionForm.validate_ground
    reason = StringField(_l("理由"), [at_most(MOST_TEXT), reject_personal_numbers])


class ApprovalTable(ProposalTable):
    title = N_("批量审定")
    introduction = N_("审定指核对程序后批准立项。批量审定时，相同内容只需填写一次。")
    permission = "proposal.decide"
    record_endpoint = "proposals.decision"
    columns = (Column(N_("审定"), ("approved",), ("ground", "reason"), N_("依据和理由")),)

    def build_sections(self) -> Mapping[str, Form]:
        self.shared = SharedApprovalForm()
        return {_("共用内容"): self.shared}

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        ids = [proposal.id for proposal in proposals]
        self.prices = {proposal_id: opinions.price for proposal_id, opinions in in_force(ids).items()}
        costs = select(RoundProject.proposal_id, FINAL_COST).where(RoundProject.proposal_id.in_(ids))
        rows = db.session.execute(costs.order_by(RoundProject.round_id))
        self.prices |= {proposal_id: cost for proposal_id, cost in rows if proposal_id}
        cleared = select(Proposal.id).where(Proposal.id.in_(ids), select_result_release_time().is_not(None))
        self.cleared = set(db.session.scalars(cleared))
        self.backgrounds = describe_backgrounds([proposal.code for proposal in proposals])

    def build_row(self, record: Proposal) -> Row[Proposal]:
        row = super().build_row(record)
        row.paragraphs = self.backgrounds.get(record.code, ())
        return row

    def is_waiting(self, record: Proposal) -> bool:
        return record.state == "selected"

    def get_warning(self, proposal: Proposal) -> str:
        """Point out a notice that still holds the proposal."""
        return (
            "" if proposal.id in self.cleared else str(_("决议公示尚未结束，或异议、会议记录核查尚未办结。"))
        )

    def get_amount(self, proposal: Proposal) -> Money:
        """Return the cost as decided, which approval commits."""
        return mark_price_of(self.prices.get(proposal.id) or proposal.estimate, proposal.subject)

    def build_form(self, proposal: Proposal) -> RowForm:
        return ApprovalRow(prefix=proposal.code)

    def validate(self) -> None:
        """Also ask for a reason if a ticked proposal has a high lead."""
        super().validate()
        approved = [row.record for row in self.selected if row.form.approved.data == "yes"]
        self._save_reason = proposal_hookspecs.prepare_lead_reason(approved, [])

    def save(self, now: datetime) -> None:
        """Also store the reason for approving despite a high lead."""
        super().save(now)
        self._save_reason(now)

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        """Record the decision. The shared explanation never explains a refusal."""
        approved = form.approved.data == "yes"
        ruling = Ruling(
            approved,
            *self.shared.read_meeting(),
            form.reason.data or (approved and self.shared.reason.data) or "",
            ground=form.ground.data or None,
            file_id=self.attach(self.shared.document, N_("会议决定"), now, public=False),
        )
        decide(self.by, record, ruling, now)
