"""Scheduler actions for new versions demanded by an upheld objection: reminder and expiry."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal import notifications, queries, rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.access import permit

STATES = ("screened_in", "deliberating")
REMIND = N_("对提案《%(title)s》的异议成立，请在%(due)s前提交修改后的文本。逾期未修改，提案将终止。")
EXPIRED = N_("提案《%(title)s》在期限内未登记修改后的文本，现已终止。您可以在下一批重新提出。")
LONGER = N_("因系统一度无法访问，提案《%(title)s》的修改期限顺延至%(due)s。")
NOT_OWED = Refusal(
    "nothing_owed", N_("该提案当前无须提交修改稿，或修改期限尚未届满。"), N_("到期后系统会自动处理。")
)


def remind(by: Actor, proposal: Proposal, now: datetime) -> None:
    permit(by, "proposal.expire", proposal.place_id, proposal.path)
    owed = queries.pending_reruns(proposal.id)
    require(owed and proposal.state in STATES, NOT_OWED)
    notifications.send([proposal.author_id], REMIND, proposal, now, due=queries.rerun_until(owed[-1]))


def expire(by: Actor, proposal: Proposal, now: datetime) -> None:
    """End a proposal whose new version is overdue (invariant 14), or first extend after an outage."""
    permit(by, "proposal.expire", proposal.place_id, proposal.path)
    owed = queries.pending_reruns(proposal.id)
    require(owed and proposal.state in STATES and queries.rerun_until(owed[-1]) <= now, NOT_OWED)
    since = owed[-1].at
    if later := outage_deadlines.later_end(since, place_queries.due_after(since, rules.RERUN_DAYS), now):
        audit_trail.write_audit_entry(by, "proposal.extend", proposal.ref, now, until=later.isoformat())
        notifications.send([proposal.author_id], LONGER, proposal, now, due=later)
        return
    transition_proposal(proposal, "expire", by=by, at=now)
    notifications.send([proposal.author_id], EXPIRED, proposal, now)
