"""How a round's roll changed between the opening of its batch and the vote."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.flat_rules import folded, split_flat
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.extensions import db
from micro_projects.voting.rounds import provenance
from micro_projects.voting.rounds.households import row_of
from micro_projects.voting.rounds.models import Round, RoundVoter

_FEWEST_FLATS = 3
"""A building is named only if the change concerns this many of its flats; fewer would point to households."""


@dataclass(frozen=True, slots=True)
class Change:
    """How many people were added or removed, and how many of them in each building that can be named."""

    total: int
    buildings: dict[str, int]


@dataclass(frozen=True, slots=True)
class RollChanges:
    """What the result says about who could vote."""

    added: Change
    removed: Change
    recovered: int
    disputes: dict[str | None, int]
    """Disputes about ballots, accounts and the roll until the result's adoption, by outcome; None while open."""


def count_by_building(flats: Sequence[str]) -> Change:
    """Count people, given each one's flat."""
    by_building: defaultdict[str, list[str]] = defaultdict(list)
    for flat in sorted(flats, key=door_order):
        by_building[folded(split_flat(flat).building)].append(flat)
    buildings = {
        split_flat(homes[0]).building: len(homes)
        for building, homes in by_building.items()
        if building and len(set(map(folded, homes))) >= _FEWEST_FLATS
    }
    return Change(len(flats), buildings)


def load_roll_changes(round_: Round) -> RollChanges | None:
    """Return the changes behind a counted residents' vote; None for any other round."""
    if round_.imported or round_.ballots is None:
        return None
    since = provenance.get_batch_opening(round_)
    could_vote = exists().where(
        RoundVoter.round_id == round_.id, RoundVoter.entry_id == row_of(round_.id, RollEntry.id)
    )
    flats = select(RollEntry.household).where(RollEntry.place_id == round_.place_id)
    added = db.session.scalars(flats.where(could_vote, provenance.match_added(since, round_.opens_at))).all()
    recovered = flats.where(could_vote, RollEntry.person_id.in_(provenance.select_recovered(round_)))
    # From the audit trail, because restoring an entry after the vote leaves no trace on it.
    removals = select(AuditEntry.facts).where(
        AuditEntry.subject_id.is_(None),  # its index skips every proposal's and ballot's entries
        AuditEntry.at.between(since, round_.opens_at),
        AuditEntry.place_id == round_.place_id,
        AuditEntry.act == "people.remove_from_roll",
    )
    removed_ids = {json.loads(facts)["entry"] for facts in db.session.scalars(removals)}
    left_out = db.session.execute(flats.add_columns(RollEntry.id).where(~could_vote)) if removed_ids else ()
    disputes = select(Dispute.outcome, func.count()).where(
        Dispute.place_id == round_.place_id,
        Dispute.kind.in_(("ballot", "account", "flat", "roll")),
        Dispute.at >= since,
        ~Dispute.is_unreached,
    )
    if round_.state == "adopted":
        disputes = disputes.where(Dispute.at <= round_.state_since)
    return RollChanges(
        count_by_building(added),
        count_by_building([flat for flat, entry_id in left_out if entry_id in removed_ids]),
        len(db.session.scalars(recovered).all()),
        dict(db.session.execute(disputes.group_by(Dispute.outcome)).all()),
    )
