"""Actions that set a proposal's map position. It is not part of the text, so no version or hash changes."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import map_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals.locations import queries, rules
from micro_projects.proposals.locations.models import ProposalPoint
from micro_projects.proposals.locations.rules import Location
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker, require_author
from micro_projects.web.access import permit


def set_point(by: Actor, proposal: Proposal, where: Location, now: datetime) -> ProposalPoint:
    permit(by, "proposal.set_point", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    refusal = rules.find_timing_refusal(proposal.state, author=not is_worker(by, proposal.path))
    if refusal:
        raise Refused(refusal)
    map_ = require_found(map_queries.in_force(proposal.place_id), rules.NO_MAP)
    grid = where.grid
    if where.at is not None:
        require(map_.map.extent.holds(*where.at), rules.OFF_MAP)
        grid = map_.map.grid_at(*where.at)
    require(not grid or grid in map_.grids, rules.NO_GRID)
    row = ProposalPoint(
        proposal_id=proposal.id,
        map_id=map_.id,
        lon=where.at[0] if where.at else None,
        lat=where.at[1] if where.at else None,
        grid_id=map_.grids[grid].id if grid else None,
        by_id=by.id,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "proposal.set_point",
        proposal.ref,
        now,
        on_behalf_of=behalf,
        map=map_.number,
        grid=grid,
        point=row.id,
    )
    return row


def carry_point(by: Actor, old: Proposal, proposal: Proposal, now: datetime) -> None:
    """Copy the map position of `old` to the proposal carried over from it, if the current map covers it."""
    point = queries.newest(old.id)
    if point is None:
        return
    map_ = map_queries.edition(point.map_id)
    if point.lon is not None and point.lat is not None and map_.map.extent.holds(point.lon, point.lat):
        set_point(by, proposal, Location((point.lon, point.lat)), now)
    elif point.grid in map_.grids:
        set_point(by, proposal, Location(grid=point.grid), now)
