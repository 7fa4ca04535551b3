"""Which procedure a proposal follows, standard or simplified (简易程序)."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal

UNSCREENED = ("draft", "pooled", "submitted", "seconded")
DISCUSSED = ("screened_in", "deliberating", "deferred")


def is_simplified(proposal: Proposal, pack: Ruleset) -> bool:
    """Return whether a proposal follows the simplified procedure or, before screening, would by its estimate."""
    return pack.is_small(proposal.estimate) if proposal.state in UNSCREENED else proposal.simplified


def closes_by_summary(cycle: Cycle) -> bool:
    """Return whether a summary, not a council session, ends the deliberation of a cycle's simplified proposals."""
    return cycle.pack.open_discussion and cycle.deliberation_requested_at is None


def awaits_summary(proposal: Proposal, cycle: Cycle) -> bool:
    """Return whether a proposal is in an open discussion that a summary will close."""
    return proposal.simplified and proposal.state in DISCUSSED and closes_by_summary(cycle)


def load_states(cycle_id: int) -> dict[bool, set[str]]:
    """Return the states of a cycle's submitted proposals, by whether they are simplified. False is always a key."""
    query = (
        select(Proposal.simplified, Proposal.state)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(
            SubjectRow.cycle_id == cycle_id, SubjectRow.kind == "proposal", Proposal.submitted_at.is_not(None)
        )
    )
    states: dict[bool, set[str]] = {False: set()}
    for simplified, state in db.session.execute(query.distinct()):
        states.setdefault(simplified, set()).add(state)
    return states
