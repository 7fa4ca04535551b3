"""Scheduler actions for screening appeals: reminders and publishing delays (P4)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import due_queries
from micro_projects.proposals.proposal import notifications, queries, rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

LATE = N_(
    "逾期公开：提案%(code)s《%(title)s》的申诉应在%(until)s前由居民议事会决定，目前尚无决定记录；"
    "下一次会议必须先议这一件。"
)
LATE_IN_OFFICE = N_(
    "逾期公开：提案%(code)s《%(title)s》的申诉应在%(until)s前由街道代议事会决定，目前尚无决定记录。"
)


def remind(by: Actor, proposal: Proposal, until: datetime, now: datetime) -> None:
    permit(by, "proposal.remind_appeal", proposal.place_id, proposal.path)
    _require_open_appeal(proposal)
    audit_trail.write_audit_entry(by, "proposal.remind_appeal", proposal.ref, now, until=until.isoformat())
    recipients = [
        role_holder.person_id for role_holder in people_queries.holders(proposal.path, now, ("moderator",))
    ]
    notifications.send(recipients, notifications.APPEAL_WAITS, proposal, now, until=until)


def note_overdue(by: Actor, proposal: Proposal, until: datetime, now: datetime) -> None:
    """Publish that a screening appeal is overdue, and notify the author and the responsible roles."""
    permit(by, "proposal.note_overdue", proposal.place_id, proposal.path)
    _require_open_appeal(proposal)
    require(now >= until, rules.NOT_YET_OVERDUE, until=until)
    audit_trail.write_audit_entry(
        by, "proposal.overdue", proposal.ref, now, step="appeal", until=until.isoformat()
    )
    passed_on = bool(due_queries.get_office_appeal_deadlines([proposal.id]))
    template, holder = (LATE_IN_OFFICE, "officer") if passed_on else (LATE, "council")
    offices = ("moderator", "officer", "district") if passed_on else ("moderator", "officer")
    recipients = [
        role_holder.person_id for role_holder in people_queries.holders(proposal.path, now, offices)
    ]
    notifications.send(
        [proposal.author_id, *recipients], notifications.APPEAL_LATE, proposal, now, until=until
    )
    disclose_about(
        proposal,
        "proposal.overdue",
        build_message(template, code=proposal.code, title=proposal.title, until=until),
        at=now,
        facts={"proposal": proposal.code, "step": "appeal", "until": until.isoformat(), "held_by": holder},
    )


def _require_open_appeal(proposal: Proposal) -> None:
    row = queries.appeal(proposal.id)
    require(row is not None and row.decided_at is None, WRONG_STATE)
