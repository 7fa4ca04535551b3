"""The screening table (P4). Under the simplified procedure it also records feasibility and price."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from wtforms import SelectField, StringField
from wtforms.validators import Optional

from micro_projects.bulk_work.proposal_table import ProposalTable
from micro_projects.bulk_work.table import Column, RowForm, build_choices
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion.opinions.review_actions import Review, review_proposal
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.forms import EstimateField, ScreenForm
from micro_projects.proposals.proposal.grounds import NEGATIVE_LIST
from micro_projects.proposals.proposal.models import Proposal, Screening
from micro_projects.proposals.proposal.rules import LONGEST_TEXT, list_open_fields
from micro_projects.web.forms import (
    Form,
    at_most,
    reject_personal_numbers,
)


class SharedScreeningForm(Form):
    """The reason published for every pass."""

    reason = StringField(
        _l("通过的理由"),
        [at_most(LONGEST_TEXT), reject_personal_numbers],
        description=_l("会公开。不通过、不可行的，请在那一行另写理由。"),
        default="形式要件齐备，不在负面清单之列。",  # zh only
    )


class ScreeningRow(RowForm):
    """One proposal's screening decision."""

    passed = SelectField(
        _l("初审结果"), choices=build_choices({"yes": N_("通过"), "no": N_("不通过")}), default="yes"
    )
    ground = ScreenForm.ground
    validate_ground = ScreenForm.validate_ground
    reason = StringField(_l("理由"), [at_most(LONGEST_TEXT), reject_personal_numbers])
    kind = SelectField(_l("类别"), [Optional()], choices=build_choices(KINDS, N_("请选择")))
    estimate = EstimateField(_l("估算"), [Optional()])
    price = EstimateField(_l("核定价格（不填按估算）"), [Optional()])
    feasible = SelectField(
        _l("是否可行"), choices=build_choices({"yes": N_("可行"), "no": N_("不可行")}), default="yes"
    )


class ScreeningTable(ProposalTable):
    """Screens the proposals that have their seconders."""

    title = N_("批量初审")
    introduction = N_("只看形式要件和负面清单，不评价好坏。适用简易程序的，可行性和价格一并登记。")
    permission = "proposal.screen"
    record_endpoint = "proposals.screening"
    columns = (
        Column(N_("初审"), ("passed",), ("ground", "reason"), N_("依据和理由")),
        Column(N_("可行性"), ("feasible",)),
        Column(N_("类别和金额"), ("kind", "estimate", "price")),
    )

    def build_sections(self) -> Mapping[str, Form]:
        """Create the form for the shared reason."""
        self.shared = SharedScreeningForm()
        return {_("共同的内容"): self.shared}

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        """Load the grounds for refusal that community staff have noted."""
        query = select(Screening).where(Screening.proposal_id.in_(proposal.id for proposal in proposals))
        self.noted_grounds = {row.proposal_id: row.prepared_ground for row in db.session.scalars(query)}

    def is_waiting(self, record: Proposal) -> bool:
        """Return whether the proposal awaits screening."""
        return record.state == "seconded"

    def get_warning(self, proposal: Proposal) -> str:
        """Point out a ground that community staff noted."""
        ground = self.noted_grounds.get(proposal.id)
        return str(_("社区提示可能涉及：%(ground)s", ground=_(NEGATIVE_LIST[ground]))) if ground else ""

    def build_form(self, proposal: Proposal) -> RowForm:
        """Ask for what the author left open, and for feasibility and price where they are part of screening."""
        form, open_fields = ScreeningRow(prefix=proposal.code), list_open_fields(proposal)
        ruleset = self.cycle.pack
        may_be_small = ruleset.procedure == "simplified" and proposal.estimate.fen <= ruleset.simplified_limit
        wanted = {
            "kind": "kind" in open_fields,
            "estimate": "estimate" in open_fields,
            "price": may_be_small and "estimate" not in open_fields,
            "feasible": may_be_small,
        }
        form.drop(*(name for name, is_wanted in wanted.items() if not is_wanted))
        return form

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        """Screen the proposal. The shared reason never explains a negative finding."""
        data = form.data
        passed, feasible = data["passed"] == "yes", data.get("feasible") != "no"
        reason = data["reason"] or (self.shared.reason.data if passed and feasible else "")
        price = data.get("price", data.get("estimate"))
        review = Review(passed, reason or "", price, feasible, data["ground"] or None, data.get("kind") or "")
        review_proposal(self.by, record, review, now)
