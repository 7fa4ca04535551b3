"""Keep the votes that a change to the roll would take away while a batch is open, until it is confirmed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence

from sqlalchemy import Select, delete, func, select

from micro_projects.community.people import hookspecs
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.protection_record import note_changes
from micro_projects.community.people.roll.models import PendingRemoval
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor

_OF_ENTRY = (
    select(PendingRemoval.household).where(PendingRemoval.entry_id == RollEntry.id).correlate(RollEntry)
)
_CURRENT = get_alias(RollEntry, "relisted")
_IS_RELISTED = (
    select(_CURRENT.id)
    .where(_CURRENT.person_id == RollEntry.person_id, _CURRENT.place_id == RollEntry.place_id)
    .where(_CURRENT.removed_at.is_(None))
    .correlate(RollEntry)
    .exists()
)
HAS_VOTE = RollEntry.removed_at.is_(None) | (
    _OF_ENTRY.where(~PendingRemoval.is_move).exists() & ~_IS_RELISTED
)
"""Condition: a roll frozen now would include this entry."""
VOTING_FLAT = func.coalesce(_OF_ENTRY.where(PendingRemoval.is_move).scalar_subquery(), RollEntry.household)


def hold_removals(by: Actor, place_id: int, entry_ids: Sequence[int]) -> bool:
    """Keep the votes of entries that were just removed. Return False if no residents' vote can follow."""
    earlier = delete(PendingRemoval).where(PendingRemoval.entry_id.in_(entry_ids), ~PendingRemoval.is_move)
    db.session.execute(earlier)
    if not hookspecs.list_voting_units(place_id):
        return False
    db.session.add_all(
        PendingRemoval(entry_id=key, is_move=False, household="", by_id=by.person_id) for key in entry_ids
    )
    return True


def hold_moves(by: Actor, place_id: int, moves: Mapping[int, str]) -> None:
    """Keep moves out of running votes, and keep the ballot of each flat that is about to be emptied into another.

    `moves` has the new flats by entry.
    """
    if not moves:
        return
    hookspecs.residents_moving.emit(place_id, moves.keys())
    if "household" not in hookspecs.list_voting_units(place_id):
        return
    roll = select(RollEntry.id, VOTING_FLAT).where(RollEntry.place_id == place_id, HAS_VOTE)
    flats: dict[int, str] = dict(db.session.execute(roll).all())
    held = set(db.session.scalars(select(PendingRemoval.entry_id).where(PendingRemoval.is_move)))
    moves = {key: flat for key, flat in moves.items() if key in flats and key not in held}
    occupied = {flat for key, flat in flats.items() if flat and moves.get(key, flat) == flat}
    origins: defaultdict[str, set[str | int]] = defaultdict(set)
    for key, flat in flats.items():
        for address in {flat, moves.get(key, flat)} - {""}:
            origins[address].add(flat or key)  # somebody without a flat is a household alone
    db.session.add_all(
        PendingRemoval(entry_id=key, is_move=True, household=flats[key], by_id=by.person_id)
        for key, flat in moves.items()
        if flats[key] not in occupied and len(origins[flat]) > 1
    )


def release(person_id: int) -> None:
    """Let a person's removals take effect, since their death is confirmed or their data erased."""
    entries = select(RollEntry.id).where(RollEntry.person_id == person_id)
    db.session.execute(delete(PendingRemoval).where(PendingRemoval.entry_id.in_(entries)))
    note_changes(RollEntry, RollEntry.person_id == person_id)


def select_pending(place_ids: Sequence[int]) -> Select[PendingRemoval, RollEntry]:
    """Select the changes to these rolls that await a second person, by flat."""
    return (
        select(PendingRemoval, RollEntry)
        .join(RollEntry, RollEntry.id == PendingRemoval.entry_id)
        .where(RollEntry.place_id.in_(place_ids), HAS_VOTE)
        .where(PendingRemoval.is_move | RollEntry.removed_at.is_not(None))
        .order_by(RollEntry.household, RollEntry.id, PendingRemoval.is_move)
    )
