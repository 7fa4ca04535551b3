"""Passing seconds on to the proposal that continues a merged or deferred one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people.models import RollEntry
from micro_projects.db.copying import copy_columns
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, Second
from micro_projects.proposals.proposal.page_queries import authors_of

_IDENTITY = ("proposal_id", "entry_id")


def transfer_seconds(sources: Sequence[Proposal], target: Proposal, now: datetime) -> None:
    """Copy each listed resident's second to `target` with its time, origin and state, and recount.

    A resident's own second outranks one that a worker entered, and that outranks a disowned one. What `target`
    already holds gives way only to their own, so that a merge cannot bring back a second that they disowned.
    No author's second counts, so one that a new co-author gave `target` ends now.
    """
    author_ids = set[int]().union(*authors_of([proposal.id for proposal in (target, *sources)]).values())
    held_query = select(RollEntry.person_id, Second).join(Second, Second.entry_id == RollEntry.id)
    held = {row[0]: row[1] for row in db.session.execute(held_query.where(Second.proposal_id == target.id))}
    original_entry = get_alias(RollEntry, "seconded_as")  # someone who re-enrolled has a new entry
    offered_query = (
        select(Second, RollEntry)
        .join(original_entry, original_entry.id == Second.entry_id)
        .join(RollEntry, RollEntry.person_id == original_entry.person_id)
        .where(Second.proposal_id.in_([source.id for source in sources]))
        .where(RollEntry.place_id == target.place_id, RollEntry.removed_at.is_(None))
        .where(RollEntry.person_id.not_in(author_ids))
        .order_by(Second.disowned_at.is_not(None), Second.by_staff, Second.id)
    )
    for offered, entry in db.session.execute(offered_query).all():
        if entry.person_id not in held:
            held[entry.person_id] = Second(proposal_id=target.id, entry_id=entry.id)
        elif _is_own(held[entry.person_id]) or not _is_own(offered):
            continue
        copy_columns(offered, held[entry.person_id], exclude=_IDENTITY)
    for person_id in author_ids & held.keys():
        if held[person_id].disowned_at is None:
            held[person_id].disowned_at = now
            held[person_id].by_staff = False  # or it would be shown as a worker's entry that was denied
    db.session.add_all(held.values())
    target.seconds = sum(second.disowned_at is None for second in held.values())
    db.session.flush()


def _is_own(second: Second) -> bool:
    return not second.by_staff and second.disowned_at is None
