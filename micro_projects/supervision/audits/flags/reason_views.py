"""The reason that somebody gives for approving or paying despite a high lead."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime

from flask import request

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags.examination_actions import record_remark
from micro_projects.supervision.audits.flags.forms import ReasonForm
from micro_projects.supervision.audits.flags.procedure.approval_views import list_approval_leads
from micro_projects.supervision.audits.flags.spending.review import list_spending_leads
from micro_projects.web.context import get_actor
lazy from micro_projects.supervision.audits.flags.row_keys import compute_key

_NO_REASON = Refusal(
    "lead_reason_missing",
    N_("存在高风险疑点，须写明仍予办理的理由。"),
    N_("请在理由一栏写明核实情况，不超过2000字，不要填写手机号或身份证号。"),
    422,
)

bp.add_app_template_global(ReasonForm, "build_lead_reason_form")


def prepare_lead_reason(
    proposals: Sequence[Proposal], project_codes: Sequence[str]
) -> Callable[[datetime], None]:
    """Find the high leads that the user's page shows, and return the function that files their reason on each."""
    actor = get_actor()
    is_posted = request.method == "POST"
    shown = [*list_approval_leads(proposals), *list_spending_leads(project_codes, actor)] if is_posted else []
    places = {
        (lead.flag, compute_key(lead.row)): lead.concerned[0].place_id for lead in shown if lead.is_high
    }

    def save_reason(at: datetime) -> None:
        for (flag, key), place_id in places.items():
            form = ReasonForm()
            require(form.validate(), _NO_REASON)
            record_remark(actor, place_queries.by_id(place_id), flag, key, form.lead_reason.data, at)

    return save_reason
