"""Publishing overdue proposal steps and escalating them to the district."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal import notifications
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

STEPS = {"screening": N_("初审"), "approval": N_("审定"), "ask_district": N_("提请区里复议")}
OVERDUE = {
    "screening": N_(
        "逾期公开：提案%(code)s《%(title)s》的初审应在%(until)s前由街道专员办结，目前尚无办结记录；现在区专员也可以办理。"
    ),
    "approval": N_(
        "逾期公开：提案%(code)s《%(title)s》的审定应在%(until)s前由街道专员办结，目前尚无办结记录；现在区专员也可以办理。"
    ),
    "ask_district": N_(
        "逾期公开：提案%(code)s《%(title)s》是否提请区里复议，应在%(until)s前由街道代议事会决定，目前尚无决定记录；区专员也可以决定。"
    ),
}


def note_overdue(by: Actor, proposal: Proposal, what: str, until: datetime, now: datetime) -> None:
    """Publish that the step `what` of a proposal is overdue, and notify the sub-district and district."""
    permit(by, "proposal.note_overdue", proposal.place_id, proposal.path)
    audit_trail.write_audit_entry(
        by, "proposal.overdue", proposal.ref, now, step=what, until=until.isoformat()
    )
    holders = people_queries.holders(proposal.path, now, ("officer", "district"))
    recipients = [holder.person_id for holder in holders]
    notifications.send(recipients, notifications.OVERDUE, proposal, now, step=STEPS[what])
    disclose_about(
        proposal,
        "proposal.overdue",
        build_message(OVERDUE[what], code=proposal.code, title=proposal.title, until=until),
        at=now,
        facts={"proposal": proposal.code, "step": what, "until": until.isoformat(), "held_by": "officer"},
    )
