"""Create and dissolve exclusive groups (proposals for the same site, or alternatives) until the round freezes."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.models import Cycle
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.voting.exclusive_groups import queries, rules
from micro_projects.voting.exclusive_groups.models import ExclusiveGroup, ExclusiveMember
from micro_projects.web.access import permit


def make(by: Actor, cycle: Cycle, reason: str, codes: Sequence[str], now: datetime) -> ExclusiveGroup:
    """Create an exclusive group of these proposals, before the round is frozen."""
    permit(by, "ballot.group", cycle.place_id, cycle.path)
    require(not queries.is_frozen(cycle.id), rules.FROZEN)
    ungrouped = {proposal.code: proposal.id for proposal in queries.list_ungrouped_proposals(cycle.id)}
    rules.require_group(codes, ungrouped, len(queries.list_active_groups(cycle.id)))
    group = ExclusiveGroup(
        cycle_id=cycle.id,
        number=queries.next_number(cycle.id),
        reason=reason,
        made_by=by.id,
        made_at=now,
        ended_by=None,
        ended_at=None,
    )
    db.session.add(group)
    db.session.flush()
    chosen_codes = sorted(set(codes))
    db.session.add_all(
        ExclusiveMember(group_id=group.id, proposal_id=ungrouped[code], ended_at=None)
        for code in chosen_codes
    )
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "ballot.group", cycle.ref, now, number=group.number, proposals=chosen_codes
    )
    return group


def end(by: Actor, cycle: Cycle, group: ExclusiveGroup, now: datetime) -> None:
    permit(by, "ballot.ungroup", cycle.place_id, cycle.path)
    require(not queries.is_frozen(cycle.id), rules.FROZEN)
    require(group.ended_at is None, rules.ENDED)
    for member in queries.members(group.id):
        member.ended_at = now
    group.ended_by = by.id
    group.ended_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "ballot.ungroup", cycle.ref, now, number=group.number)
