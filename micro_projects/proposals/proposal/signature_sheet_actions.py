"""Entering a paper signature sheet of seconds (附议签名表, P3)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import notifications, queries, rules, seconding_queries
from micro_projects.proposals.proposal.actions import require_open_to_support
from micro_projects.proposals.proposal.models import Proposal, Second
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.proposals.proposal.transitions import is_worker, transition_proposal
from micro_projects.web.access import permit


def second_sheet(by: Actor, proposal: Proposal, entries: Sequence[RollEntry], now: datetime) -> None:
    """Record a second for each resident on the sheet, or none at all if any may not second."""
    permit(by, "proposal.second", proposal.place_id, proposal.path)
    require(is_worker(by, proposal.path), rules.NOT_AUTHOR)
    cycle = queries.cycle_of(proposal)
    require_open_to_support(proposal, cycle, now)
    all_on_roll = all(entry.place_id == proposal.place_id and entry.removed_at is None for entry in entries)
    require(entries and all_on_roll, rules.NOT_LISTED)
    require(authors(proposal.id).isdisjoint(entry.person_id for entry in entries), rules.OWN_PROPOSAL)
    ids = {entry.id for entry in entries}
    require(
        len(ids) == len(entries) and not seconding_queries.seconding(proposal.id, ids), rules.ALREADY_SECONDED
    )
    db.session.add_all(
        Second(proposal_id=proposal.id, entry_id=entry.id, at=now, by_staff=True) for entry in entries
    )
    for entry in entries:
        proposal.seconds += 1
        facts = {"paper": 1, "seconds": proposal.seconds}
        audit_trail.write_audit_entry(
            by, "proposal.support", proposal.ref, now, on_behalf_of=entry.person_id, **facts
        )
    db.session.flush()
    notifications.send([entry.person_id for entry in entries], notifications.SECONDED_FOR_YOU, proposal, now)
    if proposal.state == "submitted" and proposal.seconds >= cycle.pack.seconders:
        transition_proposal(proposal, "second", by=by, at=now, seconds=proposal.seconds)
