"""Moving a proposal that has outgrown the simplified limit to the standard procedure."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import IsSubject
from micro_projects.community.inbox.actions import send_notification
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal import deferrals, disclosure_actions, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.web import slips
from micro_projects.web.i18n.messages import build_message

CHANGED = N_("%(code)s的金额变为%(cost)s，超过简易程序限额%(limit)s，改走一般程序。")


def apply_limit(by: Actor, proposal: Proposal, cost: Money, now: datetime) -> None:
    """Move a simplified proposal to the standard procedure if its new `cost` exceeds the limit.

    Its first notice is then posted again for the standard period, which keeps it off the council's agenda meanwhile.
    """
    if not proposal.simplified:
        return
    cycle = queries.cycle_of(proposal)
    if cycle.pack.is_small(cost):
        return
    proposal.simplified = False
    announce_change(by, proposal, proposal.author_id, cost, now)
    if log_queries.newest(proposal.id, "D1"):
        disclosure_actions.supplement(by, "D1", proposal, now, why="outgrown")
    deferrals.defer_left(cycle.id, now)  # the standard vote may be over already


def announce_change(by: Actor, subject: IsSubject, author_id: int | None, cost: Money, now: datetime) -> None:
    """Audit and publish that a proposal or project has left the simplified procedure, and notify its author."""
    limit = Money(cycle_queries.ruleset_for(subject).simplified_limit)
    message = build_message(CHANGED, code=subject.code, cost=cost, limit=limit)
    slips.warn(message)
    audit_trail.write_audit_entry(by, "procedure.change", subject.ref, now, cost=cost.fen)
    co_author_ids = authors(subject.id) if isinstance(subject, Proposal) else set()
    send_notification([author_id, *co_author_ids], message, f"/{subject.ref.kind}s/{subject.code}", now)
    disclose_about(
        subject, "procedure.changed", message, at=now, facts={"cost": cost.fen, "limit": limit.fen}
    )
