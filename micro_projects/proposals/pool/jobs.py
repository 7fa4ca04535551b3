"""Scheduled jobs that move pooled proposals into a batch, or end them after a year."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.audit_trail.time_placeholders import NOW
from micro_projects.cycles import queries as cycle_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals import due_queries
from micro_projects.proposals.pool import actions, queries
from micro_projects.proposals.pool.rules import LONGEST_WAIT
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal


def list_admissions(now: datetime) -> Iterator[Due]:
    """Yield each pooled proposal that a batch can take, with the batch whose cut-off comes first."""
    seen = set()
    for proposal_id, cycle_id, since in queries.list_admissions(now):
        if proposal_id not in seen:
            seen.add(proposal_id)
            yield Due(f"{proposal_id}:{cycle_id}", since)


def admit_proposal(due: Due, now: datetime) -> None:
    proposal_id, cycle_id = map(int, due.key.split(":"))
    require_due(queries.may_admit(cycle_id))
    actions.admit_proposal(
        CLOCK_ACTOR, proposal_queries.by_id(proposal_id), cycle_queries.by_id(cycle_id), now
    )


def list_expired(now: datetime) -> Iterator[Due]:
    """Yield each proposal that has waited for a year."""
    for waiting in due_queries.in_state("pooled"):
        if waiting.since + LONGEST_WAIT <= now:
            yield Due(str(waiting.id), waiting.since + LONGEST_WAIT)


def lapse_proposal(due: Due, now: datetime) -> None:
    """End the proposal named by `due`, unless a batch took it meanwhile."""
    proposal = proposal_queries.by_id(int(due.key))
    require_due(proposal.state == "pooled")
    proposal_actions.lapse(CLOCK_ACTOR, proposal, now)


_POOLED = Proposal.state == "pooled"
JOBS = (
    Job(queries.ADMIT_JOB, list_admissions, admit_proposal, among=_POOLED),
    Job(
        "proposal.lapse_pooled",
        list_expired,
        lapse_proposal,
        among=_POOLED & (Proposal.state_since <= NOW - LONGEST_WAIT),
    ),
)
